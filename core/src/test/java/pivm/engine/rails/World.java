package pivm.engine.rails;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterObjects;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.GuestType;

/** A fictitious cluster with manifests and a plan to be checked. */
public final class World {
  public static final long GIB = 1L << 30;
  public static final Instant NOW = Instant.parse("2026-01-17T12:00:00Z");

  public final SortedMap<String, Node> nodes = new TreeMap<>();
  public final SortedMap<Integer, ObservedGuest> guests = new TreeMap<>();
  public final SortedMap<String, Storage> storages = new TreeMap<>();
  public final SortedMap<Integer, String> claims = new TreeMap<>();
  public final SortedMap<Integer, DesiredGuest> entries = new TreeMap<>();
  private DesiredGuest.BackedUp backedUp = DesiredGuest.BackedUp.ALL;
  public final SortedMap<Integer, Preflight> preflights = new TreeMap<>();
  public final SortedMap<Integer, Hold> holds = new TreeMap<>();
  public final List<Step> steps = new ArrayList<>();
  public final List<Obstacle> obstacles = new ArrayList<>();
  public final List<Change> changes = new ArrayList<>();
  public Coverage coverage = Coverage.ASKED;
  final List<Subject> foreign = new ArrayList<>();
  public final List<Answer> given = new ArrayList<>();
  public final List<Answer> approvals = new ArrayList<>();
  public RailPolicy policy = RailPolicy.defaults();
  public Actor actor = new Actor.Human("root");
  public AccessRights rights = AccessRights.all();
  public @Nullable String identity;
  public @Nullable Boolean quorate = true;
  public @Nullable String cluster = "prod";
  boolean forbiddenTags;
  public @Nullable VolumeUses uses;
  public WindowState window = WindowState.NONE;
  public Instant now = NOW;

  public World node(String name, long totalGib, long usedGib) {
    nodes.put(
        name,
        new Node(
            name,
            true,
            totalGib * GIB,
            usedGib * GIB,
            null,
            null,
            0.1,
            8,
            1000,
            set("vmbr0"),
            null,
            null));
    return this;
  }

  public World offline(String name) {
    nodes.put(name, new Node(name, false, null, null, null, null, null, null, 0, null, null, null));
    return this;
  }

  public World storage(String id, String type, String... content) {
    return storage(id, type, false, content);
  }

  public World storage(String id, String type, boolean shared, String... content) {
    var use = new TreeMap<String, Storage.Use>();
    var volumes = new TreeMap<String, SortedMap<String, Storage.Volume>>();
    nodes
        .keySet()
        .forEach(node -> {
          use.put(node, new Storage.Use(true, 1000 * GIB, 500 * GIB));
          volumes.put(node, new TreeMap<>());
        });
    storages.put(
        id,
        new Storage(
            id,
            type,
            set(content),
            shared,
            true,
            new TreeSet<>(),
            use,
            volumes,
            new TreeMap<>(),
            null));
    return this;
  }

  /** Restricts a storage to these nodes. */
  public World only(String id, String... on) {
    storages.computeIfPresent(id, (_, one) -> SampleStorages.only(one, on));
    return this;
  }

  /** Sets the server of a storage. */
  public World served(String id, String server) {
    storages.computeIfPresent(id, (_, one) -> SampleStorages.served(one, server));
    return this;
  }

  public World volume(String node, Storage.Volume volume) {
    String id = volume.id().substring(0, volume.id().indexOf(':'));
    Storage storage = storages.get(id);
    if (storage == null) {
      throw new IllegalArgumentException("no storage " + id);
    }
    var all = new TreeMap<>(storage.volumes());
    var held = new TreeMap<>(all.getOrDefault(node, new TreeMap<>()));
    held.put(volume.id(), volume);
    all.put(node, held);
    storages.put(id, storage.withVolumes(all));
    return this;
  }

  /**
   * @param config lines {@code key: value}; {@code key> value} for a pending change
   */
  public World vm(int vmid, String name, String node, boolean running, String... config) {
    return guest(GuestType.QEMU, vmid, name, node, running, config);
  }

