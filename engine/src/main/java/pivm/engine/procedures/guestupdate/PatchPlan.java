package pivm.engine.procedures.guestupdate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.AppUpdate;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.guestupdate.ContainerProbe.ProbeResult;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestRelations;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Plans a patching run. Free of side effects. */
final class PatchPlan {
  private static final String RECENTLY_PATCHED =
      "it was already patched within the last three hours";
  private static final long SECONDS_AT_LEAST = 10;
  private static final long SECONDS_A_PACKAGE = 2;

  private final ContainerUpdates manifest;
  private final PatchScope scope;
  private final Inventory inventory;
  private final SortedMap<Integer, ProbeResult> found;
  private final SortedMap<Integer, Long> took;

  /** The groups whose members take turns. */
  private final GuestGroups groups;

  /** All groups. The other members wait for the first, so a bad update leaves them running. */
  private final GuestGroups similar;

  private final StartOrder order;
  private final DesiredState entries;
  private final boolean ofCommit;
  private final List<Change> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();
  private final SortedMap<Integer, PlanBasis> basis = new TreeMap<>();
  private final SortedMap<Integer, String> left = new TreeMap<>();
  private final List<UnreadPart> unseen = new ArrayList<>();

  /** The last step of each guest planned so far, in order. */
  private final SequencedMap<Integer, String> ends = new LinkedHashMap<>();

  /**
   * The plan of a run.
   *
   * @param left the skipped guests, as a map from VMID to reason
   */
  record Result(Plan plan, SortedMap<Integer, String> left) {}

  /**
   * @param found the results of the queries
   * @param took duration of each guest's last upgrade in seconds, if known
   * @param ofCommit true if the entries are those of a followed repository
   */
  PatchPlan(
      ContainerUpdates manifest,
      PatchScope scope,
      Inventory inventory,
      DesiredState entries,
      SortedMap<Integer, ProbeResult> found,
      SortedMap<Integer, Long> took,
      boolean ofCommit) {
    this.entries = entries;
    this.ofCommit = ofCommit;
    this.manifest = manifest;
    this.scope = scope;
    this.inventory = inventory;
    this.found = found;
    this.took = took;
    var relations = new GuestRelations(entries, manifest.groups());
    // There can be hundreds of containers; they only take turns if the manifest says so.
    this.groups = new GuestGroups(relations, inventory, guest -> guest.type() == GuestType.QEMU);
    this.similar = relations.groupsIn(inventory);
    this.order = StartOrder.of(entries);
  }

  /**
   * Creates the plan.
   *
   * @param settled guests to skip regardless of their state, as a map from VMID to reason
   */
  Result make(SortedMap<Integer, String> settled) {
    left.putAll(settled);
    obstacles.addAll(scope.misnamed(inventory));
    List<ObservedGuest> selected = scope.selectedGuests(manifest, inventory);
    List<UnreadPart> unknown = new ArrayList<>(inventory.unknown());
    if (scope.named().isEmpty()) {
      unknown.addAll(scope.unmatched(manifest, inventory));
      PatchScope.unknownExclusions(manifest, inventory).forEach(one -> blockAll(one, selected));
    }
    // Within a group, each guest comes after its dependencies.
    order
        .waves(selected.stream().map(ObservedGuest::vmid).toList())
        .forEach(
            wave -> wave.forEach(vmid -> guest(Objects.requireNonNull(inventory.guest(vmid)))));
    changes.sort(Comparator.comparing(change -> Objects.requireNonNull(change.vmid())));
    longestFirst();
    var counts = new TreeMap<ObjectKind, Integer>();
    scope.types().forEach(type -> counts.put(PatchOperation.kind(type), 0));
    selected.forEach(guest -> counts.merge(PatchOperation.kind(guest.type()), 1, Integer::sum));
    return new Result(
        Planner.assemble(changes, steps, obstacles, unknown, basis, List.of("patch " + manifest))
            .covering(new Coverage(false, counts, unseen)),
        left);
  }

  /**
   * Starts long upgrades first, so that the run doesn't end up waiting for one slow upgrade. The
   * durations of all guests in a group are added up, and an unknown duration is assumed to be long.
   */
  private void longestFirst() {
    var seconds = new HashMap<Integer, Long>();
    for (int vmid : ends.keySet()) {
      long others =
          groups.others(vmid).stream().filter(ends::containsKey).mapToLong(this::seconds).sum();
      seconds.put(vmid, seconds(vmid) + others);
    }
    steps.sort(Comparator.comparingLong(step -> -seconds.getOrDefault(step.vmid(), 0L)));
  }

  /** The duration of a first upgrade is estimated from the number of packages to upgrade. */
  private long seconds(int vmid) {
    Long before = took.get(vmid);
    if (before != null) {
      return before;
    }
    return found.get(vmid) instanceof ProbeResult.Running running && running.newer() > 0
        ? SECONDS_AT_LEAST + SECONDS_A_PACKAGE * running.newer()
        : Integer.MAX_VALUE;
  }

