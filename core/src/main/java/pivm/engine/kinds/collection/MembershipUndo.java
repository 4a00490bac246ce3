package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.EntryEdit;

/** Collects the edits to guests' entries when an undo moves guests between objects. */
public final class MembershipUndo {
  private final @Nullable GuestMembership membership;
  private final DesiredState guests;
  private final Map<Integer, List<String>> named = new TreeMap<>();
  private final Map<Integer, EntryEdit> edits = new TreeMap<>();

  public MembershipUndo(ClusterCollection row, DesiredState guests) {
    this.membership = row.rules().membership();
    this.guests = guests;
  }

  static int vmid(String member) {
    return Integer.parseInt(member.substring(member.indexOf(':') + 1));
  }

  boolean covers(String field) {
    return membership != null && membership.field().equals(field);
  }

  void leave(String id, String member) {
    int vmid = vmid(member);
    List<String> ids = ids(vmid);
    if (ids.remove(id)) {
      name(vmid, ids);
    }
  }

  /**
   * Names the object in the entry of a guest that returns to it from another one.
   *
   * @param always true to do so for any guest that has an entry
   * @return false if the object's own entry has to list the guest
   */
  boolean rejoin(String id, String member, boolean always) {
    int vmid = vmid(member);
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
            : membership.naming(guest, ids);
    if (edit != null) {
      named.put(vmid, ids);
      edits.put(vmid, edit);
    }
    return edit != null;
  }

  public List<EntryEdit> edits() {
    return List.copyOf(edits.values());
  }
}
