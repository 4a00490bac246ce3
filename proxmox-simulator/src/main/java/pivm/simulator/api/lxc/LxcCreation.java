package pivm.simulator.api.lxc;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.api.guest.Destruction;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.api.guest.LxcVolumes;
import pivm.simulator.api.guest.Power;
import pivm.simulator.api.guest.RestoreChecks;
import pivm.simulator.api.qemu.Credentials;
import pivm.simulator.api.qemu.QemuTemplate;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.NodeFiles;
import pivm.simulator.state.Task;
import pivm.simulator.state.Volume;

/** Creates containers from templates, OCI archives or backups. */
final class LxcCreation {
  private final Call call;
  private final Cluster cluster;
  private final int vmid;
  private final String node;
  private final boolean restore;
  private final boolean force;
  private final boolean skipsFiles;
  private final boolean start;
  private final boolean unique;
  private final boolean haManaged;
  private final boolean otherUid;
  private final boolean unprivileged;
  private final boolean unprivilegedGiven;
  private final String archive;
  private final String storage;
  private final @Nullable String pool;
  private final Map<String, String> mounts = new TreeMap<>(Keys.VOLUME_ORDER);
  private final Map<String, String> keys = new TreeMap<>();

  private LxcCreation(Call call) {
    this.call = call;
    this.cluster = call.cluster();
    cluster.checkQuorum();
    this.vmid = call.vmid();
    this.node = call.node();
    skipsFiles = call.takeFlag("ignore-unpack-errors");
    for (String name : List.of("node", "vmid", "bwlimit")) {
      call.take(name);
    }
    start = call.takeFlag("start");
    unique = call.takeFlag("unique");
    haManaged = call.takeFlag("ha-managed");
    restore = call.takeFlag("restore");
    force = call.takeFlag("force");
    otherUid = call.takeFlag("allow-identity-mismatch");
    unprivilegedGiven = call.has("unprivileged");
    unprivileged = unprivilegedGiven ? call.takeFlag("unprivileged") : !restore;
    archive = call.need("ostemplate");
    call.take("ostemplate");
    var given = call.take("storage");
    storage = given == null ? "local" : given;
    pool = call.take("pool");
  }

  static String request(Call call) {
    return new LxcCreation(call).run();
  }

  private String run() {
    if (!restore && !unprivileged) {
      call.permissions().check("/", "Sys.Modify");
    }
    if (haManaged) {
      call.permissions().check("/", "Sys.Console");
    }
    var old = cluster.findGuest(vmid);
    boolean replaces = old != null && old.kind() == Kind.LXC && restore && force;
    if (old != null && replaces) {
      if (old.isRunning()) {
        throw ApiError.die("can't overwrite running container");
      }
      old.checkProtection("unable to restore CT " + vmid);
    } else {
      cluster.checkFree(vmid, "");
    }
    call.take("password");
    var sshKeys = call.take("ssh-public-keys");
    if (sshKeys != null) {
      Credentials.checkPublicKeys(sshKeys);
    }
    checkRights();
    split();
    new LxcRights(call, vmid, pool, unprivileged, Map.of()).checkSet(call.rest());
    checkStorages();
    keys.replaceAll((key, value) -> LxcConfig.accepted(cluster, node, key, value));
    Guest guest = lockConfig(old);
    var config = new GuestConfig(Kind.LXC);
    LxcConfig.complete(cluster, keys);
    config.putAll(keys);
    if (unprivileged) {
      config.put("unprivileged", "1");
    }
    String prefix = "unable to " + (restore ? "restore" : "create") + " CT " + vmid + " - ";
    return call.task(
        node,
        restore ? "vzrestore" : "vzcreate",
        Integer.toString(vmid),
        task -> work(task, guest, config, prefix));
  }

  private void checkRights() {
    if (pool != null && !cluster.pools().containsKey(pool)) {
      throw ApiError.denied("pool '" + pool + "' does not exist");
    }
    var permissions = call.permissions();
    boolean allowed =
        permissions.may("/vms/" + vmid, "VM.Allocate")
            || (pool != null && permissions.may("/pool/" + pool, "VM.Allocate"))
            || (restore && force && permissions.may("/vms/" + vmid, "VM.Backup"));
    if (!allowed) {
      throw ApiError.denied(null);
    }
  }

