package pivm.engine.kinds.collection;

import java.util.Collection;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.proxmox.json.Json;

/** An id that manifests write as several members, one of which may be a guest's name. */
public interface CompositeId {
  /** Returns the descriptions of the members, by name. */
  SequencedMap<String, String> members();

  /**
   * Returns the id of an entry that has these members.
   *
   * @throws IllegalArgumentException if they name no object
   */
  String join(Map<String, String> members);

  /** Returns the members for a valid id. */
  Json.Obj split(String id);

  /** True if Proxmox knows the object under another id, which depends on the guests. */
  boolean isAlias(String id);

  /** Returns a function from aliases to Proxmox's ids. It keeps an id that it can't resolve. */
  UnaryOperator<String> resolver(DesiredState guests, Collection<ObservedGuest> existing);
}
