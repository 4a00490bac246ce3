package pivm.server.page;

import java.util.List;
import pivm.engine.model.action.Action;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.report.GuestState;
import pivm.engine.report.RehearsalText;
import pivm.server.service.ActionForm;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestView;
import pivm.server.service.GuestView.HoldView;
import pivm.server.service.GuestView.RestorePoint;
import pivm.server.service.PageRequest;

/** The right-hand side of a guest's page: its node, power, hold, snapshots and backups. */
final class GuestSidebar {
  private static final int SHOWN = 2;

  private final GuestView seen;
  private final GuestLine guest;
  private final GuestForms forms;

  private GuestSidebar(GuestForms forms) {
    this.seen = forms.seen();
    this.guest = seen.guest();
    this.forms = forms;
  }

  static Html of(GuestForms forms) {
    return new GuestSidebar(forms).render();
  }

  private Html render() {
    return Html.of(
        "<aside class=\"stack facts\">{}{}{}{}{}{}</aside>",
        seen.node() == null
            ? Html.NONE
            : NodeMap.around(seen.node(), seen.neighbours(), guest.vmid()),
        power(),
        hold(),
        saved("Snapshots", true),
        saved("Backups", false),
        ActionControls.section(seen.forms()));
  }

  private Html power() {
    HoldView view = seen.hold();
    if (!forms.may(Action.START) || (view != null && !view.switches())) {
      return Html.NONE;
    }
    boolean differsFromGit = !seen.power().equals(guest.running() ? "running" : "stopped");
    Html until =
        differsFromGit
            ? Html.NONE
            : choice(
                "Git declares "
                    + guest.name()
                    + " as "
                    + seen.power()
                    + ". Keep it "
                    + (guest.running() ? "off" : "on"),
                seen.edits());
    Html buttons =
        guest.running()
            ? Html.of(
                "{}{}{}",
                GuestForms.button(Action.SHUTDOWN, "", new Html("Shut down")),
                GuestForms.button(Action.RESTART, "", new Html("Restart")),
                GuestForms.button(Action.POWER_OFF, "danger", new Html("Power off immediately")))
            : GuestForms.button(Action.START, "", new Html("Start"));
    return Html.of(
        "<section><h2>Power</h2>{}</section>",
        forms.form("", Html.of("{}<p class=\"row slim after\">{}</p>", until, buttons)));
  }

  /**
   * @param forGood true to add an option that makes the change permanent in git
   */
  static Html choice(String question, boolean forGood) {
    return Html.of(
        """
        <fieldset class="choice"><legend>{}</legend>
        {}{}</fieldset>
        """,
        question,
        Html.all(ActionForm.HOLD_TIMES.stream().map(GuestSidebar::holdTime).toList()),
        Html.when(
            forGood,
            Html.of(
                "<label><input type=\"radio\" name=\"with\""
                    + " value=\"{}\"><span>permanently<small>changes its entry</small></span></label>",
                PageRequestForm.FOR_GOOD)));
  }

  private static Html holdTime(ActionForm.Choice time) {
    return Html.of(
        "<label><input type=\"radio\" name=\"with\" value=\"{}\"{}><span>{}</span></label>",
        time.value(),
        Html.when(time.equals(ActionForm.HOLD_TIMES.getFirst()), new Html(" checked")),
        time.text());
  }

  private Html hold() {
    HoldView view = seen.hold();
    if (guest.state() == GuestState.FOREIGN || !forms.may(Action.START)) {
      return Html.NONE;
    }
    if (view != null) {
      return Html.of(
          """
          <section><h2 id="hold">Held</h2><p>{}{}. PIVM doesn’t change the guest while it is held.</p>
          <form class="with-note slim after" method="post" action="/release">{}<input type="hidden" name="of" value="{}"><button>Release</button><small>{}</small></form></section>
          """,
          view.reason(),
          view.until() == null ? "" : ", until " + MomentText.next(view.until()),
          forms.frame().field(),
          guest.vmid(),
          seen.power().equals("running") && !guest.running()
              ? "The next apply starts it, since git declares it as running."
              : seen.power().equals("stopped") && guest.running()
                  ? "The next apply stops it, since git declares it as stopped."
                  : "PIVM manages it again.");
    }
    return Html.of(
        """
        <section><details><summary>Hold {}</summary><form id="hold" method="post" action="/hold">{}<input type="hidden" name="of" value="{}">
        {}<p class="row slim after"><button>Hold</button></p></form></details></section>
        """,
        guest.name(),
        forms.frame().field(),
        guest.vmid(),
        choice("Leave " + guest.name() + " unchanged", false));
  }

