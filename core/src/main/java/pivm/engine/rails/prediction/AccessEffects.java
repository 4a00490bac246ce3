package pivm.engine.rails.prediction;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.AttachmentCalls;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;

/** What operations do to permissions and to the members of pools. */
public final class AccessEffects {
  private AccessEffects() {}

  /** Returns the calls of a step that writes an object, or gives a guest its permissions back. */
  public static List<ApiCall> calls(Step step) {
    return switch (step.operation()) {
      case ObjectOperation write ->
          Stream.concat(Stream.of(write.call()), write.following().stream()).toList();
      case ReattachOperation reattach ->
          reattach.attachments().stream()
              .filter(one -> one.kind() == GuestAttachment.Kind.ACCESS_RULE)
              .map(new AttachmentCalls(reattach.type(), step.vmid(), step.node())::create)
              .toList();
      default -> List.of();
    };
  }

  /**
   * @param guest the step's guest afterwards; null if there is none
   */
  static void apply(Step step, @Nullable ObservedGuest guest, AccessDraft access) {
    if (step.operation() instanceof Operation.Destroy) {
      access.remove(AccessPaths.guest(step.vmid()));
    } else if (guest != null) {
      access.place(guest.vmid(), guest.pool());
    }
    calls(step).forEach(access::apply);
  }
}
