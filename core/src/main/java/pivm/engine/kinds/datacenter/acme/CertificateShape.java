package pivm.engine.kinds.datacenter.acme;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.SingleShape;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;

/** Joins the {@code acme} keys of a node's config with the certificate that the node has. */
final class CertificateShape extends SingleShape {

  @Override
  public Map<String, ApiTable.Parameter> parameters(ApiCall.Method method, String path) {
    return Map.of();
  }

  @Override
  public ApiCall call(ApiCall.Method method, String path, String key) {
    return super.call(method, path + "/config", key);
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    Json.Obj config = reader.call(call(ApiCall.Method.GET, path, "")).asObject();
    SortedMap<String, String> acme = CollectionField.parts(config.text("acme", ""));
    List<String> lines = new ArrayList<>(CollectionField.words(acme.get("domains")));
    for (int i = 0; i < AcmeDomain.KEYS; i++) {
      lines.add(config.text("acmedomain" + i, ""));
    }
    String domains = String.join("\n", lines).strip();
    Json.Builder object =
        config.only(List.of("digest")).toBuilder().putIfPresent("account", acme.get("account"));
    if (!domains.isEmpty()) {
      object
          .put("domains", domains)
          .put("ordered", NodeCertificate.read(path, reader).isFor(Map.of("domains", domains)));
    }
    return new TreeMap<>(Map.of("", object.build()));
  }

  static String account(Map<String, String> fields) {
    return fields.getOrDefault("account", "default");
  }

  /**
   * Another account may belong to another authority, such as the real one after the staging one.
   */
  static boolean orders(ObjectDifference change, NodeCertificate present) {
    return "1".equals(change.after().get("ordered"))
        && (!present.isFor(change.after()) || change.changes("account"));
  }

  /** Without its domains, the certificate would no longer be renewed. */
  static boolean deletes(ObjectDifference change) {
    return "1".equals(change.before().get("ordered")) && !change.after().containsKey("domains");
  }

  @Override
  public List<ApiCall> calls(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    String path = row.path(change.id());
    NodeCertificate present = NodeCertificate.read(path, facts.reader());
    List<ApiCall> calls = new ArrayList<>();
    // While the names are still set, the next plan finds what a broken run has left to do.
    if (deletes(change)) {
      calls.add(ApiCall.delete(path + "/certificates/custom").with("restart", true));
    }
    calls.add(config(call(ApiCall.Method.PUT, path, ""), change.after()));
    if (orders(change, present)) {
      calls.add(
          ApiCall.post(path + "/certificates/acme/certificate").with("force", present.custom()));
    }
    return calls;
  }

  /** The scripts of DNS providers print their credentials in errors. */
  @Override
  public List<String> quotedSecrets(ObjectReader reader) {
    return reader.objects(AcmeRows.PLUGINS).objects().values().stream()
        .map(plugin -> plugin.text("data", ""))
        .toList();
  }

  /** A certificate doesn't show its account, so the old one would pass for the new account's. */
  @Override
  public List<ApiCall> afterFailure(ClusterCollection row, ObjectDifference change) {
    return change.changes("account")
            && "1".equals(change.before().get("ordered"))
            && !deletes(change)
        ? List.of(config(call(ApiCall.Method.PUT, row.path(change.id()), ""), change.before()))
        : List.of();
  }

  private static ApiCall config(ApiCall bare, Map<String, String> fields) {
    List<AcmeDomain> domains = AcmeDomain.of(fields);
    List<String> plain =
        domains.stream().filter(AcmeDomain::isPlain).map(AcmeDomain::name).toList();
    List<AcmeDomain> others = domains.stream().filter(one -> !one.isPlain()).toList();
    List<String> acme = new ArrayList<>();
    if (fields.containsKey("account")) {
      acme.add("account=" + account(fields));
    }
    if (!plain.isEmpty()) {
      acme.add("domains=" + String.join(";", plain));
    }
    ApiCall call = acme.isEmpty() ? bare : bare.with("acme", String.join(",", acme));
    List<String> unset = new ArrayList<>(acme.isEmpty() ? List.of("acme") : List.of());
    for (int i = 0; i < AcmeDomain.KEYS; i++) {
      if (i < others.size()) {
        call = call.with("acmedomain" + i, others.get(i).toString());
      } else {
        unset.add("acmedomain" + i);
      }
    }
    return unset.isEmpty() ? call : call.with("delete", String.join(",", unset));
  }
}
