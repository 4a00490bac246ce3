package pivm.server.manager;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.orders.Manager;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.GuestKeys;
import pivm.server.service.AccessRefused;
import pivm.server.service.CardAddress;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.Hardware;

/**
 * Turns the answers to a {@link HardwareForm} into a field of the guest's entry.
 *
 * @param answers as {@code NAME=VALUE}
 */
record NewHardware(
    DesiredGuest entry, GuestConfig config, Map<String, Storage> storages, List<String> answers) {
  private static final String NAME = "[\\w.-]+";
  private static final String PATH = "/[^=]*[^=/]/*";

  /** On these types of storage, a raw disk would keep its VM from having snapshots. */
  private static final Set<String> NEED_QCOW2 = Set.of("dir", "nfs", "cifs");

  /**
   * Reads the guest anew, so that the field never replaces what somebody has just added.
   *
   * @throws AccessRefused if an answer is wrong, or the guest has no room
   */
  static String field(Manager manager, EntryEditRequest request) throws InterruptedException {
    int vmid = request.vmid();
    DesiredGuest entry = manager.declared().guests().guest(vmid);
    if (entry == null) {
      throw ProposalApi.undeclared("Guest " + vmid);
    }
    Inventory seen = manager.ask(InventoryQuery.of(List.of(vmid)));
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null || guest.config() == null) {
      throw new AccessRefused(
          false, "The hardware of guest " + vmid + " can't be read, so nothing can be added.");
    }
    var added = new NewHardware(entry, guest.config(), seen.storages(), request.fields());
    return switch (Hardware.of(request.object())) {
      case DISK -> added.disk();
      case MOUNT -> added.mount();
      case DEVICE -> added.device();
      case CARD -> added.card();
    };
  }

  private boolean isContainer() {
    return entry.type() == GuestType.LXC;
  }

  private String disk() {
    String id = answer("storage", NAME, "Choose a storage.");
    String volume =
        id
            + ":"
            + answer(
                "size",
                "(?=.*[1-9])\\d{1,7}(\\.\\d{1,3})?",
                "Write the size as a number of GiB, such as 32.");
    boolean backup = !answer("backup").equals("no");
    if (isContainer()) {
      return inFreeSlot("mp", volume + path() + (backup ? ",backup=1" : ""));
    }
    Storage storage = storages.get(id);
    return inFreeSlot(
        answer("bus", "scsi|virtio|sata", "Choose a bus."),
        volume
            + (storage != null && NEED_QCOW2.contains(storage.type()) ? ",format=qcow2" : "")
            + (backup ? "" : ",backup=0"));
  }

  private String mount() {
    return isContainer()
        ? inFreeSlot(
            "mp",
            folder("folder", "Write the node's folder in full, such as /mnt/photos.")
                + path()
                + (answer("read-only").equals("yes") ? ",ro=1" : ""))
        : inFreeSlot(
            "virtiofs",
            answer(
                "mapping",
                NAME,
                "A VM only takes mapped folders. Add a directory mapping under Datacenter, and choose it here."));
  }

  private String path() {
    String path = folder("path", "Write the path in the container in full, such as /data.");
    if (parts("mp", "mp").anyMatch(one -> one.replaceFirst("/+$", "").equals(path))) {
      throw new AccessRefused(
          false, "Something is already mounted at " + path + ". Choose another path.");
    }
    return ",mp=" + path;
  }

  private String folder(String name, String otherwise) {
    return answer(name, PATH, otherwise).replaceFirst("/+$", "");
  }

  private String device() {
    if (isContainer()) {
      return inFreeSlot(
          "dev",
          answer("device", "/dev" + PATH, "Write the device's path, such as /dev/ttyUSB0.")
              + part(
                  "gid", answer("group", "\\d{0,9}", "Write the group as a number, such as 44.")));
    }
    String mapping = answer("mapping", "|(usb|pci)/" + NAME, "Choose a mapped device.");
    String device = answer("device");
    if (mapping.isEmpty() == device.isEmpty()) {
      throw new AccessRefused(
          false, "Either choose a mapped device, or type a USB id or PCI address.");
    }
    if (!mapping.isEmpty()) {
      return inFreeSlot(
          mapping.startsWith("usb") ? "usb" : "hostpci", mapping.replaceFirst(".*/", "mapping="));
    }
    return device.matches("\\p{XDigit}{4}:\\p{XDigit}{4}|\\d+-\\d[\\d.]*")
        ? inFreeSlot("usb", "host=" + device)
        : inFreeSlot(
            "hostpci",
            answer(
                "device",
                "([\\da-f]{4,}:)?[\\da-f]{2}:[\\da-f]{2}(\\.[\\da-f])?",
                "Write a USB id as in 10c4:ea60, or a PCI address as in 01:00.0."));
  }

  private String card() {
    String network =
        part("bridge", answer("bridge", NAME, "Choose a network."))
            + part("tag", answer("vlan", "\\d{0,4}", "Write the VLAN as a number from 1 to 4094."))
            // Otherwise the new card would be a way around the guest's rules.
            + (parts("net", "firewall").anyMatch("1"::equals) ? ",firewall=1" : "");
    if (!isContainer()) {
      return inFreeSlot("net", answer("model", NAME, "Choose a model.") + network);
    }
    List<String> names = parts("net", "name").toList();
    int number = freeNumber("net");
    while (names.contains("eth" + number)) {
      number++;
    }
    return inFreeSlot(
        "net",
        "name=eth"
            + number
            + network
            + ","
            + new CardAddress(answer("address"), answer("gateway")).parts());
  }

  private static String part(String name, String value) {
    return value.isEmpty() ? "" : "," + name + "=" + value;
  }

  /** Returns one part of each present, pending or declared value of a numbered key. */
  private Stream<String> parts(String base, String part) {
    return Stream.of(config.values(), config.nextValues(), Setting.values(entry.settings()))
        .flatMap(values -> values.entrySet().stream())
        .filter(one -> one.getKey().matches(base + "\\d+"))
        .map(one -> CollectionField.parts(one.getValue()).getOrDefault(part, ""));
  }

  private String inFreeSlot(String base, String value) {
    return DeclaredFields.name(base + freeNumber(base), isContainer()) + "=" + value;
  }

  private int freeNumber(String base) {
    // In a manifest, scsi0 is the system's disk.
    int first = base.equals("scsi") ? 1 : 0;
    for (int number = first; GuestKeys.of(entry.type()).find(base + number) != null; number++) {
      String key = base + number;
      if (config.value(key) == null
          && config.next(key) == null
          && !entry.settings().containsKey(key)
          && !entry.ignored().contains(key)) {
        return number;
      }
    }
    throw new AccessRefused(false, "All " + base + " slots of this guest are taken.");
  }

  private String answer(String name, String pattern, String otherwise) {
    String value = answer(name);
    if (!value.matches(pattern)) {
      throw new AccessRefused(false, otherwise);
    }
    return value;
  }

  private String answer(String name) {
    String value =
        answers.stream()
            .filter(one -> one.startsWith(name + "="))
            .map(one -> one.substring(name.length() + 1).strip())
            .findFirst()
            .orElse("");
    // Proxmox would take the rest for another option.
    if (value.contains(",")) {
      throw new AccessRefused(false, "The " + name + " can't contain a comma.");
    }
    return value;
  }
}
