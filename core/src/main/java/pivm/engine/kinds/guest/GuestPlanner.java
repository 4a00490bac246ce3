package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.FilePlanner;
import pivm.engine.kinds.guest.change.GuestChangePlanner;
import pivm.engine.kinds.guest.change.GuestPlan;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.GuestSides;
import pivm.engine.kinds.guest.compare.RequestedEntry;
import pivm.engine.kinds.guest.compare.UnknownValueGuard;
import pivm.engine.kinds.guest.create.CreationPlanner;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Provision;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.GuestConfig;

/** Plans the kind "guests". */
public final class GuestPlanner implements KindPlanner {
  /** With fewer guests, further threads only take the processors from Java's compiler. */
  private static final int PARALLEL_FROM = 2000;

  @Override
  public ObjectKind kind() {
    return ObjectKind.GUESTS;
  }

  @Override
  public boolean buildsOnOthers() {
    return true;
  }

  @Override
  public Fragment revise(Fragment draft, Inventory inventory, List<Step> others) {
    return draft.steps().isEmpty()
            || others.stream().noneMatch(step -> step.operation() instanceof ObjectOperation)
        ? draft
        : draft.providing(
            Stream.concat(
                    draft.provisions().stream(),
                    GuestNeeds.servers(draft.steps(), inventory).stream())
                .toList());
  }

  @Override
  public List<Provision.Need> needsOf(List<Step> steps, Inventory inventory) {
    return steps.getFirst().onGuest() ? GuestNeeds.of(steps, inventory) : List.of();
  }

  @Override
  public Fragment plan(DesiredState desired, Inventory inventory, PlanOptions options) {
    var collected = new Collected();
    var creation = new CreationPlanner(inventory, options);
    Map<Integer, DesiredGuest> declared = new HashMap<>();
    desired.guests().forEach(guest -> declared.put(guest.vmid(), guest));
    List<DesiredGuest> order = sourcesFirst(desired.guests(), declared);
    Map<Integer, ObservedGuest> keepers = new HashMap<>();
    inventory.guests().values().forEach(guest -> keepers.put(DiskKeeper.ownerVmid(guest), guest));
    List<GuestDraft> sketches = drafts(order, inventory, options);
    for (int i = 0; i < order.size(); i++) {
      DesiredGuest guest = order.get(i);
      GuestPlan plan = sketches.get(i).with(creation);
      collected.add(guest, sketches.get(i).compared());
      collected.add(guest, checkKeeper(guest, plan, keepers.get(guest.vmid())), inventory);
    }
    new StepOrdering(inventory, options).apply(collected.steps);
    declared.values().removeIf(guest -> isFulfilled(guest, options));
    return collected.fragment(undeclaredGuests(declared.keySet(), inventory));
  }

  /** True for an absent entry whose guest has been destroyed, and whose VMID is now another's. */
  private static boolean isFulfilled(DesiredGuest entry, PlanOptions options) {
    GuestMatch match = options.guests().of(entry.vmid());
    return entry.power() == DesiredGuest.Power.ABSENT
        && match != null
        && match.fate() == Fate.REPLACED
        && match.hadGuest();
  }

  /**
   * A partial plan for one guest, covering everything that doesn't depend on other guests. The
   * resources taken by guests earlier in the plan (node memory, storage space, names) are accounted
   * for in a second pass.
   */
  private interface GuestDraft {
    GuestPlan with(CreationPlanner creation);

    /** Returns null if the guest couldn't be compared with its entry. */
    default @Nullable ComparedObject compared() {
      return null;
    }
  }

  private record ComparedDraft(GuestDraft draft, @Nullable ComparedObject compared)
      implements GuestDraft {
    @Override
    public GuestPlan with(CreationPlanner creation) {
      return draft.with(creation);
    }
  }

  /**
   * Compares the guests in parallel. The comparison takes most of the planning time, and each guest
   * can be compared independently.
   */
  private static List<GuestDraft> drafts(
      List<DesiredGuest> guests, Inventory inventory, PlanOptions options) {
    Stream<DesiredGuest> all =
        guests.size() < PARALLEL_FROM ? guests.stream() : guests.parallelStream();
    return all.map(guest -> draft(guest, inventory, options)).toList();
  }

