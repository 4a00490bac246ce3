package pivm.server.page;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.server.service.PageRequest;
import pivm.server.service.PageRequest.Verb;

/** Converts requests to URLs and form fields, and back. */
public final class PageRequestForm {
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("'manual_'yyyyMMdd_HHmmss", Locale.ROOT);

  /** The special duration value that requests a permanent change of the power state in git. */
  public static final String FOR_GOOD = "git";

  static String word(Verb verb) {
    return verb.word();
  }

  /** The URL of the request's plan. */
  public static String address(PageRequest request) {
    return request.address();
  }

  /** Returns the hidden form fields that carry the request. */
  static Html fields(PageRequest request) {
    return Html.of(
        "<input type=\"hidden\" name=\"do\" value=\"{}\"><input type=\"hidden\" name=\"of\""
            + " value=\"{}\"><input type=\"hidden\" name=\"with\" value=\"{}\">",
        word(request.verb()),
        request.object(),
        request.detail());
  }

  /**
   * @param verb empty for everything that is declared
   * @param detail ignored if the action doesn't need it, since one form can have buttons for
   *     several actions
   * @return null if the action doesn't exist
   */
  public static @Nullable PageRequest read(String verb, String object, String detail, Instant now) {
    if (verb.isEmpty()) {
      return PageRequest.ALL;
    }
    for (Verb one : Verb.values()) {
      if (word(one).equals(verb)) {
        return switch (one.detail()) {
          case NONE -> new PageRequest(one, object, "");
          case NEW_SNAPSHOT -> new PageRequest(one, object, detail.isEmpty() ? name(now) : detail);
          case UNTIL, CHOICES, SNAPSHOT, BACKUP -> new PageRequest(one, object, detail);
        };
      }
    }
    return null;
  }

  private static String name(Instant now) {
    return NAME.format(now.atZone(ZoneId.systemDefault()));
  }

  private PageRequestForm() {}
}
