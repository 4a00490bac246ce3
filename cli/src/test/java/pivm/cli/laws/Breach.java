package pivm.cli.laws;

/** A broken law, and what the judge saw. */
record Breach(Law law, String what) {

  /** Leaves out numbers and ids, so that the same fault looks the same on another guest. */
  String pattern() {
    String text =
        toString().replaceAll("\\b[0-9a-f]{8,}\\b", "#").replaceAll("(?<!^law )\\d+", "#");
    return text.substring(0, Math.min(text.length(), 120));
  }

  @Override
  public String toString() {
    return "law " + law.number + ": " + what;
  }
}
