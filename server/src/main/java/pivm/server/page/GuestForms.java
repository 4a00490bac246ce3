package pivm.server.page;

import java.util.Locale;
import pivm.engine.model.action.Action;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.GuestState;
import pivm.server.service.GuestView;

/** The forms and buttons that request actions for a guest. */
record GuestForms(GuestView seen, PageFrame frame) {

  boolean may(Action verb) {
    return seen.verbs().contains(verb);
  }

  /** True if the guest has an entry, and the user may change it. */
  boolean mayEdit() {
    return seen.edits() && seen.guest().state() != GuestState.FOREIGN;
  }

  DeclaredIn declaredIn() {
    return frame.banner().followsGit() ? DeclaredIn.GIT : DeclaredIn.FOLDER;
  }

  /** Returns the label of a declared value. */
  String source() {
    return declaredIn().title().toLowerCase(Locale.ROOT);
  }

  String editAddress() {
    return "/guests/" + seen.guest().vmid() + "/edit";
  }

  /** A button that opens the guest's form with one field changed, beside that change's plan. */
  Html preview(String field, String value, String kind, String label) {
    return Html.of(
        """
        <form method="post" action="{}">{}<input type="hidden" name="what" value="set"><input type="hidden" name="of" value="{}"><button class="{}" name="{}" value="{}">{}</button></form>
        """,
        editAddress(),
        frame.field(),
        seen.guest().vmid(),
        kind,
        FieldInputs.NEW + field,
        value,
        label);
  }

  static Html button(Action verb, String kind, Html inside) {
    return Html.of(
        "<button name=\"do\" value=\"{}\"{}>{}</button>",
        verb.word(),
        Html.ifAny(" class=\"{}\"", kind),
        inside);
  }

  /** A form with actions for this guest. */
  Html form(String kind, Html inside) {
    return Html.of(
        "<form class=\"{}\" method=\"post\" action=\"/do\">{}<input type=\"hidden\" name=\"of\""
            + " value=\"{}\">{}</form>",
        kind,
        frame.field(),
        seen.guest().vmid(),
        inside);
  }
}
