package pivm.engine.manager;

import java.util.SortedSet;
import java.util.TreeMap;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.memory.Duty;
import pivm.engine.memory.NewRun;
import pivm.engine.memory.OpenRequest;
import pivm.engine.workspace.Workspace;

/** Keeps the record of a request up to date, from just before its run until it owes nothing. */
record RequestRecorder(PipelineContext context, Workspace workspace) {
  /** Records a plan that is about to run. */
  OpenRequest begin(PreparedPlan approved) {
    PlanningResult planned = approved.planned();
    var run =
        new NewRun(
            approved.request(),
            planned.plan(),
            planned.reviewed().runnable(),
            planned.inventory(),
            planned.desired(),
            context.requests().owed(Duty.class));
    var options = new TreeMap<>(workspace.options());
    options.keySet().retainAll(Workspace.MANIFESTS);
    OpenRequest open =
        run.open(
            null,
            new OpenRequest.Folder(workspace.directory().toString(), options),
            context.time().now());
    context.requests().add(open, run::leftOf);
    return open;
  }

  /** Ends the work of a request whose run has succeeded, once its entries agree with that. */
  void succeeded(OpenRequest open) {
    context
        .requests()
        .end(
            open,
            duty ->
                duty instanceof Duty.Changes
                    || (duty instanceof Duty.Start(_, boolean inherited) && !inherited));
  }

  /** Returns those of a request's guests that ran before, and are off. */
  SortedSet<Integer> leftOff(OpenRequest open) {
    SortedSet<Integer> off = context.requests().checkStarts(context.observer());
    off.retainAll(open.duties(Duty.Start.class).stream().map(Duty.Start::vmid).toList());
    return off;
  }
}
