package pivm.simulator.api.qemu;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Locks;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.api.guest.Hibernation;
import pivm.simulator.api.guest.Pending;
import pivm.simulator.api.guest.Power;
import pivm.simulator.api.guest.QemuCommandLine;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.Task;

/** Changes a VM's configuration, in the same order as {@code update_vm_api} of qemu-server. */
public final class QemuConfig {
  private final Call call;
  private final Cluster cluster;
  private final int vmid;
  private final String node;
  private final @Nullable String digest;
  private final boolean skipLock;
  private final boolean force;
  private final List<String> deletes;
  private final List<String> reverts;
  private final Map<String, String> keys;

  private QemuConfig(Call call) {
    this.call = call;
    this.cluster = call.cluster();
    this.vmid = call.vmid();
    this.node = call.node();
    call.take("node");
    call.take("vmid");
    digest = call.take("digest");
    call.take("background_delay");
    call.take("import-working-storage");
    call.take("skip_cloud_init");
    skipLock = call.takeFlag("skiplock");
    if (skipLock && !call.isRoot()) {
      throw ApiError.parameter("skiplock", "Only root may use this option.");
    }
    var delete = call.take("delete");
    var revert = call.take("revert");
    force = call.takeFlag("force");
    keys = new TreeMap<>(call.rest());
    Credentials.checkSshKeys(keys.get("sshkeys"));
    deletes = new ArrayList<>(Call.list(delete));
    reverts = new ArrayList<>(Call.list(revert));
    if (deletes.isEmpty() && reverts.isEmpty() && keys.isEmpty()) {
      throw ApiError.die("no options specified");
    }
    prepare();
  }

  static @Nullable Object update(Call call, Supplier<Guest> guest, @Nullable Task task) {
    String arguments = arguments(call);
    String node = call.node();
    var change = new QemuConfig(call);
    change.apply(guest, task);
    call.cluster().note(node, call.authId(), arguments);
    return null;
  }

  private static String arguments(Call call) {
    var arguments = new StringBuilder("update VM " + call.vmid() + ":");
    var shown = new TreeMap<>(call.rest());
    shown.keySet().removeAll(Set.of("node", "vmid", "digest", "background_delay"));
    shown.forEach((key, value) ->
        arguments.append(" -" + key + " " + (key.equals("cipassword") ? "<hidden>" : value)));
    return arguments.toString();
  }

  static String updateAsTask(Call call) {
    String arguments = arguments(call);
    String node = call.node();
    int vmid = call.vmid();
    var change = new QemuConfig(call);
    change.load(() -> call.cluster().guest(Kind.QEMU, node, vmid));
    return call.task(
        node,
        "qmconfig",
        Integer.toString(vmid),
        task -> {
          task.log(arguments);
          call.cluster().note(node, call.authId(), arguments);
          change.apply(() -> call.cluster().guest(Kind.QEMU, node, vmid), task);
          task.after(Pace.QUICK, t -> {});
        });
  }

  private boolean isKnown(String key) {
    var method = ApiTable.get().method("PUT", QemuApi.ONE + "/config");
    return (method != null && method.knows(key))
        || cluster.newerKeys().contains(key)
        || Set.of("vmstate", "runningmachine", "runningcpu", "parent", "meta").contains(key);
  }

  private void prepare() {
    if (keys.containsKey("cdrom")) {
      keys.put("ide2", keys.getOrDefault("cdrom", "none"));
      keys.remove("cdrom");
    }
    deletes.replaceAll(key -> key.equals("cdrom") ? "ide2" : key);
    for (String key : reverts) {
      if (!isKnown(key)) {
        throw ApiError.parameter("revert", "unknown option '" + key + "'");
      }
      if (keys.containsKey(key)) {
        throw ApiError.parameter(
            "delete", "you can't use '-" + key + "' and -revert " + key + "' at the same time");
      }
    }
    for (String key : deletes) {
      if (keys.containsKey(key)) {
        throw ApiError.parameter(
            "delete", "you can't use '-" + key + "' and -delete " + key + "' at the same time");
      }
      if (reverts.contains(key)) {
        throw ApiError.parameter(
            "revert",
            "you can't use '-delete " + key + "' and -revert " + key + "' at the same time");
      }
      if (!isKnown(key)) {
        throw ApiError.parameter("delete", "unknown option '" + key + "'");
      }
    }
    checkCpuModel(cluster, keys);
    completeNetworks(cluster, keys);
    checkHookScript();
    var rights = new QemuRights(call, vmid, null);
    rights.check(deletes);
    rights.check(keys.keySet());
    QemuDrives.check(call, keys);
    Volumes.checkReplicable(call.cluster(), vmid, keys);
  }

  static void checkCpuModel(Cluster cluster, Map<String, String> keys) {
    String model = Hardware.customCpu(keys);
    if (model != null
        && !cluster.settings().rows(Hardware.CPU_MODELS).containsKey(model)
        && cluster.nodes().stream().noneMatch(one -> one.hardware().hasCustomCpu(model))) {
      throw ApiError.parameter(
          "cpu", "invalid format - Custom cputype '" + model + "' not found\n");
    }
  }

