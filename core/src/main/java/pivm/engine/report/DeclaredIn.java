package pivm.engine.report;

import pivm.engine.model.plan.CountedNouns;

/** Where the entries come from with which guests are compared. */
public enum DeclaredIn {
  /** A commit of the repository that the cluster follows. */
  GIT("git", "Git"),
  /** Working files, which may never have been committed. */
  FOLDER("the manifests", "Manifest");

  private final String words;
  private final String title;

  DeclaredIn(String words, String title) {
    this.words = words;
    this.title = title;
  }

  /** The words after "in sync with". */
  public String words() {
    return words;
  }

  /** The title of the column of declared values. */
  public String title() {
    return title;
  }

  /** Like {@link GuestState#text(int)}, but only mentions git if that is what was compared. */
  public String text(GuestState state, int guests) {
    if (this == FOLDER && state == GuestState.DIFFERS) {
      return guests == 1 ? "differs" : "differ";
    }
    return this == FOLDER && state == GuestState.FOREIGN ? "not declared" : state.text(guests);
  }

  /** {@code 2 guests differ from git.} */
  public String differing(long guests) {
    return CountedNouns.of(guests, "guest differs", "guests differ") + " from " + words + ".";
  }
}
