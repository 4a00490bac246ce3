package pivm.cli;

/** Finds numbers in output that also contains random ids. */
final class Numbers {

  /** Returns a pattern for the number, unless it is a part of a longer one or of a commit's id. */
  static String alone(int number) {
    return "(?<![0-9a-f])" + number + "(?![0-9a-f])";
  }

  private Numbers() {}
}
