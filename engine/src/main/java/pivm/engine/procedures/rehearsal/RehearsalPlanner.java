package pivm.engine.procedures.rehearsal;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.FoundBackup;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.RestorePlanner;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.VmidPolicy;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans rehearsals. The plan first removes any copies that earlier rehearsals left behind. Free of
 * side effects.
 */
public final class RehearsalPlanner {

  private record Placement(RehearsalGroup group, String node) {}

  private final DesiredState desired;
  private final Inventory seen;
  private final Map<Integer, Instant> creationTimes;
  private final RehearsalSettings settings;
  private final StartOrder order;
  private final RestorePlanner.BackupConfigReader reader;
  private final Map<Integer, RehearsalOperation.Trial> trials;
  private final List<Change> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final SortedMap<Integer, Obstacle> left = new TreeMap<>();
  private final List<String> remarks = new ArrayList<>();
  private final List<Placement> placed = new ArrayList<>();
  private final Map<Integer, @Nullable GuestConfig> savedConfigs = new HashMap<>();
  private final VmidPolicy vmidPolicy;
  private int nextCopy;

  /**
   * @param seen includes all backups and the configurations of the guests and copies
   * @param creationTimes when guests were created, by VMID, as far as that is known
   * @param trials changes to try, by VMID
   */
  public RehearsalPlanner(
      DesiredState desired,
      Inventory seen,
      Map<Integer, Instant> creationTimes,
      RehearsalSettings settings,
      Map<Integer, RehearsalOperation.Trial> trials,
      RestorePlanner.BackupConfigReader reader,
      VmidPolicy vmidPolicy) {
    this.reader = reader;
    this.vmidPolicy = vmidPolicy;
    this.trials = trials;
    this.desired = desired;
    this.seen = seen;
    this.creationTimes = creationTimes;
    this.settings = settings;
    this.order = StartOrder.of(desired);
    this.nextCopy = vmidPolicy.temporary(settings.firstVmid());
  }

  /**
   * @param vmids the guests, the most urgent first
   * @param most the number of guests to rehearse; guests that can't be rehearsed don't count
   * @param named true if the user named the guests, in which case a guest that can't be rehearsed
   *     blocks the plan
   */
  public Plan plan(List<Integer> vmids, int most, boolean named) {
    leftovers();
    List<ObservedGuest> guests = new ArrayList<>();
    for (int vmid : vmids) {
      if (guests.size() < most) {
        Obstacle problem = problem(vmid);
        if (problem == null) {
          guests.add(Objects.requireNonNull(seen.guest(vmid)));
        } else {
          left.put(vmid, problem);
        }
      }
    }
    RehearsalGroup.of(guests, order, seen, this::copy, trials).forEach(this::place);
    SortedSet<String> first = new TreeSet<>(steps.stream().map(Step::id).toList());
    placed.forEach(one -> add(one, first));
    List<Obstacle> obstacles = new ArrayList<>();
    if (named) {
      obstacles.addAll(left.values());
      left.clear();
    }
    return Planner.withoutBasis(changes, steps, obstacles, seen.unknown());
  }

  /** Returns why each guest was skipped, by VMID, except for guests that the user named. */
  public SortedMap<Integer, String> leftOut() {
    var reasons = new TreeMap<Integer, String>();
    left.forEach((vmid, why) -> reasons.put(vmid, why.message()));
    return reasons;
  }

  /** Returns remarks about guests that are tagged as copies but won't be removed. */
  public List<String> remarks() {
    return List.copyOf(remarks);
  }

  private String subject(int vmid) {
    return seen.subject(vmid, null).text();
  }