  /**
   * Reports an unfinished re-creation if the guest's data disks are still attached to a keeper (a
   * temporary guest). If the plan has steps for the guest, a safety rail blocks those steps
   * instead.
   */
  private static GuestPlan checkKeeper(
      DesiredGuest guest, GuestPlan plan, @Nullable ObservedGuest keeper) {
    return keeper == null || !plan.steps().isEmpty() || !plan.obstacles().isEmpty()
        ? plan
        : GuestPlan.unknown(guest.asSubject(), DiskKeeper.unfinished(guest.vmid(), keeper));
  }

  private static GuestDraft draft(DesiredGuest declared, Inventory inventory, PlanOptions options) {
    ObservedGuest listed = inventory.guest(declared.vmid());
    if (isFulfilled(declared, options)) {
      return done(GuestPlan.NOTHING);
    }
    GuestMatch known = options.guests().of(declared.vmid());
    if (listed == null
        && known != null
        && known.fate() == Fate.UNSEEN
        && inventory.wouldShow(declared.vmid())) {
      return done(
          GuestPlan.unknown(
              declared.asSubject(),
              "PIVM can't tell whether it exists while the cluster has no quorum"));
    }
    String unread =
        options
            .files()
            .unread(
                listed == null && declared.origin() instanceof Origin.Clone clone
                    ? clone.source()
                    : declared.vmid());
    if (unread != null) {
      return done(GuestPlan.unknown(declared.asSubject(), unread));
    }
    ObservedGuest observed = listed == null ? null : options.files().completed(listed);
    if ((declared.files().isEmpty() && RawLines.declared(declared) == null)
        || declared.power() == DesiredGuest.Power.ABSENT) {
      return draft(declared, observed, inventory, options);
    }
    var files =
        new FilePlanner(observed == null ? declared : declared.compared(), observed, inventory);
    String obstacle = files.obstacle();
    if (obstacle != null) {
      return done(GuestPlan.obstacle(declared.asSubject(), obstacle));
    }
    GuestDraft draft = draft(files.resolved(), observed, inventory, files.dropping(options));
    return new ComparedDraft(
        creation ->
            files.added(
                draft.with(creation),
                options,
                Objects.requireNonNullElse(draft.compared(), ComparedObject.NONE)),
        draft.compared());
  }

  private static GuestDraft draft(
      DesiredGuest declared,
      @Nullable ObservedGuest observed,
      Inventory inventory,
      PlanOptions options) {
    DesiredGuest guest =
        observed == null ? declared : DueWork.finishing(declared.compared(), observed);
    Obstacle contradiction = HaContradiction.of(guest, observed).orElse(null);
    if (contradiction != null) {
      return done(GuestPlan.obstacle(guest.asSubject(), contradiction.message()));
    }
    if (observed == null && !inventory.wouldShow(guest.vmid())) {
      // Proxmox hides guests that the user may not see, so a missing guest may still exist.
      return done(
          GuestPlan.unknown(
              guest.asSubject(),
              "PIVM can't tell whether it exists without VM.Audit on /vms/" + guest.vmid()));
    }
    FieldSelection requested = options.fields().ofGuest(guest.vmid());
    boolean whole = RequestedEntry.isWhole(requested);
    boolean absent = guest.power() == DesiredGuest.Power.ABSENT;
    if (!whole && (observed == null) != absent && !(absent && RequestedEntry.hasState(requested))) {
      ComparedObject compared = GuestSides.existence(guest, observed, options);
      return new ComparedDraft(existenceStays(guest, observed, requested, compared), compared);
    }
    String drive = absent ? null : CloudInitDrive.contradiction(guest, requested);
    if (drive != null) {
      return done(GuestPlan.obstacle(guest.asSubject(), drive));
    }
    if (observed == null) {
      return new ComparedDraft(
          absent
              ? done(GuestPlan.NOTHING)
              : guest.doubts().isEmpty()
                  ? creation -> creation.plan(guest)
                  : done(unverified(guest)),
          GuestSides.existence(guest, null, options));
    }
    GuestMatch match = options.match(declared, observed);
    if (match.fate().mayBeAnother()) {
      return done(GuestPlan.obstacle(guest.asSubject(), match.refusal(observed)));
    }
    if (!inventory.online(observed.node())) {
      return done(
          GuestPlan.offline(guest.asSubject(), "its node " + observed.node() + " is offline"));
    }
    if (guest.ha() != null && !inventory.cluster().ha().isKnown()) {
      return done(GuestPlan.unknown(guest.asSubject(), "its HA state could not be read"));
    }
    if (!absent
        && (guest.origin() instanceof Origin.Image || guest.settings().containsKey(ImageMark.ENV))
        && ImageMark.isHidden(observed, inventory.rights())) {
      return done(GuestPlan.unknown(guest.asSubject(), ImageMark.whyHidden(guest.vmid())));
    }
    if (observed.config() == null) {
      return done(
          GuestPlan.unknown(
              guest.asSubject(), "its configuration on " + observed.node() + " could not be read"));
    }
    if (observed.power() == PowerState.UNKNOWN && guest.power() == DesiredGuest.Power.ABSENT) {
      return done(
          GuestPlan.unknown(
              guest.asSubject(), "PIVM can't tell whether it is running on " + observed.node()));
    }
    if (guest.power() == DesiredGuest.Power.ABSENT) {
      ComparedObject compared = GuestSides.existence(guest, observed, options);
      return new ComparedDraft(
          done(
              compared.keepsSome()
                  ? GuestPlan.NOTHING
                  : GuestRemoval.plan(guest, observed, inventory, options)),
          compared);
    }
    if (observed.unfinished() && !adoptedWithoutRootDisk(guest, observed)) {
      return done(GuestPlan.unknown(guest.asSubject(), unfinished(observed)));
    }
    DesiredGuest full =
        guest.firewall().cards() ? guest.filtering(observed.config().nextValues()) : guest;
    return change(full, observed, observed.config(), inventory, options);
  }

