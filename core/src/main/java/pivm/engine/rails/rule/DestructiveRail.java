package pivm.engine.rails.rule;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.backup.BackupFirst;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.rails.restore.SafetyBackup;
import pivm.engine.rails.review.Rails;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/**
 * Rail 3: destructive steps need approval. {@link Rails} asks for any approvals that are still
 * missing.
 */
public final class DestructiveRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    Verdict shared = step.onGuest() ? SharedVolumes.obstacle(step, before) : null;
    if (shared != null) {
      return List.of(shared);
    }
    if (step.isCommand()
        && before.request().actor() instanceof Actor.Commit commit
        && !commit.id().isEmpty()) {
      return List.of(before.blocked(Rail.DESTRUCTIVE, step, "takes no command from a commit"));
    }
    List<DestructiveAction> actions = DestructiveActions.of(step, before);
    boolean byAssistant = before.request().actor() instanceof Actor.Assistant;
    if (actions.stream().allMatch(one -> one.kind().ofAssistants() && !byAssistant)) {
      return List.of();
    }
    ProjectedGuest guest = before.guest(step.vmid());
    if (step.operation().destroysGuest() && guest != null && guest.ours()) {
      return List.of(permitted(step, guest.subject() + " only exists during this run"));
    }
    if (guest != null && !guest.protection() && EmptiedKeeper.isDestroyedBy(step, before)) {
      return List.of(
          permitted(step, guest.subject() + " is temporary, and holds no data disk by then"));
    }
    if (guest != null && guest.ours() && makesTemplate(step, before)) {
      return List.of(permitted(step, guest.subject() + " is created as a template"));
    }
    Verdict obstacle = obstacle(step, actions, before);
    if (obstacle != null) {
      return List.of(obstacle);
    }
    if (step.effect() == ChangeEffect.PAUSE && WindowRail.putOff(step, before.request())) {
      return List.of(
          Rail.DESTRUCTIVE.allows(
              step,
              words(actions) + " " + before.subject(step) + "; approved without the restart"));
    }
    Question permission = standingPermission(step, actions, before);
    // Handing over a secret interrupts nothing.
    boolean disrupts =
        step.onGuest()
            && !step.isCommand()
            && actions.stream().anyMatch(one -> one.kind() != DestructiveAction.Kind.REVEAL_SECRET);
    List<String> unchecked = disrupts ? unchecked(step, before, permission != null) : List.of();
    List<String> affected = disrupts ? affected(step, before) : List.of();
    List<String> backup = backup(step, before.request());
    List<String> all = Stream.of(unchecked, affected, backup).flatMap(List::stream).toList();
    String description =
        words(actions)
            + " "
            + before.subject(step)
            + (all.isEmpty() ? "" : " (" + String.join("; ", all) + ")");
    if (permission != null && before.request().counts(permission)) {
      Verdict permitted = permitted(step, description + "; " + permission.question());
      String forced = DestructiveActions.forced(step.operation(), before);
      // No question mentions it.
      return forced.isEmpty()
          ? List.of(permitted)
          : List.of(
              permitted,
              Rail.PLAN.warns(step, before.subject(step), "is asked to shut down" + forced));
    }
    List<String> remarks = new ArrayList<>();
    if (actions.size() > 1 || !actions.getFirst().obvious()) {
      remarks.add(words(actions));
    }
    remarks.addAll(affected);
    if (permission != null) {
      remarks.add(permission.question() + Question.ONLY_BY_PERSON);
      description += "; " + remarks.getLast();
    }
    Verdict asks = Rail.DESTRUCTIVE.asks(step, description);
    List<String> checks = Stream.concat(unchecked.stream(), backup.stream()).toList();
    return List.of(
        step.onGuest() ? asks.with(new VerdictDetail.Disruption(remarks, checks)) : asks);
  }

  private static Verdict permitted(Step step, String message) {
    return Rail.DESTRUCTIVE.allows(step, message).with(new VerdictDetail.Permitted());
  }

  /** Returns the manifest's permanent permission that covers a step; null if there is none. */
  public static @Nullable Question standingPermission(Step step, ProjectedCluster before) {
    return standingPermission(step, DestructiveActions.of(step, before), before);
  }

  public static String words(List<DestructiveAction> actions) {
    return actions.stream().map(DestructiveAction::words).collect(Collectors.joining(" and "));
  }

  private static @Nullable Verdict obstacle(
      Step step, List<DestructiveAction> actions, ProjectedCluster before) {
    ProjectedGuest guest = before.guest(step.vmid());
    boolean destroys = step.operation().destroysGuest();
    boolean removes =
        destroys
            || actions.stream().anyMatch(one -> one.kind() == DestructiveAction.Kind.DELETE_VOLUME);
    if (removes && guest != null && guest.protection()) {
      return Rail.DESTRUCTIVE
          .blocks(step, guest.subject(), "is protected (protection: 1)")
          .advising("set \"protection\": 0 and apply that first");
    }
    if (destroys) {
      SortedSet<Integer> clones = Dependencies.of(before.inventory()).linkedClones(step.vmid());
      clones.removeIf(vmid -> before.guest(vmid) == null);
      if (!clones.isEmpty()) {
        return before
            .blocked(
                Rail.DESTRUCTIVE,
                step,
                "is the base of the linked clone"
                    + (clones.size() == 1 ? " " : "s ")
                    + SpelledNumbers.list(clones, before.request()::subject))
            .advising("destroy the clones first, or turn their disks into full copies");
      }
      if (before.request().policy().requireBackupBeforeDestroy()
          && backupAge(step.vmid(), before.request()) == null) {
        return before
            .blocked(
                Rail.DESTRUCTIVE,
                step,
                "has no backup newer than "
                    + SpelledTime.age(before.request().policy().recentBackup())
                    + ", but rails.requireBackupBeforeDestroy requires one")
            .advising("back it up first");
      }
    }
    return null;
  }

  /** Returns the permanent permission in the manifest; null if there is none. */
  private static @Nullable Question standingPermission(
      Step step, List<DestructiveAction> actions, ProjectedCluster before) {
    String words = actions.isEmpty() ? null : words(step, actions, before);
    if (words == null) {
      return null;
    }
    DesiredGuest entry = before.request().entry(step.vmid());
    return entry == null || step.operation() instanceof Work
        ? Question.standing(before.subject(step), words, step)
        : Question.standing(before.subject(step), words, Hold.entry(entry));
  }

  private static @Nullable String words(
      Step step, List<DestructiveAction> actions, ProjectedCluster before) {
    if (!actions.stream().allMatch(one -> one.kind().isCoveredByRestartAllowed())
        || (step.onGuest() && !known(step, before))) {
      return null;
    }
    if (step.operation() instanceof Work work) {
      return work.permission();
    }
    DesiredGuest entry = before.request().entry(step.vmid());
    if (entry == null) {
      return null;
    }
    return switch (entry.restart()) {
      case NEVER -> null;
      case ALLOWED -> ManifestPermission.RESTART;
      // The maintenance window is checked by a separate rail.
      case WINDOW -> ManifestPermission.RESTART_IN_WINDOW;
    };
  }

  /**
   * True if the guest had its pre-flight check, or is new. An entry's {@code restart} also counts
   * if the guest's services can't be read, which is the rule for containers without a shell on
   * their node and for VMs without an agent.
   */
  private static boolean known(Step step, ProjectedCluster before) {
    if (before.inventory().guest(step.vmid()) == null) {
      return true;
    }
    Preflight preflight = before.request().preflights().get(step.vmid());
    return preflight != null
        && (preflight.complete()
            || !(step.operation() instanceof Work)
            || step.operation() instanceof ContainerImageOperation);
  }

  /** Reports a pre-flight check that is missing or incomplete. */
  private static List<String> unchecked(Step step, ProjectedCluster before, boolean allowed) {
    Preflight preflight = before.request().preflights().get(step.vmid());
    if (preflight == null) {
      return List.of("no pre-flight check was run, so this needs a person's approval");
    }
    return preflight.services() instanceof Reading.Unreadable(String reason, _)
            && !preflight.complete()
        ? List.of(allowed ? reason : reason + ", so this needs a person's approval")
        : List.of();
  }

  /** Names other guests that may depend on this one, and a missing way back. */
  private static List<String> affected(Step step, ProjectedCluster before) {
    List<String> remarks = new ArrayList<>();
    List<String> unread = SharedVolumes.unread(step, before);
    if (!unread.isEmpty()) {
      remarks.add("PIVM can't tell whether its volumes are used by " + SpelledNumbers.list(unread));
    }
    if (step.operation().destroysGuest()) {
      remarks.addAll(declaredClones(step.vmid(), before));
      remarks.addAll(noWayBack(step.vmid(), before.request()));
    }
    return remarks;
  }

  /** The backup that comes with an approval is offered with the same warning. */
  private static List<String> noWayBack(int vmid, ReviewRequest request) {
    ObservedGuest guest = request.inventory().guest(vmid);
    boolean backedUp =
        !BackupFirst.isDue(vmid, request)
            && request
                .plan()
                .stepsOf(vmid)
                .anyMatch(one -> one.operation() instanceof Operation.Backup);
    String problem =
        guest == null || !backedUp
            ? null
            : SafetyBackup.problem(guest, request.inventory().rights());
    return problem == null
        ? List.of()
        : List.of(
            "you would have no way back, because you can't restore its safety backup: " + problem);
  }

  /** Reports the latest backup of a guest that is about to be destroyed. */
  private static List<String> backup(Step step, ReviewRequest request) {
    if (!step.operation().destroysGuest()) {
      return List.of();
    }
    Duration age = backupAge(step.vmid(), request);
    return List.of(
        age == null
            ? "no backup newer than "
                + SpelledTime.age(request.policy().recentBackup())
                + " was found"
            : "the last backup is " + SpelledTime.age(age) + " old");
  }

  /** Returns the guests that are declared as clones of this guest but don't exist yet. */
  private static List<String> declaredClones(int vmid, ProjectedCluster before) {
    return before.request().desired().guests().stream()
        .filter(guest ->
            guest.origin() instanceof Origin.Clone clone
                && clone.source() == vmid
                && before.guest(guest.vmid()) == null)
        .map(guest -> guest.subject() + " is declared as a clone of this guest")
        .toList();
  }

  /** Returns the age of the latest backup; null if there is no recent one. */
  private static @Nullable Duration backupAge(int vmid, ReviewRequest request) {
    Preflight preflight = request.preflights().get(vmid);
    Stream<Instant> read =
        preflight != null && preflight.backup() instanceof Reading.Known(var backups)
            ? backups.stream().map(Preflight.Backup::taken)
            : Stream.of();
    Stream<Instant> seen =
        KnownBackups.of(vmid, request.inventory())
            .filter(Storage.Volume::usableBackup)
            .map(volume -> Instant.ofEpochSecond(volume.created()));
    return Stream.concat(read, seen)
        .map(taken -> Duration.between(taken, request.now()))
        .min(Comparator.naturalOrder())
        .filter(age -> age.compareTo(request.policy().recentBackup()) <= 0)
        .orElse(null);
  }

  /** True for the conversion, and for what precedes it in a template that has run its setup. */
  private static boolean makesTemplate(Step step, ProjectedCluster before) {
    DesiredGuest entry = before.request().entry(step.vmid());
    return step.operation() instanceof Operation.ConvertToTemplate
        || step.operation() instanceof SetupSeal
        || (step.operation() instanceof Operation.Shutdown
            && entry != null
            && entry.power() == DesiredGuest.Power.TEMPLATE);
  }
}
