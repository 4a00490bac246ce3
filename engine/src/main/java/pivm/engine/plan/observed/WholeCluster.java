package pivm.engine.plan.observed;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.sdn.SdnRows;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.ParallelReads;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.network.NodeNetworks;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.files.ClusterFilesystem;

/** Reads every object that Proxmox's API has, whether or not a manifest declares it. */
record WholeCluster(ClusterConnection connection) {
  /** The folders of the cluster file system that hold settings, apart from those of nodes. */
  private static final List<String> FOLDERS =
      List.of("", "ha", "mapping", "sdn", "sdn/firewall", "firewall", "virtual-guest");

  /**
   * @param guests the guests whose configurations and firewalls are read
   * @param unread is told what has failed, but not what the reader may not see
   */
  Inventory read(ObservationRequest guests, Consumer<String> unread) throws InterruptedException {
    Readings readings = Readings.of(connection);
    Inventory seen = connection.observer().observe(guests);
    if (!Readings.isCurrent(seen)) {
      unread.accept("the latest changes of settings: the cluster has no quorum");
      return seen;
    }
    seen.unknown().stream()
        .filter(one -> one.about().address().isGuest() && !one.offline())
        .forEach(one -> unread.accept("changes of " + one.subject() + ": " + one.reason()));
    var reader = new CollectionReading(connection.proxmox(), seen).telling(readings.objects());
    ParallelReads.map(
            ClusterCollections.ALL.stream().filter(row -> !row.shape().needsShell()).toList(),
            row -> gaps(row, reader))
        .forEach(gaps -> gaps.forEach(unread));
    if (!seen.rights().everything()) {
      readings.rights(
          seen.rights()
              .withExplicitPaths(
                  Reading.attempt(() -> reader.call(ApiCall.get("/access/acl")).objects())
                      .orElse(List.of())
                      .stream()
                      .map(one -> one.text("path", "/"))
                      .toList()));
    }
    List<FirewallScope> owners = new ArrayList<>(List.of(FirewallScope.CLUSTER));

    for (String node : seen.onlineNodes()) {
      owners.add(FirewallScope.node(node));
      try {
        readNetwork(node);
      } catch (ProxmoxException failed) {
        gap("the network of " + node, failed).forEach(unread);
      }
    }
    seen.guests().values().stream()
        .filter(one -> one.config() != null && !one.isBeingCreated() && !one.rehearsalCopy())
        .forEach(one -> owners.add(FirewallScope.guest(one.vmid())));
    Reading.attempt(() -> reader.objects(SdnRows.VNETS).objects().keySet())
        .orElse(Set.of())
        .forEach(vnet -> owners.add(FirewallScope.vnet(vnet)));
    owners.removeIf(owner -> !ObjectKey.of(owner).toSee(Map.of()).holds(seen.rights()));
    FirewallState firewall =
        Objects.requireNonNull(
            FirewallReader.whole(connection.proxmox(), connection.observer(), seen, owners)
                .firewall());
    readings.firewalls(firewall);
    owners.stream()
        .filter(firewall.unread()::containsKey)
        .forEach(owner ->
            unread.accept(
                "changes of the firewall of " + owner + ": " + firewall.unread().get(owner)));
    return seen;
  }

  /** Only reads some objects other than guests. */
  void read(List<ObjectKey> objects, Inventory seen) throws InterruptedException {
    Readings readings = Readings.of(connection);
    var reader = new CollectionReading(connection.proxmox(), seen).telling(readings.objects());
    for (ObjectKey object : objects) {
      ClusterCollection row = ClusterCollections.find(object.kind());
      FirewallScope owner = object.firewall();
      if (row != null && !row.shape().needsShell()) {
        reader.objects(row);
      } else if (owner != null) {
        readings.firewalls(
            FirewallReader.whole(connection.proxmox(), connection.observer(), seen, List.of(owner))
                .firewall());
      } else if (object.kind().equals(Address.NETWORK)) {
        readNetwork(object.id().split("/", 2)[0]);
      }
    }
  }

  /** Only a node's commands need a shell to tell whether changes are pending. */
  private void readNetwork(String node) throws InterruptedException {
    boolean byShell = connection.hasRoot() && AccessState.ROOT.equals(connection.user());
    Readings.of(connection)
        .network(
            node, new NodeNetworks(connection.proxmox(), connection.shell(), byShell).read(node));
  }

  private static List<String> gaps(ClusterCollection row, CollectionReading reader) {
    try {
      return reader.objects(row).unread().entrySet().stream()
          .filter(one ->
              !one.getValue().offline()
                  && row.toSee(one.getKey()).holds(reader.inventory().rights()))
          .map(one -> "changes of " + one.getValue().subject() + ": " + one.getValue().reason())
          .toList();
    } catch (ProxmoxException failed) {
      return gap(row.kind().plural(), failed);
    }
  }

  private static List<String> gap(String what, ProxmoxException failed) {
    String reason = ObjectReader.reason(failed);
    boolean expected =
        failed instanceof ProxmoxException.Forbidden
            || (failed instanceof ProxmoxException.Refused refused && refused.status() == 501);
    return expected ? List.of() : List.of("changes of " + what + ": " + reason);
  }

  /**
   * Returns a checksum that changes with the cluster's files, without a call; empty without them.
   * The nodes' own files, such as their networks, aren't among them.
   */
  String basis(Inventory seen) {
    ClusterFilesystem files = connection.observer().files();
    if (files == null) {
      return "";
    }
    var sum = new CRC32();
    seen.guests().values().forEach(guest -> sum.update(guest.running() ? 1 : 0));
    List<String> folders = new ArrayList<>(FOLDERS);
    seen.nodes().keySet().forEach(node -> folders.add("nodes/" + node));
    for (String folder : folders) {
      File[] inside =
          Objects.requireNonNullElse(
              files.root().resolve(folder).toFile().listFiles(), new File[0]);
      Arrays.sort(inside);
      for (File file : inside) {
        String name = file.getName();
        // The list has a version for each guest's configuration (pve-cluster, src/pmxcfs/status.c).
        boolean read =
            name.endsWith(".cfg")
                || name.endsWith(".conf")
                || name.equals("config")
                || name.equals(".vmlist");
        if (read || name.endsWith(".fw")) {
          String state =
              read
                  ? files.text(Path.of(folder, name).toString())
                  : file.length() + " " + file.lastModified();
          sum.update((name + state).getBytes(StandardCharsets.UTF_8));
        }
      }
    }
    return HexFormat.of().toHexDigits((int) sum.getValue());
  }
}