  private void split() {
    for (var entry : call.rest().entrySet()) {
      if (Keys.isDrive(Kind.LXC, entry.getKey())) {
        boolean bare = entry.getValue().matches("\\d+(\\.\\d+)?");
        mounts.put(entry.getKey(), bare ? storage + ":" + entry.getValue() : entry.getValue());
      } else if (!Keys.isUnused(entry.getKey())) {
        keys.put(entry.getKey(), entry.getValue());
      }
    }
    if (!mounts.isEmpty() && !mounts.containsKey("rootfs")) {
      throw ApiError.die("mount points configured, but 'rootfs' not set - aborting");
    }
  }

  private void checkStorages() {
    int colon = archive.indexOf(':');
    if (restore) {
      RestoreChecks.access(call, vmid, archive);
    } else if (colon > 0) {
      cluster.storages().get(archive.substring(0, colon));
    }
    for (String value : mounts.values()) {
      var drive = Drive.parse(value);
      var id = drive.storage();
      if (id != null) {
        checkStorage(id);
        Volumes.checkName(cluster, drive);
      } else if (!call.isRoot()) {
        throw ApiError.die("Only root can pass arbitrary filesystem paths.");
      }
    }
    if (mounts.isEmpty()) {
      checkStorage(storage);
    }
  }

  private void checkStorage(String id) {
    var found = cluster.storages().enabled(id, node);
    if (!found.allows("rootdir")) {
      throw ApiError.parameter(
          "storage", "storage '" + id + "' does not support container directories");
    }
    call.permissions().check("/storage/" + id, "Datastore.AllocateSpace");
  }

  private Guest lockConfig(@Nullable Guest old) {
    if (old != null) {
      old.checkLock();
      old.config().put("lock", "create");
      return old;
    }
    var config = new GuestConfig(Kind.LXC);
    config.put("lock", "create");
    return cluster.addGuest(vmid, config, node);
  }

  private void work(Task task, Guest guest, GuestConfig config, String prefix) {
    boolean isNew = guest.config().values().size() == 1;
    List<String> created = new ArrayList<>();
    boolean[] done = {false};
    // Once Proxmox starts to allocate, a failure removes even a container that existed before.
    boolean[] removes = {isNew};
    task.onEnd(() -> {
      if (!done[0]) {
        undo(guest, created, removes[0]);
      }
    });
    Volume source;
    try {
      if (restore) {
        task.log("recovering backed-up configuration from '" + archive + "'");
        recover(task, config, isNew || "1".equals(guest.config().get("unprivileged")));
      } else if (mounts.isEmpty()) {
        mounts.put("rootfs", storage + ":4");
      }
      identify(guest, config);
      removes[0] = true;
      for (var entry : mounts.entrySet()) {
        String value =
            LxcVolumes.create(cluster, node, vmid, entry.getKey(), entry.getValue(), task);
        config.put(entry.getKey(), value);
        if (Drive.parse(entry.getValue()).isRequest()) {
          created.add(Drive.parse(value).volume());
        }
      }
      if (!isNew) {
        Destruction.freeVolumes(cluster, guest, created);
        Destruction.emptyConfig(guest);
      }
      // The bind mounts of a backup are only added after it has been unpacked.
      mounts.keySet().stream()
          .filter(call::has)
          .map(call::need)
          .forEach(new NodeFiles(cluster, node)::checkMount);
      source = source(task);
      if (source.hasDeviceNodes() && "1".equals(config.get("unprivileged")) && !skipsFiles) {
        task.log("restoring '" + archive + "' now..");
        task.log("tar: ./var/spool/postfix/dev/urandom: Cannot mknod: Operation not permitted");
        task.log("tar: Exiting with failure status due to previous errors");
        throw ApiError.die("command 'tar xpf - --zstd' failed: exit code 2");
      }
      if (source.isDamaged()) {
        task.log("tar: Unexpected EOF in archive");
        throw ApiError.die("command 'tar xpf - --zstd' failed: exit code 2");
      }
    } catch (ApiError e) {
      throw ApiError.die(prefix + e.text());
    }
    unpack(task, source, config);
    task.after(
        restore
            ? Pace.CREATE_CT.plus(Pace.copy(Drive.parse(config.get("rootfs", "")).size(), 0))
            : Pace.CREATE_CT,
        t -> {
          done[0] = true;
          config.remove("lock");
          guest.config().replaceWith(config.values());
          if (restore) {
            guest.restored(source);
            if (guest.isTemplate()) {
              QemuTemplate.convert(cluster, guest);
            }
            if (call.permissions().may("/vms/" + vmid, "VM.Allocate")
                || (pool != null && call.permissions().may("/pool/" + pool, "VM.Allocate"))) {
              cluster.firewall().restore(vmid, archive);
            }
          }
          finish(t, guest);
        });
  }

