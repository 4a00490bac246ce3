package pivm.gitops.proposal;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.apply.TrialReport;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Rail;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanComment;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.store.Store;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.forge.Forge.PullRequest;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.OutgoingCommits;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.config.SecretText;

/**
 * Predicts the effect of merging a pull request on each cluster that follows its branch.
 *
 * @param first one of the clusters
 * @param base the newest commit of the branch
 * @param open true if the repository is public
 * @param tries true to try the changes on copies too
 */
record MergeEffects(
    MergePreview first,
    List<ManagedCluster> clusters,
    Commit base,
    boolean open,
    TimeSource time,
    boolean tries) {
  /** Forges accept 65,536 characters. */
  private static final int LONGEST = 50_000;

  private static final String BREAKS = "This would break a promise.";

  /**
   * The comment for a pull request.
   *
   * @param good true if it may be merged
   * @param complete true if every affected cluster could be reached
   */
  record Summary(boolean good, boolean complete, String status, String text) {
    Summary {
      status = SecretText.masked(status);
      text = SecretText.masked(text);
    }

    static Summary failed(String status, String text) {
      return new Summary(false, true, status, text);
    }
  }

  MergeEffects trying() {
    return new MergeEffects(first, clusters, base, open, time, true);
  }

  /** Returns null if there is nothing to comment on yet. */
  @Nullable Summary plan(PullRequest request) throws GitException, InterruptedException {
    try {
      Commit head = first.mirror().fetchOther(request.ref());
      if (!head.id().equals(request.head())) {
        // A new commit was pushed a moment ago, and the forge doesn't list it yet.
        return null;
      }
      Commit merged = OutgoingCommits.merged(first.mirror(), base, head);
      if (merged == null) {
        return failed(
            "This pull request conflicts with changes that have been merged in the meantime.",
            List.of());
      }
      Summary answer = clusters.size() == 1 ? one(first, request, merged) : all(request, merged);
      return answer == null || (clusters.size() == 1 && !answer.good())
          ? answer
          : new Summary(
              answer.good(), answer.complete(), answer.status(), answer.text() + of(head));
    } catch (GitException unusable) {
      return unusable(unusable);
    }
  }

  private String of(Commit head) {
    return "\nPlan of "
        + head.shortId()
        + " merged into "
        + base.shortId()
        + ", "
        + dates().moment(time.now())
        + ".\n";
  }

  private DateText dates() {
    return new DateText(ZoneId.systemDefault(), time.now(), false);
  }

  /** Plans the merge for one cluster; returns null if the cluster can't be reached now. */
  private @Nullable Summary one(MergePreview cluster, PullRequest request, Commit merged)
      throws GitException, InterruptedException {
    try {
      PlanningResult planned =
          request.own() ? cluster.plan(base, merged) : cluster.planUntrusted(base, merged);
      if (!request.own()) {
        Summary part = planned(planned);
        return new Summary(
            part.good(),
            true,
            part.status(),
            part.text()
                + "\nFor a fork, only the guests' settings are compared: no firewall rules, promises or other manifests.\n");
      }
      Summary plan = tries && planned != null ? tried(cluster, merged, planned) : planned(planned);
      List<String> notes = cluster.notes(base, merged);
      return plan == null || notes.isEmpty()
          ? plan
          : new Summary(
              plan.good(),
              plan.complete(),
              plan.status(),
              plan.text() + "\nEdits that no plan shows:\n\n" + PlanComment.code(notes));
    } catch (PivmException wrong) {
      if (wrong.exit() != ExitCode.BAD_MANIFEST) {
        // An internal error doesn't belong in a comment.
        throw wrong;
      }
      return failed(
          "The manifests in this pull request have errors, so nothing would be applied.",
          wrong.lines());
    } catch (ProxmoxException away) {
      return null;
    } catch (GitException unusable) {
      return unusable(unusable);
    }
  }

  /**
   * Returns null if another run blocks the test. Output from guests is never included in comments.
   */
  private @Nullable Summary tried(MergePreview cluster, Commit merged, PlanningResult planned)
      throws GitException, InterruptedException {
    Summary plan = planned(planned);
    var guests = new TreeSet<Integer>();
    planned.plan().steps().stream().filter(Step::onGuest).forEach(step -> guests.add(step.vmid()));
    if (guests.isEmpty()) {
      return new Summary(
          plan.good(),
          true,
          plan.status(),
          plan.text() + "\nNo guests would change, so nothing was tested.\n");
    }
    try {
      TrialReport report = cluster.tryOut(merged, guests);
      String details =
          open || report.lines().isEmpty() ? "" : "\n" + PlanComment.code(report.lines());
      return new Summary(
          plan.good() && !report.broke(),
          true,
          report.summary() + " " + plan.status(),
          plan.text() + "\n**" + report.summary() + "**\n" + details);
    } catch (Store.Busy | ClusterLock.Busy later) {
      return null;
    }
  }

  private static Summary unusable(GitException reason) throws GitException {
    if (reason.kind() != GitException.Kind.UNUSABLE) {
      throw reason;
    }
    return failed("This pull request can't be planned: " + reason.reason() + ".", List.of());
  }

  /** Adds a section for each affected cluster. */
  private Summary all(PullRequest request, Commit merged)
      throws GitException, InterruptedException {
    List<String> files = first.mirror().touched(base, merged);
    List<String> statuses = new ArrayList<>();
    List<String> more = new ArrayList<>();
    var text = new StringBuilder();
    boolean good = true;
    boolean complete = true;
    for (ManagedCluster cluster : clusters) {
      Summary answer;
      try {
        MergePreview here = first.on(cluster.settings());
        if (!here.isTouched(files)) {
          continue;
        }
        answer = one(here, request, merged);
      } catch (PivmException own) {
        // An error in one cluster's settings must not hide the plans of the others.
        answer = null;
      }
      String section =
          answer == null
              ? "This cluster can't be reached right now; its plan will be added later.\n"
              : answer.text();
      good &= answer == null || answer.good();
      complete &= answer != null;
      statuses.add(cluster.name() + ": " + (answer == null ? "not known" : answer.status()));
      if (text.length() + section.length() > LONGEST) {
        more.add(cluster.name());
      } else {
        text.append("### ").append(cluster.name()).append("\n\n").append(section).append('\n');
      }
    }
    if (!more.isEmpty()) {
      text.append("The plans for these clusters don't fit in this comment: ")
          .append(String.join(", ", more))
          .append("\n");
    }
    return statuses.isEmpty()
        ? new Summary(true, true, "Nothing changes.", "**The clusters won't change.**\n")
        : new Summary(
            good, complete, String.join("; ", statuses), text.toString().stripTrailing() + "\n");
  }

  private Summary planned(@Nullable PlanningResult planned) {
    if (planned == null) {
      return new Summary(true, true, "Nothing changes.", "**The cluster won't change.**\n");
    }
    PlanReport report = planned.report();
    String text = PlanComment.of(report, dates(), open);
    String status = PlanComment.answer(report, dates());
    // Unlike a hold or a lack of memory, this doesn't pass with time.
    return report.verdicts().stream().anyMatch(one -> one.isBlocked() && one.rail() == Rail.PROMISE)
        ? Summary.failed(BREAKS + " " + status, text + "\n" + BREAKS + "\n")
        : new Summary(true, true, status, text);
  }

  private static Summary failed(String sentence, List<String> findings) {
    String text = "**" + sentence + "**\n";
    return Summary.failed(
        sentence, findings.isEmpty() ? text : text + "\n" + PlanComment.code(findings));
  }
}
