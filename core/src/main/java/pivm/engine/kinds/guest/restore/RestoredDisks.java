package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.DiskParameter;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The target storages of a restored guest's disks. By default, Proxmox returns each disk of a VM to
 * the storage that the backup names, and puts all disks of a container on one storage. If one disk
 * is specified explicitly, all disks must be specified; otherwise the remaining disks get no
 * volume, and their files end up on the root disk (pve-container, src/PVE/API2/LXC.pm {@code
 * create_vm}).
 *
 * @param parameters parameters of the API call
 * @param storages the storage of each disk for which one was chosen
 */
record RestoredDisks(SortedMap<String, Setting> parameters, Map<String, String> storages) {

  /**
   * Chooses the storages. If none can be found for a disk, the result names its former one, so that
   * the check of the restore reports it.
   *
   * @param chosen the storage that the user has named; null for none
   * @param old the existing guest; null if there isn't one
   */
  static RestoredDisks of(
      GuestConfig saved,
      @Nullable String chosen,
      @Nullable ObservedGuest old,
      @Nullable DesiredGuest entry,
      String node,
      Inventory inventory) {
    if (chosen != null) {
      return on(chosen, saved);
    }
    Predicate<String> usable = id -> IntendedRestore.accepts(id, saved.type(), node, inventory);
    GuestConfig present = old == null ? null : old.config();
    return saved.type() == GuestType.QEMU
        ? ofVm(
            saved,
            present,
            usable.and(id -> inventory.rights().has("/storage/" + id, "Datastore.AllocateSpace")))
        : ofContainer(saved, present, entry, usable);
  }

  /**
   * A VM can only be given one storage for all disks: its present one, if its disks have moved
   * there or a former one is unusable. The small volumes for EFI, TPM and cloud-init follow the
   * others.
   */
  private static RestoredDisks ofVm(
      GuestConfig saved, @Nullable GuestConfig present, Predicate<String> usable) {
    List<GuestDisk> all = IntendedRestore.disks(saved);
    List<GuestDisk> large =
        GuestDisk.of(saved).stream()
            .filter(disk -> disk.inBackup() && !disk.key().matches("(efidisk|tpmstate)0"))
            .toList();
    List<String> now =
        large.stream()
            .flatMap(disk -> Stream.ofNullable(storageIn(present, disk.key())))
            .distinct()
            .toList();
    boolean lost = !storages(all).stream().allMatch(usable);
    if (lost && now.isEmpty() && present != null) {
      now = storages(IntendedRestore.disks(present));
    }
    boolean moved =
        large.stream().anyMatch(disk -> isElsewhere(present, disk.key(), disk.storage()));
    return (lost || moved) && now.size() == 1 && usable.test(now.getFirst())
        ? on(now.getFirst(), saved)
        : new RestoredDisks(new TreeMap<>(), Map.of());
  }

  private static List<String> storages(List<GuestDisk> disks) {
    return disks.stream().map(GuestDisk::storage).filter(Objects::nonNull).distinct().toList();
  }

  private static @Nullable String storageIn(@Nullable GuestConfig config, String key) {
    return config == null
        ? null
        : GuestDisk.of(config).stream()
            .filter(disk -> disk.key().equals(key))
            .findFirst()
            .map(GuestDisk::storage)
            .orElse(null);
  }

  private static boolean isElsewhere(
      @Nullable GuestConfig config, String key, @Nullable String storage) {
    String now = storageIn(config, key);
    return now != null && !now.equals(storage);
  }

  /** Says which storages the disks are restored to. */
  static String note(IntendedRestore restore) {
    Map<String, List<String>> keys = new TreeMap<>();
    IntendedRestore.disks(restore.saved())
        .forEach(disk ->
            keys.computeIfAbsent(restore.storage(disk), _ -> new ArrayList<>()).add(disk.key()));
    List<String> places = new ArrayList<>();
    keys.forEach((storage, its) -> places.add(String.join(", ", its) + " on " + storage));
    return switch (keys.size()) {
      case 0 -> "that backup contains no disks";
      case 1 -> "all its disks are restored to " + keys.keySet().iterator().next();
      default -> "its disks are restored: " + String.join("; ", places);
    };
  }

  /** True if the backup has disks, and each is restored to the storage that it is on now. */
  static boolean stay(IntendedRestore restore) {
    return !IntendedRestore.disks(restore.saved()).isEmpty() && moves(restore, null).isEmpty();
  }