  /** Plans the requested fields of a guest that exists, except those that the folder keeps. */
  private static GuestDraft change(
      DesiredGuest full,
      ObservedGuest observed,
      GuestConfig config,
      Inventory inventory,
      PlanOptions options) {
    RequestedEntry part =
        RequestedEntry.isWhole(options.fields().ofGuest(full.vmid()))
            ? null
            : new RequestedEntry(full, observed, config, inventory, options);
    DesiredGuest asked = part == null ? full : part.entry();
    GuestPlan first = new GuestChangePlanner(asked, observed, config, inventory, options).plan();
    if (observed.unfinished() && !first.steps().isEmpty()) {
      return done(GuestPlan.unknown(full.asSubject(), unfinished(observed)));
    }
    ComparedObject compared =
        GuestSides.compare(
            full,
            observed,
            part == null && first.change() == null && first.obstacles().isEmpty(),
            full.files().isEmpty()
                ? List.of()
                : new FilePlanner(full, observed, inventory).edited(options.files()),
            inventory,
            options);
    DesiredGuest entry =
        compared.keepsSome()
            ? new RequestedEntry(
                    full,
                    observed,
                    config,
                    inventory,
                    options.with(GuestSides.rest(full.vmid(), compared)))
                .entry()
            : asked;
    GuestPlan plan =
        compared.keepsSome()
            ? new GuestChangePlanner(entry, observed, config, inventory, options).plan()
            : first;
    return new ComparedDraft(
        creation -> {
          if (plan.obstacles().isEmpty()) {
            creation.altered(entry, observed, plan.steps());
          }
          GuestPlan checked = creation.checked(plan, entry);
          return part == null
              ? withWithdrawn(checked, compared.withdrawn())
              : withManualChanges(checked, part, observed, compared);
        },
        compared);
  }

  /** A request for some fields neither creates nor destroys a guest. */
  private static GuestDraft existenceStays(
      DesiredGuest guest,
      @Nullable ObservedGuest observed,
      FieldSelection requested,
      ComparedObject compared) {
    if (observed != null) {
      var kept =
          new ManualChanges(List.of(ManualChanges.kept("state", "present", "absent")), List.of());
      Change report =
          kept.by(compared).report(ObjectKind.GUESTS, observed.asSubject(), observed.node());
      return done(new GuestPlan(report, List.of(), List.of(), null));
    }
    if (requested.isEmpty()) {
      return done(GuestPlan.NOTHING);
    }
    if (guest.origin() instanceof Origin.Existing && guest.doubts().isEmpty()) {
      return creation -> creation.plan(guest);
    }
    return done(
        GuestPlan.obstacle(
            guest.asSubject(),
            "it doesn't exist, so you have to decide what to do: restore it (pivm guest restore %d), create it empty (pivm guest recreate %<d), or remove it from the manifest (pivm guest remove %<d)"
                .formatted(guest.vmid())));
  }

