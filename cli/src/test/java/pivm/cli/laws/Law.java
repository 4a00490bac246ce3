package pivm.cli.laws;

/** What holds for every command on every cluster. CONTRIBUTING.md spells each law out. */
enum Law {
  WHOLE_STORY(1),
  FINISHED(2),
  NOT_OURS_STAYS(3),
  ONE_VERDICT(4),
  SILENCE_MEANS_FINE(5),
  NOTHING_DANGLES(6),
  ADVICE_WORKS(7),
  WAY_BACK(8),
  NO_HARM_UNASKED(9);

  final int number;

  Law(int number) {
    this.number = number;
  }

  Breach broken(String what) {
    return new Breach(this, what);
  }
}