  /** An unknown name in the exclusions blocks the whole run, since it could mean any guest. */
  private void blockAll(GuestSelector excluded, List<ObservedGuest> selected) {
    String why = "the manifest excludes " + excluded.word() + ", and no guest has that name";
    obstacles.add(
        new Obstacle(
            Subject.plain("exclude " + excluded.word()),
            "no guest has that name, so it is unclear which guest to exclude; correct or remove the name"));
    selected.forEach(guest -> left.putIfAbsent(guest.vmid(), why));
  }

  private void guest(ObservedGuest guest) {
    int vmid = guest.vmid();
    if (left.containsKey(vmid)) {
      return;
    }
    boolean done = scope.earlier().getOrDefault(vmid, false);
    String reason = done ? null : leftOut(guest);
    if (done) {
      patchedAlready(guest, null);
    } else if (reason != null) {
      left.put(vmid, reason);
    } else if (scope.stage() == PatchScope.Stage.AFTER_NODES) {
      left.put(
          vmid,
          "it wasn't patched before the nodes were updated; to patch it now: " + again(guest));
    } else if (scope.spare()
        && found.get(vmid) instanceof ProbeResult.Running running
        && running.recentUpgrade() != null) {
      patchedAlready(guest, RECENTLY_PATCHED);
    } else {
      upgrade(guest);
    }
  }

  private static String again(ObservedGuest guest) {
    return "pivm update " + PatchOperation.kind(guest.type()).word() + " " + guest.vmid();
  }

  private void upgrade(ObservedGuest guest) {
    int vmid = guest.vmid();
    boolean starts = guest.power() == PowerState.STOPPED;
    ProbeResult.Running running =
        found.get(vmid) instanceof ProbeResult.Running known ? known : null;
    AppUpdate app = app(vmid);
    ChangeEffect effect = starts ? ChangeEffect.NONE : ChangeEffect.LIVE;
    add(
        new Step(
                vmid + "/upgrade",
                turn(guest),
                PatchOperation.upgrade(
                    guest.type(),
                    vmid,
                    running == null ? "" : running.manager(),
                    starts,
                    terms(manifest.rollback(), app)),
                guest.node())
            .withEffect(effect)
            .withMemory(starts ? guest.maxMemory() : 0)
            .withLanes(PatchLanes.of(guest, inventory, manifest.parallelPerStorage())));
    if (!starts && manifest.reboot()) {
      restart(guest, terms(manifest.rollback(), null), new TreeSet<>(List.of(vmid + "/upgrade")));
    }
    List<String> notes = new ArrayList<>();
    if (!groups.others(vmid).isEmpty()) {
      notes.add(
          "its group is updated one guest at a time; after a failure, the rest of the group is"
              + " skipped");
    } else if (!similar.first(vmid, ends.sequencedKeySet()).isEmpty()) {
      notes.add(
          "the first guest of its group is updated alone; if that fails, the rest is skipped");
    }
    String system =
        running == null
            ? "its operating system will be detected once it has started"
            : running.name() + ", by " + running.manager();
    boolean mayRestart = !starts && (manifest.reboot() || manifest.rollback());
    List<FieldChange> fields = new ArrayList<>();
    List<String> prominent = new ArrayList<>();
    fields.add(FieldChange.ofUpgrade(mayRestart ? ChangeEffect.RESTART : effect, system));
    if (app != null) {
      fields.add(FieldChange.ofAppUpdate(effect, app.text()));
      prominent.add("as root, after the packages: `" + app.text() + "`");
    }
    prominent.addAll(powerNotes(guest, starts));
    change(guest, fields, prominent, notes);
  }

  private @Nullable AppUpdate app(int vmid) {
    DesiredGuest entry = entries.guest(vmid);
    String text = entry == null ? null : entry.update();
    return text == null ? null : new AppUpdate(text, ofCommit);
  }

  /** Says how an upgrade may start or stop its guest. */
  private List<String> powerNotes(ObservedGuest guest, boolean starts) {
    List<String> notes = new ArrayList<>();
    if (starts) {
      notes.add("it is stopped; it will be started for the update and shut down again afterwards");
    } else if (manifest.reboot()) {
      notes.add("a restart follows if the new packages need one (reboot: if-required)");
    }
    if (starts || manifest.reboot()) {
      notes.addAll(pendingNotes(guest));
    }
    if (manifest.rollback()) {
      notes.add("a failed update is rolled back, which stops the guest for a moment");
    }
    return notes;
  }

  private static List<String> pendingNotes(ObservedGuest guest) {
    GuestConfig config = guest.config();
    List<String> changes =
        config == null
            ? List.of()
            : PendingChange.of(config).stream()
                .flatMap(one -> one.fields(ChangeEffect.RESTART).stream())
                .map(FieldChange::text)
                .toList();
    return changes.isEmpty()
        ? List.of()
        : List.of(
            "its next start applies what is pending in Proxmox: " + String.join(", ", changes));
  }

