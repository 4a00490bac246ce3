package pivm.cli.laws;

/** What holds for every command on every cluster. CONTRIBUTING.md spells each law out. */
enum Law {
  WHOLE_STORY,
  FINISHED,
  NOT_OURS_STAYS,
  ONE_VERDICT,
  SILENCE_MEANS_FINE,
  NOTHING_DANGLES,
  ADVICE_WORKS,
  WAY_BACK;

  int number() {
    return ordinal() + 1;
  }

  Breach broken(String what) {
    return new Breach(this, what);
  }
}
