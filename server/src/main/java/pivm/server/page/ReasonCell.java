package pivm.server.page;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.report.GuestState;
import pivm.server.service.CommitLine;
import pivm.server.service.GuestView;
import pivm.server.service.GuestView.Field;
import pivm.server.service.ReasonsView.FieldReason;
import pivm.server.service.ReasonsView.ManualChange;
import pivm.server.service.ReasonsView.SettingRun;

/**
 * The table cell that explains one of a guest's values. It shows which commit and run set the
 * value, or who changed it manually.
 *
 * @param source the label of a declared value
 * @param why null if it isn't known
 */
record ReasonCell(GuestView seen, String source, Field field, @Nullable FieldReason why) {

  /** The first line explains the current value; the smaller lines add who set it and how. */
  Html text() {
    if (why == null) {
      return Html.NONE;
    }
    ManualChange change = editor();
    CommitLine commit = why.commit();
    SettingRun run = why.run();
    Html declared =
        commit != null
            ? Html.of(
                "<span title=\"{}\">{}{}</span>",
                why.place(),
                Html.ifAny("“{}” ", commit.title()),
                CommitText.id(commit))
            : Html.of("{}", why.place());
    Html people = commit == null ? Html.NONE : Html.of(" by {}", CommitText.people(commit));
    if (change != null || field.differs()) {
      return Html.all(
          change != null
              ? manual(change)
              : run != null ? Html.of("set by {}", run(run)) : new Html("not set by a PIVM run"),
          Html.onlyIf(!why.place().isEmpty(), "<small>{}: {}{}</small>", source, declared, people),
          change != null && run != null
              ? Html.of("<small>before: {}</small>", run(run))
              : Html.NONE);
    }
    if (commit != null) {
      return run == null
          ? Html.of("{}<span class=\"small soft\">{}</span>", declared, people)
          : Html.of("{}<small>{}; {}</small>", declared, CommitText.people(commit), run(run));
    }
    // The entry's own file is named once, below the table.
    boolean isInherited = !why.place().isEmpty() && !why.place().contains(FieldSource.ENTRY);
    return Html.of(
        "<span title=\"{}\">{}</span>{}",
        why.place(),
        run == null
            ? new Html("<span class=\"soft\">not set by a PIVM run</span>")
            : Html.of("set by {}", run(run)),
        Html.onlyIf(isInherited, "<small>{}</small>", declared));
  }

  /** Returns when the field got its current value; empty if it isn't known. */
  String since() {
    ManualChange change = editor();
    Instant at =
        why == null
            ? null
            : change != null
                ? change.at()
                : why.run() != null
                    ? why.run().at()
                    : why.commit() != null && !field.differs() ? why.commit().at() : null;
    return at == null ? "" : MomentText.past(at);
  }

  /**
   * If the commit was fully applied and the value still differs, someone must have changed it
   * manually, even if there is no record of that, unless it is known to come from their run.
   */
  private @Nullable ManualChange editor() {
    if (why != null && why.manual() != null) {
      return why.manual();
    }
    boolean applied =
        why != null
            && why.commit() != null
            && seen.proposes()
            && seen.since() != null
            && seen.runBehind(field) == null
            && seen.guest().state() == GuestState.DIFFERS;
    return applied && field.differs() ? new ManualChange(null, List.of()) : null;
  }

  private static Html manual(ManualChange change) {
    return Html.of(
        "{} changed manually{}",
        Icons.icon("ne", "stir"),
        change.by().isEmpty() ? ", user not recorded" : " by " + String.join(" or ", change.by()));
  }

  static Html run(SettingRun run) {
    return Html.of(
        "<a href=\"/run/{}\">run {}</a> ({}){}",
        run.id(),
        run.shortId(),
        run.by(),
        run.approvedBy().isEmpty() ? "" : ", approved by " + String.join(", ", run.approvedBy()));
  }
}