  /** From 9.3 on, a container keeps its first {@code uid} (pve-guest-common, GuestIdentity.pm). */
  private void identify(Guest guest, GuestConfig config) {
    if (cluster.node(node).isBefore("9.3")) {
      return;
    }
    String own = guest.config().get("meta");
    String saved = config.get("meta");
    if (own != null && saved != null && !own.equals(saved) && !otherUid) {
      throw ApiError.die("backup belongs to another guest - use 'allow-identity-mismatch'");
    }
    config.put(
        "meta", own != null ? own : saved != null ? saved : "uid=" + cluster.random().uuid());
  }

  private Volume source(Task task) {
    var source = cluster.storages().find(node, archive);
    if (source == null) {
      task.log("volume '" + archive + "' does not exist");
      throw ApiError.die("volume '" + archive + "' does not exist");
    }
    if (source.size() < 100 && source.content().equals("vztmpl")) {
      task.log("extracting archive '" + path(source) + "'\n\ngzip: stdin: not in gzip format");
      task.log("tar: Child returned status 1\ntar: Error is not recoverable: exiting now");
      throw ApiError.die(
          "command 'lxc-usernsexec -m u:0:100000:65536 -m g:0:100000:65536 -- tar xpf - -z --totals"
              + " --one-file-system -p --sparse --numeric-owner --acls --xattrs"
              + " '--xattrs-include=user.*' '--xattrs-include=security.capability'"
              + " '--warning=no-file-ignored' '--warning=no-xattr-write' -C /var/lib/lxc/"
              + vmid
              + "/rootfs --skip-old-files --anchored --exclude './dev/*'' failed: exit code 2");
    }
    return source;
  }

  private String path(Volume volume) {
    return Volumes.storageOf(cluster, volume).pathOf(volume.name());
  }

  private void unpack(Task task, Volume source, GuestConfig config) {
    if (restore) {
      task.log("restoring '" + archive + "' now..");
      task.log("extracting archive '" + path(source) + "'");
      task.log("Total bytes read: 2539520 (2.5MiB, 149MiB/s)");
      task.log("merging backed-up and given configuration..");
      return;
    }
    boolean oci = source.format().equals("tar");
    task.log(oci ? "Detected OCI archive" : "extracting archive '" + path(source) + "'");
    String settings = source.savedConfig();
    if (!oci) {
      task.log("Total bytes read: 2201600 (2.1MiB, 132MiB/s)");
      task.log("Detected container architecture: amd64");
      String host = config.get("hostname", "CT" + vmid);
      for (String type : List.of("ed25519", "rsa", "ecdsa")) {
        task.log("Creating SSH host key 'ssh_host_" + type + "_key' - this may take some time ...");
        task.log("done: SHA256:" + cluster.random().secret() + " root@" + host);
      }
    } else if (settings != null) {
      // The image's values overwrite those of the call (src/PVE/LXC/Create.pm restore_oci_archive).
      config.putAll(ConfigText.read(Kind.LXC, settings).values());
    } else if (!config.has("entrypoint")) {
      config.put("entrypoint", "/sbin/init");
    }
    setDefault(config, "arch", "amd64");
    setDefault(config, "ostype", osType(source.name()));
    setDefault(config, "hostname", "CT" + vmid);
    setDefault(config, "memory", "512");
    setDefault(config, "swap", "512");
  }

