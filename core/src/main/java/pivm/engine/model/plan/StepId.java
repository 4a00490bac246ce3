package pivm.engine.model.plan;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.Operation;

/**
 * Identifies a step for readers that don't have its plan, such as those of journals and events.
 *
 * @param text the id as it is printed and stored: {@code 210/create}.
 * @param address the object that the step acts on
 * @param action the operation's name in journals: {@code create}
 */
public record StepId(String text, Address address, String action) {

  private static final Pattern TEXT =
      Pattern.compile("(?:(\\d{1,9})|([^/]*))(?:/(.*))?$", Pattern.DOTALL);

  /**
   * Reads {@code 210/create}, where nothing else is known of a step. For one on anything but a
   * guest, that only gives the first word of its object.
   */
  public static StepId parse(String id) {
    MatchResult parts = TEXT.matcher(id).results().findFirst().orElseThrow();
    String name = parts.group(3) == null ? id : parts.group(3);
    if (parts.group(1) == null) {
      return new StepId(id, Address.of(parts.group(2), ""), name);
    }
    // The steps that protect a guest have several names.
    String action =
        name.startsWith("snapshot") || name.startsWith("interim")
            ? "snapshot"
            : name.startsWith("backup") ? "backup" : name;
    return new StepId(id, Address.guest(Integer.parseInt(parts.group(1))), action);
  }

  /** Returns the guest's VMID; 0 for a step on anything else. */
  public int vmid() {
    return address.vmid();
  }

  /** Returns a short name for the object: its id, or else its node or its kind. */
  public String object() {
    return !address.id().isEmpty()
        ? address.id()
        : address.scope().isEmpty() ? address.kind() : address.scope();
  }

  public boolean is(Class<? extends Operation> operation) {
    return operation.equals(JournalNames.OPERATIONS.get(action));
  }
}
