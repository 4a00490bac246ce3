package pivm.engine.plan.result;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;

/** What became of the manifests after an action or an undo. */
public sealed interface Finished {

  /** Says it in a sentence that names no command. */
  String sentence();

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

  /** The manifests still declare something else, which counts as a failure of the request. */
  record NotWritten(RuntimeException why) implements Finished {
    @Override
    public String sentence() {
      return "The manifests could not be updated: " + why.getMessage();
    }
  }
}
