package pivm.engine.kinds.datacenter.acme;

import java.util.List;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.rails.rule.RightsRail;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Everybody may list the accounts' names, but only root@pam may read one. */
final class AccountShape extends KeyedShape {
  AccountShape() {
    super("name");
  }

  @Override
  public Json.Obj complete(String path, String key, Json.Obj listed, ObjectReader reader) {
    ApiCall call = call(ApiCall.Method.GET, path, key);
    Json.Obj account;
    try {
      account = reader.callAsRoot(call).asObject();
    } catch (ProxmoxException.Forbidden refused) {
      throw new ProxmoxException.Forbidden(
          call,
          "only root@pam may read an ACME account, and no API token; " + RightsRail.AS_ROOT,
          true);
    }
    List<String> contacts =
        account.get("account").asObject().list("contact").stream()
            .map(one -> String.valueOf(one.asText()).replaceFirst("^mailto:", ""))
            .toList();
    return Json.object()
        .put("contact", String.join(",", contacts))
        .put("directory", account.get("directory"))
        .put("tos_url", account.get("tos"))
        .build();
  }

  @Override
  public boolean isListedBriefly() {
    return true;
  }
}
