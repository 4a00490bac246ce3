package pivm.engine.orders;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.orders.assistant.EntryChange;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.edit.EditChanges;
import pivm.engine.orders.edit.EditNotes;
import pivm.engine.orders.edit.FileDiffs;
import pivm.engine.orders.edit.ManifestCopy;
import pivm.engine.orders.edit.ManifestFolder;
import pivm.engine.orders.edit.OpenSecret;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanEffect;
import pivm.engine.plan.stored.PlanEffect.Depth;
import pivm.engine.plan.stored.PlanRecord.Grant;
import pivm.engine.plan.stored.Task;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;

/**
 * Shows what an order would do right now. Nothing is changed yet: edits go to a copy of the
 * manifests.
 */
public final class OrderDraft implements AutoCloseable {

  private final Workspace workspace;

  /** The applied commit for a task under git; otherwise the workspace. */
  private final Workspace manifests;

  private final Order order;
  private final Depth depth;
  private final boolean follows;
  private final @Nullable ManifestCopy copy;
  private final ClusterManager manager;
  private final Set<Integer> leftOut = new TreeSet<>();
  private final Map<ObjectSecret, SecretReference> typed;
  private final Map<OpenSecret, String> secrets = new LinkedHashMap<>();
  private @Nullable PreparedPlan prepared;
  private @Nullable PlanEffect ofNewGuests;

  /**
   * @param follows true if other orders of the same plan run first
   * @param typed the encrypted values of its open secrets; empty until the approver has typed them
   */
  OrderDraft(
      Workspace workspace,
      Order order,
      boolean follows,
      ManagerCaller caller,
      Map<ObjectSecret, SecretReference> typed)
      throws InterruptedException {
    this.typed = typed;
    this.order = order;
    this.follows = follows;
    this.depth = Depth.of(order, follows);
    ManifestRepository.InForce git =
        order.task() == null
            ? null
            : ManifestRepository.provided().map(one -> one.inForce(workspace, caller)).orElse(null);
    this.workspace =
        order.request() == null && git == null
            ? ManifestFolder.of(workspace).workspace()
            : workspace;
    this.manifests =
        git == null
            ? this.workspace
            : git.inPlaceOf(workspace, order.is(Action.UPDATE) || order.is(Action.EXEC));
    this.copy =
        order.edits().isEmpty() || order.removesGuests() ? null : ManifestCopy.of(workspace);
    Workspace drafted = copy == null ? manifests : copy.workspace();
    this.manager =
        ClusterManager.open(lacksSecrets() ? OpenSecret.withStandIn(drafted) : drafted, caller);
  }

  /**
   * Plans the order.
   *
   * @param grant null if the order isn't approved
   * @throws PivmException if it can't be declared or planned
   */
  void plan(@Nullable Grant grant) throws InterruptedException {
    List<String> notes = new ArrayList<>();
    if (copy != null) {
      List<OpenSecret> open = OpenSecret.in(order);
      var changes = new ArrayList<>(EditChanges.of(order.edits(), manager));
      open.forEach(one -> changes.add(one.change(typed.get(one.use()))));
      notes.addAll(copy.edit(changes, new FirewallAdoption(manager)::observe));
      manager.declared().forget();
      manager.declared().check();
      open.forEach(one -> secrets.put(one, one.destination(manager)));
      order.edits().forEach(edit -> notes.addAll(EditNotes.of(edit, manager.declared())));
    }
    boolean adapts = grant != null && depth == Depth.IDENTITY;
    Request request =
        OrderRequests.of(grant != null && adapts ? onApprovedGuests(grant) : order, manager);
    // An order that adapts was approved for its guests, not for any values.
    if (order.is(Action.RESTART) && depth != Depth.IDENTITY && request instanceof Request.Act act) {
      request = new WaitingEdits(manager).inPlan(act);
    }
    if (copy != null && request instanceof Request.Reconcile all) {
      request = all.only(copy.requested(order.edits()));
    }
    PreparedPlan planned = request == null ? null : manager.plan(request);
    if (planned != null) {
      notes.addAll(EditNotes.twins(order, planned.planned()));
      planned = planned.remarking(notes);
    }
    prepared = grant != null && adapts && planned != null ? narrowed(planned, grant) : planned;
  }

