package pivm.engine.procedures.kit;

import java.util.List;
import java.util.stream.Collectors;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Creates the webhooks whose entries are incomplete, since an import leaves out every value with a
 * token in it.
 */
public record WebhookRestore(Kit kit, Proxmox proxmox) {
  static final String PATH = "/cluster/notifications/endpoints/webhook";
  private static final List<String> WITH_TOKENS = List.of("url", "header", "body");

  /** Returns the problems. */
  public List<String> run(DesiredObjects targets) {
    var calls = new RestoreCalls(proxmox);
    for (Json.Obj hook : kit.missingIn(proxmox, PATH, "name")) {
      DesiredObject entry = targets.objects().get(hook.text("name", ""));
      if (entry != null
          && !entry.absent()
          && WITH_TOKENS.stream()
              .anyMatch(field -> hook.has(field) && !entry.settings().containsKey(field))) {
        calls.send(
            "webhook " + entry.id(),
            withSecrets(hook),
            hook,
            "name",
            "method",
            "comment",
            "disable");
      }
    }
    return calls.problems();
  }

  /** The named secrets follow with the entry. */
  private static ApiCall withSecrets(Json.Obj hook) {
    ApiCall call = ApiCall.post(PATH);
    for (String field : WITH_TOKENS) {
      String value =
          hook.get(field) instanceof Json.Arr list
              ? list.elements().stream().map(Json::asText).collect(Collectors.joining("\n"))
              : hook.text(field, "");
      call = value.isEmpty() ? call : call.withSecret(field, value);
    }
    return call;
  }
}
