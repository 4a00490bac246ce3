package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.AccessEffects;
import pivm.proxmox.json.Json;

/** Compares who may do what before and after a plan. */
public final class AccessComparison implements ClusterComparison {
  /** The config keys that promises select guests by. */
  private static final Set<String> SELECTING = Set.of("tags", "name", "hostname");

  private static final String ADMINISTRATOR = "administrator";

  @Override
  public boolean concerns(Step step, Inventory before) {
    return changesAccess(step)
        || changesSelection(step)
        || step.operation() instanceof Operation.Destroy;
  }

  /** True if the permissions have to be read. Names and tags only matter to promises. */
  public static boolean needsFacts(List<Step> steps, List<String> promises) {
    Set<Integer> destroyed =
        steps.stream()
            .filter(step -> step.operation() instanceof Operation.Destroy)
            .map(Step::vmid)
            .collect(Collectors.toSet());
    return (!destroyed.isEmpty() && !promises.isEmpty())
        || steps.stream()
            .anyMatch(step ->
                changesAccess(step)
                    || (changesSelection(step)
                        && (!promises.isEmpty() || destroyed.contains(step.vmid()))));
  }

  /** True if a step writes a user, role, permission or the like, or changes a pool's storages. */
  public static boolean writesAccess(Step step) {
    return step.operation() instanceof ObjectOperation
        && AccessEffects.calls(step).stream().anyMatch(AccessDraft::changesAccess);
  }

  private static boolean changesAccess(Step step) {
    return switch (step.operation()) {
      case Operation.SetPool _ -> true;
      case Operation.Create create -> create.parameters().containsKey("pool");
      case Operation.Clone clone -> clone.pool() != null;
      default -> AccessEffects.calls(step).stream().anyMatch(AccessDraft::changesAccess);
    };
  }

  private static boolean changesSelection(Step step) {
    return switch (step.operation()) {
      case Operation.Create _, Operation.Clone _, Operation.Rollback _ -> true;
      case Operation.Configure change ->
          SELECTING.stream()
              .anyMatch(key -> change.set().containsKey(key) || change.delete().contains(key));
      default -> false;
    };
  }

  @Override
  public List<Consequence> compare(ReviewRequest request, List<Step> steps, Inventory after) {
    return request.inventory().access() == null || after.access() == null
        ? List.of()
        : compare(AccessPlan.of(request, steps, after));
  }

  private static List<Consequence> compare(AccessPlan plan) {
    List<Consequence> found = dangers(plan);
    if (plan.was().state().isComparable()) {
      found.addAll(new AccessChanges(plan).all());
    }
    return found;
  }

  private static List<Consequence> dangers(AccessPlan plan) {
    List<Consequence> found = new ArrayList<>(unknown(plan));
    found.addAll(new AccessPromiseChanges(plan).all());
    found.addAll(new AccessLockOuts(plan).all());
    return found;
  }

  /**
   * Gains and losses are judged on their own holders and paths, which a part of the plan might not
   * list.
   */
  @Override
  public Function<Consequence, List<Extent>> partial(
      ReviewRequest request, List<Step> steps, Inventory after) {
    AccessPlan plan = AccessPlan.of(request, steps, after);
    List<Extent> dangers =
        dangers(plan).stream().filter(Consequence::waits).map(this::extent).toList();
    var changes = new AccessChanges(plan);
    return one -> data(one).has("changes") ? remaining(one, changes, after) : dangers;
  }

  private static List<Extent> remaining(Consequence one, AccessChanges changes, Inventory after) {
    var objects =
        new AccessObjects(
            data(one).flag(ADMINISTRATOR) ? List.of() : changedPaths(data(one)), after);
    List<Extent> found = new ArrayList<>();
    changes
        .difference(objects)
        .changes(holders(one))
        .forEach((change, holders) -> {
          if (change.wider() == (one.direction() != Consequence.Direction.NARROWER)) {
            Set<String> what =
                new HashSet<>(change.administrator() ? Set.of(ADMINISTRATOR) : Set.of());
            change
                .privileges()
                .forEach((privileges, set) -> what.addAll(pairs(privileges, objects.paths(set))));
            found.add(
                Extent.of(
                    one,
                    holders.stream().map(AccessHolder::word).collect(Collectors.toSet()),
                    what));
          }
        });
    return found;
  }

  @Override
  public String subject(Consequence one, Set<String> who) {
    return data(one).has("changes")
        ? AccessHolder.text(
            holders(one).stream().filter(holder -> who.contains(holder.word())).toList())
        : one.subject();
  }