  /** Names and tags may refer to other guests by now, and some guests may be gone. */
  private Order onApprovedGuests(Grant grant) {
    Task task = order.task();
    if (!(order.request() instanceof Request.Act)
        && (task == null || !task.action().isOnGuests())) {
      return order;
    }
    SortedSet<Integer> guests = grant.effect().guests();
    Inventory seen = manager.connection().observer().outline();
    guests.stream().filter(vmid -> seen.guest(vmid) == null).forEach(leftOut::add);
    guests.removeAll(leftOut);
    if (guests.isEmpty()) {
      return order;
    }
    if (order.request() instanceof Request.Act act) {
      return Order.of(new Request.Act(guests, act.action(), act.manner()));
    }
    return order.with(
        Objects.requireNonNull(task).on(guests.stream().map(String::valueOf).toList()));
  }

  /** Leaves out the guests that weren't approved, if the rest can be done without them. */
  private PreparedPlan narrowed(PreparedPlan planned, Grant grant) throws InterruptedException {
    PlanEffect effect = PlanEffect.of(planned, depth);
    SortedSet<String> beyond = effect.beyond(grant.effect());
    SortedSet<Integer> covered = effect.guests();
    covered.removeIf(vmid -> beyond.contains(vmid.toString()));
    Request rest =
        beyond.isEmpty() || covered.isEmpty()
            ? null
            : RequestParts.only(planned.request(), covered);
    if (rest == null) {
      return planned;
    }
    effect.guests().stream().filter(vmid -> !covered.contains(vmid)).forEach(leftOut::add);
    return manager.plan(rest);
  }

  /** Accepts the order without a plan, because an earlier order has yet to create its guests. */
  void defer(Collection<Integer> vmids) {
    ofNewGuests = PlanEffect.ofNew(vmids);
  }

  /** True if it can only be planned once an earlier order has created its guests. */
  public boolean isDeferred() {
    return ofNewGuests != null;
  }

  public Order order() {
    return order;
  }

  /** The plan for the cluster; null if only settings change, or if the order is deferred. */
  public @Nullable PreparedPlan prepared() {
    return prepared;
  }

  /** True if other orders of the same plan run first. */
  boolean follows() {
    return follows;
  }

  Depth depth() {
    return depth;
  }

  PlanEffect effect() {
    if (ofNewGuests != null) {
      return ofNewGuests;
    }
    PlanEffect effect =
        prepared == null ? PlanEffect.ofFiles(editedBefore()) : PlanEffect.of(prepared, depth);
    // A step that only sends a secret doesn't say where to.
    var objects = new TreeMap<>(effect.objects());
    secrets.forEach(
        (secret, destination) -> objects.put(secret.words(), TextDigest.of(destination, 8)));
    return new PlanEffect(objects);
  }

  /** Returns the secrets that the order leaves open, each with where it goes. */
  public Map<OpenSecret, String> secrets() {
    return Collections.unmodifiableMap(secrets);
  }

  /** True if it has a stand-in for a secret, and so must not run. */
  public boolean lacksSecrets() {
    return OpenSecret.in(order).stream().anyMatch(one -> !typed.containsKey(one.use()));
  }

  /**
   * True if it does what is left to do when it starts, and leaves out what needs a new approval.
   */
  public boolean adapts() {
    return depth == Depth.IDENTITY && (prepared == null || !prepared.request().atomic());
  }

  /**
   * True if it is blocked by the cluster's condition, such as a lock, a lost quorum or a full
   * storage.
   */
  boolean mayClearUp() {
    return prepared != null
        && prepared.planned().reviewed().verdicts().stream()
            .filter(Verdict::isBlocked)
            .anyMatch(one -> !Set.of(Rail.HOLD, Rail.DECISION, Rail.PLAN).contains(one.rail()));
  }

  /** True if some guests don't get the snapshot or backup that later orders may rely on. */
  boolean missesSafeguards() {
    return (order.is(Action.SNAPSHOT) || order.is(Action.BACK_UP))
        && (!leftOut.isEmpty() || (prepared != null && prepared.planned().reviewed().blocked()));
  }

  /** Returns the guests that are gone, or aren't the ones that were approved. */
  Set<Integer> leftOut() {
    return leftOut;
  }

