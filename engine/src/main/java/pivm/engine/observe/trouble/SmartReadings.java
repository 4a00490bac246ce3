package pivm.engine.observe.trouble;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ClusterHealth.Risk;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.trouble.LostDisks;
import pivm.engine.model.trouble.PhysicalDisk;
import pivm.engine.observe.ParallelReads;
import pivm.engine.store.CachedDocument;
import pivm.engine.store.Store;
import pivm.proxmox.ApiCall;
import pivm.proxmox.NodeHardware;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Remembers each node's SMART verdicts. Proxmox runs smartctl on every disk without {@code -n
 * standby}, which wakes sleeping disks and takes up to ten seconds for each (pve-storage,
 * src/PVE/Diskmanage.pm).
 *
 * @param spinning how long a reading counts on a node that may have spinning disks
 * @param solid the same for a node that only has SSDs
 * @param accepted names the disks whose wear and steady counts are accepted
 */
public record SmartReadings(
    Proxmox proxmox, Store store, Instant now, Duration spinning, Duration solid, String accepted) {
  /**
   * @param at when the disks were read
   * @param failed when a later reading failed; null if none did
   * @param lost disks that the node no longer shows; null for none
   */
  public record Disks(
      Instant at, List<PhysicalDisk> all, @Nullable Instant failed, @Nullable LostDisks lost) {
    List<Risk> risks(String node, Instant now, String accepted) {
      return Stream.concat(
              all.stream().flatMap(one -> one.risk(node, at, accepted).stream()),
              lostSoFar().risks(node, now, accepted).stream())
          .toList();
    }

    LostDisks lostSoFar() {
      return Objects.requireNonNullElse(lost, LostDisks.NONE);
    }
  }

  /** Returns the last reading; null if there is none. */
  public static @Nullable Disks last(Store store, String node) {
    return document(store, node).read();
  }

  private static CachedDocument<Disks> document(Store store, String node) {
    return new CachedDocument<>(store, "troubles/disks-" + TextDigest.of(node, 6), Disks.class);
  }

  /**
   * After a failed reading, the old verdicts stay, and the disks are left alone for a while: it may
   * have woken them.
   */
  List<Risk> risks(String node, Consumer<UnreadPart> unread) {
    Disks known =
        Objects.requireNonNullElse(
            last(store, node), new Disks(Instant.EPOCH, List.of(), null, null));
    if (isDue(known, node)) {
      known =
          read(node, known, unread)
              .orReport(
                  "disks of " + node, unread, new Disks(known.at, known.all, now, known.lost));
      document(store, node).write(known);
    } else if (known.failed != null) {
      unread.accept(
          new UnreadPart(
              "disks of " + node, "the last reading failed; to try again: pivm health --disks"));
    }
    return known.risks(node, now, accepted);
  }

  private boolean isDue(Disks known, String node) {
    Instant tried = Objects.requireNonNullElse(known.failed, known.at);
    return tried.isAfter(now)
        || !tried
            .plus(known.all.stream().anyMatch(PhysicalDisk::maySpin) ? spinning : solid)
            .isAfter(now)
        // A failing disk may have been replaced.
        || (known.failed == null
            && !known.risks(node, now, accepted).isEmpty()
            && !serials(
                    Reading.attempt(() ->
                            new NodeHardware(proxmox, node)
                                .disks(false).stream()
                                    .map(
                                        row -> PhysicalDisk.of(row).after(known.all, known.at, now))
                                    .toList())
                        .orElse(known.all))
                .equals(serials(known.all)));
  }

  private Reading<Disks> read(String node, Disks known, Consumer<UnreadPart> unread) {
    Instant at = now.truncatedTo(ChronoUnit.SECONDS);
    return Reading.attempt(() -> {
      List<PhysicalDisk> all =
          ParallelReads.map(
              new NodeHardware(proxmox, node).disks(true),
              row -> withCounts(node, row, unread).after(known.all, known.at, at));
      return new Disks(at, all, null, known.lostSoFar().after(known.all, known.at, all, at));
    });
  }

  /** Only asks a disk that has just given its verdict, and so is awake. */
  private PhysicalDisk withCounts(String node, Json.Obj row, Consumer<UnreadPart> unread) {
    PhysicalDisk disk = PhysicalDisk.of(row);
    ApiCall values = ApiCall.get("/nodes/" + node + "/disks/smart").with("disk", disk.path());
    return disk.hasSmart()
        ? Reading.attempt(() -> PhysicalDisk.of(row, proxmox.call(values).asObject()))
            .orReport("sector counts on " + node, unread, disk)
        : disk;
  }

  private static List<String> serials(List<PhysicalDisk> disks) {
    return disks.stream().map(one -> one.path() + " " + one.serial()).sorted().toList();
  }
}
