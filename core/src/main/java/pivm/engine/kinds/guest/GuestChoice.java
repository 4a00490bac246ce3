package pivm.engine.kinds.guest;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.Setting;

/**
 * Resolves command-line arguments to guests; each argument is a {@link GuestSelector}. A name that
 * two guests share is rejected.
 */
public final class GuestChoice {
  /** An argument matches no guest. */
  public static final class NoSuchGuest extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public NoSuchGuest(String message) {
      super(message);
    }
  }

  /** The known properties of an existing or declared guest. */
  private record GuestProperties(
      String name, SortedSet<String> tags, @Nullable String pool, @Nullable String node) {}

  private final SortedMap<Integer, GuestProperties> guests = new TreeMap<>();

  private final DesiredState desired;

  private GuestChoice(DesiredState desired, Collection<ObservedGuest> existing) {
    this.desired = desired;
    for (DesiredGuest one : desired.guests()) {
      String name = one.hostname() == null ? "" : one.hostname();
      guests.put(one.vmid(), new GuestProperties(name, tags(one), one.pool(), null));
    }
    for (ObservedGuest one : existing) {
      if (one.rehearsalCopy()) {
        // A rehearsal copy has the same name as its original.
        continue;
      }
      GuestProperties declared = guests.get(one.vmid());
      var tags = new TreeSet<>(one.tags());
      if (declared != null) {
        tags.addAll(declared.tags());
      }
      // If a new guest's config can't be read, the cluster may not know its name yet.
      String name = one.name().isEmpty() && declared != null ? declared.name() : one.name();
      guests.put(one.vmid(), new GuestProperties(name, tags, one.pool(), one.node()));
    }
  }

  private static SortedSet<String> tags(DesiredGuest guest) {
    var tags = new TreeSet<String>();
    if (guest.settings().get("tags") instanceof Setting.Value(String text)) {
      tags.addAll(List.of(text.toLowerCase(Locale.ROOT).split("[;, ]+")));
    }
    return tags;
  }

  /** True if all arguments are VMIDs, so that they can be resolved without asking the cluster. */
  public static boolean isPlain(List<String> words) {
    return words.stream().allMatch(word -> GuestSelector.VMID.matcher(word).matches());
  }

  /** Converts words that are VMIDs. */
  public static SortedSet<Integer> plain(List<String> words) {
    var vmids = new TreeSet<Integer>();
    words.forEach(word -> vmids.add(Integer.valueOf(word)));
    return vmids;
  }

  /**
   * Returns all guests that the arguments select.
   *
   * @param existing the guests of the cluster
   * @throws IllegalArgumentException if an argument matches no guest, or is a name that several
   *     guests share
   */
  public static SortedSet<Integer> of(
      List<String> words, DesiredState desired, Collection<ObservedGuest> existing) {
    var choice = new GuestChoice(desired, existing);
    var vmids = new TreeSet<Integer>();
    words.forEach(word -> vmids.addAll(choice.of(word)));
    return vmids;
  }

  private SortedSet<Integer> of(String word) {
    GuestSelector selector = GuestSelector.of(word);
    if (selector instanceof GuestSelector.Vmid(int vmid)) {
      return new TreeSet<>(List.of(vmid));
    }
    var named = new TreeSet<Integer>();
    guests.forEach((vmid, known) -> {
      if (selector.selects(vmid, known.name(), known.tags(), known.pool(), known.node())) {
        named.add(vmid);
      }
    });
    if (named.isEmpty() && selector instanceof GuestSelector.Name name && name.exact()) {
      // For some seconds after a VMID is reused, Proxmox still lists the earlier guest's name.
      desired.guests().stream()
          .filter(one -> name.pattern().equalsIgnoreCase(one.hostname()))
          .forEach(one -> named.add(one.vmid()));
    }
    if (named.isEmpty()) {
      throw new NoSuchGuest("There is no guest " + word);
    }
    if (named.size() > 1 && selector instanceof GuestSelector.Name name && name.exact()) {
      List<String> ids = named.stream().map(String::valueOf).toList();
      throw new IllegalArgumentException(
          "More than one guest is named " + name.pattern() + ": " + String.join(", ", ids));
    }
    return named;
  }

  /** True if one of the selectors matches the guest. */
  public static boolean any(Collection<GuestSelector> selectors, ObservedGuest guest) {
    return selectors.stream()
        .anyMatch(one ->
            one.selects(guest.vmid(), guest.name(), guest.tags(), guest.pool(), guest.node()));
  }
}