  private void checkHookScript() {
    var script = keys.get("hookscript");
    var storage = script == null ? null : cluster.storages().find(script.split(":", 2)[0]);
    if (script != null && storage != null) {
      try {
        storage.checkName(script.substring(script.indexOf(':') + 1));
      } catch (ApiError wrong) {
        throw ApiError.parameter("hookscript", wrong.text() + "\n");
      }
    }
    if (script != null && cluster.storages().find(node, script) == null) {
      throw ApiError.parameter("hookscript", "script '" + script + "' does not exist\n");
    }
  }

  /** Generates missing MAC addresses, and writes network devices in Proxmox's format. */
  static void completeNetworks(Cluster cluster, Map<String, String> keys) {
    var format = Power.network(Kind.QEMU);
    for (var entry : keys.entrySet()) {
      if (Keys.isNet(entry.getKey())) {
        var device = new LinkedHashMap<>(format.parse(entry.getValue()));
        device.computeIfAbsent("macaddr", k -> cluster.random().mac(cluster.macPrefix()));
        device.computeIfPresent("macaddr", (k, mac) -> mac.toUpperCase(Locale.ROOT));
        entry.setValue(format.print(device));
      }
    }
  }

  /**
   * Sorts tags, removes duplicates, and caps the CPU weight. Passwords are left unchanged, because
   * they are only hashed when a configuration is updated.
   */
  static void normalize(GuestConfig config) {
    var tags = config.get("tags");
    if (tags != null) {
      config.put("tags", tags(tags));
    }
    var units = config.get("cpuunits");
    if (units != null) {
      config.put("cpuunits", cpuUnits(units));
    }
  }

  /** The control groups of version 2 take no higher weight. */
  public static String cpuUnits(String text) {
    return Long.toString(Math.min(Long.parseLong(text), 10_000));
  }

  public static String tags(String text) {
    var tags = new TreeSet<String>();
    Call.list(text).forEach(tag -> tags.add(tag.toLowerCase(Locale.ROOT)));
    return String.join(";", tags);
  }

  /** Loads the VM and checks that its state allows changes. */
  private Guest load(Supplier<Guest> supplier) {
    var guest = supplier.get();
    var config = guest.config();
    if (digest != null && !digest.isEmpty() && !digest.equals(config.digest())) {
      throw ApiError.die("checksum mismatch (file change by other user?)");
    }
    boolean wakes = deletes.contains("vmstate") && "suspended".equals(guest.lock());
    if (!skipLock && !wakes) {
      guest.checkLock();
    }
    Locks.check(guest);
    cluster.checkWritable(guest);
    checkBalloon(config);
    if (keys.containsKey("memory") && guest.isRunning()) {
      guest.keepMemoryNeed();
    }
    return guest;
  }

  private void checkBalloon(GuestConfig config) {
    if (!keys.containsKey("memory") && !keys.containsKey("balloon")) {
      return;
    }
    String memory = keys.getOrDefault("memory", config.get("memory", "512"));
    var pendingMemory = config.pending().get("memory");
    if (!keys.containsKey("memory") && pendingMemory != null) {
      memory = pendingMemory;
    }
    String balloon = keys.getOrDefault("balloon", config.get("balloon", "0"));
    if (Long.parseLong(balloon) > Long.parseLong(memory.replace("current=", ""))) {
      throw ApiError.die("balloon value too large (must be smaller than assigned memory)");
    }
  }

  private void apply(Supplier<Guest> supplier, @Nullable Task task) {
    var guest = load(supplier);
    var config = guest.config();
    for (String key : reverts) {
      var current = config.get(key);
      if (current != null) {
        config.removePending(key);
        config.keep(key);
      } else if (config.pending().containsKey(key)) {
        dropPending(guest, key);
      }
    }
    var boot = new BootOrder(config);
    Set<String> modified = new TreeSet<>();
    for (String key : deletes) {
      delete(guest, key, boot, modified);
    }
    checkBoot(config);
    for (var entry : keys.entrySet()) {
      set(guest, entry.getKey(), entry.getValue(), boot, modified, task);
    }
    config.dropEmptyChanges();
    finish(guest, modified);
  }

  private void dropPending(Guest guest, String key) {
    var value = guest.config().removePending(key);
    if (value != null && Keys.isDrive(Kind.QEMU, key)) {
      Volumes.retire(cluster, guest, Drive.parse(value));
    }
  }

  private void finish(Guest guest, Set<String> modified) {
    cluster.changed();
    if (!guest.config().hasPending()) {
      return;
    }
    if (guest.isRunning()) {
      var errors = new QemuHotplug(cluster, guest).apply(modified);
      cluster.changed();
      if (!errors.isEmpty()) {
        throw ApiError.parameters(errors);
      }
    } else {
      Pending.apply(cluster, guest);
    }
  }