  /** Names the disks that end up on another storage than they are on now. */
  static List<String> moves(IntendedRestore restore, @Nullable DesiredGuest entry) {
    ObservedGuest old = restore.replaced();
    GuestConfig present = old == null ? null : old.config();
    return IntendedRestore.disks(restore.saved()).stream()
        .filter(disk -> isElsewhere(present, disk.key(), restore.storage(disk)))
        .map(disk ->
            "that moves %s from %s to %s"
                    .formatted(disk.key(), storageIn(present, disk.key()), restore.storage(disk))
                + (entry != null
                        && entry.settings().get(disk.key()) instanceof Setting.Value(String text)
                        && text.startsWith(storageIn(present, disk.key()) + ":")
                    ? "; change its entry too, or the next apply moves it back"
                    : ""))
        .toList();
  }

  /**
   * Puts each disk on its current storage or, failing that, on the storage it was on when the
   * backup was made, or on that of the root disk.
   */
  private static RestoredDisks ofContainer(
      GuestConfig saved,
      @Nullable GuestConfig present,
      @Nullable DesiredGuest entry,
      Predicate<String> usable) {
    String root =
        present != null
            ? present.value("rootfs")
            : entry != null && entry.settings().get("rootfs") instanceof Setting.Value(String text)
                ? text
                : null;
    var storages = new TreeMap<String, String>();
    var parameters = new TreeMap<String, Setting>();
    for (GuestDisk disk : IntendedRestore.disks(saved)) {
      String key = disk.key();
      String storage =
          Stream.of(storageIn(present, key), disk.storage(), storage("rootfs", root))
              .filter(id -> id != null && usable.test(id))
              .findFirst()
              .orElse(Objects.requireNonNullElse(disk.storage(), "local"));
      storages.put(key, storage);
      if (disk.size() != null) {
        parameters.put(key, allocation(disk, storage));
      }
    }

    // Proxmox restores bind mounts and devices of the host only if no disk is set explicitly.
    if (Set.copyOf(storages.values()).size() <= 1
        || GuestDisk.of(saved).size() > parameters.size()) {
      return on(storages.getOrDefault("rootfs", "local"), saved);
    }
    return new RestoredDisks(parameters, storages);
  }

  private static RestoredDisks on(String storage, GuestConfig saved) {
    return new RestoredDisks(
        new TreeMap<>(Map.of("storage", Setting.of(storage))),
        IntendedRestore.allOn(storage, saved));
  }

  private static @Nullable String storage(String key, @Nullable String value) {
    return value == null ? null : GuestDisk.read(GuestType.LXC, key, value).storage();
  }

  /** Returns a copy with further parameters of the call. */
  RestoredDisks with(Map<String, Setting> more) {
    var all = new TreeMap<>(parameters);
    all.putAll(more);
    return new RestoredDisks(all, storages);
  }

  private static Setting allocation(GuestDisk disk, String storage) {
    return Setting.of(
        DiskParameter.text(
            new DiskSetting.Allocate(
                storage, disk.size(), Objects.requireNonNull(disk.setting()).options()),
            null,
            0));
  }

  /**
   * Returns a copy that leaves out some disks, and turns some switches off.
   *
   * @param rest the backup's configuration without those keys
   */
  RestoredDisks without(Set<String> keys, GuestConfig rest) {
    var more = new TreeMap<String, Setting>();
    keys.stream()
        .filter(key -> !GuestDisk.isDisk(rest.type(), key))
        .forEach(key -> more.put(key, Setting.of("0")));
    if (!keys.isEmpty() && rest.type() == GuestType.LXC) {
      IntendedRestore.disks(rest)
          .forEach(disk ->
              more.put(disk.key(), allocation(disk, storages.getOrDefault(disk.key(), "local"))));
    }
    return with(more);
  }

  /** A guest that has only lost its configuration has newer data than any backup. */
  static Optional<String> surviving(int vmid, Inventory inventory) {
    List<String> disks =
        inventory
            .volumes()
            .filter(one -> one.isDiskOf(vmid))
            .map(Storage.Volume::id)
            .distinct()
            .toList();
    return inventory.guest(vmid) != null || disks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "a restore doesn't use its surviving "
                + SpelledNumbers.list(disks)
                + "; if only its configuration is lost, take that from a kit (docs/guides/disaster.md)");
  }
}
