package pivm.engine.rebuild;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.metrics.MetricRows;
import pivm.engine.kinds.network.FormerInterfaces;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredInterface;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.edit.FirewallAssignment;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Manager;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.procedures.kit.ServiceSecrets;
import pivm.engine.procedures.kit.UndeclaredParts;
import pivm.engine.report.NameList;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.json.Json;

/** The entries for what the lost cluster had, but the manifests don't declare. */
public final class ManifestAdditions {
  static final String PART = "additions";
  private static final int MOST_NAMES = 12;

  private final ClusterManager manager;
  private final RebuildChoices choices;
  private final Map<ManifestChange, String> changes = new LinkedHashMap<>();
  private final List<String> leftOut = new ArrayList<>();

  public ManifestAdditions(Manager manager, Kit kit, RebuildChoices choices) {
    this.manager = ClusterManager.of(manager);
    this.choices = choices;
    if (!choices.onlyDeclared()) {
      UndeclaredParts parts = UndeclaredParts.of(kit);
      SortedMap<String, String> nodes = predecessors(kit);
      nodes.forEach((node, former) -> interfaces(kit, node, former));
      choices
          .nodes()
          .forEach((former, node) -> {
            if (nodes.containsKey(node) && !nodes.containsValue(former)) {
              leftOut.add(
                  "Not restored: any undeclared interfaces and firewall rules of "
                      + former
                      + ", since "
                      + node
                      + " gets those of "
                      + nodes.get(node)
                      + ".");
            }
          });
      parts.objects().forEach(some -> objects(kit, some));
      parts
          .firewalls()
          .forEach((word, fields) -> {
            FirewallScope owner = FirewallScope.shared(word);
            if (owner != null
                && (owner.level() != FirewallScope.Level.NODE || nodes.containsValue(owner.id()))) {
              firewall(owner, fields);
            }
          });
    }
  }

  /** Returns a line for each addition: {@code users: ann@pve, bob@pve}. */
  public List<String> lines() {
    return List.copyOf(changes.values());
  }

  /** Returns a sentence for each part that a person has to set up. */
  public List<String> leftOut() {
    return leftOut;
  }

  /**
   * Writes the entries, with the former names of nodes and storages, and returns notes for the
   * person.
   */
  List<String> write() throws IOException {
    List<String> notes = new ArrayList<>(leftOut);
    var files = new TreeSet<String>();
    for (var change : changes.entrySet()) {
      try {
        ManifestTexts.write(manager.workspace(), List.of(change.getKey()))
            .files()
            .forEach(file -> files.add(String.valueOf(file.getFileName())));
      } catch (PivmException refused) {
        notes.add("Not restored: " + change.getValue() + ". " + refused.lines().getFirst());
      }
    }
    if (!files.isEmpty()) {
      notes.add(
          "What was undeclared now has entries in "
              + String.join(", ", files)
              + ". Commit them, or delete those that PIVM shouldn't manage.");
    }
    return notes;
  }

  /** Returns the former node of each present one; of several, the one with the same name. */
  private SortedMap<String, String> predecessors(Kit kit) {
    var all = new TreeMap<String, String>();
    kit.summary().nodes().stream()
        .map(KitSummary.Member::name)
        .sorted(Comparator.comparing(former -> choices.nodes().containsKey(former)))
        .forEach(former -> all.putIfAbsent(choices.node(former), former));
    all.keySet().retainAll(NodeEntry.names(manager.context().proxmox()));
    return all;
  }

  private List<Json.Obj> list(String path) {
    return manager.context().proxmox().call(ApiCall.get(path)).objects();
  }

  private void interfaces(Kit kit, String node, String former) {
    DesiredNetwork network = manager.declared().of(ResourceKinds.NETWORK);
    Set<String> declared =
        Stream.of(node, former)
            .flatMap(name -> Stream.ofNullable(network.of(name, new TreeSet<>(List.of(name)))))
            .flatMap(own -> own.interfaces().stream())
            .map(DesiredInterface::name)
            .collect(Collectors.toSet());
    new FormerInterfaces(list("/nodes/" + node + "/network"))
        .fitting(
            kit.answer("/nodes/" + former + "/network").objects().stream()
                .filter(one -> !declared.contains(one.text("iface")))
                .toList(),
            what -> leftOut.add("Not restored on " + node + ": " + what + "."))
        .forEach((name, fields) ->
            changes.put(
                new ManifestChange.SetNetwork(
                    (network.nodes().containsKey(node) ? node : former) + "/" + name, fields),
                name + " on " + node + ": " + String.join(", ", fields)));
  }

  private void objects(Kit kit, ManifestChange.DeclareObjects kept) {
    ClusterCollection row = ClusterCollections.find(kept.collection());
    if (row == null) {
      leftOut.add("Not restored: " + kept.collection() + ", which only a later PIVM knows.");
      return;
    }
    DesiredObjects declared =
        manager.declared().of(ResourceKinds.of(row)).besides(manager.declared().elsewhere(row));
    List<Json.Obj> entries =
        kept.entries().stream()
            .filter(entry -> {
              String id = entry.text("id", "");
              return declared.entry(row, id) == null
                  && !declared.isElsewhere(row, id)
                  && !row.guestEnd().declares(id, manager.declared().guests());
            })
            .map(entry -> hadNoToken(kit, row, entry) ? entry.without("token") : entry)
            .toList();
    if (entries.isEmpty() || declared.others() == DesiredGuest.Others.REMOVE) {
      return;
    }
    String names =
        row.kind().plural()
            + (row.isOnly()
                ? ""
                : ": "
                    + NameList.some(
                        entries.stream().map(one -> one.text("id", "")).toList(), MOST_NAMES));
    if (choices.freshSecrets()
        && (row.family().equals(AccessRows.FAMILY) || row.equals(PermissionRows.PERMISSIONS))) {
      leftOut.add("Not restored, since they may be an intruder's: undeclared " + names + ".");
    } else {
      changes.put(new ManifestChange.DeclareObjects(row.word(), entries, false), names);
    }
  }

  /** An import can't see whether an InfluxDB server has a token. */
  private static boolean hadNoToken(Kit kit, ClusterCollection row, Json.Obj entry) {
    return row.equals(MetricRows.METRIC_SERVERS)
        && kit.summary().root()
        && new ServiceSecrets(kit).of(row, entry.text("id", ""), "token").isEmpty();
  }

  /** Manifests that have survived may declare more than those in the kit. */
  private void firewall(FirewallScope owner, List<String> fields) {
    DeclaredFirewall declared = manager.declared().of(ResourceKinds.FIREWALL).of(owner);
    List<String> rest =
        fields.stream()
            .filter(field ->
                !declared.parts().contains(FirewallAssignment.parse(field, owner.level()).part()))
            .toList();
    if (!rest.isEmpty()) {
      changes.put(new ManifestChange.SetFirewalls(Map.of(owner, rest)), "firewall of " + owner);
    }
  }
}
