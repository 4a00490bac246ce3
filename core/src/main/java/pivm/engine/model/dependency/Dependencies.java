package pivm.engine.model.dependency;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.outage.StartNeeds;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.config.WordList;

/**
 * Finds out which guests depend on each other: through {@code needs}, a storage that a guest
 * serves, a linked clone or a shared volume. Only guests whose configuration was read are known to
 * use a storage.
 *
 * @param hosts by VMID, the addresses and host names that a guest was found to have besides its
 *     name and its static addresses, in lower case
 */
public record Dependencies(Inventory inventory, Map<Integer, Set<String>> hosts) {

  /** A volume, or a bind mount from the folder in which Proxmox mounts a network storage. */
  private static final Pattern STORAGE =
      Pattern.compile("(?:^|,)(?:file=|volume=)?(?:([A-Za-z][\\w.-]*):|/mnt/pve/([^/,]+))");

  private static final Pattern WITH_PORT = Pattern.compile("^([^:]+|\\[.*]):\\d+$");
  private static final Pattern CARD = Pattern.compile("(?:net|ipconfig)\\d+");
  private static final Pattern STATIC = Pattern.compile("(?:^|,)ip6?=([^,/]+)");

  public static Dependencies of(Inventory inventory) {
    return new Dependencies(inventory, Map.of());
  }

  /** True if a host name or address refers to the guest. */
  public boolean isHost(ObservedGuest guest, String host) {
    String wanted = host.toLowerCase(Locale.ROOT);
    if (hosts.getOrDefault(guest.vmid(), Set.of()).contains(wanted)) {
      return true;
    }
    String address = Subnet.address(wanted.replace("[", "").replace("]", ""));
    if (address != null) {
      return staticAddresses(guest).anyMatch(address::equals);
    }
    String name = guest.name().toLowerCase(Locale.ROOT);
    return !name.isEmpty()
        && (wanted.equals(name) || wanted.startsWith(name + ".") || name.startsWith(wanted + "."));
  }

  /** Returns a guest's name and static addresses, as {@link #shortHost} has them. */
  public static Stream<String> namesOf(String name, Map<String, String> settings) {
    return Stream.concat(Stream.of(shortHost(name)), staticAddresses(settings))
        .filter(one -> !one.isEmpty());
  }

  /** Returns a server's address in its normal form, or its name without a domain. */
  public static String shortHost(String server) {
    String host = WITH_PORT.matcher(server.toLowerCase(Locale.ROOT)).replaceFirst("$1");
    String address = Subnet.address(host.replace("[", "").replace("]", ""));
    return address == null ? host.replaceFirst("\\..*", "") : address;
  }

  /**
   * Returns the hosts that serve a storage: a file or backup server, an iSCSI portal, or external
   * Ceph monitors. LVM on top of an iSCSI storage has that storage's hosts.
   */
  public List<String> hostsOf(Storage storage) {
    Storage base = inventory.storage(storage.fields().getOrDefault("base", "").split(":", 2)[0]);
    Map<String, String> fields = (base == null ? storage : base).fields();
    return serversIn(fields).stream()
        .map(host -> WITH_PORT.matcher(host).replaceFirst("$1"))
        .toList();
  }

  /** Returns an enabled storage for each IP address that serves one. Names aren't looked up. */
  public SortedMap<String, String> serverAddresses() {
    var servers = new TreeMap<String, String>();
    for (Storage storage : inventory.storages().values()) {
      for (String host : hostsOf(storage)) {
        String address = Subnet.address(host.replace("[", "").replace("]", ""));
        if (address != null && storage.enabled()) {
          servers.putIfAbsent(address, storage.id());
        }
      }
    }
    return servers;
  }

  /** Returns the servers in a storage's definition, with their ports if it names any. */
  public static List<String> serversIn(Map<String, String> fields) {
    return Stream.of("server", "portal", "monhost")
        .flatMap(field -> WordList.split(fields.get(field)).stream())
        .map(host -> host.toLowerCase(Locale.ROOT))
        .toList();
  }

  /** True if the guest serves the storage, judging by names and addresses. */
  public boolean serves(ObservedGuest guest, Storage storage) {
    return hostsOf(storage).stream().anyMatch(host -> isHost(guest, host));
  }

  /** Like {@link #serves}, but a guest with a disk on the storage only shares its server's name. */
  public boolean isOwnShare(ObservedGuest guest, Storage storage) {
    return serves(guest, storage)
        && GuestDisk.of(guest).stream().noneMatch(disk -> storage.id().equals(disk.storage()));
  }

  /** Returns the storages that a guest serves. */
  public SortedSet<String> servedBy(ObservedGuest guest) {
    var served = new TreeSet<String>();
    inventory.storages().values().stream()
        .filter(storage -> !guest.template() && storage.enabled() && serves(guest, storage))
        .forEach(storage -> served.add(storage.id()));
    return served;
  }