  /** Returns the final steps of the guests that precede this one in its groups. */
  private SortedSet<String> turn(ObservedGuest guest) {
    var after = new TreeSet<String>();
    SortedSet<Integer> before = groups.before(guest.vmid(), ends.sequencedKeySet());
    before.addAll(similar.first(guest.vmid(), ends.sequencedKeySet()));
    before.forEach(one -> after.add(Objects.requireNonNull(ends.get(one))));
    return after;
  }

  private void add(Step step) {
    steps.add(step);
    ends.put(step.vmid(), step.id());
  }

  private PatchOperation.Terms terms(boolean rollback, @Nullable AppUpdate app) {
    return new PatchOperation.Terms(
        manifest.healthCheck(),
        rollback,
        manifest.unprotectedAccepted(),
        manifest.lockWait(),
        manifest.timeout(),
        app);
  }

  private void restart(ObservedGuest guest, PatchOperation.Terms terms, SortedSet<String> after) {
    Step step =
        new Step(
                guest.vmid() + "/reboot-if-required",
                after,
                PatchOperation.restart(guest.type(), guest.vmid(), terms),
                guest.node())
            .withEffect(ChangeEffect.RESTART);
    add(waitsForNodes(guest) ? step.inStage(ContainerPatching.LAST_RESTARTS) : step);
  }

  /**
   * A container restarts when it moves off its node, which makes a separate restart unnecessary.
   * PIVM doesn't wait for the migration if it needs the restart's result to decide on a rollback or
   * to continue with the next guest in a group.
   */
  private boolean waitsForNodes(ObservedGuest guest) {
    return scope.stage() != PatchScope.Stage.ALONE
        && guest.type() == GuestType.LXC
        && !manifest.rollback()
        && groups.others(guest.vmid()).isEmpty()
        && !isFirstOfAGroup(guest.vmid());
  }

  private boolean isFirstOfAGroup(int vmid) {
    var planned = new LinkedHashSet<>(ends.sequencedKeySet());
    planned.add(vmid);
    return similar.first(vmid, planned).contains(vmid);
  }

  /**
   * Plans a restart, if one is needed, for a guest that an earlier run has already upgraded.
   *
   * @param reason null if the earlier run is part of the same update and so reports the guest
   */
  private void patchedAlready(ObservedGuest guest, @Nullable String reason) {
    String due =
        found.get(guest.vmid()) instanceof ProbeResult.Running running ? running.restart() : null;
    if (due != null && !due.isEmpty() && manifest.reboot()) {
      // This run has not taken a snapshot to roll back to.
      restart(guest, terms(false, null), turn(guest));
      change(
          guest,
          List.of(
              new FieldChange(
                  "running since", "before its upgrade", "after it", ChangeEffect.RESTART, due)),
          pendingNotes(guest),
          List.of("it is already patched, but hasn't been restarted since"));
    } else if (reason != null) {
      left.put(
          guest.vmid(),
          due == null || due.isEmpty()
              ? reason
              : reason
                  + "; it still needs a restart ("
                  + due
                  + "), which you have to do yourself (reboot: never)");
    }
  }

  private void change(
      ObservedGuest guest, List<FieldChange> fields, List<String> prominent, List<String> notes) {
    basis.put(guest.vmid(), GuestBasis.of(guest.vmid(), guest));
    changes.add(
        new Change(
            PatchOperation.kind(guest.type()),
            guest.asSubject(),
            guest.node(),
            ChangeAction.CHANGE,
            "asked",
            fields,
            Stream.concat(prominent.stream(), notes.stream()).toList(),
            prominent.stream()
                .map(note -> MarkedNote.of(note, MarkedNote.Mark.PROMINENT))
                .toList()));
  }

  private @Nullable String leftOut(ObservedGuest guest) {
    if (GuestChoice.any(manifest.exclude(), guest)) {
      return "the manifest excludes it";
    }
    if (guest.template()) {
      return "it is a template";
    }
    if (hasFailed(guest.vmid())) {
      return "its update failed; to retry: " + again(guest);
    }
    for (int other : new TreeSet<>(scope.earlier().keySet())) {
      if (hasFailed(other) && similar.together(guest.vmid(), other)) {
        return "the update of " + other + " in the same group failed";
      }
    }
    var eligibility = new PatchEligibility(manifest, inventory, found);
    if (eligibility.isWindows(guest)) {
      return PatchEligibility.WINDOWS;
    }
    String reason = eligibility.obstacle(guest, app(guest.vmid()) != null);
    if (reason != null && eligibility.isUnknown(guest)) {
      unseen.add(new UnreadPart(guest.asSubject(), reason));
    }
    return reason;
  }

  private boolean hasFailed(int vmid) {
    return !scope.earlier().getOrDefault(vmid, true);
  }
}
