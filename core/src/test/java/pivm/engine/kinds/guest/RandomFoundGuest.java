package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.manifest.read.ContradictionCheck;
import pivm.engine.testing.RandomGuestConfigs;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** A random configuration file of a guest, as another user could have created it. */
final class RandomFoundGuest {
  private final Random random;
  private final GuestType type;
  private final int vmid;
  private final SortedMap<String, String> values = new TreeMap<>();

  RandomFoundGuest(long seed) {
    this(new Random(seed * 0x9E3779B97F4A7C15L));
  }

  private RandomFoundGuest(Random random) {
    this(random, random.nextBoolean() ? GuestType.QEMU : GuestType.LXC, 100 + random.nextInt(900));
  }

  private RandomFoundGuest(Random random, GuestType type, int vmid) {
    this.random = random;
    this.type = type;
    this.vmid = vmid;
    values.putAll(new RandomGuestConfigs(random.nextLong()).config(type, vmid).values());
    values.keySet().removeAll(ConfigFingerprint.BOOKKEEPING);
    values.keySet().removeAll(List.of("vmgenid"));
    sound();
    number();
    startable();
  }

  /** Returns the same guest with an unrelated config. */
  RandomFoundGuest changedByHand() {
    return new RandomFoundGuest(random, type, vmid);
  }

  /** Removes combinations that Proxmox would reject, although each key is valid. */
  private void sound() {
    values.remove("lxc");
    // Proxmox omits these keys if they are off.
    for (String key : List.of("template", "unprivileged")) {
      values.remove(key, "0");
    }
    if (values.containsKey("template")) {
      values.values().removeIf(value -> value.contains("nfs:999/"));
    }
    if (type == GuestType.LXC) {
      values.putIfAbsent("ostype", "debian");
      values.computeIfPresent("description", (_, text) -> text.isBlank() ? null : text);
      // Each card needs a bridge that exists, and that allows its MTU.
      values.replaceAll((key, value) ->
          key.matches("net\\d+")
              ? ("bridge=vmbr0," + value.replaceAll("(bridge|mtu)=[^,]*,?", ""))
                  .replaceFirst(",$", "")
              : value);
    }
    values.replaceAll(this::usable);
    values
        .entrySet()
        .removeIf(
            one -> one.getKey().startsWith("virtio") && one.getValue().contains("media=cdrom"));
    if (values.containsKey("sshkeys")) {
      values.put(
          "sshkeys",
          "ssh-ed25519%20AAAAC3NzaC1lZDI1NTE5AAAAIBmM%2B%2FYwxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx%20a%40b%0A");
    }
    values.putIfAbsent(type == GuestType.QEMU ? "name" : "hostname", "found-" + vmid);
  }

  /** Returns a value without the parts that Proxmox refuses beside its others. */
  String usable(String name, String value) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null || key.parts().isEmpty()) {
      return value;
    }
    PropertyString parts = PropertyString.parseLeniently(key, value);
    List<String> refused = new ArrayList<>();
    Predicate<String> has =
        part -> !refused.contains(part) && !parts.values().getOrDefault(part, "0").matches("[0.]*");
    BiConsumer<String, Boolean> drop =
        (part, unusable) -> {
          if (unusable && has.test(part)) {
            refused.add(part);
          }
        };
    for (String way : List.of("_rd", "_wr", "")) {
      for (String limit : List.of("mbps", "iops")) {
        drop.accept(limit + way, !way.isEmpty() && has.test(limit));
      }
      drop.accept("mbps" + way + "_max", !has.test("mbps" + way) && !has.test("bps" + way));
      drop.accept("bps" + way + "_max_length", !has.test("mbps" + way + "_max"));
      drop.accept("iops" + way + "_max_length", !has.test("iops" + way + "_max"));
    }
    drop.accept("clipboard", value.matches(".*(none|serial\\d).*"));
    PropertyString rest = parts;
    for (String part : refused) {
      rest = rest.with(part, null);
    }
    return refused.isEmpty() ? value : rest.print();
  }

  /** Removes incompatible settings, with which PIVM refuses to re-create a guest. */
  private void startable() {
    var known = new TreeMap<>(values);
    if (type == GuestType.QEMU) {
      known.putIfAbsent("memory", "512");
      known.putIfAbsent("cores", "1");
    }
    if (type == GuestType.LXC) {
      // Proxmox creates a container's volumes in whole MiB.
      values.replaceAll(
          (_, value) -> value.replaceFirst("size=(\\d+)(\\.\\d+)?[KM]?(?=,|$)", "size=$1M"));
    }
    for (var found = ContradictionCheck.in(type, known);
        !found.isEmpty();
        found = ContradictionCheck.in(type, known)) {
      known.remove(found.getFirst().keys().getFirst());
      values.remove(found.getFirst().keys().getFirst());
    }
  }

  GuestType type() {
    return type;
  }

  int vmid() {
    return vmid;
  }

  /** Gives each disk a different volume. */
  private void number() {
    int[] next = {0};
    values.replaceAll((_, value) ->
        value.replaceFirst("((?:vm|base|subvol)-" + vmid + "-disk-)\\d+", "$1" + next[0]++));
  }

  /** The file in Proxmox's format. */
  String text() {
    var plain = new TreeMap<>(values);
    String description = plain.remove("description");
    String environment = plain.remove("env");
    var text = new StringBuilder();
    if (description != null && !description.isEmpty()) {
      for (String line : description.split("\n", -1)) {
        String escaped =
            PercentEscapes.encode(
                line, one -> one >= 0x20 && one < 0x7f && one != '%' && one != ':');
        text.append("#" + escaped + "\n");
      }
    }
    plain.forEach((key, value) -> text.append(key + ": " + value + "\n"));
    if (environment != null) {
      for (String variable : environment.split("\0", -1)) {
        text.append("lxc.environment.runtime: " + variable + "\n");
      }
    }
    return text.toString();
  }
}
