package pivm.engine.rails.space;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.Size;

/** The free space on a cluster's storages, less what has been taken from it. Not thread-safe. */
public final class StorageSpace {
  /** With less of it free, in percent, a storage is nearly full. */
  public static final int HEADROOM = 10;

  private static final SpaceNeed NOTHING = SpaceNeed.exactly(0);

  /** How a need compares with the free space. */
  public enum Fit {
    FITS,
    MAY_FIT,
    TOO_SMALL,
    UNKNOWN
  }

  private final Inventory inventory;
  private final Map<String, SpaceNeed> taken = new HashMap<>();

  public StorageSpace(Inventory inventory) {
    this.inventory = inventory;
  }

  /** Returns the free bytes; null if they are unknown, or the storage isn't active. */
  public @Nullable Long free(String storage, String node) {
    Storage.Use use = use(storage, node);
    Long available = use == null ? null : use.available();
    return available == null ? null : Math.max(0, available - taken(storage, node).required());
  }

  /** Returns the bytes that may be used if a share has to stay free; null if they are unknown. */
  public @Nullable Long spare(String storage, String node, int percentFree) {
    Long total = total(storage, node);
    Long free = free(storage, node);
    return total == null || free == null ? null : Math.max(0, free - total / 100 * percentFree);
  }

  /** Returns the free bytes on the node that has the most; empty if none tells. */
  public static OptionalLong mostFree(Storage storage) {
    return storage.use().values().stream()
        .map(Storage.Use::available)
        .filter(Objects::nonNull)
        .mapToLong(Long::longValue)
        .max();
  }

  @Nullable Long total(String storage, String node) {
    Storage.Use use = use(storage, node);
    return use == null ? null : use.total();
  }

  public Fit fit(String storage, String node, SpaceNeed need) {
    Long free = free(storage, node);
    if (free == null) {
      return Fit.UNKNOWN;
    }
    SpaceNeed earlier = taken(storage, node);
    return need.required() > free
        ? Fit.TOO_SMALL
        : need.most() > free - (earlier.most() - earlier.required()) ? Fit.MAY_FIT : Fit.FITS;
  }

  /** True unless the storage is known to have less free space. */
  public boolean hasRoom(String storage, String node, long bytes) {
    return fit(storage, node, SpaceNeed.exactly(bytes)) != Fit.TOO_SMALL;
  }

  /** Returns the storages on which the claims don't fit, may not fit, or have no room to grow. */
  public List<SpaceShortage> shortages(List<SpaceClaim> claims) {
    List<SpaceShortage> found = new ArrayList<>();
    for (List<SpaceClaim> together : byPool(claims)) {
      String storage = together.getFirst().storage();
      String node = together.getFirst().node();
      Long free = free(storage, node);
      Fit fit = fit(storage, node, sum(together));
      long size = together.stream().mapToLong(SpaceClaim::size).sum();
      if (free != null && (fit != Fit.FITS || (size > free && leavesNearlyFull(together)))) {
        SpaceNeed earlier = taken(storage, node);
        long doubtful = fit == Fit.MAY_FIT ? earlier.most() - earlier.required() : 0;
        found.add(
            new SpaceShortage(
                together, fit, Math.max(0, free - doubtful), earlier.most() >= Size.KIB));
      }
    }
    return found;
  }

  /** Returns a storage that the claims would leave nearly full. */
  public Optional<String> nearlyFullWith(List<SpaceClaim> claims) {
    return byPool(claims).stream()
        .filter(this::leavesNearlyFull)
        .map(together -> together.getFirst().storage())
        .findFirst();
  }

  private boolean leavesNearlyFull(List<SpaceClaim> together) {
    Long spare = spare(together.getFirst().storage(), together.getFirst().node(), HEADROOM);
    return spare != null && sum(together).required() > spare;
  }

  public void take(List<SpaceClaim> claims) {
    claims.forEach(one -> taken.merge(pool(one), one.need(), SpaceNeed::plus));
  }

  public void release(String storage, String node, long bytes) {
    taken.merge(pool(storage, node), SpaceNeed.exactly(-bytes), SpaceNeed::plus);
  }

  static SpaceNeed sum(List<SpaceClaim> claims) {
    return claims.stream().map(SpaceClaim::need).reduce(NOTHING, SpaceNeed::plus);
  }

  private Collection<List<SpaceClaim>> byPool(List<SpaceClaim> claims) {
    return claims.stream()
        .collect(Collectors.groupingBy(this::pool, TreeMap::new, Collectors.toList()))
        .values();
  }

  private SpaceNeed taken(String storage, String node) {
    return taken.getOrDefault(pool(storage, node), NOTHING);
  }

  String pool(SpaceClaim claim) {
    return pool(claim.storage(), claim.node());
  }

  /** Names the disks behind a storage. The datasets of one ZFS pool share its free space. */
  private String pool(String id, String node) {
    Storage storage = inventory.storage(id);
    if (storage == null || storage.shared()) {
      return id;
    }
    String dataset = storage.type().equals("zfspool") ? storage.fields().get("pool") : null;
    return node + " " + (dataset == null ? id : "zfs " + dataset.split("/", 2)[0]);
  }

  private Storage.@Nullable Use use(String id, String node) {
    Storage storage = inventory.storage(id);
    Storage.Use use = storage == null ? null : storage.use().get(node);
    return use == null || !use.active() ? null : use;
  }
}
