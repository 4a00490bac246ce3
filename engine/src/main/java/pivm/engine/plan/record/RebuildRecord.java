package pivm.engine.plan.record;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.plan.identity.IdentityCheck;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * What the store keeps of a rebuild, so that it can continue after any interruption. It holds no
 * secrets.
 *
 * @param former the lost cluster's fingerprint; null if unknown
 * @param kit null without one, like {@code key}, the offline key's file
 * @param done the parts that must not be repeated, with their notes
 * @param ended true once only single guests can be left to do
 */
public record RebuildRecord(
    @Nullable String former,
    Path manifests,
    @Nullable Path kit,
    @Nullable Path key,
    RebuildChoices choices,
    List<LostGuest> guests,
    SortedMap<String, List<String>> done,
    boolean ended) {
  private static final String DOCUMENT = "rebuild";

  /** The part after which only PIVM's own services are left. */
  public static final String JOBS = "jobs";

  /** True if a rebuild has begun, and has neither ended nor been given up. */
  public static boolean isUnfinished(IdentityCheck identity) {
    RebuildRecord record = read(identity.store());
    return identity.rebuilding()
        || (record != null && !record.ended && record.done.containsKey(JOBS));
  }

  /** Returns null if this machine has begun no rebuild of the cluster. */
  public static @Nullable RebuildRecord read(Store store) {
    Json stored = store.read(DOCUMENT);
    return stored.isNull() ? null : RecordCodec.COMMON.read(RebuildRecord.class, stored.asObject());
  }

  public void write(Store store) {
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(this));
  }

  public RebuildRecord with(List<LostGuest> changed) {
    var all = new TreeMap<Integer, LostGuest>();
    Stream.concat(guests.stream(), changed.stream()).forEach(one -> all.put(one.vmid(), one));
    return new RebuildRecord(
        former, manifests, kit, key, choices, List.copyOf(all.values()), done, ended);
  }

  public RebuildRecord after(String part, List<String> notes) {
    var all = new TreeMap<>(done);
    all.put(part, notes);
    return new RebuildRecord(former, manifests, kit, key, choices, guests, all, ended);
  }

  public RebuildRecord before(String part) {
    var rest = new TreeMap<>(done);
    rest.remove(part);
    return new RebuildRecord(former, manifests, kit, key, choices, guests, rest, ended);
  }

  public RebuildRecord atEnd() {
    return new RebuildRecord(former, manifests, kit, key, choices, guests, done, true);
  }

  public List<LostGuest> guests(Predicate<LostGuest> wanted) {
    return guests.stream().filter(wanted).toList();
  }

  public SortedSet<Integer> vmids(Predicate<LostGuest> wanted) {
    return guests.stream()
        .filter(wanted)
        .map(LostGuest::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