  public World lxc(int vmid, String name, String node, boolean running, String... config) {
    return guest(GuestType.LXC, vmid, name, node, running, config);
  }

  private World guest(
      GuestType type, int vmid, String name, String node, boolean running, String... config) {
    guests.put(vmid, SampleGuests.observed(type, vmid, name, node, running, config));
    entry(vmid, DesiredGuest.Restart.NEVER, false);
    return this;
  }

  public World replace(int vmid, UnaryOperator<ObservedGuest> change) {
    guests.computeIfPresent(vmid, (_, guest) -> change.apply(guest));
    return this;
  }

  public World snapshots(int vmid, Snapshot... all) {
    return replace(vmid, guest -> guest.withSnapshots(Arrays.asList(all)));
  }

  public static Snapshot snapshot(String name, String description) {
    return new Snapshot(name, NOW.minusSeconds(3600), description, null, false, null);
  }

  public static Snapshot ours() {
    return snapshot(OwnSnapshot.NAME, "PIVM before a change of plan 1 (human:root)");
  }

  public World locked(int vmid, String lock) {
    return replace(vmid, one -> Guests.locked(one, lock));
  }

  World tagged(int vmid, String... tags) {
    return replace(vmid, one -> Guests.tagged(one, set(tags)));
  }

  public World renamed(int vmid, String name) {
    return replace(vmid, one -> Guests.named(one, name));
  }

  /** Makes the guest's snapshots unreadable. */
  public World unread(int vmid) {
    return replace(vmid, Guests::unread);
  }

  public World up(int vmid, long seconds) {
    return replace(vmid, one -> Guests.up(one, seconds));
  }

  /** Adds an undeclared guest whose config was not read. */
  public World stranger(int vmid, String name, String node, boolean running, long memoryMib) {
    guests.put(vmid, SampleGuests.unread(vmid, name, node, running, memoryMib));
    foreign.add(Subject.guest(GuestType.QEMU, vmid, "").on(node));
    return this;
  }

  /** Sets {@code snapshot: disks-only} for the following entries. */
  public World disksOnly() {
    backedUp = DesiredGuest.BackedUp.DISKS;
    return this;
  }

  public World entry(int vmid, DesiredGuest.Restart restart, boolean accepted) {
    return entry(vmid, new Origin.Existing(), restart, accepted, DesiredGuest.Power.UNMANAGED);
  }

  public World declare(int vmid, DesiredGuest.Power power, String... settings) {
    return entry(vmid, new Origin.Existing(), DesiredGuest.Restart.ALLOWED, false, power, settings);
  }

  /** Declares a container that is to be cloned. */
  public World declareCopy(int vmid, int source) {
    return entry(
        vmid,
        new Origin.Clone(source, false),
        DesiredGuest.Restart.NEVER,
        false,
        DesiredGuest.Power.UNMANAGED);
  }

  private World entry(
      int vmid,
      Origin origin,
      DesiredGuest.Restart restart,
      boolean accepted,
      DesiredGuest.Power power,
      String... settings) {
    ObservedGuest guest = guests.get(vmid);
    entries.put(
        vmid,
        SampleGuests.entry(vmid, guest, origin, restart, accepted, backedUp, power, settings));
    return this;
  }

  public World undeclared(int vmid) {
    entries.remove(vmid);
    return this;
  }

  public World preflight(int vmid) {
    preflights.put(vmid, preflightOf(vmid, Reading.of(List.of("nginx"))));
    return this;
  }

  public Preflight preflightOf(int vmid, Reading<List<String>> services) {
    ObservedGuest guest = guests.get(vmid);
    if (guest == null) {
      throw new IllegalArgumentException("no guest " + vmid);
    }
    return Guests.preflight(guest, now, services);
  }

  public World step(String name, Operation operation, String... after) {
    return step(name, operation, ChangeEffect.NONE, 0, after);
  }

