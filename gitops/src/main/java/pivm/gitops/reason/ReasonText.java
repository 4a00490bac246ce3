package pivm.gitops.reason;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.Run;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.report.DateText;
import pivm.engine.report.ObservedText;
import pivm.gitops.reason.GuestReasons.Declared;
import pivm.gitops.reason.GuestReasons.ManualEdit;
import pivm.gitops.reason.GuestReasons.Origin;
import pivm.gitops.reason.GuestReasons.PendingValue;
import pivm.gitops.reason.GuestReasons.Reason;
import pivm.gitops.reason.GuestReasons.SetByRun;

/**
 * Formats the reasons for an object's values as text.
 *
 * @param foreign prepares names, values and titles that users have written
 */
public record ReasonText(DateText dates, UnaryOperator<String> foreign) {
  /** Enough for a network card with all its addresses. */
  private static final int LONGEST = 200;

  private static final int SHORT_COMMIT = 7;

  /** Returns a paragraph for each field, followed by a list of what couldn't be determined. */
  public List<String> lines(GuestReasons reasons) {
    List<String> lines = new ArrayList<>();
    String guest = foreign.apply(reasons.guest());

    for (Reason one : reasons.fields()) {
      lines.add(one.field().isEmpty() ? guest : guest + ": " + one.field() + " " + state(one));
      changed(one).forEach(line -> lines.add("  " + line));
      Declared declared = one.declared();
      if (declared != null) {
        declared(declared).forEach(line -> lines.add("  " + line));
      } else if (!reasons.manifestUnreadable()) {
        lines.add("  Not declared in a manifest");
      }
    }
    reasons.unknown().forEach(one -> lines.add("Not known: " + one));
    return lines;
  }

  /** Returns the same for any other object. */
  public List<String> lines(ObjectReasons reasons) {
    List<String> lines = new ArrayList<>();
    for (ObjectReasons.Field one : reasons.fields()) {
      lines.add(
          foreign.apply(reasons.object())
              + (one.field().isEmpty() ? "" : ": " + one.field())
              + state(reasons, one));
      lines(one).forEach(line -> lines.add("  " + line));
    }
    reasons
        .differences()
        .forEach(one -> lines.add("It differs from its entry. An apply would " + one));
    reasons.unknown().forEach(one -> lines.add("Not known: " + one));
    return lines;
  }

  /** Says which run has set a value, and where it is declared. */
  public List<String> lines(ObjectReasons.Field one) {
    ObjectReasons.LastRun run = one.run();
    List<String> lines =
        new ArrayList<>(
            List.of(
                run == null
                    ? "There is no record of a PIVM run setting this"
                    : "Last set by run %s (%s), %s: %s"
                        .formatted(
                            Run.shortId(run.run()),
                            foreign.apply(run.by()),
                            dates.moment(run.at()),
                            run.change())));
    if (one.observed() != null) {
      if (run == null) {
        lines.clear();
      }
      lines.addFirst(observed(one.observed()));
    }
    if (one.declared() != null) {
      lines.addAll(declared(one.declared()));
    } else if (!one.manifestUnread()) {
      lines.add("Not declared in a manifest");
    }
    return lines;
  }

  private String state(ObjectReasons reasons, ObjectReasons.Field one) {
    if (!Boolean.TRUE.equals(reasons.exists())) {
      return reasons.exists() == null ? " unknown" : " (missing in Proxmox)";
    }
    return one.field().isEmpty()
        ? ""
        : one.value() == null
            ? " (Proxmox shows no value)"
            : " " + value(one.value().replace("\n", " | "));
  }

  private String state(Reason one) {
    if (!one.read()) {
      return "unknown";
    }
    PendingValue pending = one.pending();
    return orUnset(one.field(), one.value())
        + (pending == null
            ? ""
            : " after the next restart, "
                + orUnset(one.field(), pending.current())
                + " until then");
  }

  private String orUnset(String field, @Nullable String value) {
    return value == null ? "not set" : counted(field, value);
  }

  private List<String> changed(Reason one) {
    List<String> lines = new ArrayList<>();
    ManualEdit edit = one.manual();
    SetByRun run = one.run();
    if (edit != null) {
      lines.add(
          "Changed manually"
              + (edit.at() == null ? "" : " " + dates.moment(edit.at()))
              + (edit.by().isEmpty() ? ", user not recorded" : people(" by ", edit.by(), " or ")));
      if (!edit.editors().isEmpty()) {
        lines.add(
            people("Proxmox logged edits of this guest by ", edit.editors(), " and ")
                + ", but not which settings they changed");
      }
    }
    if (run != null) {
      String set = run(run, one.field());
      lines.add(
          edit == null
              ? set
              : "Before that: " + Character.toLowerCase(set.charAt(0)) + set.substring(1));
    }
    if (edit != null && edit.observed() != null) {
      lines.add(observed(edit.observed()));
    }
    if (edit == null && run == null) {
      lines.add(
          one.read() && one.value() == null && !one.field().isEmpty()
              ? "Proxmox's default applies"
              : "There is no record of a PIVM run or a user setting this value");
    }
    return lines;
  }

  private String observed(GuestReasons.Observed change) {
    return "In Proxmox, change "
        + change.id()
        + ", "
        + ObservedText.span(change.after(), change.seen(), dates)
        + ": "
        + change.what();
  }

  private String run(SetByRun run, String field) {
    String verb =
        switch (run.did()) {
          case CREATED -> "Created";
          case ROLLED_BACK -> "Rolled back to a snapshot";
          case SET -> run.to() == null ? "Removed" : "Set to " + counted(field, run.to());
        };
    return verb
        + " by run "
        + Run.shortId(run.run())
        + " ("
        + foreign.apply(run.by())
        + "), "
        + dates.moment(run.at())
        + people(", approved by ", run.approvedBy(), ", ");
  }

  private List<String> declared(Declared source) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Declared"
            + (source.value().isEmpty() ? "" : " as " + value(source.value()))
            + " in "
            + source.file()
            + ", line "
            + source.line()
            + " ("
            + source.part()
            + ")"
            + switch (source.history()) {
              case UNCOMMITTED -> ", not committed";
              case NO_REPOSITORY -> ", not in git";
              case COMMITTED, UNKNOWN -> "";
            });
    Origin commit = source.commit();
    if (commit != null) {
      String title = foreign.apply(commit.title());
      lines.add(
          "Commit "
              + commit.id().substring(0, Math.min(SHORT_COMMIT, commit.id().length()))
              + " "
              + (title.startsWith("\"") ? title : '"' + title + '"')
              + " by "
              + foreign.apply(commit.author())
              + ", "
              + dates.moment(commit.at())
              + people(", requested by ", commit.requested(), ", ")
              + merged(commit.mergedBy()));
    }
    return lines;
  }

  private String merged(@Nullable String by) {
    return by == null ? "" : ", merged by " + foreign.apply(by);
  }

  private String people(String before, List<String> names, String between) {
    return names.isEmpty()
        ? ""
        : before + String.join(between, names.stream().map(foreign).toList());
  }

  private String counted(String field, String value) {
    return new FieldChange(field, value, null).counted(value(value));
  }

  private String value(String value) {
    return foreign.apply(value.length() <= LONGEST ? value : value.substring(0, LONGEST - 1) + "…");
  }
}
