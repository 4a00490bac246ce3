package pivm.engine.report;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.plan.PlanLine;
import pivm.engine.report.plan.PlanLines;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanSubject;

/** Determines the state of each guest from a plan. */
public final class GuestStates {
  private static final int SHOWN = 4;

  /** Returns the state of each guest by VMID, omitting guests that are in sync. */
  public static SortedMap<Integer, GuestState> of(PlanReport report, DateText dates) {
    var states = new TreeMap<Integer, GuestState>();
    for (PlanLine line : PlanLines.each(report, dates)) {
      for (PlanSubject subject : line.subjects()) {
        GuestState state = state(line.category(), report.removable().contains(subject.vmid()));
        if (subject.isGuest() && state != null) {
          // The lines are sorted by importance, so a guest's first line determines its state.
          states.putIfAbsent(subject.vmid(), state);
        }
      }
    }
    for (Subject foreign : report.foreign()) {
      states.putIfAbsent(foreign.address().vmid(), GuestState.FOREIGN);
    }
    return Collections.unmodifiableSortedMap(states);
  }

  /** Returns the names of the plan's other objects in one state. */
  public static List<String> others(PlanReport report, GuestState state, DateText dates) {
    return PlanLines.each(report, dates).stream()
        .filter(line -> state(line.category(), false) == state)
        .flatMap(line -> line.subjects().stream())
        .filter(subject -> !subject.isGuest())
        .map(PlanSubject::name)
        .toList();
  }

  /** {@code web-01 to web-34, db-01 and 3 more}. */
  public static String some(List<String> names) {
    return NameList.some(names, SHOWN).replace(LineWrapper.TIE, ' ');
  }

  /**
   * Returns the state for a category of changes; null if the object stays unchanged.
   *
   * @param removable true for a deleted guest that the next apply can settle
   */
  private static @Nullable GuestState state(PlanGroup.Category category, boolean removable) {
    return switch (category) {
      case APPROVAL, TOGETHER -> GuestState.APPROVAL;
      case BLOCKED -> removable ? GuestState.DIFFERS : GuestState.BLOCKED;
      case APPROVED, FREE, SCHEDULED, KEPT -> GuestState.DIFFERS;
      case HELD -> GuestState.HELD;
      case WAITING -> GuestState.PENDING;
      case DECLINED -> GuestState.DECLINED;
      case UNCHECKED -> GuestState.UNKNOWN;
      case LEFT -> null;
    };
  }

  private GuestStates() {}
}
