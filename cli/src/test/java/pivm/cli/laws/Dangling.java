package pivm.cli.laws;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.cli.laws.Dump.Item;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Law 6: after a run, names still resolve, and no address or volume has two users. */
final class Dangling {
  private static final String DISK = "(scsi|virtio|sata|ide|mp|efidisk|tpmstate)\\d+|rootfs";

  /**
   * A name that doesn't resolve, or that two objects use.
   *
   * @param holder who uses it
   */
  private record Loose(String holder, String trouble, String name) {}

  private final Dump dump;
  private final Set<Loose> found = new LinkedHashSet<>();
  private final Map<String, String> users = new HashMap<>();

  private Dangling(Dump dump) {
    this.dump = dump;
    dump.all("network").forEach(this::nodeAddress);
    dump.all(Dump.GUESTS).forEach(this::guest);
    dump.all("backup-jobs").forEach(this::job);
    dump.all("ha-resources").forEach(one -> need(one, Dump.GUESTS, one.id()));
    dump.all("ha-rules")
        .forEach(rule ->
            Words.all(":(\\d+)", dump.value(rule, "resources"))
                .forEach(vmid -> need(rule, Dump.GUESTS, vmid)));
    dump.all("replication-jobs").stream()
        .filter(job -> dump.value(job, "remove_job").isEmpty())
        .forEach(job -> need(job, Dump.GUESTS, dump.value(job, "guest")));
    dump.all("permissions")
        .forEach(one ->
            Words.all("^/vms/(\\d+)", dump.value(one, "path"))
                .forEach(vmid -> need(one, Dump.GUESTS, vmid)));
    dump.all("sdn-vnets").forEach(vnet -> need(vnet, "sdn-zones", dump.value(vnet, "zone")));
    dump.all("notification-matchers")
        .forEach(one ->
            Words.all("(\\S+)", dump.value(one, "target"))
                .forEach(name -> need(one, "notification-targets", name)));
  }

  static List<Breach> judge(Run run, Map<String, String> manifests) {
    List<Breach> breaches = new ArrayList<>();
    Set<Loose> fresh = new Dangling(run.after()).found;
    Set<Loose> old = new Dangling(run.before()).found;
    fresh.removeAll(old);
    // A copy lacks what its source lacks, and a new volume may get a name that was dangling.
    fresh.removeIf(loose ->
        (loose.holder().equals("two") || run.plan().steps(loose.holder()).contains("clone"))
            && old.stream().anyMatch(one -> one.name().equals(loose.name())));
    // A storage that comes back only shows what was missing before.
    fresh.removeIf(loose ->
        loose.trouble().equals("lacks the volume")
            && run.after().all("storages").size() > run.before().all("storages").size()
            && old.stream().anyMatch(one -> one.holder().equals(loose.holder())));
    // PIVM only maintains the sets of firewalls that are declared.
    if (manifests.values().stream().noneMatch(text -> text.contains("-source @"))) {
      fresh.removeIf(loose -> loose.trouble().startsWith("admits"));
    }
    String said =
        run.plan().remarks()
            + String.join("\n", Words.all("(?m)^((?:warning|note): .*)", run.text()));
    for (Loose loose : fresh) {
      if (!said.contains(loose.name())
          && !(loose.trouble().startsWith("names") && said.contains(loose.holder()))) {
        breaches.add(
            Law.NOTHING_DANGLES.broken(
                loose.holder() + " " + loose.trouble() + " " + loose.name()));
      }
    }
    for (Item guest : run.before().all(Dump.GUESTS)) {
      breaches.addAll(inManifests(run, guest.id(), manifests));
    }
    return breaches;
  }

