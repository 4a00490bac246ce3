package pivm.cli.plan;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.orders.Manager;
import pivm.engine.orders.keep.KeptChanges;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.plan.KeptText;
import pivm.engine.report.plan.PlanText;
import pivm.engine.request.Request;

/** Shows a plan together with the changes in Proxmox that it leaves alone. */
record KeepScreen(CommandCall call, KeptChanges kept) {

  /** Returns what an apply at a terminal would show. It has no changes unless the folder keeps. */
  static KeepScreen ofPlan(
      CommandCall call, Manager manager, Request.Reconcile request, PlanningResult planned)
      throws InterruptedException {
    return new KeepScreen(
        call,
        call.format() == CommandCall.Format.TABLE && KeepFlow.keeps(call)
            ? manager.ask(new KeptChanges.Beside(request, planned))
            : KeptChanges.NONE);
  }

  /** Returns what an import by name would keep, unless that would also decide a conflict. */
  List<ProxmoxChange> byName() {
    return text().byName().stream().filter(one -> !kept.isUndecided(one)).toList();
  }

  KeptText text() {
    return new KeptText(kept.changes(), kept::writes, call.output().screen());
  }

  /**
   * @param applied time at which a timer applies the edits; null without a timer
   */
  void show(PlanningResult edits, @Nullable Instant applied) {
    if (kept.changes().isEmpty()) {
      PlanPrinter.show(call, edits, applied);
    } else if (call.format() != CommandCall.Format.TABLE || call.parsed().has("--commands")) {
      PlanPrinter.show(call, edits, applied);
      call.printProgress(text().sections().stripTrailing());
    } else {
      call.output().text(PlanText.beside(text(), edits.report(), applied));
    }
  }
}
