package pivm.engine.model.plan;

/** Formats numbers with their nouns. */
public final class CountedNouns {
  private CountedNouns() {}

  /** {@code 1 guest}, {@code 2 guests}, {@code 0 guests}. */
  public static String of(long number, String noun) {
    return noun.endsWith(" options")
        ? of(number, "set of " + noun, "sets of " + noun)
        : noun.endsWith(" DNS") ? of(number, noun + " setting") : of(number, noun, plural(noun));
  }

  /** Variant for irregular plurals: {@code 1 security fix}. */
  public static String of(long number, String one, String several) {
    return number + " " + (number == 1 ? one : several);
  }

  /** Nouns such as {@code node options} and {@code node DNS} stay as they are. */
  public static String plural(String noun) {
    if (noun.endsWith("entry")) {
      return noun.substring(0, noun.length() - 1) + "ies";
    }
    return noun.endsWith("s") || noun.endsWith("S") ? noun : noun + "s";
  }

  /** {@code a pool}, {@code an HA rule}, {@code the node options}. */
  public static String withArticle(String noun) {
    return (plural(noun).equals(noun)
            ? "the "
            : noun.matches("([aeio]|[AEFHILMNORSX][A-Z]).*") ? "an " : "a ")
        + noun;
  }
}