  /**
   * Returns the open questions that the approval of the order answers, although they weren't asked
   * then: about fewer guests than were approved, or about stopping a guest that wasn't running.
   *
   * @param earlier the orders of the same plan that are done
   */
  List<Question> implied(Grant grant, List<Order> earlier) {
    if (prepared == null) {
      return List.of();
    }
    if (earlier.stream().anyMatch(this::bringsBack)) {
      return prepared.planned().reviewed().openConfirmations().stream()
          .filter(one -> !one.takesName())
          .toList();
    }
    boolean askedAboutAll =
        grant.answers().stream().anyMatch(one -> one.question().isAboutWholePlan());
    return prepared.planned().reviewed().openConfirmations().stream()
        .filter(question ->
            question.isAboutWholePlan()
                ? !grant.effect().objects().isEmpty() && (askedAboutAll || adapts())
                : adapts()
                    && switchesPower()
                    && !question.takesName()
                    && question.binding() != null
                    && grant.answers().stream()
                        .noneMatch(one -> one.question().sameQuestion(question)))
        .toList();
  }

  /**
   * The return can't be planned before the node is empty, so {@link PlanNotes} announces its
   * restarts.
   */
  private boolean bringsBack(Order emptying) {
    Task own = order.task();
    Task other = emptying.task();
    return own != null
        && other != null
        && own.action() == Action.BRING_BACK_NODE
        && other.action() == Action.EMPTY_NODE
        && own.targets().equals(other.targets());
  }

  private boolean switchesPower() {
    return prepared != null
        && prepared.request() instanceof Request.Act act
        && act.action().power() != null;
  }

  ClusterManager manager() {
    return manager;
  }

  /** The caller's workspace, without the edits. */
  Workspace workspace() {
    return workspace;
  }

  /** The workspace with which it runs. */
  Workspace manifests() {
    return manifests;
  }

  /** Returns true if any image is declared. */
  public boolean hasImages() {
    return !manager.declared().of(ResourceKinds.IMAGES).images().isEmpty();
  }

  /** Describes the update settings as they will be once the order is applied. */
  public ScheduleNotes schedules() {
    return new ScheduleNotes(workspace, manager.declared());
  }

  /** Returns true if PIVM can install packages in new guests from this machine. */
  public boolean installs() {
    return manager.connection().hasRoot();
  }

  /** Returns the warnings that the order adds to guest entries, without their file locations. */
  List<String> newWarnings() {
    return copy == null || !order.kinds().contains(Edit.GUEST) ? List.of() : copy.newWarnings();
  }

  /**
   * Returns true if the order changes neither the cluster nor the manifests, needs no timer to be
   * enabled, and has no guests that may need it by the time it starts.
   */
  public boolean isEmpty() {
    return editedBefore().isEmpty()
        && schedules().toEnable(this).isEmpty()
        && (depth != Depth.IDENTITY
            || (effect().objects().isEmpty() && !order.is(Action.BRING_BACK_NODE)))
        && (prepared == null
            || (prepared.planned().plan().isEmpty() && !prepared.editsManifests()));
  }

  /** Names an edited field of an existing entry that needs a person; null if there is none. */
  @Nullable String fieldForPerson() {
    return copy == null
        ? null
        : EntryChange.firstForPerson(new DeclaredResources(workspace), manager.declared().guests());
  }

  /** Returns the present text of each manifest that the order edits. */
  SortedMap<String, String> editedBefore() {
    return copy == null ? new TreeMap<>() : copy.editedBefore();
  }

  /** Returns the {@link FileDiffs} of its plan. */
  public List<String> fileDiffs(Actor reader) throws IOException, InterruptedException {
    return prepared == null
        ? List.of()
        : new FileDiffs(manager, prepared.planned(), reader).lines();
  }

  /** Returns the removed and added lines of manifests: {@code - …}, {@code + …}. */
  public List<String> lines() {
    return copy == null
        ? List.of()
        : copy.lines().stream()
            .map(line ->
                line.replace(
                    SecretReference.OPEN.toString(), "(" + SecretReference.OPEN_IN_WORDS + ")"))
            .toList();
  }

  /** Returns null if the order edits nothing. */
  @Nullable EditRun edit() {
    if (lacksSecrets()) {
      throw new IllegalStateException("a stand-in for a secret must not reach the manifests");
    }
    return copy == null ? null : new EditRun(copy);
  }

  @Override
  public void close() {
    manager.close();
    if (copy != null) {
      copy.close();
    }
  }

  String forbidden(UserRights user) {
    Task task = order.task();
    if (isDeferred() && task != null) {
      return task.targets().stream()
                  .allMatch(vmid ->
                      task.action().privileges().stream()
                          .anyMatch(one -> user.rights().has("/vms/" + vmid, one)))
              || user.rights().everything()
          ? ""
          : user.user() + " isn't allowed to " + order.words() + ".";
    }
    String declared = user.declaring(order);
    return !declared.isEmpty() || prepared == null ? declared : user.against(prepared);
  }
}
