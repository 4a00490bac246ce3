package pivm.engine.rebuild;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.node.NodeRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.ClusterManager;
import pivm.engine.request.Request;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.ApiCall;
import pivm.proxmox.InterfaceEntry;

/** The parts of the manifests that each stage applies. */
record StageRequests(ClusterManager manager) {
  /** These name guests, or act on them. */
  private static final List<ClusterCollection> LATE =
      List.of(
          HaRows.RULES,
          HaRows.REPLICATION_JOBS,
          BackupRows.BACKUP_JOBS,
          PermissionRows.PERMISSIONS);

  /**
   * Adds missing interfaces and the bridges' VLANs. Addresses stay as installed, because the
   * cluster was joined over them.
   */
  Request.@Nullable Reconcile network(SortedSet<String> nodes) {
    DesiredNetwork declared = manager.declared().of(ResourceKinds.NETWORK);
    var fields = new TreeMap<String, FieldSelection>();
    for (String node : nodes) {
      DesiredNetwork.OfNode own = declared.of(node, nodes);
      if (own != null) {
        List<String> present =
            InterfaceEntry.read(manager.context().proxmox(), node).stream()
                .filter(one -> one.settings().flag("active"))
                .map(InterfaceEntry::name)
                .toList();
        own.interfaces().stream()
            .filter(one -> !one.absent())
            .forEach(one ->
                fields.put(
                    node + "/" + one.name(),
                    present.contains(one.name())
                        ? FieldSelection.of(List.of("bridge_vlan_aware", "bridge_vids"))
                        : FieldSelection.ALL));
      }
    }
    return fields.isEmpty()
        ? null
        : Request.Reconcile.unattended(
                new TreeSet<>(List.of(ResourceKinds.NETWORK, ResourceKinds.FIREWALL)),
                new TreeSet<>(),
                manager.workspace().settings())
            .only(RequestedFields.of(NetworkOperation.KIND, fields));
  }

  static Request.Reconcile of(List<ClusterCollection> rows) {
    return Request.Reconcile.of(
        rows.stream().map(ResourceKinds::of).toArray(ResourceKind<?>[]::new));
  }

  /** It doesn't disable a storage that exists: a person may have enabled it for its backups. */
  Request.Reconcile datacenter() {
    List<ClusterCollection> rows =
        ClusterCollections.ALL.stream()
            .filter(row ->
                !LATE.contains(row)
                    && !NodeRows.FAMILY.rows().contains(row)
                    && !AccessRows.FAMILY.rows().contains(row))
            .toList();
    Set<String> open =
        manager.context().proxmox().call(ApiCall.get("/storage")).objects().stream()
            .filter(one -> one.text("content", "").contains("backup") && !one.flag("disable"))
            .map(one -> one.text("storage", ""))
            .filter(id -> !id.equals("local"))
            .collect(Collectors.toSet());
    var storages = new TreeMap<String, FieldSelection>();
    manager
        .declared()
        .of(ResourceKinds.of(StorageRows.STORAGES))
        .objects()
        .forEach((id, entry) -> {
          if (!open.contains(id) || !"1".equals(entry.value("disable"))) {
            storages.put(id, FieldSelection.ALL);
          }
        });
    return of(rows)
        .only(
            rows.stream()
                .filter(row -> !row.equals(StorageRows.STORAGES))
                .map(row -> RequestedFields.allOf(row.kind()))
                .reduce(
                    RequestedFields.of(StorageRows.STORAGES.kind(), storages),
                    RequestedFields::and));
  }

  /**
   * Restored guests bring rules that use these names. Groups whose rules name guests follow with
   * the firewall.
   */
  Request.Reconcile firewallNames() {
    DeclaredFirewall cluster =
        manager.declared().of(ResourceKinds.FIREWALL).of(FirewallScope.CLUSTER);
    List<String> names =
        cluster.parts().stream()
            .filter(FirewallParts::isNamed)
            .filter(part ->
                FirewallParts.lines(cluster.config(), part).stream()
                    .noneMatch(line -> line.contains("@")))
            .map(DeclaredFirewall::path)
            .toList();
    return Request.Reconcile.of(ResourceKinds.FIREWALL)
        .only(
            RequestedFields.of(
                FirewallOperation.KIND,
                Map.of(FirewallScope.CLUSTER.word(), FieldSelection.of(names))));
  }

  /** Selects the declared objects that don't exist; null if there are none. */
  Request.@Nullable Reconcile missing(ClusterCollection row) {
    var fields = new TreeMap<String, FieldSelection>();
    manager
        .declared()
        .of(ResourceKinds.of(row))
        .objects()
        .keySet()
        .forEach(id -> fields.put(id, FieldSelection.ALL));
    if (!fields.isEmpty()) {
      fields
          .keySet()
          .removeAll(
              new CollectionReading(manager.connection().proxmox(), manager.connection().observer())
                  .objects(row)
                  .objects()
                  .keySet());
    }
    return fields.isEmpty() ? null : of(List.of(row)).only(RequestedFields.of(row.kind(), fields));
  }

  /** Selects the permissions on some guests, and their places in the lists of backup jobs. */
  Request.Reconcile naming(Set<Integer> vmids) {
    FieldSelection places =
        FieldSelection.of(
            vmids.stream().flatMap(vmid -> Stream.of("vmid." + vmid, "exclude." + vmid)).toList());
    Map<String, FieldSelection> jobs =
        manager.declared().of(ResourceKinds.BACKUP_JOBS).objects().keySet().stream()
            .collect(Collectors.toMap(id -> id, _ -> places));
    Map<Integer, String> names =
        manager.connection().observer().listed().stream()
            .filter(one -> vmids.contains(one.vmid()))
            .collect(Collectors.toMap(ObservedGuest::vmid, ObservedGuest::name));
    Set<String> words = manager.declared().guests().wordsFor(names);
    ClusterCollection row = PermissionRows.PERMISSIONS;
    Map<String, FieldSelection> permissions =
        manager.declared().of(ResourceKinds.of(row)).objects().keySet().stream()
            .filter(id ->
                row.links().stream()
                    .filter(link -> link.kind().equals(Address.GUESTS))
                    .flatMap(link -> link.names().in(id, Map.of()).stream())
                    .anyMatch(words::contains))
            .collect(Collectors.toMap(id -> id, _ -> FieldSelection.ALL));
    return of(List.of(PermissionRows.PERMISSIONS, BackupRows.BACKUP_JOBS))
        .only(
            RequestedFields.of(BackupRows.BACKUP_JOBS.kind(), jobs)
                .and(RequestedFields.of(PermissionRows.PERMISSIONS.kind(), permissions)));
  }
}
