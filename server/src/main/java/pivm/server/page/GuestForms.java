package pivm.server.page;

import pivm.engine.model.action.Action;
import pivm.server.service.GuestView;

/** The forms and buttons that request actions for a guest. */
record GuestForms(GuestView seen, PageFrame frame) {

  boolean may(Action verb) {
    return seen.verbs().contains(verb);
  }

  static Html button(Action verb, String kind, Html inside) {
    return Html.of(
        "<button name=\"do\" value=\"{}\"{}>{}</button>",
        PageRequestForm.word(verb),
        kind.isEmpty() ? Html.NONE : Html.of(" class=\"{}\"", kind),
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
