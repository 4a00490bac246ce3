package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.DateText;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;

/**
 * A group of changes in a plan that belong to the same category. Groups that need a decision come
 * first.
 */
public record PlanGroup(Category category, List<Line> lines) {
  private static final int MOST_NAMES = 6;
  private static final int MOST_TO_ANSWER = 100;

  /** The categories of a plan's changes, in display order. */
  public enum Category {
    APPROVAL("Needs approval"),
    /** Harmless changes that need approval because there are so many of them. */
    TOGETHER("Needs approval together"),
    BLOCKED("Blocked"),
    /** Changes that need approval, which a user has declined to give. */
    DECLINED("Declined"),
    /** Destructive changes that a user has already approved. */
    APPROVED("Already approved"),
    FREE("No approval needed"),
    /** Changes that need no approval and are applied in the next maintenance window. */
    SCHEDULED("Scheduled"),
    WAITING("Waits for a restart"),
    /** Changes that a user has put on hold. */
    HELD("Held"),
    /** Differences that stay because the folder keeps changes made in Proxmox. */
    KEPT("Kept as it is"),
    LEFT("Left as it is"),
    UNCHECKED("Not checked");

    private final String title;

    Category(String title) {
      this.title = title;
    }

    /** The heading of the group. */
    public String title() {
      return title;
    }

    /** True if a user has to approve the changes. */
    public boolean asks() {
      return this == APPROVAL || this == TOGETHER;
    }

    /** True if {@code pivm apply} includes these changes. */
    boolean counts() {
      return switch (this) {
        case APPROVAL, TOGETHER, DECLINED, BLOCKED, APPROVED, FREE, SCHEDULED -> true;
        case WAITING, HELD, KEPT, LEFT, UNCHECKED -> false;
      };
    }
  }

  /**
   * A change to one object, or the same change to several objects.
   *
   * @param impact null if the change is blocked, or if the line is only a question
   * @param cause null if the change isn't blocked
   * @param names {@code web-01 to web-34}
   * @param place {@code lxc 401, pve-3}
   * @param what the old and new values
   * @param notes the consequences
   * @param pageNotes the same notes without the commands for which the web page has buttons
   * @param vmids the affected guests
   * @param steps the ids of the steps
   */
  public record Line(
      PlanSign sign,
      @Nullable ChangeImpact impact,
      @Nullable BlockCause cause,
      String names,
      String place,
      String what,
      List<String> notes,
      List<String> pageNotes,
      List<Integer> vmids,
      List<String> steps) {
    public Line {
      notes = List.copyOf(notes);
      pageNotes = List.copyOf(pageNotes);
      vmids = List.copyOf(vmids);
      steps = List.copyOf(steps);
    }

    /** Describes the change in one or two words: {@code restarts}. Empty for a question. */
    public String word() {
      return impact != null ? impact.label() : cause != null ? cause.word() : "";
    }

    /** The verb phrase that follows the names: {@code will be destroyed}, {@code restart}. */
    public String predicate() {
      boolean several = vmids.size() > 1;
      if (impact != null) {
        return impact.predicate(several);
      }
      return sign == PlanSign.BLOCKED
          ? several ? "are blocked" : "is blocked"
          : several && cause == BlockCause.WINDOW ? "wait" : word();
    }

    /** The predicate, followed by the values that change. */
    public String description() {
      return predicate() + (what.isEmpty() ? "" : ": " + what);
    }

    public Line withNotes(List<String> others) {
      return new Line(sign, impact, cause, names, place, what, others, others, vmids, steps);
    }
  }

  public PlanGroup {
    lines = List.copyOf(lines);
  }

  public static List<PlanGroup> of(PlanReport report, DateText dates) {
    return of(report, dates, _ -> true);
  }

  /**
   * Returns the groups as they are shown to a user who is only allowed to see some guests.
   *
   * @param known tests whether the user is allowed to see the guest with a given VMID
   */
  public static List<PlanGroup> of(PlanReport report, DateText dates, IntPredicate known) {
    List<PlanLine> each =
        PlanLines.each(report, dates).stream()
            .filter(line ->
                line.subjects().stream()
                    .allMatch(subject -> !subject.isGuest() || known.test(subject.vmid())))
            .toList();
    return of(SimilarLines.joined(each, _ -> true));
  }

  /**
   * Returns the groups, giving each change that needs approval its own line. If many harmless
   * changes need approval as a group, similar changes still share a line.
   */
  public static List<PlanGroup> toAnswer(PlanReport report, DateText dates) {
    List<PlanLine> each = PlanLines.each(report, dates);
    boolean many =
        each.stream().filter(line -> line.category() == Category.TOGETHER).count() > MOST_TO_ANSWER;
    return of(
        SimilarLines.joined(
            each,
            category ->
                switch (category) {
                  case APPROVAL, APPROVED, DECLINED -> false;
                  case TOGETHER -> many;
                  case BLOCKED, FREE, SCHEDULED, WAITING, HELD, KEPT, LEFT, UNCHECKED -> true;
                }));
  }

  private static List<PlanGroup> of(List<PlanLine> joined) {
    List<PlanGroup> groups = new ArrayList<>();
    for (Category category : Category.values()) {
      List<Line> lines =
          joined.stream().filter(line -> line.category() == category).map(PlanGroup::line).toList();
      if (!lines.isEmpty()) {
        groups.add(new PlanGroup(category, lines));
      }
    }
    return groups;
  }

  private static Line line(PlanLine line) {
    List<String> names = line.subjects().stream().map(PlanSubject::name).toList();
    return new Line(
        line.sign(),
        line.cause() == null ? line.impact() : null,
        line.cause(),
        NameList.some(names, MOST_NAMES).replace(LineWrapper.TIE, ' '),
        PlanSubject.places(line.subjects()).replace(LineWrapper.TIE, ' '),
        line.values().replace(LineWrapper.TIE, ' '),
        line.newGuests().before(line.notes()),
        line.newGuests().before(line.pageNotes()),
        line.subjects().stream().filter(PlanSubject::isGuest).map(PlanSubject::vmid).toList(),
        line.steps());
  }
}