  /**
   * The question about a grant covers all that is gained, so it stays the same when the plan's
   * changes to guests have run without it.
   */
  @Override
  public Consequence.Approval approval(Consequence one, Step cause) {
    if (cause.onGuest()
        || !data(one).has("changes")
        || one.involved().stream().noneMatch(Address::isGuest)) {
      return ClusterComparison.super.approval(one, cause);
    }
    var gains = new LinkedHashMap<List<String>, List<String>>();
    for (Json change : data(one).list("changes")) {
      gains.put(
          change.asObject().list("privileges").stream().map(Json::asText).toList(),
          change.asObject().list("paths").stream().map(Json::asText).toList());
    }
    return AccessChanges.approval(
        one.direction() != Consequence.Direction.NARROWER,
        data(one).flag(ADMINISTRATOR),
        holders(one),
        gains);
  }

  private static Json.Obj data(Consequence one) {
    return Objects.requireNonNull(one.detail()).data();
  }

  private static List<AccessHolder> holders(Consequence one) {
    return data(one).list("holders").stream().map(Json::asText).map(AccessHolder::parse).toList();
  }

  private static List<String> changedPaths(Json.Obj data) {
    return data.list("changes").stream()
        .flatMap(one -> texts(one.asObject(), "paths").stream())
        .toList();
  }

  private static List<String> pairs(Collection<String> privileges, Collection<String> paths) {
    return privileges.stream().flatMap(privilege -> paths.stream().map(privilege::concat)).toList();
  }

  /** A move between pools goes ahead, so that a token that is limited to guests keeps working. */
  private static List<Consequence> unknown(AccessPlan plan) {
    AccessState state = plan.was().state();
    if (state.gaps().isEmpty()) {
      return List.of();
    }
    String finding = "who gains or loses access is unknown: " + AccessGap.describe(state.gaps());
    if (plan.writesAccess()) {
      return List.of(
          new AccessLine("permissions", Consequence.Direction.UNKNOWN, finding)
              .asking(
                  Consequence.Approval.of("change access with unknown effects")
                      .about("unknown-access")));
    }
    return state.isComparable()
        ? List.of()
        : plan.moved().stream()
            .map(guest ->
                new Consequence(
                    guest.asSubject(),
                    Consequence.Topic.ACCESS,
                    Consequence.Direction.UNKNOWN,
                    finding,
                    0,
                    null,
                    new Consequence.Detail(
                        List.of(Address.guest(guest.vmid())), Json.object().build(), null)))
            .toList();
  }

  /**
   * Leaves out the changes to other accounts, groups, roles and paths, so that a revocation doesn't
   * wait for a grant.
   */
  @Override
  public List<Step> causes(Consequence consequence, List<Step> shared) {
    Json.Obj data = data(consequence);
    if (!data.has(AccessLine.DEPENDS_ON)) {
      return shared;
    }
    Set<String> names = texts(data, AccessLine.DEPENDS_ON);
    Set<String> levels =
        changedPaths(data).stream()
            .flatMap(path -> AccessPaths.levels(path).stream())
            .collect(Collectors.toSet());
    return shared.stream()
        .filter(step -> affects(step, names) && (levels.isEmpty() || reaches(step, levels)))
        .toList();
  }

  /**
   * True unless a step only writes permissions on other paths. Those on pools reach the members.
   */
  private static boolean reaches(Step step, Set<String> levels) {
    return AccessEffects.calls(step).stream()
        .map(AccessDraft::pathOf)
        .anyMatch(path -> levels.contains(path) || AccessPaths.kind(path).equals("pool"));
  }

  @Override
  public Extent extent(Consequence one) {
    Json.Obj data = data(one);
    if (!data.has("changes") && !data.has("paths")) {
      return Extent.whole(one);
    }
    Set<String> what = new HashSet<>(texts(data, "paths"));
    Set<String> who = texts(data, data.has(AccessLine.OWN) ? AccessLine.OWN : "holders");
    if (data.flag(ADMINISTRATOR)) {
      return Extent.of(one, who, Set.of(ADMINISTRATOR));
    }
    for (Json change : data.list("changes")) {
      what.addAll(pairs(texts(change.asObject(), "privileges"), texts(change.asObject(), "paths")));
    }
    return Extent.of(one, who, what);
  }

  private static Set<String> texts(Json.Obj data, String name) {
    return data.list(name).stream().map(Json::asText).collect(Collectors.toSet());
  }

  /** True unless a step is limited to other accounts, groups and roles than the named ones. */
  static boolean affects(Step step, Set<String> names) {
    return AccessEffects.calls(step).stream()
        .filter(call ->
            AccessDraft.roleOf(call) == null || names.contains("role:" + AccessDraft.roleOf(call)))
        .map(AccessDraft::holdersOf)
        .anyMatch(holders ->
            holders.isEmpty() || holders.stream().anyMatch(one -> names.contains(one.word())));
  }
}
