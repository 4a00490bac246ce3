package pivm.simulator;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import pivm.simulator.api.guest.CloudInitDrive;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.Catalogue;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestVolumes;
import pivm.simulator.state.NodeFiles;
import pivm.simulator.state.ReplicationJob;
import pivm.simulator.state.Storage;

/** The initial content of a cluster. */
public final class Seeding {
  private static final long DISK = 250 * Sizes.GIB;
  private static final String DEBIAN = "debian-13-standard_13.1-2_amd64.tar.zst";
  private static final Pattern OWNER = Pattern.compile("(?:vm|subvol|base|basevol)-(\\d+)-");

  private Seeding() {}

  /**
   * Creates local, thin-provisioned, shared and backup storages, and adds a template and some
   * images to them.
   */
  static void standardStorages(Cluster cluster) {
    var storages = cluster.storages();
    local(cluster, "iso,vztmpl,backup,import,snippets,images,rootdir");
    storages.define(
        "local-lvm",
        "lvmthin",
        Map.of("vgname", "pve", "thinpool", "data", "content", "images,rootdir"),
        4 * DISK);
    storages.define(
        "shared",
        "nfs",
        Map.of(
            "server", "10.213.8.5", "export", "/srv/pve", "content", "images,rootdir,iso,vztmpl"),
        16 * DISK);
    storages.define("ceph", "rbd", Map.of("pool", "rbd", "content", "images,rootdir"), 16 * DISK);
  }

  /** Creates the storage {@code local}, with a template and some images on each node. */
  public static void local(Cluster cluster, String content) {
    var storages = cluster.storages();
    var local =
        storages.define("local", "dir", Map.of("path", "/var/lib/vz", "content", content), DISK);
    offer(cluster);
    for (var node : cluster.nodes()) {
      storages.putFile(local, node.name(), "vztmpl", DEBIAN, "tzst", 123 * Sizes.MIB);
      storages.putFile(local, node.name(), "iso", "debian-13.iso", "iso", 700 * Sizes.MIB);
      storages.putFile(
          local, node.name(), "import", "debian-13-cloud.qcow2", "qcow2", 3 * Sizes.GIB);
    }
  }

  private static void offer(Cluster cluster) {
    offer(cluster, "debian", "debian-13-standard", "13.0-1", "tar.zst");
    offer(cluster, "debian", "debian-13-standard", "13.1-2", "tar.zst");
    offer(cluster, "alpine", "alpine-3.22-default", "20250617", "tar.xz");
    cluster
        .catalogue()
        .repositories()
        .put("docker.io/library/alpine", List.of("3.9", "3.22", "3.22.1", "edge", "latest"));
  }

  private static void offer(
      Cluster cluster, String os, String name, String version, String extension) {
    String file = name + "_" + version + "_amd64." + extension;
    String location = "http://download.proxmox.com/images/system/" + file;
    cluster
        .catalogue()
        .appliances()
        .add(new Catalogue.Appliance(os, name, version, file, location, "00".repeat(64)));
  }

  /** Adds an existing guest with its volumes. */
  public static Guest addGuest(
      Cluster cluster, int vmid, GuestConfig config, String node, boolean running) {
    Guest guest = cluster.addGuest(vmid, config, node);
    makeVolumes(cluster, guest);
    GuestVolumes.seedSnapshots(cluster, guest);
    cluster.node(node).hardware().provide(config.values());
    new NodeFiles(cluster, node).provide(config);
    CloudInitDrive.seed(cluster, guest);
    if (running) {
      cluster.startProcess(guest);
    }
    return guest;
  }

  /** Creates the volumes that a guest's configuration specifies. */
  private static void makeVolumes(Cluster cluster, Guest guest) {
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          var drive = Drive.parse(value);
          var id = drive.storage();
          var storage = id == null ? null : cluster.storages().find(id);
          if (storage != null
              && Keys.holdsVolume(guest.kind(), key)
              && cluster.storages().find(guest.node(), drive.volume()) == null) {
            String name = drive.volume().substring(drive.volume().indexOf(':') + 1);
            String file = name.substring(name.lastIndexOf('/') + 1);
            var owner = OWNER.matcher(file);
            int dot = storage.hasFiles() || file.endsWith(".qcow2") ? file.lastIndexOf('.') : -1;
            cluster
                .storages()
                .put(
                    storage,
                    guest.node(),
                    guest.kind(),
                    owner.lookingAt() ? Integer.parseInt(owner.group(1)) : guest.vmid(),
                    dot < 0 ? file : file.substring(0, dot),
                    dot < 0
                        ? (file.startsWith("subvol") ? "subvol" : "raw")
                        : file.substring(dot + 1),
                    Math.max(drive.size(), 4 * Sizes.MIB));
          }
        });
  }

  static Guest guest(Cluster cluster, int vmid) {
    var guest = cluster.findGuest(vmid);
    if (guest == null) {
      throw new IllegalArgumentException("no such guest: " + vmid);
    }
    return guest;
  }

  /** Adds a replication job, and runs it once. */
  public static ReplicationJob replicate(Cluster cluster, int vmid, String target) {
    var replication = cluster.replication();
    var job = replication.add(vmid + "-" + replication.jobsOf(vmid).size(), target);
    replication.run(job, guest(cluster, vmid), line -> {});
    return job;
  }

  /**
   * Writes a snippet.
   *
   * @param volume for example {@code local:snippets/user.yaml}
   */
  public static void putSnippet(Cluster cluster, String node, String volume, String text) {
    removeVolume(cluster, node, volume);
    byte[] data = text.getBytes(StandardCharsets.UTF_8);
    String name = volume.substring(volume.indexOf('/') + 1);
    cluster
        .storages()
        .putFile(storageOf(cluster, volume), node, "snippets", name, "snippet", data.length)
        .data(data);
  }

  /** Removes a file or a disk if it exists, even if a guest uses it. */
  static void removeVolume(Cluster cluster, String node, String volume) {
    var found = cluster.storages().find(node, volume);
    if (found != null) {
      cluster.storages().free(storageOf(cluster, volume), node, found);
    }
  }

  private static Storage storageOf(Cluster cluster, String volume) {
    return cluster.storages().get(volume.substring(0, volume.indexOf(':')));
  }
}
