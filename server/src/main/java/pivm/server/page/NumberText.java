package pivm.server.page;

import java.util.Locale;

/** Formats numbers for users. */
final class NumberText {

  /** {@code 10,000}. */
  static String of(long number) {
    return Math.abs(number) < 1000
        ? Long.toString(number)
        : String.format(Locale.ROOT, "%,d", number);
  }

  /** {@code 1 guest}, {@code 10,000 guests}. */
  static String of(long number, String noun) {
    return of(number) + " " + noun + (number == 1 ? "" : "s");
  }

  private NumberText() {}
}
