package pivm.comparison;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.proxmox.ApiCall;

/** The guest of a sequence, as the cluster last showed it. */
final class Subject {
  private final Sequence sequence;
  private final Playground playground;
  private final boolean vm;
  private final int vmid;
  private String node;
  private SortedMap<String, String> config = new TreeMap<>();

  Subject(Sequence sequence, Playground playground, boolean vm, int vmid) {
    this.sequence = sequence;
    this.playground = playground;
    this.vm = vm;
    this.vmid = vmid;
    this.node = playground.node();
  }

  boolean isVm() {
    return vm;
  }

  int vmid() {
    return vmid;
  }

  String node() {
    return node;
  }

  void movedTo(String other) {
    node = other;
  }

  /** The guest's name in HA. */
  String sid() {
    return (vm ? "vm:" : "ct:") + vmid;
  }

  /** The path of all guests of this type on the guest's node. */
  String collection() {
    return "/nodes/" + node + (vm ? "/qemu" : "/lxc");
  }

  String path() {
    return collection() + "/" + vmid;
  }

  String storage() {
    return vm ? playground.vmStorage() : playground.containerStorage();
  }

  /** The replacements for names in {@code values.txt}. */
  Map<String, String> names() {
    return Map.of(
        "STORAGE",
        sequence.chance(70) ? storage() : sequence.pick(playground.storages()),
        "VMID",
        "" + vmid);
  }

  /** Returns the config keys that match a pattern. */
  List<String> keys(String pattern) {
    return config.keySet().stream().filter(key -> key.matches(pattern)).toList();
  }

  /** Returns the volume that a config key names. */
  String volume(String key) {
    return config.getOrDefault(key, "").split(",", -1)[0];
  }

  /**
   * Sends a call, and reads the guest's configuration.
   *
   * @param more further paths to read
   */
  Exchange send(ApiCall call, String... more) throws InterruptedException {
    Exchange exchange =
        sequence.send(
            call,
            Stream.concat(Stream.of(path() + "/pending"), Stream.of(more)).toArray(String[]::new));
    config = exchange.state();
    return exchange;
  }

  /** Returns the call that creates the guest, with one small disk and a network card. */
  ApiCall creation() {
    ApiCall call = ApiCall.post(collection()).with("vmid", vmid).with("memory", 64);
    if (!vm) {
      return call.with("ostemplate", playground.template())
          .with("rootfs", storage() + ":0.25")
          .with("unprivileged", true)
          .with("net0", "name=eth0,bridge=vmbr0");
    }
    return call.with("scsihw", "virtio-scsi-single")
        .with("scsi0", storage() + ":0.0625" + sequence.pick("", "", "", ",format=qcow2"))
        .with("net0", "virtio,bridge=vmbr0");
  }

  /** Creates the guest; returns false if that fails repeatedly. */
  boolean create() throws InterruptedException {
    for (int tries = 0; tries < 3; tries++) {
      if (send(creation()).accepted()) {
        return true;
      }
    }
    return false;
  }
}
