package pivm.engine.model.plan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Address;
import pivm.proxmox.GuestType;

/**
 * What one checkout knows of the last time that its entries and one cluster agreed. Without it, a
 * plan finds the same differences, but not their {@link Side}.
 *
 * @param objects the line of each object's {@link Agreement}, by {@link #key}
 * @param kinds the kinds whose entries were all recorded once, so that any other entry is new
 * @param identities the text of each entry's {@link GuestIdentity}, by VMID
 * @param shared what all checkouts know, by VMID
 */
public record Base(
    Map<String, String> objects,
    Set<String> kinds,
    Map<String, String> identities,
    Map<Integer, SharedGuest> shared) {
  /** Stands for all kinds, in a folder that began empty. */
  public static final String EVERY_KIND = "*";

  public static final Base NONE = new Base(Map.of(), Set.of(), Map.of(), Map.of());

  /**
   * The part of the last applied base that other checkouts and nodes need to plan a guest alike. A
   * part of a value that an entry omits is only removed if the entry is whole, or used to have it.
   *
   * @param whole true if PIVM has created or imported the guest, or a person has approved that rule
   * @param parts those that the entry declares, or did while the guest still has them: {@code
   *     net0.tag}
   */
  public record SharedGuest(
      @Nullable String name, @Nullable String identity, boolean whole, Set<String> parts) {
    static final SharedGuest NONE = new SharedGuest(null, null, false, Set.of());
  }

  public static String key(String kind, String id) {
    return String.join("/", kind, id);
  }

  public static String key(int vmid) {
    return key(Address.GUESTS, Integer.toString(vmid));
  }

  static String kind(String key) {
    return key.substring(0, Math.max(0, key.indexOf('/')));
  }

  /** Creating or removing what this checkout has never seen is the manifest's wish. */
  Agreement agreement(ObjectValues values) {
    String line = objects.get(values.key);
    if (line != null) {
      return Agreement.parse(line);
    }
    if (values.assumed != null) {
      return values.assumed;
    }
    return values.existenceDiffers() || knowsAll(kind(values.key))
        ? Agreement.NONE
        : Agreement.parse(Agreement.DOUBTED);
  }

  boolean knowsAll(String kind) {
    return kinds.contains(kind) || kinds.contains(EVERY_KIND);
  }

  /** True if a plan has found every object as it is recorded, which is the usual case. */
  public boolean isConfirmedBy(Plan plan, Set<String> planned) {
    return plan.comparison().objects().stream().allMatch(ComparedObject::isUnchanged)
        && plan.comparison().keys().size() == objects.size()
        && plan.guests().entries().size() == identities.size()
        && (kinds.contains(EVERY_KIND) || kinds.containsAll(planned));
  }

  /** Returns the base for entries from another branch, of which it tells nothing. */
  public Base doubted() {
    var lines = new HashMap<>(objects);
    lines.replaceAll((_, _) -> Agreement.DOUBTED);
    return new Base(lines, Set.of(), identities, shared);
  }

  SharedGuest shared(int vmid) {
    return shared.getOrDefault(vmid, SharedGuest.NONE);
  }

  /** Returns the guest that an entry last had; null if that isn't known. */
  public @Nullable GuestIdentity identity(int vmid) {
    SharedGuest others = shared(vmid);
    String own = identities.get(Integer.toString(vmid));
    GuestIdentity known = GuestIdentity.parseOrNull(own == null ? others.identity() : own);
    return known != null || others.name() == null
        ? known
        : GuestIdentity.named(GuestType.LXC, others.name());
  }

  public boolean isComplete(int vmid) {
    return shared(vmid).whole();
  }

  /** True if a part of a value was in the entry when that was last applied. */
  public boolean named(int vmid, String part) {
    return shared(vmid).parts().contains(part);
  }

  /** True if a guest's entry had a field when the two last agreed. */
  public boolean declared(int vmid, String path) {
    String hash = Agreement.parse(objects.getOrDefault(key(vmid), "")).of(path).declared();
    return !hash.isEmpty() && !hash.equals(Agreement.UNKNOWN);
  }

  /** Returns a base in which these guests' entries are whole. */
  public static Base complete(Integer... vmids) {
    return new NextBase(NONE).complete(List.of(vmids)).base();
  }

  /** Returns a copy in which the entries also had these parts. */
  public Base withParts(Map<Integer, SortedSet<String>> more) {
    var all = new HashMap<>(shared);
    more.forEach((vmid, added) -> {
      SharedGuest was = shared(vmid);
      var both = new TreeSet<>(added);
      both.addAll(was.parts());
      all.put(vmid, new SharedGuest(was.name(), was.identity(), was.whole(), both));
    });
    return new Base(objects, kinds, identities, all);
  }
}