  /** Looks for a guest's former name or VMID. The run has to say what still uses it. */
  private static List<Breach> inManifests(Run run, String vmid, Map<String, String> manifests) {
    String name = run.before().name(vmid);
    // Names resolve by the entries first, so a restored guest still has its declared name.
    if (run.after().all(Dump.GUESTS).stream()
            .anyMatch(one -> run.after().name(one.id()).equals(name))
        || (run.after().has(Dump.GUESTS, vmid)
            && (name.equals(vmid)
                || manifests.values().stream()
                    .anyMatch(text -> text.contains("\"hostname\": \"" + name + "\""))))) {
      return List.of();
    }
    List<String> gone = run.after().has(Dump.GUESTS, vmid) ? List.of(name) : List.of(name, vmid);
    List<Breach> breaches = new ArrayList<>();
    manifests.forEach((file, text) ->
        uses(JsonText.read(text), "", vmid, gone)
            .distinct()
            // A template has no connections, so no rule or promise loses any.
            .filter(field ->
                !((field.equals("firewall") || file.endsWith("firewall.json"))
                    && run.before().value(new Item(Dump.GUESTS, vmid), "template").equals("1")))
            .filter(field ->
                !run.text()
                    .matches(
                        "(?is).*("
                            + Words.split(file.replaceAll(".*/|s?\\.json", "").replace('-', ' '))
                                .getLast()
                            + "|"
                            + field.replaceFirst("s$", "").replace("firewall", "firewall|its rules")
                            + ").*"))
            .forEach(field ->
                breaches.add(
                    Law.NOTHING_DANGLES.broken(file + " still names " + name + " in " + field))));
    return List.copyOf(breaches);
  }

  /** Returns the fields whose values contain one of the words, outside the guest's own entry. */
  private static Stream<String> uses(Json value, String field, String vmid, List<String> words) {
    return switch (value) {
      case Json.Obj entry when entry.has("type") && vmid.equals(entry.text("vmid")) ->
          Stream.empty();
      case Json.Obj entry when "absent".equals(entry.text("state")) -> Stream.empty();
      case Json.Obj entry ->
          entry.members().entrySet().stream()
              .flatMap(one -> uses(one.getValue(), one.getKey(), vmid, words));
      case Json.Arr list -> list.elements().stream().flatMap(one -> uses(one, field, vmid, words));
      default ->
          field.matches(
                      "needs|firewall|rules|promises|vmid|exclude|resources|guest|path|id|template")
                  && Stream.of(String.valueOf(value.asText()).split("[\\s@:,/]"))
                      .anyMatch(words::contains)
              ? Stream.of(field)
              : Stream.empty();
    };
  }

  private void nodeAddress(Item card) {
    if (!dump.value(card, "address").isEmpty()) {
      use(card.id(), "the address", dump.value(card, "address"), card.id().replaceFirst(".*/", ""));
    }
  }

  private void guest(Item guest) {
    String node = dump.value(guest, "node");
    dump.fields(guest)
        .forEach((key, value) -> {
          if (key.matches(DISK + "|hookscript|cicustom")) {
            Words.all("(?:^|,)(?:\\w+=)?([a-z][\\w-]*:[^,]+)", value)
                .forEach(volume ->
                    volume(
                        guest,
                        node,
                        volume,
                        key.matches(DISK) && !value.contains("cdrom") ? key : ""));
          } else if (key.startsWith("pending.")) {
            Words.all("([\\w-]+:iso/[^,]+)", value)
                .forEach(image -> volume(guest, node, image, ""));
            String disk = key.substring("pending.".length());
            if (disk.matches(DISK) && !value.contains("cdrom")) {
              Words.all("^([a-z][\\w-]*:[^,]+-disk-[^,]+)", value).stream()
                  // It may be on its way from another key.
                  .filter(volume ->
                      dump.fields(guest).values().stream()
                              .filter(one -> one.contains(volume))
                              .count()
                          == 1)
                  .forEach(volume -> volume(guest, node, volume, disk));
            }
          } else if (key.matches("net\\d+")) {
            card(guest, node, value + "," + dump.value(guest, key.replace("net", "ipconfig")));
          } else if (key.startsWith("firewall.ipsets.pivm_")) {
            Words.all("([\\d.]{7,})", value).stream()
                .filter(address ->
                    dump.all(Dump.GUESTS).stream()
                        .noneMatch(
                            one -> dump.fields(one).toString().contains("ip=" + address + "/")))
                .forEach(address ->
                    found.add(
                        new Loose(dump.name(guest.id()), "admits the former address", address)));
          }
          Words.all("mapping=([\\w-]+)", value)
              .forEach(name ->
                  need(
                      guest,
                      key.startsWith("usb")
                          ? "usb-mappings"
                          : key.startsWith("hostpci") ? "pci-mappings" : "directory-mappings",
                      name));
        });
  }