  private void delete(Guest guest, String key, BootOrder boot, Set<String> modified) {
    var config = guest.config();
    String value = config.get(key);
    boolean isPending = config.pending().containsKey(key);
    if (value == null && !isPending) {
      return;
    }
    modified.add(key);
    String shown = value == null ? config.pending().getOrDefault(key, "") : value;
    config.removePending(key);
    if (boot.remove(key)) {
      modified.add("boot");
    }
    var rights = new QemuRights(call, vmid, null);
    if (Keys.isUnused(key)) {
      guest.checkProtection("can't remove unused disk '" + shown + "'");
      call.permissions().checkGuest(vmid, null, "VM.Config.Disk");
      deallocate(guest, key, shown);
    } else if (key.equals("vmstate")) {
      guest.checkProtection("can't remove vmstate '" + shown + "'");
      Volumes.free(cluster, guest, shown);
      config.remove(key);
      if ("suspended".equals(config.get("lock"))) {
        config.remove("lock");
        Hibernation.RUNNING.forEach(config::remove);
      }
    } else if (Keys.isDrive(Kind.QEMU, key)) {
      guest.checkProtection("can't remove drive '" + key + "'");
      rights.checkDrive(shown);
      if (isPending) {
        Volumes.retire(cluster, guest, Drive.parse(shown));
      }
      config.deleteLater(key, force);
    } else if (key.equals("tags")) {
      config.remove(key);
    } else {
      rights.checkDevice(key, shown);
      config.deleteLater(key, force);
    }
  }

  private void deallocate(Guest guest, String key, String value) {
    String volume = Drive.parse(value).volume();
    if (pivm.simulator.state.Storages.isUsed(guest.config(), volume, key)) {
      throw ApiError.die("unable to delete '" + volume + "' - volume is still in use (snapshot?)");
    }
    Volumes.free(cluster, guest, volume);
    guest.config().remove(key);
  }

  private void checkBoot(GuestConfig config) {
    var boot = keys.get("boot");
    if (boot == null || !boot.startsWith("order=")) {
      return;
    }
    for (String device : boot.substring("order=".length()).split("[;,]")) {
      boolean exists =
          config.has(device) || config.pending().containsKey(device) || keys.containsKey(device);
      if (!device.isEmpty() && (!exists || deletes.contains(device))) {
        throw ApiError.die("invalid bootorder: device '" + device + "' does not exist'");
      }
    }
  }

  private void set(
      Guest guest,
      String key,
      String value,
      BootOrder boot,
      Set<String> modified,
      @Nullable Task task) {
    var config = guest.config();
    modified.add(key);
    if (value.equals(config.pending().get(key))) {
      return;
    }
    var rights = new QemuRights(call, vmid, null);
    if (Keys.isDrive(Kind.QEMU, key)) {
      rights.checkDrive(value);
      QemuDrives.checkTpmVersion(key, config.get(key), Drive.parse(value));
      dropPending(guest, key);
      QemuDrives.checkCloudInit(cluster, node, vmid, config, key, Drive.parse(value));
      String drive = QemuDrives.create(cluster, node, vmid, key, value, task);
      config.putPending(key, Drive.parse(value).isRequest() ? based(guest, drive) : drive);
      if (Drive.parse(value).isCdrom() && !Drive.parse(value).isCloudInit() && boot.append(key)) {
        modified.add("boot");
      }
    } else if (key.equals("description") && value.isEmpty()) {
      config.remove(key);
    } else if (key.equals("cipassword")) {
      config.keep(key);
      config.put(key, Credentials.hash(cluster, value));
    } else {
      rights.checkDevice(key, value);
      if (key.equals("vga")) {
        QemuCommandLine.checkClipboard(value);
      }
      if (key.equals("machine")) {
        MachineType.check(value);
      }
      config.putPending(key, normal(config, key, value));
      if (key.equals("ostype")
          && !modified.contains("machine")
          && !config.pending().containsKey("machine")) {
        String pinned = MachineType.pinned(config.get("machine"), value);
        if (pinned != null) {
          config.putPending("machine", pinned);
        }
      }
    }
  }

  /** A new disk of a template becomes a base volume, like the template's other disks. */
  private String based(Guest guest, String driveSpec) {
    var drive = Drive.parse(driveSpec);
    if (!guest.isTemplate() || drive.isCdrom() || drive.storage() == null) {
      return driveSpec;
    }
    var volume = Volumes.need(cluster, node, drive.volume());
    if (!volume.isBase()) {
      cluster.storages().makeBase(Volumes.storageOf(cluster, volume), node, volume);
    }
    return drive.on(volume.id()).print();
  }

  private String normal(GuestConfig config, String key, String value) {
    return switch (key) {
      case "tags" -> tags(value);
      case "cpuunits" -> cpuUnits(value);
      case "vmgenid" -> value.equals("1") ? cluster.random().uuid() : value;
      case "boot" -> {
        if (value.startsWith("order=") && config.has("bootdisk")) {
          config.deleteLater("bootdisk", false);
        }
        yield value.startsWith("order=") ? value.replace(',', ';') : value;
      }
      default -> value;
    };
  }
}
