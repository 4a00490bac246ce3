package pivm.engine.rails;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;

/**
 * Tells which steps change access. Putting back a re-created guest's entries and pool doesn't
 * count.
 */
public final class AccessSteps {
  private AccessSteps() {}

  public static boolean isWrite(ApiCall call) {
    return !call.isRead() && call.path().startsWith("/access/");
  }

  /** True if a step writes a user, group, role, realm, token or permission. */
  public static boolean isWrite(Step step) {
    return step.operation() instanceof ObjectOperation write && isWrite(write.call());
  }

  /** Returns those writes, and the steps that move storages and existing guests between pools. */
  public static List<Step> changing(List<Step> steps) {
    Set<Integer> made =
        steps.stream()
            .filter(step -> step.operation().makesGuest())
            .map(Step::vmid)
            .collect(Collectors.toSet());
    return steps.stream()
        .filter(step ->
            !made.contains(step.vmid())
                && calls(step).stream().anyMatch(AccessDraft::changesAccess))
        .toList();
  }

  /** Returns calls that have a step's effect on an {@link AccessDraft}. */
  public static List<ApiCall> calls(Step step) {
    return switch (step.operation()) {
      case ObjectOperation write ->
          Stream.concat(Stream.of(write.call()), write.following().stream()).toList();
      case Operation.SetPool move ->
          List.of(
              ApiCall.put("/pools")
                  .with(
                      "poolid",
                      Objects.toString(move.pool() == null ? move.from() : move.pool(), ""))
                  .with("vms", move.vmid())
                  .with("delete", move.pool() == null));
      default -> List.of();
    };
  }
}
