package pivm.engine.plan.result;

import java.util.List;
import java.util.Set;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.EarlierTexts;
import pivm.engine.memory.FieldSet;
import pivm.engine.model.plan.Plan;
import pivm.engine.request.Request;

/**
 * The part of an undo that gives entries their {@linkplain EarlierTexts earlier text}. That is
 * predicted for the plan, and decided after the run, when the cluster shows what went back.
 *
 * @param request the version of the manifests at which the undone request began
 * @param lines what is predicted, beyond the reverted fields
 * @param replaced the objects whose reverted fields aren't written, because of the lines
 * @param bystanders see {@link EarlierTexts.Result}
 */
public record TextUndo(
    String request, Planner planner, List<Line> lines, FieldSet replaced, Set<Integer> bystanders) {
  /** Compares other manifests with the cluster. */
  public interface Planner {
    Plan plan(Workspace workspace, DeclaredResources declared, Request.Reconcile request)
        throws InterruptedException;
  }

  /**
   * @param guests the guests that it is about; empty for other objects
   */
  public record Line(List<Integer> guests, String text) {}
}
