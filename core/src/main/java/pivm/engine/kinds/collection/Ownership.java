package pivm.engine.kinds.collection;

import java.util.List;
import java.util.SortedMap;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.EntryEdit;

/** A link whose objects a guest's entry declares whole, instead of entries of their own. */
public abstract class Ownership extends GuestEnd {
  protected Ownership(List<List<String>> fields) {
    super(fields);
  }

  /** Says how to change such an object. */
  public abstract String advice(String id);

  /**
   * Returns the edits after which an entry declares one field of its objects as it is in Proxmox;
   * none if it can't.
   *
   * @param present the fields of all objects, by id
   */
  public abstract List<EntryEdit> adopting(
      DesiredGuest guest, String field, SortedMap<String, SortedMap<String, String>> present);

  /**
   * Returns the edits after which an entry agrees with changes to its objects.
   *
   * @param changed what becomes of some objects of the collection
   * @param present the fields of all objects, by id
   */
  public abstract List<EntryEdit> following(
      DesiredGuest guest,
      SortedMap<String, DesiredObject> changed,
      SortedMap<String, SortedMap<String, String>> present);
}
