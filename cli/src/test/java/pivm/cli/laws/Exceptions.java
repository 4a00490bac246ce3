package pivm.cli.laws;

import java.util.List;
import java.util.regex.Pattern;

/** The exceptions to the laws, from {@code exceptions.txt}. */
final class Exceptions {
  static final List<Block> ALL = Block.read("exceptions.txt");

  private Exceptions() {}

  /**
   * True if an exception allows the breach.
   *
   * @param text what PIVM printed, which must have the words that tell the user
   */
  static boolean cover(Breach breach, String text, List<String> traits, Tally tally) {
    if (breach.what().endsWith(Finished.LEFT_OFF)) {
      return false;
    }
    String announced = Printed.announced(text);
    for (Block exception : ALL) {
      if (exception.all("with").stream()
              .allMatch(one -> traits.stream().anyMatch(trait -> trait.matches(one)))
          && exception.all("breach").stream().anyMatch(one -> finds(one, breach.toString()))
          && exception.all("says").stream().allMatch(one -> finds(one, announced))
          && exception.all("ends").stream().allMatch(one -> finds(one, text + "\n" + breach))) {
        tally.except(exception.name());
        return true;
      }
    }
    return false;
  }

  private static boolean finds(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).find();
  }
}
