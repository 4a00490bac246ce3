package pivm.gitops.proposal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.Settings;
import pivm.gitops.agent.MergePreview;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.agent.WakeUpSignal;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.forge.Forge;
import pivm.gitops.forge.Forge.Comment;
import pivm.gitops.forge.Forge.PullRequest;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.proposal.MergeEffects.Summary;
import pivm.proxmox.TimeSource;

/**
 * Posts the effect of a merge on each open pull request, and updates the comment when the pull
 * request or its target branch changes. It polls the forge, so no webhook is needed.
 */
public final class PlanComments {
  /**
   * The maximum number of plans in one pass; the remaining pull requests are handled in later
   * passes.
   */
  private static final int MOST_PLANS = 5;

  /** How long to wait before replanning a pull request after a cluster was unreachable. */
  private static final Duration AWAY = Duration.ofMinutes(10);

  /**
   * The maximum number of times that PIVM restores the same comment after other users have edited
   * it.
   */
  private static final int MOST_REPAIRS = 5;

  private static final int MOST_KNOWN = 1_000;
  private static final int LONGEST_STATUS = 140;
  private static final Pattern SEAL = Pattern.compile("<!-- pivm ([^ ]+) ([0-9a-f]{64}) -->\\n");

  /**
   * The full id is required, because an attacker could craft a commit with the same abbreviated id
   * within hours.
   */
  private static final Pattern ASKED =
      Pattern.compile("(?i)\\s*pivm (plan|try) ([0-9a-f]{40,64})\\s*");

  private final Supplier<List<ManagedCluster>> clusters;
  private final String version;
  private final TimeSource time;
  private final Map<String, Integer> writeCounts = new HashMap<>();

  /**
   * The retry times for pull requests that couldn't be fully planned because a cluster was
   * unreachable.
   */
  private final Map<String, Instant> again = new HashMap<>();

  /**
   * The open pull requests that need no comment. They are remembered to avoid querying the forge
   * about them on every pass.
   */
  private final Map<String, CheckedState> settled = new HashMap<>();

  private final ReentrantLock turn = new ReentrantLock();
  private Instant looked = Instant.EPOCH;

  /**
   * @param state the state of the request and of the watched branch
   */
  private record CheckedState(String state, Instant at) {}

  /**
   * @param clusters supplies the git-following clusters that this machine manages; called again on
   *     each pass
   * @param version PIVM's version
   */
  public PlanComments(Supplier<List<ManagedCluster>> clusters, String version, TimeSource time) {
    this.clusters = clusters;
    this.version = version;
    this.time = time;
  }

  /**
   * Checks all open pull requests once. Does nothing if PIVM has no login on a forge. If several
   * agents call it at the same time, only one of them does the work.
   *
   * @throws GitException if the forge can't be reached
   */
  public void checkPullRequests() throws GitException, InterruptedException {
    if (!turn.tryLock()) {
      return;
    }
    try {
      List<ManagedCluster> all = clusters.get();
      if (all.isEmpty() || !isDue(all)) {
        return;
      }
      looked = time.now();
      GitException refused = null;
      for (List<ManagedCluster> same : byRepository(all)) {
        try {
          checkPullRequests(same);
        } catch (GitException one) {
          refused = one;
        }
      }
      if (refused != null) {
        throw refused;
      }
    } finally {
      turn.unlock();
    }
  }

  private boolean isDue(List<ManagedCluster> all) {
    Workspace first = all.getFirst().settings();
    Duration interval = first.settings().duration(GitKeys.INTERVAL);
    return all.size() == 1
        || !looked.plus(interval.dividedBy(2)).isAfter(time.now())
        || WakeUpSignal.of(first).given().toInstant().isAfter(looked);
  }

  private static Collection<List<ManagedCluster>> byRepository(List<ManagedCluster> all) {
    Map<String, List<ManagedCluster>> same = new TreeMap<>();
    for (ManagedCluster one : all) {
      Settings settings = one.settings().settings();
      String key = settings.text(GitKeys.URL) + " " + settings.text(GitKeys.BRANCH);
      same.computeIfAbsent(key, _ -> new ArrayList<>()).add(one);
    }
    return same.values();
  }

  private void checkPullRequests(List<ManagedCluster> same)
      throws GitException, InterruptedException {
    for (ManagedCluster one : same) {
      String token = RepositorySettings.secret(one.settings(), GitKeys.FORGE_TOKEN);
      if (token != null) {
        MergePreview preview = MergePreview.of(one.settings(), version);
        Forge forge = ProposalDelivery.of(preview).forge();
        List<PullRequest> pulls =
            forge == null ? List.of() : forge.pulls(preview.repository().branch());
        if (forge != null && !pulls.isEmpty()) {
          Commit base = preview.newest();
          String place = preview.repository().address().text() + " ";
          List<PullRequest> open =
              pulls.stream().filter(pull -> !isSettled(place, pull, base)).toList();
          if (!open.isEmpty()) {
            var merges = new MergeEffects(preview, same, base, forge.open(), time, false);
            new Pass(merges, forge, token, forge.login(), place).at(open);
          }
        }
        return;
      }
    }
  }

  /**
   * Returns true if the last check found nothing to comment on, and neither the pull request nor
   * its target branch has changed since. The cached result expires, because some forges don't count
   * an edited comment as a change.
   */
  private boolean isSettled(String place, PullRequest pullRequest, Commit base) {
    CheckedState known = settled.get(place + pullRequest.number());
    return known != null
        && known.state().equals(state(pullRequest, base))
        && known.at().plus(AWAY).isAfter(time.now());
  }