  /** Returns the storages that hold a guest's disks, CD-ROM images and bind mounts. */
  public static SortedSet<String> storagesOf(ObservedGuest guest) {
    var storages = new TreeSet<String>();
    GuestConfig config = guest.config();
    if (config != null) {
      config
          .values()
          .forEach((key, value) -> {
            Matcher found = STORAGE.matcher(value);
            if (DiskSetting.isDisk(guest.type(), key)
                && !key.startsWith("unused")
                && found.find()) {
              storages.add(found.group(1) != null ? found.group(1) : found.group(2));
            }
          });
    }
    return storages;
  }

  /** Also returns the storages that a guest only needs for a start, such as that of its hook. */
  public static SortedSet<String> storagesAtStart(ObservedGuest guest) {
    SortedSet<String> storages = storagesOf(guest);
    GuestConfig config = guest.config();
    if (config != null) {
      StartNeeds.of(config).files().stream()
          .flatMap(item -> STORAGE.matcher(item.name()).results())
          .forEach(found -> storages.add(found.group(1) != null ? found.group(1) : found.group(2)));
    }
    return storages;
  }

  /** Returns the other guests that use storages which a guest serves, each with those storages. */
  public SortedMap<Integer, SortedSet<String>> storageUsers(ObservedGuest server) {
    return users(server, Dependencies::storagesOf);
  }

  /** Like {@link #storageUsers}, for {@link #storagesAtStart}. */
  public SortedMap<Integer, SortedSet<String>> usersAtStart(ObservedGuest server) {
    return users(server, Dependencies::storagesAtStart);
  }

  private SortedMap<Integer, SortedSet<String>> users(
      ObservedGuest server, Function<ObservedGuest, SortedSet<String>> storages) {
    var users = new TreeMap<Integer, SortedSet<String>>();
    SortedSet<String> served = servedBy(server);
    if (served.isEmpty()) {
      return users;
    }
    for (ObservedGuest guest : inventory.guests().values()) {
      SortedSet<String> used = storages.apply(guest);
      used.retainAll(served);
      if (guest.vmid() != server.vmid() && !used.isEmpty()) {
        users.put(guest.vmid(), used);
      }
    }
    return users;
  }

  /** Returns the declared order, in which guests also need the guests that serve their storages. */
  public StartOrder order(StartOrder declared) {
    var users = new TreeMap<Integer, Set<Integer>>();
    for (ObservedGuest guest : inventory.guests().values()) {
      Set<Integer> own = usersAtStart(guest).keySet();
      if (!own.isEmpty()) {
        users.put(guest.vmid(), own);
      }
    }
    return users.isEmpty() ? declared : declared.with(users);
  }

  /** The VMIDs of known linked clones that are based on a guest's volumes. */
  public SortedSet<Integer> linkedClones(int vmid) {
    var clones = new TreeSet<Integer>();
    Pattern base = Pattern.compile("(?:^|[:/])(?:base|basevol)-" + vmid + "-");
    inventory
        .volumes()
        .forEach(volume -> {
          Integer owner = volume.owner();
          String parent = volume.parent();
          if (owner != null
              && (base.matcher(volume.id()).find()
                  || (parent != null && base.matcher(parent).find()))) {
            clones.add(owner);
          }
        });
    for (ObservedGuest guest : inventory.guests().values()) {
      GuestConfig config = guest.config();
      if (config != null
          && config.values().entrySet().stream()
              .filter(one ->
                  DiskSetting.isDisk(guest.type(), one.getKey())
                      && !one.getKey().startsWith("unused"))
              .anyMatch(disk -> base.matcher(disk.getValue()).find())) {
        clones.add(guest.vmid());
      }
    }
    clones.remove(vmid);
    VolumeUses uses = inventory.uses();
    if (uses != null) {
      uses.byOthers(vmid, use -> use.isLinkedCloneOf(vmid)).forEach(use -> clones.add(use.vmid()));
    }
    return clones;
  }

  /**
   * Returns the volumes that this guest owns and other guests use. Ownership is determined from the
   * volume names.
   */
  public List<VolumeUses.Use> sharedVolumes(int vmid) {
    VolumeUses uses = inventory.uses();
    return uses == null ? List.of() : uses.byOthers(vmid, use -> use.isOf(vmid));
  }

  private static Stream<String> staticAddresses(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null ? Stream.of() : staticAddresses(config.values());
  }

  private static Stream<String> staticAddresses(Map<String, String> settings) {
    return settings.entrySet().stream()
        .filter(one -> one.getValue().contains("ip") && CARD.matcher(one.getKey()).matches())
        .flatMap(card -> STATIC.matcher(card.getValue()).results())
        .flatMap(found -> Stream.ofNullable(Subnet.address(found.group(1))));
  }
}
