package pivm.engine.rails.rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.rebuild.RebuildForecast.ManualStep;
import pivm.engine.text.SpelledNumbers;

/** The steps that prepare new nodes (pve-docs, pvecm.adoc and pveceph.adoc). */
record InstallSteps(Disaster loss) {
  List<ManualStep> ofCluster() {
    Inventory inventory = loss.inventory();
    List<ManualStep> steps = new ArrayList<>(List.of(install()));
    if (inventory.nodes().size() > 1) {
      steps.add(
          new ManualStep(
              "On " + inventory.nodes().firstKey() + ", create the cluster.",
              "pvecm create " + inventory.cluster().name()));
      steps.add(new ManualStep("On each other node, join it.", join(inventory.nodes().firstKey())));
    }
    steps.addAll(afterJoining());
    inventory.storages().values().stream()
        .filter(one -> one.type().equals("cephfs") && loss.isOwnCeph(one))
        .map(one -> one.fields().getOrDefault("fs-name", "cephfs"))
        .distinct()
        .forEach(name ->
            steps.add(
                new ManualStep(
                    "Create a metadata server and the CephFS " + name + ".",
                    "pveceph mds create --name mds-" + name.replace('_', '-'),
                    "pveceph fs create --name " + name)));
    steps.add(
        new ManualStep(
            "Install PIVM on a node, and rebuild as root, with the kit and the offline key.",
            "pivm rebuild --kit FILE --key FILE"));
    return steps;
  }

  ManualStep install() {
    List<String> nodes = loss.inventory().nodes().keySet().stream().filter(loss::takes).toList();
    return new ManualStep(
        ("Install Proxmox VE " + loss.inventory().cluster().version()).strip()
            + " on "
            + SpelledNumbers.list(nodes)
            + ", with the same "
            + (nodes.size() == 1 ? "name" : "names")
            + " and addresses. Disconnect disks that still hold data first.");
  }

  static String join(String member) {
    return "pvecm add ADDRESS-OF-" + member;
  }

  List<ManualStep> afterJoining() {
    List<ManualStep> steps = new ArrayList<>();
    if (hasQuorumDevice()) {
      steps.add(
          new ManualStep(
              "Install corosync-qdevice on each new node, and add the QDevice.",
              "pvecm qdevice setup ADDRESS --force"));
    }
    List<String> pools =
        loss.inventory().storages().values().stream()
            .filter(one ->
                loss.inventory().nodes().keySet().stream()
                    .anyMatch(node -> loss.takes(node) && one.onNode(node)))
            .map(InstallSteps::foundation)
            .filter(Objects::nonNull)
            .toList();
    if (!pools.isEmpty()) {
      steps.add(
          new ManualStep(
              "Unless the installer has done so, import, mount or create "
                  + SpelledNumbers.list(pools)
                  + "."));
    }
    if (hasCeph()) {
      steps.add(
          loss.node() == null
              ? new ManualStep(
                  "Set up Ceph on each node; init is only needed on the first. Don't wipe former OSDs until the guests are back.",
                  "pveceph install --repository REPOSITORY",
                  "pveceph init --network NETWORK",
                  "pveceph mon create",
                  "pveceph osd create /dev/DISK")
              : new ManualStep(
                  "On "
                      + loss.node()
                      + ", install the other nodes' Ceph release, and create the services that it had. Reconnect and activate surviving OSDs; create only the lost ones.",
                  "pveceph install --version RELEASE --repository REPOSITORY",
                  "pveceph init",
                  "pveceph mon create",
                  "pveceph mgr create",
                  "pveceph mds create",
                  "ceph-volume lvm activate --all",
                  "pveceph osd create /dev/DISK"));
    }
    return steps;
  }

  boolean hasQuorumDevice() {
    return loss.inventory().hosting().votes().device() > 0;
  }

  boolean hasCeph() {
    return loss.inventory().storages().values().stream().anyMatch(loss::isOwnCeph);
  }

  /** Names what a storage needs on the node; null if Proxmox takes care of that. */
  private static @Nullable String foundation(Storage storage) {
    Map<String, String> fields = storage.fields();
    String needed =
        switch (fields.isEmpty() ? "" : storage.type()) {
          case "zfspool" -> "the ZFS dataset " + fields.get("pool");
          case "lvmthin" -> "the thin pool " + fields.get("vgname") + "/" + fields.get("thinpool");
          case "lvm" ->
              fields.containsKey("base") ? null : "the volume group " + fields.get("vgname");
          case "dir", "btrfs" ->
              "/var/lib/vz".equals(fields.get("path")) ? null : fields.get("path");
          default -> null;
        };
    return needed == null ? null : needed + " for " + storage.id();
  }
}