  private Html saved(String title, boolean snapshots) {
    List<Html> lines =
        seen.saved().stream().filter(one -> one.snapshot() == snapshots).map(this::saved).toList();
    return Html.of(
        "<section><h2>{}</h2>{}{}{}</section>",
        title,
        snapshots ? Html.NONE : rehearsed(),
        lines.isEmpty()
            ? Html.of(
                "<p class=\"soft\">{}</p>",
                guest.unseen() != null
                    ? "unknown"
                    : snapshots || forms.may(Action.BACK_UP) ? "none" : "none that you can see")
            : FoldedList.of("list", lines, SHOWN),
        Html.when(!snapshots, backUp()));
  }

  private Html backUp() {
    boolean any = seen.saved().stream().anyMatch(one -> !one.snapshot());
    Html obstacle = ActionControls.obstacle(seen.backupObstacle());
    if (!forms.may(Action.BACK_UP)) {
      return obstacle;
    }
    Html buttons =
        Html.of(
            "{}{}",
            GuestForms.button(Action.BACK_UP, "", new Html("Back up now")),
            Html.when(
                any && forms.may(Action.REHEARSE),
                GuestForms.button(Action.REHEARSE, "", new Html("Rehearse"))));
    return Html.of("{}{}", forms.form("row slim after", buttons), Html.when(any, obstacle));
  }

  private Html rehearsed() {
    RehearsalResult last = seen.rehearsed();
    if (last == null) {
      return Html.NONE;
    }
    return Html.of(
        "<p class=\"{}\"><strong>Its copy {}</strong><br><a href=\"{}{}\">rehearsed {}</a></p>",
        last.failed() ? "loss" : "",
        RehearsalText.result(last),
        RehearsalPage.PATH,
        guest.vmid(),
        MomentText.past(last.at()));
  }

  private Html restore(Action verb, RestorePoint backup) {
    return Html.of(
        "<a href=\"{}\">{}</a>",
        PageRequestForm.address(
            new PageRequest(verb, Integer.toString(guest.vmid()), backup.name())),
        verb.title());
  }

  private Html saved(RestorePoint one) {
    Html back =
        one.snapshot() && forms.may(Action.ROLL_BACK)
            ? Html.of(
                "<br><a href=\"{}\">Roll back</a> <span class=\"soft\">discards all changes made since"
                    + " then</span>",
                PageRequestForm.address(
                    new PageRequest(Action.ROLL_BACK, Integer.toString(guest.vmid()), one.name())))
            : Html.when(
                !one.snapshot() && forms.may(Action.RESTORE),
                Html.of(
                    "<br>{}{}{}{}",
                    Html.when(
                        one.isSafetyBackup() && forms.may(Action.ROLL_BACK),
                        Html.of("{} · ", restore(Action.ROLL_BACK, one))),
                    restore(Action.RESTORE, one),
                    Html.when(
                        forms.may(Action.RESTORE_COPY),
                        Html.of(" · {}", restore(Action.RESTORE_COPY, one))),
                    more(one)));
    return Html.of("<li class=\"saved\">{}{}</li>", RestorePointText.of(one), back);
  }

  private Html more(RestorePoint backup) {
    return Html.when(
        seen.onBackups().stream().anyMatch(one -> one.object().equals(backup.name())),
        Html.of(" ·{}", ActionControls.links(seen.onBackups(), backup.name())));
  }
}