  private void leftovers() {
    for (ObservedGuest guest : seen.guests().values()) {
      if (!guest.rehearsalCopy()) {
        continue;
      }
      String reasonToKeep =
          !seen.online(guest.node())
              ? guest.node() + " is offline"
              : desired.guest(guest.vmid()) != null
                  ? "it is in a manifest"
                  : CopyMark.reasonToKeep(guest);
      if (reasonToKeep != null) {
        remarks.add(
            guest.subject()
                + " is tagged as a rehearsal copy, but is not removed, because "
                + reasonToKeep);
        continue;
      }
      var removal = new RehearsalOperation.RemoveCopy(guest.type(), guest.vmid());
      steps.add(new Step("leftover/" + guest.vmid(), List.of(), removal, guest.node()));
      changes.add(
          new Change(
              RehearsalOperation.KIND,
              removal.asSubject(),
              guest.node(),
              ChangeAction.DESTROY,
              "asked",
              List.of(),
              List.of("a copy left over from an interrupted rehearsal")));
    }
  }

  /** Returns why a guest can't be rehearsed together with its dependencies; null if it can. */
  private @Nullable Obstacle problem(int vmid) {
    Obstacle own = ownProblem(vmid);
    if (own != null) {
      return own;
    }
    for (int needed : order.needs(vmid)) {
      Obstacle problem = ownProblem(needed);
      if (problem != null) {
        return obstacle(vmid, "it needs " + subject(needed) + ", and " + problem.finding())
            .advising(problem.advice());
      }
    }
    String problem = placementProblem(vmid);
    return problem == null ? null : obstacle(vmid, problem);
  }

  private Obstacle obstacle(int vmid, String finding) {
    return new Obstacle(seen.subject(vmid, null), finding);
  }

  private @Nullable String placementProblem(int vmid) {
    RehearsalGroup group =
        RehearsalGroup.of(
                List.of(Objects.requireNonNull(seen.guest(vmid))), order, seen, this::copy, trials)
            .getFirst();
    List<String> nodes = nodes(group);
    if (nodes.isEmpty()) {
      if (upgrades(group)) {
        return "its upgrades can only be tested on its own node, but that node can't read all the required backups";
      }
      return "no single node can read the latest backups of this guest and the guests it depends on; back them all up to shared storage";
    }
    return nodes.stream().anyMatch(node -> unfit(group, node) == null)
        ? null
        : unfit(group, nodes.getFirst());
  }