  private static void setDefault(GuestConfig config, String key, String value) {
    if (!config.has(key)) {
      config.put(key, value);
    }
  }

  private static String osType(String template) {
    String name = template.toLowerCase(Locale.ROOT);
    for (String type :
        List.of(
            "debian",
            "ubuntu",
            "alpine",
            "fedora",
            "centos",
            "archlinux",
            "opensuse",
            "gentoo",
            "nixos",
            "devuan")) {
      if (name.contains(type)) {
        return type;
      }
    }
    return name.contains("rocky") || name.contains("alma") ? "centos" : "unmanaged";
  }

  /**
   * @param wasUnprivileged false if a privileged container is overwritten
   */
  private void recover(Task task, GuestConfig config, boolean wasUnprivileged) {
    var saved = Volumes.need(cluster, node, archive).savedConfig();
    var original = ConfigText.read(Kind.LXC, saved == null ? "" : saved);
    boolean wantsMounts = mounts.isEmpty();
    original
        .values()
        .forEach((key, value) -> {
          if (Keys.isNet(key) && !keys.containsKey(key)) {
            RestoreChecks.bridge(call, value);
          }
        });
    if (wasUnprivileged
        && !(unprivilegedGiven ? unprivileged : "1".equals(original.get("unprivileged")))) {
      call.permissions().check("/", "Sys.Modify");
    }
    if (!call.isRoot()
        && original.values().keySet().stream().anyMatch(key -> key.startsWith("lxc."))) {
      task.log("WARN: skipping custom lxc options, restore manually as root:");
    }
    original
        .values()
        .forEach((key, value) -> {
          if (Keys.isDrive(Kind.LXC, key)) {
            var drive = Drive.parse(value);
            if (wantsMounts && drive.storage() != null) {
              double size = (double) drive.size() / Sizes.GIB;
              mounts.put(key, drive.on(storage + ":" + plain(size)).without("size").print());
            } else if (wantsMounts && !call.isRoot()) {
              String type = drive.volume().startsWith("/dev/") ? "device" : "bind";
              throw ApiError.die(
                  "restoring '" + key + "' to " + type + " mount is only possible for root");
            } else if (wantsMounts) {
              config.put(key, value);
            }
          } else if (unique && Keys.isNet(key)) {
            // Network cards passed in the call are ignored (src/PVE/LXC/Create.pm
            // sanitize_and_merge_config).
            var card = new TreeMap<>(Map.of(key, value.replaceFirst(",hwaddr=[^,]*", "")));
            LxcConfig.complete(cluster, card);
            config.putAll(card);
          } else if (!Keys.isUnused(key)
              && !config.has(key)
              && !key.equals("parent")
              && (call.isRoot() || !key.startsWith("lxc."))
              && !(key.equals("unprivileged") && unprivilegedGiven)) {
            config.put(key, value);
          }
        });
    if (!mounts.containsKey("rootfs")) {
      throw ApiError.die(
          "rootfs configuration could not be recovered, please check and specify manually!");
    }
  }

  private static String plain(double size) {
    return size == Math.rint(size) ? Long.toString((long) size) : Double.toString(size);
  }

  private void undo(Guest guest, List<String> created, boolean removes) {
    created.forEach(volume -> Volumes.free(cluster, guest, volume));
    if (removes) {
      // Unlike a destruction, this leaves the VMID in its pool.
      var pools =
          cluster.pools().values().stream().filter(one -> one.guests().contains(vmid)).toList();
      cluster.removeGuest(guest);
      pools.forEach(one -> one.guests().add(vmid));
    } else {
      guest.config().remove("lock");
    }
  }

  private void finish(Task task, Guest guest) {
    var target = pool == null ? null : cluster.pools().get(pool);
    if (target != null) {
      target.guests().add(vmid);
    }
    cluster.changed();
    if (start) {
      Power.startTask(cluster, guest, call.authId());
    }
    if (haManaged) {
      task.log("Add as HA resource");
      Map<String, String> state = new LinkedHashMap<>();
      state.put("state", start ? "started" : "stopped");
      HaApi.add(cluster, "ct:" + vmid, state);
    }
  }
}