  private static GuestPlan withManualChanges(
      GuestPlan plan, RequestedEntry part, ObservedGuest observed, ComparedObject compared) {
    Change change = plan.change();
    if (!plan.obstacles().isEmpty()) {
      return plan;
    }
    ManualChanges manual =
        part.manualChanges(change == null ? List.of() : change.fields()).by(compared);
    return new GuestPlan(
        change == null
            ? manual.report(ObjectKind.GUESTS, observed.asSubject(), observed.node())
            : manual.noteIn(change),
        plan.steps(),
        plan.obstacles(),
        plan.unknown());
  }

  private static GuestPlan withWithdrawn(GuestPlan plan, List<String> fields) {
    Change change = plan.change();
    return change == null || fields.isEmpty()
        ? plan
        : new GuestPlan(
            change.withMomentary(
                "taking "
                    + String.join(", ", fields)
                    + " out of the entry removes nothing in Proxmox; pivm undo takes back a run"),
            plan.steps(),
            plan.obstacles(),
            plan.unknown());
  }

  private static GuestDraft done(GuestPlan plan) {
    return _ -> plan;
  }

  /** The entry describes an adopted guest that no longer exists. */
  private static GuestPlan unverified(DesiredGuest guest) {
    List<Obstacle> obstacles =
        guest.doubts().values().stream()
            .map(warning -> new Obstacle(guest.asSubject(), UnknownValueGuard.sentence(warning)))
            .toList();
    return new GuestPlan(null, List.of(), obstacles, null);
  }

  /**
   * True for an adopted container without a root disk. Proxmox allows such containers, and the
   * entry doesn't declare a root disk either.
   */
  private static boolean adoptedWithoutRootDisk(DesiredGuest guest, ObservedGuest observed) {
    return !observed.isBeingCreated()
        && guest.origin() instanceof Origin.Existing
        && !(guest.settings().get("rootfs") instanceof Setting.Value);
  }

  private static String unfinished(ObservedGuest guest) {
    String lock = guest.lock();
    return (guest.isBeingCreated() ? "it has the lock \"" + lock + "\"" : "it has no root disk")
        + " on "
        + guest.node()
        + ", so it is still being created, or its creation was interrupted. If a task is running, wait for it and plan again; otherwise, remove the guest: `"
        + guest.removalCommand()
        + "`";
  }

  /** Sorts the guests so that a clone's source comes before the clone if this plan creates both. */
  private static List<DesiredGuest> sourcesFirst(
      List<DesiredGuest> guests, Map<Integer, DesiredGuest> declared) {
    List<DesiredGuest> order = new ArrayList<>();
    Set<Integer> placed = new HashSet<>();
    for (DesiredGuest guest : guests) {
      placeAfterSource(guest, declared, placed, order);
    }
    return order;
  }

  private static void placeAfterSource(
      DesiredGuest guest,
      Map<Integer, DesiredGuest> declared,
      Set<Integer> placed,
      List<DesiredGuest> order) {
    if (!placed.add(guest.vmid())) {
      return;
    }
    if (guest.origin() instanceof Origin.Clone(int source, boolean _)) {
      DesiredGuest before = declared.get(source);
      if (before != null) {
        placeAfterSource(before, declared, placed, order);
      }
    }
    order.add(guest);
  }

