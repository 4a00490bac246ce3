package pivm.engine.kinds.datacenter.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Asks before a node loses its updates, or gets riskier ones. */
final class SourcesRules implements CollectionRules {
  static boolean isEnabled(Map<String, String> values) {
    return "1".equals(values.get("enabled"));
  }

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return !seen.flag(PackageSources.CONFIGURED);
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return entry.settings().containsKey("enabled")
        ? List.of()
        : List.of("set enabled to true or false; Proxmox can't remove a source");
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    return Stream.of("uri", "suites")
        .filter(name -> values.containsKey(name) && !id.contains(":"))
        .collect(
            Collectors.toMap(
                name -> name, _ -> "is chosen by Proxmox for this source; leave it out"));
  }

  @Override
  public int rank(ObjectDifference change) {
    return isEnabled(change.after()) ? 0 : 1;
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (!review.obstacles().isEmpty()) {
      return;
    }
    ClusterCollection row = NodeRows.PACKAGE_SOURCES;
    String node = row.owner(change.id());
    String key = row.key(change.id());
    var sources = PackageSources.read(row.path(node), facts.reader());
    boolean enabled = isEnabled(change.after());
    List<PackageSources.Entry> switched = sources.switched(key, enabled);
    if (change.action() == ChangeAction.CREATE) {
      Set<String> known = sources.objects().keySet();
      review.block(
          known.stream()
              .filter(other -> !Collections.disjoint(sources.entries(other), sources.entries(key)))
              .findFirst()
              .map(handle ->
                  "this entry is Proxmox's source "
                      + handle
                      + "; declare it as "
                      + row.id(node, handle))
              .orElse(
                  node
                      + " has no such source, and Proxmox can't add it; it knows "
                      + (known.isEmpty() ? "none" : String.join(", ", known))));
    } else if (sources.isConfigured(key) && switched.isEmpty()) {
      review.block(
          "Proxmox doesn't say which file has it; declare it as FILE:INDEX from: pivm package-source list");
    } else if (sources.isConfigured(key)
        && switched.stream().anyMatch(one -> one.words("Components").size() > 1)) {
      review.block(
          "its entry in the file has further components, which would change too; split it on the node");
    } else {
      risks(change, sources, facts, review);
      if (sources.entries(key).size() > 1) {
        review.risk(
            enabled
                ? "enable only its first entry, {}"
                : "disable {} (an undo only enables its first entry)",
            String.join(", ", switched.stream().map(PackageSources.Entry::position).toList()));
      }
    }
  }

  private static void risks(
      ObjectDifference change, PackageSources sources, ObjectFacts facts, ObjectReview review) {
    ClusterCollection row = NodeRows.PACKAGE_SOURCES;
    String node = row.owner(change.id());
    String product = PackageSources.product(row.key(change.id()));
    boolean enabled = isEnabled(change.after());
    if (product.isEmpty()) {
      review.risk(
          enabled ? "take packages from {}" : "stop updates from {}",
          change.before().getOrDefault("uri", ""));
      return;
    }
    if (enabled && change.id().endsWith("test")) {
      review.risk("offer untested packages to {}", node);
    }
    List<String> others =
        facts.objects().entrySet().stream()
            .filter(one ->
                row.owner(one.getKey()).equals(node)
                    && !one.getKey().equals(change.id())
                    && isEnabled(one.getValue()))
            .map(one -> sources.offeredBy(row.key(one.getKey())))
            .toList();
    boolean otherCeph = others.stream().anyMatch(one -> one.startsWith("ceph-"));
    if (others.contains(product)) {
      return;
    }
    if (product.equals("pve")) {
      if (!enabled) {
        review.risk("leave {} without updates of Proxmox VE", node);
      }
    } else if (enabled == otherCeph && mayRunCeph(node, facts)) {
      review.risk(
          enabled ? "offer another release of Ceph to {}" : "leave {} without updates of Ceph",
          node);
    }
  }

  private static boolean mayRunCeph(String node, ObjectFacts facts) {
    try {
      facts.reader().call(ApiCall.get("/nodes/" + node + "/ceph/pool"));
      return true;
    } catch (ProxmoxException refused) {
      return !ObjectReader.reason(refused).matches("(?s).*not (installed|initialized).*");
    }
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    ClusterCollection row = NodeRows.PACKAGE_SOURCES;
    String node = row.owner(change.id());
    var sources = PackageSources.read(row.path(node), then.reader());
    List<String> warnings = new ArrayList<>();
    for (PackageSources.Entry entry : sources.entries()) {
      String id = row.id(node, entry.position());
      if (isEnabled(then.objects().getOrDefault(id, new TreeMap<>()))) {
        sources
            .suiteWarning(entry)
            .ifPresent(warning ->
                warnings.add(
                    "the enabled source "
                        + id
                        + " doesn't name the node's Debian release ("
                        + warning
                        + ")"));
      }
    }
    if (!change.id().contains(":") && !sources.isConfigured(row.key(change.id()))) {
      warnings.add("it is added to the node's files; an undo can only disable it");
    }
    return warnings;
  }
}