  private @Nullable Obstacle ownProblem(int vmid) {
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null || guest.template() || guest.rehearsalCopy()) {
      return obstacle(
          vmid, guest == null ? "it doesn't exist" : "it is a template or a rehearsal copy");
    }
    List<String> unread = backup(guest) == null ? unreadStorages(guest) : List.of();
    if (!unread.isEmpty()) {
      return obstacle(
          vmid,
          "it is unknown whether it has a backup, because "
              + SpelledNumbers.list(unread)
              + " couldn't be read");
    }
    FoundBackup found = backup(guest);
    if (found == null) {
      return obstacle(vmid, "no backup of it was found")
          .advising(Advice.command("create one", "pivm guest backup " + vmid));
    }
    if (guest.config() == null) {
      return obstacle(vmid, "its configuration can't be read");
    }
    // If the backup can't be read, the rehearsal goes ahead and records that as a failure.
    GuestConfig saved = saved(guest);
    String former = saved == null ? null : CopyRun.ofFormerGuest(saved, guest);
    if (former != null) {
      return obstacle(vmid, former)
          .advising(Advice.command("create a new backup", "pivm guest backup " + vmid));
    }
    String problem =
        saved == null || seen.rights().everything()
            ? null
            : new GuestCopy(saved, settings.storage()).strippedByRoot().notPermitted(seen.rights());
    return problem == null ? null : obstacle(vmid, problem);
  }

  /** A copy gets the disks and memory in the backup, which the guest may no longer have. */
  private GuestCopy copy(ObservedGuest guest) {
    GuestConfig config =
        Objects.requireNonNullElse(saved(guest), Objects.requireNonNull(guest.config()));
    return new GuestCopy(EmptyMounts.shrink(config), settings.storage()).strippedByRoot();
  }

  /** Returns the configuration in a guest's latest backup; null if it can't be read. */
  private @Nullable GuestConfig saved(ObservedGuest guest) {
    if (!savedConfigs.containsKey(guest.vmid())) {
      FoundBackup found = Objects.requireNonNull(backup(guest));
      savedConfigs.put(guest.vmid(), reader.in(found.volume().id(), guest.type(), found.node()));
    }
    return savedConfigs.get(guest.vmid());
  }

  /** Returns the storages that could hold a guest's backups, but whose content is unknown. */
  private List<String> unreadStorages(ObservedGuest guest) {
    List<String> unread = new ArrayList<>();
    for (Storage storage : seen.storages().values()) {
      List<String> nodes =
          seen.nodes().keySet().stream()
              .filter(node -> storage.content().contains("backup") && storage.onNode(node))
              .filter(node -> seen.online(node) || node.equals(guest.node()))
              .filter(node -> !storage.volumes().containsKey(node))
              .toList();
      if (!storage.shared()) {
        nodes.forEach(node -> unread.add("storage " + storage.id() + " on " + node));
      } else if (!nodes.isEmpty() && storage.volumes().isEmpty()) {
        unread.add("storage " + storage.id());
      }
    }
    return unread;
  }

  private @Nullable FoundBackup backup(ObservedGuest guest) {
    FoundBackup found =
        FoundBackup.of(guest.vmid(), guest.type(), RestoreOptions.LATEST, null, seen);
    return found == null
            || found.at().isBefore(creationTimes.getOrDefault(guest.vmid(), Instant.MIN))
        ? null
        : found;
  }

  /** Returns the nodes that can read a group's backups, starting with the least busy node. */
  private List<String> nodes(RehearsalGroup group) {
    List<FoundBackup> backups =
        group.all().stream().map(guest -> Objects.requireNonNull(backup(guest))).toList();
    String home = group.guests().getFirst().node();
    // A VM may depend on its node's processor, ISO images and snippets.
    boolean vm = group.guests().getFirst().type() == GuestType.QEMU;
    return seen.nodes().keySet().stream()
        .filter(node -> !upgrades(group) || node.equals(home))
        .filter(node ->
            backups.stream().allMatch(one -> one.preferring(node, seen).node().equals(node)))
        .sorted(
            Comparator.<String, Boolean>comparing(node -> vm && !node.equals(home))
                .thenComparingInt(node -> on(node).stream().mapToInt(one -> one.all().size()).sum())
                .thenComparing(node -> !node.equals(home)))
        .toList();
  }

  /** The copy downloads packages via the original's network, so the original must be running. */
  private static boolean upgrades(RehearsalGroup group) {
    return group.trial() != null && group.trial().upgrade();
  }

  /** Returns the id of the step that rehearses the group beginning with the given guest. */
  public static String step(int vmid) {
    return "rehearse/" + vmid;
  }

  private List<RehearsalGroup> on(String node) {
    return placed.stream().filter(one -> one.node().equals(node)).map(Placement::group).toList();
  }

  private @Nullable String unfit(RehearsalGroup group, String node) {
    if (seen.cluster().isOutOfService(node)) {
      return node + " is out of service";
    }
    return group.all().stream()
        .flatMap(guest ->
            Stream.of(
                group.copy(guest).problem(node, seen),
                group.copy(guest).withoutCards().notStartable(node, seen)))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseGet(() -> settings.room().shortage(seen, node, group.memory(), group.space(seen)));
  }

  /** If possible, merges the group into an existing group that restores the same dependencies. */
  private void place(RehearsalGroup group) {
    List<String> nodes = nodes(group).stream().filter(node -> unfit(group, node) == null).toList();
    for (int i = 0; i < placed.size(); i++) {
      RehearsalGroup both = placed.get(i).group().with(group);
      if (both != null && nodes.contains(placed.get(i).node())) {
        placed.set(i, new Placement(both, placed.get(i).node()));
        return;
      }
    }
    placed.add(new Placement(group, nodes.getFirst()));
  }

  private void add(Placement one, SortedSet<String> first) {
    RehearsalGroup group = one.group();
    List<RehearsalOperation.Member> members = new ArrayList<>();
    group.needed().forEach(guest -> members.add(member(guest, true, null)));
    group.guests().forEach(guest -> members.add(member(guest, false, group.trial())));
    var rehearsal = new RehearsalOperation.Rehearse(members, settings.storage());
    // A rehearsal only waits for copies on its own node to be removed. Removals on other nodes free
    // no memory for it, and a failed removal must not block all rehearsals.
    var after = new TreeSet<>(first);
    after.retainAll(
        steps.stream().filter(step -> step.node().equals(one.node())).map(Step::id).toList());
    steps.add(
        new Step(step(group.guests().getFirst().vmid()), after, rehearsal, one.node())
            .withLanes(lanes(one)));
    List<FieldChange> fields = new ArrayList<>();
    if (group.trial() != null) {
      fields.add(field("trying", SpelledNumbers.list(group.trial().parts())));
    }
    if (!group.needed().isEmpty()) {
      fields.add(
          field("with", SpelledNumbers.list(group.needed().stream().map(this::name).toList())));
    }
    fields.add(field("memory", Long.toString(group.memory() >> 20)));
    group.disks().forEach((id, bytes) -> fields.add(field(id, SpelledNumbers.size(bytes))));
    changes.add(
        new Change(
            RehearsalOperation.KIND,
            rehearsal.asSubject(),
            one.node(),
            ChangeAction.CREATE,
            "asked",
            fields,
            group.all().stream()
                .filter(guest -> saved(guest) == null)
                .map(guest -> "the backup of " + name(guest) + " couldn't be read")
                .toList()));
  }

  private static FieldChange field(String path, String value) {
    return new FieldChange(path, null, value);
  }

  private RehearsalOperation.Member member(
      ObservedGuest guest, boolean needed, RehearsalOperation.@Nullable Trial trial) {
    while (seen.guest(nextCopy) != null
        || desired.guest(nextCopy) != null
        || seen.cluster().claims().containsKey(nextCopy)
        || !vmidPolicy.accepts(nextCopy)) {
      nextCopy++;
    }
    DesiredGuest entry = desired.guest(guest.vmid());
    return new RehearsalOperation.Member(
        guest.type(),
        guest.vmid(),
        name(guest),
        nextCopy++,
        Objects.requireNonNull(backup(guest)).volume().id(),
        entry == null ? null : entry.health(),
        needed,
        trial);
  }

  private String name(ObservedGuest guest) {
    boolean shared =
        seen.guests().values().stream()
            .anyMatch(other ->
                other.vmid() != guest.vmid()
                    && !other.rehearsalCopy()
                    && other.name().equals(guest.name()));
    return guest.name().isEmpty() || shared ? Integer.toString(guest.vmid()) : guest.name();
  }

  /**
   * Limits the number of parallel groups so that there is enough room even if the largest groups
   * run at the same time.
   */
  private SortedSet<String> lanes(Placement one) {
    String node = one.node();
    var lanes = new TreeSet<String>();
    lanes.add(
        "copies on "
            + node
            + "#"
            + fitting(on(node), RehearsalGroup::memory, settings.room().memory(seen, node)));
    for (String id : one.group().disks().keySet()) {
      boolean shared = Objects.requireNonNull(seen.storage(id)).shared();
      List<RehearsalGroup> rivals =
          shared ? placed.stream().map(Placement::group).toList() : on(node);
      lanes.add(
          "copies in "
              + id
              + (shared ? "" : " of " + node)
              + "#"
              + fitting(
                  rivals,
                  group -> group.disks().getOrDefault(id, 0L),
                  settings.room().space(seen, node, id)));
    }
    return lanes;
  }

  private static int fitting(
      List<RehearsalGroup> groups, ToLongFunction<RehearsalGroup> takes, long room) {
    long[] sizes = groups.stream().mapToLong(takes).sorted().toArray();
    int count = 0;
    for (long sum = 0;
        count < sizes.length && sum + sizes[sizes.length - 1 - count] <= room;
        count++) {
      sum += sizes[sizes.length - 1 - count];
    }
    return Math.max(1, count);
  }
}
