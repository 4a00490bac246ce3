package pivm.engine.plan.stored;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.PageAddress;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.report.PrintableText;

/** Tells whether anything on this machine will start a scheduled plan. */
public final class ScheduleOutlook {

  /** Says whether an approved plan will start. */
  public static String outlook(Workspace workspace, PlanRecord plan) {
    String starter = starter(workspace, plan.order());
    String when = Objects.requireNonNull(plan.order().start()).calendar();
    return starter.isEmpty()
        ? "It is due on "
            + when
            + ", but "
            + noStarter(workspace)
            + ". "
            + remedy(workspace, plan.order(), plan.id())
        : "It starts automatically on " + when + " (within 5 minutes), through " + starter + ".";
  }

  /** Returns the timer that a person can enable if nothing starts a plan yet; otherwise null. */
  public static @Nullable String timerToEnable(Workspace workspace, PlanRecord plan) {
    return starter(workspace, plan.orders().getLast()).isEmpty() && timersUse(workspace)
        ? new InstalledTimers(workspace).name(UnitKeys.SCHEDULED)
        : null;
  }

  /** Returns the name of the timer or server that starts a request; empty if none is known. */
  public static String starter(Workspace workspace, Order order) {
    var timers = new InstalledTimers(workspace);
    if (timers.isOn(UnitKeys.SCHEDULED) && timersUse(workspace)) {
      return PrintableText.line(timers.name(UnitKeys.SCHEDULED));
    }
    return PageAddress.of(workspace).isEmpty() || !pageRuns(workspace, order)
        ? ""
        : "the web page's server";
  }

  /** Describes what is known about a plan for which no starter was found. */
  public static String noStarter(Workspace workspace) {
    var timers = new InstalledTimers(workspace);
    return timers.isUnknown(UnitKeys.SCHEDULED)
        ? "PIVM can't tell whether "
            + PrintableText.line(timers.name(UnitKeys.SCHEDULED))
            + " will start it, because its unit files can't be read"
        : "nothing on this machine will start it";
  }

  public static String remedy(Workspace workspace, Order order, String id) {
    var timers = new InstalledTimers(workspace);
    if (timers.isUnknown(UnitKeys.SCHEDULED)) {
      return "To check it: systemctl status " + PrintableText.line(timers.name(UnitKeys.SCHEDULED));
    }
    return timersUse(workspace)
        ? "To enable its timer, run this on the node: pivm approve " + id
        : (pageRuns(workspace, order) ? "Keep pivm serve running, or run" : "Run")
            + " this at that time: "
            + workspace.command("assistant run-scheduled");
  }

  public static boolean pageRuns(Workspace workspace, Order order) {
    return !order.is(Action.UPDATE) || !new InstalledTimers(workspace).isSetUp();
  }

  private ScheduleOutlook() {}

  /** True if this machine's timers use the given workspace's manifests and approvals. */
  public static boolean timersUse(Workspace workspace) {
    return new InstalledTimers(workspace).use(workspace.selectedManifests());
  }
}
