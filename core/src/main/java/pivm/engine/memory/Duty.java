package pivm.engine.memory;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;

/**
 * Something that a request has taken on. Its journal tells how much of that is still {@link Owed}.
 */
public sealed interface Duty {
  /**
   * The work itself. A request that must not be repeated unasked has none.
   *
   * @param objects what it acts on, without what other requests have taken over
   * @param found null if a release before 1.2 began the work
   * @param identities those of its guests, by VMID, unless the work changes them
   */
  record Changes(List<Address> objects, @Nullable FoundValues found, Map<String, String> identities)
      implements Duty {}

  /**
   * A guest ran before, and runs afterwards unless the request stops it for good.
   *
   * @param inherited true if an earlier run has left it off
   */
  record Start(int vmid, boolean inherited) implements Duty {}
}