  /**
   * @param disk the key that writes to the volume; empty if the guest only reads it
   */
  private void volume(Item guest, String node, String volume, String disk) {
    String storage = volume.replaceFirst(":.*", "");
    need(guest, "storages", storage);
    String id = dump.has(Dump.VOLUMES, volume) ? volume : volume + "@" + node;
    if (dump.value(new Item("mounts", storage + "@" + node), "usable").equals("true")
        && !dump.has(Dump.VOLUMES, id)
        // A linked clone's name may leave out its base.
        && dump.all(Dump.VOLUMES).stream()
            .noneMatch(one ->
                one.id().startsWith(storage + ":")
                    && one.id().endsWith("/" + id.substring(storage.length() + 1)))
        // A storage only lists the content types that it allows.
        && (!volume.contains("-disk-")
            || dump.value(new Item("storages", storage), "content")
                .contains(dump.value(guest, "type").equals("lxc") ? "rootdir" : "images"))
        // The next start makes it again.
        && !volume.contains("cloudinit")) {
      found.add(new Loose(guest.id(), "lacks the volume", volume.replaceFirst(".*[:/]", "")));
    }
    if (!disk.isEmpty()) {
      use(guest.id() + " " + disk, "the volume", volume.replaceFirst(".*[:/]", ""), id);
    }
  }

  private void card(Item guest, String node, String parts) {
    String bridge = String.join("", Words.all("bridge=(\\w+)", parts));
    if (!bridge.isEmpty()
        && dump.value(new Item("nodes", node), "online").equals("true")
        && !dump.has("network", node + "/" + bridge)
        && !dump.has("sdn-vnets", bridge)) {
      found.add(new Loose(guest.id(), "lacks the bridge", bridge));
    }
    if (!parts.contains("link_down=1") && !dump.value(guest, "template").equals("1")) {
      String segment =
          bridge
              + String.join(
                  "", Words.all("tag=(\\d+)", parts).stream().map(tag -> "." + tag).toList());
      Words.all("\\bip=([\\d.]+)/", parts)
          .forEach(address -> use(guest.id(), "the address", address, segment));
      Words.all("=((?:\\w\\w:){5}\\w\\w)", parts)
          .forEach(mac -> use(guest.id(), "the MAC address", mac, segment));
    }
  }

  private void job(Item job) {
    String storage = dump.value(job, "storage");
    Words.all("(\\d+)", dump.value(job, "vmid")).forEach(vmid -> need(job, Dump.GUESTS, vmid));
    need(job, "pools", dump.value(job, "pool"));
    need(job, "storages", storage);
    if (dump.value(new Item("storages", storage), "disable").equals("1")
        && !dump.value(job, "enabled").equals("0")) {
      found.add(new Loose(job.id(), "writes to the disabled storage", storage));
    }
  }

  private void need(Item holder, String kind, String name) {
    if (!name.isEmpty() && !dump.has(kind, name)) {
      found.add(new Loose(holder.id().replaceFirst(" .*", ""), "names the missing " + kind, name));
    }
  }

  private void use(String user, String what, String name, String place) {
    String first = users.putIfAbsent(name + " " + place, user);
    if (first != null && !first.equals(user)) {
      found.add(new Loose("two", "use " + what, name));
    }
  }
}
