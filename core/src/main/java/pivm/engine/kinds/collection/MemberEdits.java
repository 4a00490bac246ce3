package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;

/**
 * Edits a collection's {@link Membership}s at whichever end declares them. It does nothing for a
 * collection without any.
 */
public final class MemberEdits {
  private final ClusterCollection row;
  private final @Nullable Membership membership;
  private final DesiredState guests;
  private final Map<Integer, List<String>> named = new TreeMap<>();
  private final Map<Integer, EntryEdit> edits = new TreeMap<>();

  public MemberEdits(ClusterCollection row, DesiredState guests) {
    this.row = row;
    this.membership = row.guestEnd() instanceof Membership own ? own : null;
    this.guests = guests;
  }

  /** True for the field that lists an object's members. */
  boolean covers(String field) {
    return membership != null && membership.field().equals(field);
  }

  /** Takes an object out of the entries of all guests. */
  public MemberEdits leaveAll(String id) {
    row.guestEnd().naming(id, guests).forEach(guest -> leave(id, guest.vmid()));
    return this;
  }

  /** Takes an object out of the entries of the guests that it no longer lists. */
  public void leaveUnlisted(String id, Map<String, String> values) {
    if (membership != null && membership.fewest(values) > 0) {
      Set<String> listed = CollectionField.words(values.get(membership.field()));
      for (DesiredGuest guest : membership.naming(id, guests)) {
        if (!listed.contains(membership.member(guest))) {
          leave(id, guest.vmid());
        }
      }
    }
  }

  /** Takes an object out of a guest's entry. */
  void leave(String id, int vmid) {
    List<String> ids = ids(vmid);
    if (ids.remove(id)) {
      name(vmid, ids);
    }
  }

  /**
   * Declares each joining guest once: in its own entry if that has just left another object, or if
   * the list is empty; otherwise in the list.
   *
   * @return the edit of the list, as {@code FIELD=VALUE}, if there is one
   */
  List<String> move(
      String id, @Nullable DesiredObject entry, Set<String> leaving, Set<String> joining) {
    Set<String> declared = listed(entry);
    var listed = new TreeSet<>(listed(entry));
    listed.removeAll(leaving);
    joining.stream()
        .filter(member ->
            !declared.contains(member) && !join(id, Membership.vmid(member), declared.isEmpty()))
        .forEach(listed::add);
    return listing(entry, listed);
  }

  /**
   * Returns the edits after which the objects' lists have the guests, whose entries can then go.
   */
  public List<ManifestChange> intoLists(DesiredObjects declared) {
    return intoLists(declared, (_, _) -> true);
  }

  /** Variant for deleted guests, which only stay in the lists that still have them in Proxmox. */
  public List<ManifestChange> intoLists(
      DesiredObjects declared, Map<String, SortedMap<String, String>> existing) {
    return intoLists(
        declared,
        (id, member) ->
            membership != null
                && existing.containsKey(id)
                && CollectionField.words(existing.get(id).get(membership.field()))
                    .contains(member));
  }

  private List<ManifestChange> intoLists(
      DesiredObjects declared, BiPredicate<String, String> stays) {
    List<ManifestChange> changes = new ArrayList<>();
    if (membership == null) {
      return changes;
    }
    for (DesiredObject entry : declared.objects().values()) {
      var listed = new TreeSet<>(listed(entry));
      membership.naming(entry.id(), guests).stream()
          .map(membership::member)
          .filter(one -> stays.test(entry.id(), one))
          .forEach(listed::add);
      listing(entry, listed)
          .forEach(field ->
              changes.add(new ManifestChange.SetObject(row.word(), entry.id(), List.of(field))));
    }
    return changes;
  }

  /** Returns the edits of the guests' entries so far. */
  public List<EntryEdit> ofGuests() {
    return List.copyOf(edits.values());
  }

  private SortedSet<String> listed(@Nullable DesiredObject entry) {
    return CollectionField.words(
        entry == null || membership == null ? null : entry.value(membership.field()));
  }

  /** An entry without a list leaves its members open, and must not get one. */
  private List<String> listing(@Nullable DesiredObject entry, SortedSet<String> members) {
    return membership == null
            || entry == null
            || !entry.settings().containsKey(membership.field())
            || members.equals(listed(entry))
        ? List.of()
        : List.of(membership.field() + "=" + CollectionField.set(members));
  }

  private boolean join(String id, int vmid, boolean always) {
    List<String> ids = ids(vmid);
    if (ids.contains(id)) {
      return true;
    }
    ids.add(id);
    return (always || edits.containsKey(vmid)) && name(vmid, ids);
  }

  private List<String> ids(int vmid) {
    DesiredGuest guest = guests.guest(vmid);
    return guest == null || membership == null
        ? new ArrayList<>()
        : new ArrayList<>(named.getOrDefault(vmid, membership.named(guest)));
  }

  private boolean name(int vmid, List<String> ids) {
    DesiredGuest guest = guests.guest(vmid);
    EntryEdit edit =
        guest == null || membership == null || guest.power() == DesiredGuest.Power.ABSENT
            ? null
            : membership.edit(guest, ids);
    if (edit != null) {
      named.put(vmid, ids);
      edits.put(vmid, edit);
    }
    return edit != null;
  }
}
