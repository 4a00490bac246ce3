package pivm.engine.answers;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.access.AccessPromiseCheck;
import pivm.engine.model.access.AccessQuestion;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.AccessVerb;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.observe.AccessReader;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.GrantCommands;
import pivm.engine.report.AccessAnswer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GroupEntry;
import pivm.proxmox.Proxmox;

/**
 * Answers who may do what. The answers name users and their entries, so they are only for readers
 * without an {@link AccessGap} of their own.
 *
 * @param connected the connected user or token; null if unknown
 * @param seen needs no guest's configuration
 */
public record AccessQueries(
    Proxmox proxmox, @Nullable String connected, Inventory seen, Instant now) {
  /** The groups with their members. */
  public static final Query<List<GroupEntry>> GROUPS =
      (cluster, viewer) ->
          viewer.seesPermissions() ? GroupEntry.read(cluster.connection().proxmox()) : List.of();

  /**
   * Fails if the words make no sense, or name something that doesn't exist.
   *
   * @param words a verb and its target, only a target, or nothing for the whole cluster
   * @param user a user, a token or {@code group:NAME}; null for everybody
   */
  public record WhoCan(Inventory seen, String words, @Nullable String user)
      implements Query<AccessAnswer> {
    @Override
    public AccessAnswer answer(ClusterSession cluster, Visibility viewer) {
      if (!viewer.seesPermissions()) {
        throw new PivmException(
            ExitCode.FAILED,
            "Your user may not see the permissions of others: that requires PVEAuditor on /.");
      }
      return new AccessQueries(
              cluster.connection().proxmox(),
              cluster.connection().user(),
              seen,
              cluster.time().now())
          .whoCan(words, user);
    }
  }

  private AccessAnswer whoCan(String words, @Nullable String user) {
    Matcher last = Pattern.compile("\\S+$").matcher(words.strip());
    String text =
        words.strip().startsWith("become")
            ? words.strip()
            : last.replaceFirst(word -> Matcher.quoteReplacement(network(resolved(word.group()))));
    AccessQuestion question;
    String target;
    try {
      question = text.isEmpty() || isTarget(text) ? null : AccessQuestion.parse(text);
      target =
          question != null ? question.target() : text.isEmpty() ? "" : AccessQuestion.target(text);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, wrong, "Can't answer that: " + wrong.getMessage() + ".");
    }
    AccessState state =
        AccessReader.read(proxmox, seen, target.isEmpty() || target.startsWith("/storage/"));
    if (question != null && question.privileges(state).isEmpty() && !state.roles().isEmpty()) {
      throw missing(
          "There is no privilege " + question.action() + ".",
          "All: "
              + String.join(
                  ", ",
                  new TreeSet<>(state.roles().getOrDefault(AccessState.ADMINISTRATOR, Set.of()))));
    }
    var objects =
        new AccessObjects(
            target.isEmpty() ? AccessObjects.everything(seen, state) : paths(target), seen);
    return AccessAnswer.of(
        question, user == null ? null : holder(user, state), objects, state, grants(state), now);
  }

  /** Reads nothing if there are no promises. */
  public List<PromiseResult> check(List<String> promises) {
    return promises.isEmpty()
        ? List.of()
        : AccessPromiseCheck.all(
            promises,
            AccessReader.read(proxmox, seen, AccessPromise.concernStorages(promises)),
            seen,
            now);
  }

  private boolean isTarget(String text) {
    return text.matches("\\S+")
        && (!AccessQuestion.paths(text, seen).isEmpty()
            || (AccessVerb.find(text) == null && !text.startsWith("become-")));
  }

  /** A name that no guest has may be that of a node, storage or pool. */
  private String resolved(String target) {
    return !AccessQuestion.paths(target, seen).isEmpty()
        ? target
        : seen.node(target) != null
            ? "/nodes/" + target
            : seen.storage(target) != null
                ? "/storage/" + target
                : seen.cluster().pools().contains(target) ? "/pool/" + target : target;
  }

  /** Returns the path of the VNet or bridge with this name; otherwise the name. */
  private String network(String name) {
    if (!name.matches("[A-Za-z]\\w*")
        || AccessVerb.find(name) != null
        || !AccessQuestion.paths(name, seen).isEmpty()) {
      return name;
    }
    return proxmox.call(ApiCall.get("/cluster/sdn/vnets")).objects().stream()
        .filter(vnet -> name.equals(vnet.text("vnet")))
        .map(vnet -> "/sdn/zones/" + vnet.text("zone") + "/" + name)
        .findFirst()
        .orElse(name.matches("vmbr\\d+") ? "/sdn/zones/localnetwork/" + name : name);
  }

  private List<String> paths(String target) {
    List<String> paths = AccessQuestion.paths(target, seen);
    if (paths.isEmpty()) {
      throw missing(
          "No guest matches " + target + ", or PIVM can't see it.",
          "To list all guests: pivm guest list");
    }
    return paths;
  }

  /** The realm may be left out, and case is ignored, if only one account fits. */
  private static AccessHolder holder(String word, AccessState state) {
    AccessHolder holder = AccessHolder.parse(word.strip());
    if (state.exists(holder) || state.gaps().contains(AccessGap.USERS)) {
      return holder;
    }
    List<AccessHolder> alike =
        state.accounts().stream()
            .filter(one ->
                one.id().equalsIgnoreCase(word)
                    || one.id().equalsIgnoreCase(word + "@" + one.realm()))
            .toList();
    if (alike.size() == 1) {
      return alike.getFirst();
    }
    throw missing(
        "There is no " + holder.type().word() + " " + holder.id() + ".",
        alike.isEmpty()
            ? "Write USER@REALM, 'USER@REALM!TOKEN' or group:NAME."
            : "Use one of: " + AccessHolder.text(alike));
  }

  private GrantCommands grants(AccessState state) {
    AccessHolder self = AccessHolder.account(connected == null ? "" : connected);
    return new GrantCommands(
        connected,
        AccessGap.explicit(seen.rights(), state.entries()),
        state.gaps().isEmpty() || self.type() != AccessHolder.Type.TOKEN
            ? null
            : Observer.rightsOf(proxmox, self.user()));
  }

  private static PivmException missing(String problem, String advice) {
    return new PivmException(ExitCode.FAILED, problem, advice);
  }
}