  private static List<Subject> undeclaredGuests(Set<Integer> declared, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> !declared.contains(guest.vmid()))
        .filter(guest -> !declared.contains(DiskKeeper.ownerVmid(guest)) && !guest.rehearsalCopy())
        .map(guest -> guest.asSubject().on(guest.node()))
        .toList();
  }

  @Override
  public int declares(DesiredState desired, Inventory inventory) {
    return desired.guests().size();
  }

  @Override
  public int declaresAbsent(DesiredState desired) {
    return (int)
        desired.guests().stream().filter(one -> one.power() == DesiredGuest.Power.ABSENT).count();
  }

  @Override
  public SortedSet<Integer> managed(DesiredState desired) {
    var managed = new TreeSet<Integer>();
    for (DesiredGuest guest : desired.guests()) {
      managed.add(guest.vmid());
      if (guest.origin() instanceof Origin.Clone(int source, boolean _)) {
        managed.add(source);
      }
    }
    return managed;
  }

  /**
   * Requests the current power state of every guest that the draft plan affects. The cluster's
   * resource list can lag by up to two pvestatd update cycles, and a guest that was shut down from
   * within its operating system leaves no task in the log. If the draft affects no guests, an
   * outdated power state does no harm, and the next plan will see the current state.
   */
  @Override
  public PlanningNeeds needs(DesiredState desired, Inventory inventory, List<Step> draft) {
    var existing = new TreeSet<Integer>();
    var fresh = new TreeSet<Integer>();
    var nodes = new TreeSet<String>();
    var missing = new TreeSet<Integer>();
    for (DesiredGuest guest : desired.guests()) {
      ObservedGuest observed = inventory.guest(guest.vmid());
      if (observed == null && guest.power() != DesiredGuest.Power.ABSENT) {
        missing.add(guest.vmid());
      }
      if (observed != null && inventory.online(observed.node()) && isPowerUncertain(observed)) {
        fresh.add(guest.vmid());
      }
    }
    for (Step step : draft) {
      nodes.add(step.node());
      if (inventory.guest(step.vmid()) != null) {
        existing.add(step.vmid());
      }
    }
    fresh.addAll(existing);
    if (!missing.isEmpty()) {
      nodes.addAll(inventory.onlineNodes());
    }
    missing.addAll(existing);
    // A leftover volume could be on any storage.
    return new PlanningNeeds(existing, fresh, inventory.storagesOn(nodes), nodes, missing);
  }

  /**
   * Proxmox applies pending changes when a guest stops. If a guest is listed as stopped but has
   * pending changes, it must therefore have been started recently.
   */
  private static boolean isPowerUncertain(ObservedGuest guest) {
    return guest.power() == PowerState.UNKNOWN
        || (!guest.running() && guest.config() != null && !guest.config().pending().isEmpty());
  }

  /** The combined plans of all guests. */
  private static final class Collected {
    private final List<Change> changes = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Obstacle> obstacles = new ArrayList<>();
    private final List<UnreadPart> unknown = new ArrayList<>();
    private final SortedMap<Integer, PlanBasis> basis = new TreeMap<>();
    private final List<String> declared = new ArrayList<>();
    private final List<ComparedObject> compared = new ArrayList<>();
    private final List<String> unchanged = new ArrayList<>();
    private final List<Provision> provisions = new ArrayList<>();

    void add(DesiredGuest guest, @Nullable ComparedObject found) {
      if (ComparedObject.NONE.equals(found)) {
        unchanged.add(Base.key(guest.vmid()));
      } else if (found != null) {
        compared.add(found);
      }
    }

    void add(DesiredGuest guest, GuestPlan plan, Inventory inventory) {
      if (plan.change() != null) {
        changes.add(plan.change());
      }
      steps.addAll(plan.steps());
      obstacles.addAll(plan.obstacles());
      if (!plan.obstacles().isEmpty() && inventory.guest(guest.vmid()) == null) {
        provisions.addAll(GuestNeeds.blockedServers(guest));
      }
      if (plan.unknown() != null) {
        unknown.add(plan.unknown());
      }
      if (!plan.steps().isEmpty()) {
        basis.put(guest.vmid(), GuestBasis.of(guest.vmid(), inventory.guest(guest.vmid())));
        declared.add(canonical(guest));
      }
    }

    /**
     * Returns the entry without its position in the file, so that moving the entry doesn't change
     * the plan's id.
     */
    private static String canonical(DesiredGuest guest) {
      @Nullable String pool = guest.pool();
      return guest.subject()
          + guest.origin()
          + guest.settings()
          + guest.creation()
          + guest.cloudInitDrive()
          + guest.power()
          + guest.node()
          + guest.pinned()
          + pool
          + guest.ha()
          + guest.restart();
    }

    Fragment fragment(List<Subject> foreign) {
      return new Fragment(changes, steps, obstacles, foreign, unknown, basis, declared)
          .with(new Comparison(compared, unchanged))
          .providing(provisions);
    }
  }
}
