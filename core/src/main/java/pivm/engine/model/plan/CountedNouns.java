package pivm.engine.model.plan;

/** Formats numbers with their nouns. */
public final class CountedNouns {
  private CountedNouns() {}

  /** {@code 1 guest}, {@code 2 guests}, {@code 0 guests}. */
  public static String of(long number, String noun) {
    return of(number, noun, noun + "s");
  }

  /** Variant for irregular plurals: {@code 1 security fix}. */
  public static String of(long number, String one, String several) {
    return number + " " + (number == 1 ? one : several);
  }
}
