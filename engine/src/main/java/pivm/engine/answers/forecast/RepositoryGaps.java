package pivm.engine.answers.forecast;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.answers.kind.ObjectAdoption;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.NodeSystems;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.mapping.MappingRows;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.rebuild.RebuildForecast.Remark;
import pivm.engine.report.NameList;
import pivm.proxmox.command.NodeShell;

/** Finds what the cluster has, but the manifests don't declare. */
record RepositoryGaps(ClusterSession manager, Inventory seen) {
  private static final int MOST_NAMES = 8;

  List<Remark> read(List<UnreadPart> unread) {
    List<Remark> gaps = new ArrayList<>();
    try {
      if (!manager.identityCheck().recorded().contains(manager.identityCheck().fingerprint())) {
        gaps.add(
            new Remark(
                "cluster/identity.json",
                "without it, apply may take a new cluster for this one: pivm cluster accept"));
      }
      Set<Integer> declared =
          manager.declared().guests().guests().stream()
              .map(DesiredGuest::vmid)
              .collect(Collectors.toSet());
      add(
          gaps,
          "guest",
          seen.guests().values().stream()
              .filter(one -> !one.rehearsalCopy() && !declared.contains(one.vmid()))
              .map(one -> (one.vmid() + " " + one.name()).strip()),
          "pivm import --all");
      objects(gaps, unread);
      SystemRows.ALL.stream()
          .filter(ClusterCollection::hasContent)
          .forEach(row -> pinned(row, gaps));
      add(
          gaps,
          "firewall",
          new FirewallAdoption(manager)
              .readAll(seen, List.of(), why -> unread.add(new UnreadPart("firewall", why))).stream()
                  .filter(one -> !one.own(_ -> {}).isEmpty())
                  .map(one -> one.owner().word()),
          "pivm import firewall");
      DesiredNetwork network = manager.declared().of(ResourceKinds.NETWORK);
      var nodes = new TreeSet<>(seen.nodes().keySet());
      add(
          gaps,
          "node network",
          nodes.stream().filter(node -> network.of(node, nodes) == null),
          "declare the bridges in " + ResourceKinds.NETWORK.path());
    } catch (PivmException invalid) {
      unread.add(new UnreadPart("the manifests", invalid.lines().getFirst()));
    }
    return gaps;
  }

  private void pinned(ClusterCollection row, List<Remark> gaps) {
    NodeSystems folder = manager.declared().systems(NodeShell.none());
    add(
        gaps,
        row.kind().noun(),
        manager.declared().of(ResourceKinds.of(row)).objects().values().stream()
            .filter(entry ->
                Stream.ofNullable(entry.value(DeclaredContent.VERSION))
                    .anyMatch(version -> folder.bytes(version) == null))
            .map(DesiredObject::id),
        "only the node has this version; declare its text");
  }

  private void objects(List<Remark> gaps, List<UnreadPart> unread) {
    ObjectAdoption found =
        ObjectAdoption.of(
            manager,
            ClusterCollections.ALL.stream().filter(row -> !row.shape().needsShell()).toList());
    for (ManifestChange.DeclareObjects change : found.changes()) {
      add(
          gaps,
          ClusterCollections.get(change.collection()).kind().noun(),
          change.entries().stream()
              .map(entry -> entry.text("id", "the cluster's").replace("*", "all nodes")),
          "pivm import --all");
    }
    unread.addAll(found.unread());
    found
        .leftOut()
        .forEach(part -> gaps.add(new Remark(part.subject(), "not compared: " + part.reason())));
  }

  private static void add(List<Remark> gaps, String noun, Stream<String> names, String remedy) {
    List<String> all = names.toList();
    if (!all.isEmpty()) {
      gaps.add(
          new Remark(
              CountedNouns.of(all.size(), noun), NameList.some(all, MOST_NAMES) + ": " + remedy));
    }
  }

  /** True if a manifest declares a mapping, or exactly this ISO image or snippet. */
  boolean provides(StartNeeds.Item item) {
    if (item.sort() == StartNeeds.Kind.MAPPING) {
      String[] parts = item.name().split("/", 2);
      ClusterCollection row =
          switch (parts[0]) {
            case "pci" -> MappingRows.PCI;
            case "usb" -> MappingRows.USB;
            default -> MappingRows.DIRECTORIES;
          };
      DesiredObject entry = manager.declared().ifValid(ResourceKinds.of(row)).entry(row, parts[1]);
      return entry != null && !entry.absent();
    }
    if (item.sort() == StartNeeds.Kind.SNIPPET) {
      return manager.declared().ifValid(ResourceKinds.GUESTS).guests().stream()
          .anyMatch(guest -> guest.files().include(item.name()));
    }
    return item.sort() == StartNeeds.Kind.ISO
        && manager.declared().ifValid(ResourceKinds.IMAGES).images().stream()
            .anyMatch(image -> item.name().endsWith(":iso/" + image.file()));
  }
}
