package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.prediction.AccessEffects;
import pivm.engine.rails.rule.RightsRail;
import pivm.proxmox.json.Json;

/** Finds the changes that could lock the administrators out, or the run itself. */
record AccessLockOuts(AccessPlan plan) {
  private static final RequiredPrivileges UNLOCK =
      RequiredPrivileges.on(
          "/pool/" + Cluster.LOCK_POOLS, "release the cluster's lock", "Pool.Allocate");

  List<Consequence> all() {
    SortedSet<String> realms =
        plan.steps().stream()
            .flatMap(step -> AccessEffects.calls(step).stream())
            .flatMap(call -> Stream.ofNullable(AccessDraft.realmOf(call)))
            .collect(Collectors.toCollection(TreeSet::new));
    List<Consequence> found = new ArrayList<>();
    realms.forEach(realm ->
        found.add(
            new AccessLine(
                    "realm " + realm,
                    Consequence.Direction.CHANGED,
                    "changes, and it decides who can log in as its users")
                .with("realm", Json.of(realm))
                .with(AccessLine.DEPENDS_ON, Json.texts(List.of("realm:" + realm)))
                .asking(Consequence.Approval.of("affect who can log in").about("realm", realm))));
    if (plan.was().state().isComparable()) {
      Stream.ofNullable(plan.writesAccess() ? administrators(realms) : null).forEach(found::add);
      Stream.ofNullable(unfinishedRun()).forEach(found::add);
    }
    return found;
  }

  private @Nullable Consequence administrators(Set<String> realms) {
    List<AccessHolder> was = new Administrators(plan.was()).active(plan.request().now());
    Set<String> unusable = withoutPassword();
    List<AccessHolder> will =
        new Administrators(plan.will())
            .active(plan.request().now()).stream()
                .filter(user -> !unusable.contains(user.id()))
                .toList();
    if (will.isEmpty()) {
      return was.isEmpty()
          ? null
          : AccessLine.about(
                  was,
                  Consequence.Direction.WORSE,
                  "would no longer administer the cluster, and no other user who can log in would")
              .with(AccessLine.DEPENDS_ON, Json.texts(plan.related(was)))
              .refused(
                  Rail.LOCK_OUT,
                  "leave no administrator who can log in",
                  "first give another user the role Administrator on /, and a way to log in");
    }
    List<AccessHolder> people = will.stream().filter(user -> !user.isRoot()).toList();
    if (people.isEmpty() && !was.stream().allMatch(AccessHolder::isRoot)) {
      return left(
          will,
          "only-root",
          "root@pam as administrator" + (unusable.isEmpty() ? "" : " who can log in"));
    }
    if ((people.isEmpty() ? will : people)
        .stream().allMatch(user -> realms.contains(user.realm()))) {
      return left(
          will,
          "only-changed-realm",
          (people.size() < will.size() && !people.isEmpty() ? "root@pam and " : "")
              + "administrators in a realm that changes");
    }
    return lastDay(will, plan.will()) < lastDay(was, plan.was())
        ? left(will, "only-expiring", "administrators whose accounts expire")
        : null;
  }

  private static long lastDay(List<AccessHolder> users, AccessEvaluator evaluator) {
    return users.stream().mapToLong(evaluator.state()::end).max().orElse(0);
  }

  /** Returns the new users of Proxmox's own realm that have no way to log in yet. */
  private Set<String> withoutPassword() {
    return plan.steps().stream()
        .flatMap(step ->
            step.operation() instanceof ObjectOperation write
                    && write.call().path().equals("/access/users")
                    && !write.values().containsKey("password")
                ? AccessDraft.holdersOf(write.call()).stream()
                : Stream.empty())
        .filter(user -> user.realm().equals("pve"))
        .map(AccessHolder::id)
        .collect(Collectors.toSet());
  }

  private static Consequence left(List<AccessHolder> users, String fact, String who) {
    return AccessLine.about(users, Consequence.Direction.WORSE, "the plan leaves only " + who)
        .asking(Consequence.Approval.of("leave only " + who).about(fact));
  }

  /** Follows the run step by step, with the privileges that the connected account has left. */
  private @Nullable Consequence unfinishedRun() {
    String identity = plan.request().access().identity();
    if (identity == null
        || plan.before().rights().everything()
        || (!plan.writesAccess() && plan.moved().isEmpty())) {
      return null;
    }
    AccessHolder self = AccessHolder.account(identity);
    Set<String> related = Set.copyOf(plan.related(List.of(self)));
    var cluster = new ProjectedCluster(plan.request());
    AccessEvaluator current = plan.was();
    Set<Integer> moved = new HashSet<>();
    for (Step step : plan.steps()) {
      boolean byMove = moved.contains(step.vmid());
      for (RequiredPrivileges need : RightsRail.needs(step, cluster)) {
        if (isLost(need, self, byMove ? plan.will() : current)) {
          return stranded(self, need, byMove ? List.of(AccessPaths.guest(step.vmid())) : List.of());
        }
      }
      cluster.apply(step);
      if (step.operation() instanceof Operation.SetPool) {
        moved.add(step.vmid());
      } else if (AccessComparison.writesAccess(step) && AccessComparison.affects(step, related)) {
        current = new AccessEvaluator(Objects.requireNonNull(cluster.access()));
      }
    }
    return isLost(UNLOCK, self, plan.will()) ? stranded(self, UNLOCK, List.of()) : null;
  }

  private boolean isLost(RequiredPrivileges need, AccessHolder self, AccessEvaluator then) {
    return holds(need, self, plan.was()) && !holds(need, self, then);
  }

  private boolean holds(RequiredPrivileges need, AccessHolder self, AccessEvaluator evaluator) {
    return evaluator.state().inactivity(self, plan.request().now()) == null
        && need.paths().stream()
            .anyMatch(path ->
                !Collections.disjoint(evaluator.on(self, path).privileges(), need.privileges()));
  }

  private Consequence stranded(AccessHolder self, RequiredPrivileges need, List<String> guests) {
    return AccessLine.about(
            List.of(self),
            Consequence.Direction.WORSE,
            "would lose " + held(need, self) + ", which this run needs to " + need.what())
        .with(AccessLine.DEPENDS_ON, Json.texts(plan.related(List.of(self))))
        .causedBy(guests)
        .refused(
            Rail.LOCK_OUT,
            "take away privileges that the rest of the run needs",
            need.equals(UNLOCK)
                ? "make this change with another account"
                : "apply the other changes first, or use another account");
  }

  /** Any of a need's privileges and paths is enough, so this names one that the account has. */
  private String held(RequiredPrivileges need, AccessHolder self) {
    return need.paths().stream()
        .flatMap(path ->
            need.privileges().stream()
                .filter(one -> plan.was().has(self, path, one))
                .map(one -> one + " on " + (need.equals(UNLOCK) ? "/pool" : path)))
        .findFirst()
        .orElseThrow();
  }
}