  private static String state(PullRequest pullRequest, Commit base) {
    return pullRequest.changed() + " " + pullRequest.head() + " " + base.id();
  }

  /** One pass over all requests. */
  private final class Pass {
    private final MergeEffects merges;
    private final Forge forge;
    private final String token;
    private final String login;
    private final String place;

    Pass(MergeEffects merges, Forge forge, String token, String login, String place) {
      this.merges = merges;
      this.forge = forge;
      this.token = token;
      this.login = login;
      this.place = place;
    }

    void at(List<PullRequest> pulls) throws GitException, InterruptedException {
      int plans = 0;
      GitException refused = null;
      for (PullRequest pullRequest : pulls) {
        try {
          if (plans < MOST_PLANS && at(pullRequest)) {
            plans++;
          }
        } catch (GitException one) {
          // An error in one pull request must not delay the others.
          refused = one;
        }
      }
      if (refused != null) {
        throw refused;
      }
    }

    /** Returns true if there was something to comment on. */
    private boolean at(PullRequest pullRequest) throws GitException, InterruptedException {
      List<Comment> comments = forge.comments(pullRequest.number());
      boolean wanted = pullRequest.own() || asked(comments, pullRequest, "plan");
      boolean tries = pullRequest.own() && asked(comments, pullRequest, "try");
      String revisionKey =
          pullRequest.head()
              + ":"
              + merges.base().id()
              + (wanted ? "" : ":unasked")
              + (tries ? ":tried" : "");
      Comment own =
          comments.stream()
              .filter(one -> one.author().equals(login) && one.text().startsWith("<!-- pivm "))
              .findFirst()
              .orElse(null);
      if (own != null && isUpToDate(own, revisionKey)) {
        settle(pullRequest);
        return false;
      }
      String turn = pullRequest.number() + " " + revisionKey;
      if (writeCounts.getOrDefault(turn, 0) > MOST_REPAIRS
          || again.getOrDefault(turn, Instant.EPOCH).isAfter(time.now())) {
        return false;
      }
      Summary answer =
          wanted ? (tries ? merges.trying() : merges).plan(pullRequest) : unasked(pullRequest);
      if (answer == null) {
        return false;
      }
      if (writeCounts.size() > MOST_KNOWN || again.size() > MOST_KNOWN) {
        writeCounts.clear();
        again.clear();
      }
      if (!answer.complete()) {
        again.put(turn, time.now().plus(AWAY));
      }
      writeComment(
          pullRequest,
          own,
          answer,
          answer.complete() ? revisionKey : revisionKey + ":in-part",
          turn);
      if (wanted && answer.complete()) {
        String status = answer.status();
        forge.mark(
            pullRequest.head(),
            answer.good(),
            status.substring(0, Math.min(LONGEST_STATUS, status.length())));
      }
      return true;
    }

    private void settle(PullRequest pullRequest) {
      if (settled.size() > MOST_KNOWN) {
        settled.clear();
      }
      if (!pullRequest.changed().isEmpty()) {
        settled.put(
            place + pullRequest.number(),
            new CheckedState(state(pullRequest, merges.base()), time.now()));
      }
    }

    private void writeComment(
        PullRequest pullRequest,
        @Nullable Comment own,
        Summary answer,
        String revisionKey,
        String turn)
        throws GitException, InterruptedException {
      String text =
          "<!-- pivm "
              + revisionKey
              + " "
              + seal(revisionKey, answer.text())
              + " -->\n"
              + answer.text();
      if (own == null || !own.text().replace("\r\n", "\n").strip().equals(text.strip())) {
        writeCounts.merge(turn, 1, Integer::sum);
        forge.postComment(pullRequest.number(), own == null ? null : own.id(), text);
      }
    }

    /** Returns true if the comment is about the same commits and was not edited by another user. */
    private boolean isUpToDate(Comment own, String revisionKey) {
      Matcher seal = SEAL.matcher(own.text().replace("\r\n", "\n"));
      return seal.lookingAt()
          && seal.group(1).equals(revisionKey)
          && seal.group(2)
              .equals(seal(revisionKey, own.text().replace("\r\n", "\n").substring(seal.end())));
    }

    /**
     * Anyone with write access can edit a comment in PIVM's name, but only PIVM has the token that
     * is needed to sign the comment.
     */
    private String seal(String revisionKey, String text) {
      try {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(token.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        byte[] all = (revisionKey + "\n" + text.strip()).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(mac.doFinal(all));
      } catch (GeneralSecurityException missing) {
        throw new IllegalStateException("every Java has HmacSHA256", missing);
      }
    }

    /**
     * A comment that asks for a plan has to name the commit, since the pull request's author can
     * replace the commit at any time.
     */
    private boolean asked(List<Comment> comments, PullRequest pullRequest, String verb)
        throws GitException, InterruptedException {
      for (Comment comment : comments) {
        Matcher asked = ASKED.matcher(comment.text());
        if (asked.matches()
            && verb.equalsIgnoreCase(asked.group(1))
            && pullRequest.head().equalsIgnoreCase(asked.group(2))
            && forge.mayWrite(comment.author())) {
          return true;
        }
      }
      return false;
    }

    private Summary unasked(PullRequest pullRequest) {
      return Summary.failed(
          "",
          "This pull request comes from an outside contributor. To see its plan, someone"
              + " with write access must comment: `pivm plan "
              + pullRequest.head()
              + "`\n");
    }
  }
}
