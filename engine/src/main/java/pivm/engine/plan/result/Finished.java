package pivm.engine.plan.result;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;

/** What became of the manifests after an action or an undo. */
public sealed interface Finished {

  /** Says it in a sentence that names no command. */
  String sentence();

  /** True if a resume has yet to update some entries. */
  static boolean owesEntries(List<Finished> finished) {
    return finished.stream().anyMatch(one -> one instanceof Unread || one instanceof NotWritten);
  }

  /** A file of the folder was edited. */
  record Written(String sentence) implements Finished {}

  /** Guests are held, because git still declares something else. */
  record Held(HeldUntilMerged guests) implements Finished {
    @Override
    public String sentence() {
      return "Git declares %s differently. The agent leaves %s alone until a commit changes the entry."
          .formatted(guests.subjects(), guests.entries().size() == 1 ? "it" : "them");
    }
  }

  /** Guests are held for the time that their start or stop is meant to last. */
  record HeldForTime(HeldUntilMerged guests, Instant until) implements Finished {
    @Override
    public String sentence() {
      return "The manifest stays as it is. Applies leave "
          + guests.subjects()
          + " alone for the chosen time.";
    }
  }

  /**
   * A change was proposed in the repository.
   *
   * @param lines the removed and added lines of manifests
   * @param planned the plan after a merge; null if only manifests change
   * @param page null if the repository's server has none
   * @param merging the commands that merge the branch
   */
  record Proposed(
      List<String> lines,
      @Nullable PlanningResult planned,
      String commit,
      String branch,
      String into,
      @Nullable String page,
      String merging)
      implements Finished {
    @Override
    public String sentence() {
      return "A proposal was opened to write the change to git: "
          + (page == null ? "branch " + branch : page);
    }
  }

  /** The repository didn't take a proposal. Holds keep the guests as they are nevertheless. */
  record NotProposed(PivmException why) implements Finished {
    @Override
    public String sentence() {
      return "The change could not be proposed in git: " + String.join(" ", why.lines());
    }
  }

  /** A guest couldn't be read after its action. It stays on hold until a resume has read it. */
  record Unread(int vmid, String why) implements Finished {
    @Override
    public String sentence() {
      return "The entry of guest "
          + vmid
          + " stays as it is, because the guest can't be read: "
          + why;
    }
  }

  /** The manifests still declare something else, which counts as a failure of the request. */
  record NotWritten(RuntimeException why) implements Finished {
    @Override
    public String sentence() {
      return "The manifests could not be updated: " + why.getMessage();
    }
  }
}
