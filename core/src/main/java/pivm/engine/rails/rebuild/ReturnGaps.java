package pivm.engine.rails.rebuild;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.rebuild.GuestSource.Survival;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Compares a guest as it is now with what its disks or its backup bring back. */
final class ReturnGaps {
  static final String UNREAD = "its configuration can't be read";
  private static final Pattern LINKED = Pattern.compile("base(?:vol)?-\\d+-[^/]*/");

  private final Disaster loss;
  private final ObservedGuest guest;
  private final Predicate<StartNeeds.Item> provided;
  private final List<String> missing = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  ReturnGaps(Disaster loss, ObservedGuest guest, Predicate<StartNeeds.Item> provided) {
    this.loss = loss;
    this.guest = guest;
    this.provided = provided;
  }

  GuestForecast of(GuestSource.Disks source) {
    GuestDisk.of(guest, GuestDisk::isPath).forEach(this::path);
    needs(StartNeeds.of(source.config()));
    Disaster.Replica replica = loss.replica(guest);
    return replica == null
        ? result(source, null, null)
        : result(source, replica.node(), replica.at());
  }

  GuestForecast of(GuestSource.Backup source, @Nullable RehearsalResult rehearsal) {
    GuestDisk.of(guest).forEach(disk -> restored(disk, source.saved()));
    IntendedRestore restore = IntendedRestore.afterLoss(source.saved(), guest.node(), guest);
    restore.sizes().keySet().stream()
        .filter(id -> loss.inventory().storage(id) == null)
        .forEach(id ->
            unknown.add(
                "its backup names the storage "
                    + id
                    + ", which PIVM doesn't find; make a new backup"));
    needs(restore.needs());
    neverInBackups();
    if (rehearsal != null && rehearsal.failed()) {
      unknown.add("its last rehearsal failed: pivm rehearse " + guest.vmid());
    }
    return result(source, null, Instant.ofEpochSecond(source.volume().created()));
  }

  private GuestForecast result(GuestSource source, @Nullable String replica, @Nullable Instant at) {
    if (guest.config() == null) {
      unknown.add(UNREAD);
    }
    GuestForecast.Result result =
        !missing.isEmpty()
            ? GuestForecast.Result.INCOMPLETE
            : unknown.isEmpty() ? GuestForecast.Result.COMES_BACK : GuestForecast.Result.UNKNOWN;
    return new GuestForecast(
        guest,
        result,
        source,
        replica,
        at,
        Stream.concat(missing.stream(), unknown.stream()).toList(),
        List.copyOf(notes));
  }

  private void restored(GuestDisk disk, GuestConfig saved) {
    if (GuestDisk.of(saved).stream()
        .anyMatch(one -> one.key().equals(disk.key()) && one.inBackup())) {
      if (disk.isPath()) {
        notes.add(disk.key() + " comes back as a volume instead of " + disk.volume());
      }
    } else if (disk.isPath()) {
      path(disk);
    } else if (loss.node() == null && loss.disk(guest, disk) == Survival.SURVIVES) {
      notes.add("keeps " + disk.volume() + ", which is newer than its other disks");
    } else {
      Long size = disk.size();
      missing.add(
          disk.key()
              + (size == null ? "" : " (" + SpelledNumbers.size(size) + ")")
              + (disk.inBackup()
                  ? " is not in the newest backup yet"
                  : guest.type() == GuestType.QEMU ? " has backup=0" : " has no backup=1")
              + (loss.disk(guest, disk) == Survival.SURVIVES
                  ? ", so you must attach the surviving " + disk.volume() + " yourself"
                  : ""));
    }
  }

  private void path(GuestDisk disk) {
    lacks(
        loss.disk(guest, disk),
        disk.key() + " is the node's " + disk.volume() + ", whose data isn't restored");
  }

  private void lacks(Survival survival, String text) {
    if (survival != Survival.SURVIVES) {
      (survival == Survival.LOST ? missing : unknown).add(text);
    }
  }

  private void needs(StartNeeds needs) {
    for (StartNeeds.Item item : needs.items()) {
      switch (item.sort()) {
        case ISO, SNIPPET -> file(item);
        case MAPPING -> mapping(item);
        case HOST_DEVICE, OPTIONAL_PATH -> device(item);
        case DISK, UNREPLICATED_DISK, STORAGE, BRIDGE, SHARED_PATH -> {}
      }
    }
    GuestConfig config = guest.config();
    if (config != null) {
      // A VM starts without these, so they aren't among its needs.
      config.values().entrySet().stream()
          .filter(one ->
              one.getKey().startsWith("usb")
                  && !one.getValue().contains("spice")
                  && !one.getValue().contains("mapping="))
          .forEach(one ->
              device(
                  new StartNeeds.Item(
                      StartNeeds.Kind.HOST_DEVICE,
                      one.getKey(),
                      one.getValue().replace("host=", ""))));
    }
  }

  private void file(StartNeeds.Item item) {
    Survival survival = loss.storage(item.storage(), guest.node()).survival();
    if (survival == Survival.SURVIVES || provided.test(item)) {
      return;
    }
    boolean iso = item.sort() == StartNeeds.Kind.ISO;
    if (iso && loss.node() == null) {
      notes.add("starts without " + item.name() + ", as the rebuild empties " + item.key());
    } else {
      lacks(
          survival,
          "it doesn't start without "
              + item.name()
              + " ("
              + item.key()
              + "), which you must put back"
              + (iso ? "" : "; kits have the nodes' local snippets"));
    }
  }

  private void mapping(StartNeeds.Item item) {
    if (item.name().startsWith("dir/")) {
      missing.add(item.key() + " is a folder of the node, whose data isn't restored");
    } else if (loss.node() == null && !provided.test(item)) {
      missing.add(
          "it doesn't start without the mapping "
              + item.name()
              + ", which is in neither the repository nor the kit");
    } else {
      device(item);
    }
  }

  private void device(StartNeeds.Item item) {
    if (loss.takes(guest.node()) && !GuestDisk.isDisk(guest.type(), item.key())) {
      notes.add(
          item.key()
              + " needs "
              + item.name()
              + " on the new node, and no backup has data from it");
    }
  }

  /** See qemu-server, src/PVE/VZDump/QemuServer.pm {@code assemble}. */
  private void neverInBackups() {
    List<Snapshot> snapshots = guest.snapshots();
    if (snapshots != null && !snapshots.isEmpty()) {
      notes.add("loses " + CountedNouns.of(snapshots.size(), "snapshot"));
    }
    GuestConfig config = guest.config();
    if (config == null) {
      return;
    }
    config.values().keySet().stream()
        .filter(GuestDisk::isUnused)
        .forEach(key -> notes.add("loses the detached disk " + key));
    if (!config.pending().isEmpty()) {
      notes.add("loses its pending changes");
    }
    if (GuestDisk.of(config).stream().anyMatch(disk -> LINKED.matcher(disk.volume()).find())) {
      notes.add("becomes a full copy instead of a linked clone, and takes more space");
    }
  }
}