  public World step(
      String name, Operation operation, ChangeEffect effect, long memory, String... after) {
    ObservedGuest guest = guests.get(operation.vmid());
    String node = guest == null ? nodes.firstKey() : guest.node();
    return on(node, name, operation, effect, memory, after);
  }

  public World on(
      String node,
      String name,
      Operation operation,
      ChangeEffect effect,
      long memory,
      String... after) {
    var before = new TreeSet<String>();
    for (String one : after) {
      before.add(one.contains("/") ? one : operation.vmid() + "/" + one);
    }
    steps.add(
        new Step(
            operation.vmid() + "/" + name,
            before,
            operation,
            node,
            effect,
            memory,
            new TreeSet<>()));
    return this;
  }

  public World create(int vmid, String node, long memoryMib) {
    entry(vmid, DesiredGuest.Restart.NEVER, false);
    on(
        node,
        "create",
        new Operation.Create(
            GuestType.LXC,
            vmid,
            settings("hostname=new-" + vmid, "memory=" + memoryMib, "rootfs=local:8")),
        ChangeEffect.NONE,
        0);
    return on(
        node, "start", new Operation.Start(GuestType.LXC, vmid), ChangeEffect.NONE, 0, "create");
  }

  public World configure(int vmid, String... settings) {
    GuestType type = typeOf(vmid);
    return step(
        "configure", new Operation.Configure(type, vmid, settings(settings), new TreeSet<>()));
  }

  GuestType typeOf(int vmid) {
    ObservedGuest guest = guests.get(vmid);
    return guest == null ? GuestType.LXC : guest.type();
  }

  public static SequencedMap<String, Setting> settings(String... all) {
    var settings = new TreeMap<String, Setting>();
    for (String one : all) {
      int equals = one.indexOf('=');
      settings.put(one.substring(0, equals), Setting.of(one.substring(equals + 1)));
    }
    return settings;
  }

  public static SortedSet<String> set(String... words) {
    return new TreeSet<>(Arrays.asList(words));
  }

  public Inventory inventory() {
    return new Inventory(
        Clusters.plain(
            cluster, "9.2.11", quorate, claims, new TreeMap<>(), new TreeSet<>(), forbiddenTags),
        nodes,
        guests,
        storages,
        rights,
        List.of(),
        uses,
        HostingFacts.UNREAD,
        ClusterObjects.UNREAD,
        null);
  }

  Plan plan() {
    var basis = new TreeMap<Integer, PlanBasis>();
    steps.forEach(step ->
        basis.put(
            step.vmid(), new PlanBasis(step.vmid(), "meaning" + step.vmid(), step.node(), "")));
    return new Plan("7f3c2a", changes, steps, obstacles, foreign, List.of(), coverage, basis);
  }

  public ReviewRequest request() {
    return ReviewRequest.of(
            plan(),
            inventory(),
            new DesiredState(List.copyOf(entries.values())),
            policy,
            actor,
            now)
        .withPreflights(preflights)
        .withGiven(given)
        .withApprovals(approvals)
        .withHolds(holds)
        .withWindow(window)
        .with(draft -> draft.identity = identity);
  }

  public ReviewedPlan review() {
    return Rails.review(request());
  }

  /** The messages of a safety rail about a step; may be empty. */
  public static String said(ReviewedPlan reviewed, Rail rail, @Nullable String step) {
    StringBuilder all = new StringBuilder();
    for (Verdict verdict : reviewed.verdicts()) {
      if (verdict.rail() == rail
          && (step == null ? verdict.step() == null : step.equals(verdict.step()))) {
        all.append(verdict.result().word()).append(": ").append(verdict.message()).append('\n');
      }
    }
    return all.toString().strip();
  }

  public static List<String> ids(List<Step> steps) {
    return steps.stream().map(Step::id).toList();
  }

  /** Returns a person's approvals of permanent permissions in manifests. */
  public static List<Answer> standing(List<Question> permissions) {
    return permissions.stream()
        .map(one -> Answer.standing(one, new Actor.Human("anna"), Instant.EPOCH))
        .toList();
  }
}
