package pivm.engine.rebuild;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.result.PlanningResult;

/**
 * Where a rebuild stands after a run.
 *
 * @param halt why it can't end yet; null if it has ended
 * @param problems what is missing besides guests
 * @param notes what the person should know
 * @param clients the former API tokens
 * @param left the plan at the end; null if it hasn't ended
 */
public record RebuildResult(
    List<LostGuest> guests,
    @Nullable String halt,
    List<String> problems,
    List<String> notes,
    List<String> clients,
    @Nullable PlanningResult left) {}
