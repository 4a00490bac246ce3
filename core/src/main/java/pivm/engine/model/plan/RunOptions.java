package pivm.engine.model.plan;

/**
 * Additional options that control how a run changes guests.
 *
 * @param oneByOne true to change one guest at a time, moving on only if the changed guest is
 *     healthy
 * @param growFileSystems true to enlarge the file system in a running VM after its disk has been
 *     enlarged
 */
public record RunOptions(boolean oneByOne, boolean growFileSystems) {
  public static final RunOptions USUAL = new RunOptions(false, false);

  public boolean isUsual() {
    return !oneByOne && !growFileSystems;
  }
}
