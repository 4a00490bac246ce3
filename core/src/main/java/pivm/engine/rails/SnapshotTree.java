package pivm.engine.rails;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;

/** The order of a guest's snapshots. Each snapshot names the one that it was taken after. */
public final class SnapshotTree {

  private SnapshotTree() {}

  public static @Nullable Snapshot named(@Nullable String name, List<Snapshot> all) {
    return all.stream().filter(one -> one.name().equals(name)).findFirst().orElse(null);
  }

  /** Returns null also if there is no guest, or if its snapshots weren't read. */
  public static @Nullable Snapshot of(@Nullable ObservedGuest guest, String name) {
    List<Snapshot> all = guest == null ? null : guest.snapshots();
    return all == null ? null : named(name, all);
  }

  /** Returns the snapshots that this one builds on, nearest first. */
  static List<Snapshot> ancestors(Snapshot snapshot, List<Snapshot> all) {
    List<Snapshot> found = new ArrayList<>();
    Snapshot parent = named(snapshot.parent(), all);
    while (parent != null && found.size() < all.size()) {
      found.add(parent);
      parent = named(parent.parent(), all);
    }
    return found;
  }

  /** Returns the snapshots that build on this one, latest first. */
  public static List<Snapshot> descendants(Snapshot snapshot, List<Snapshot> all) {
    return latestFirst(all).stream()
        .filter(
            one -> ancestors(one, all).stream().anyMatch(up -> up.name().equals(snapshot.name())))
        .toList();
  }

  /** Snapshots from the same second are ordered by their parents. */
  public static List<Snapshot> latestFirst(List<Snapshot> all) {
    return all.stream()
        .sorted(
            Comparator.comparing(Snapshot::taken, Comparator.nullsFirst(Comparator.naturalOrder()))
                .thenComparingInt(one -> ancestors(one, all).size())
                .reversed())
        .toList();
  }
}
