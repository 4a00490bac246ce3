package pivm.engine.rails.rule;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.backup.BackupStart;
import pivm.proxmox.GuestType;

/**
 * Blocks a step that would fail for lack of a file, bridge or device, before its guest is stopped,
 * destroyed or created for it.
 */
public final class StartRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<Verdict> refused = before.request().background().refusedValues();
    return refused.isEmpty()
        ? byInventory(step, before)
        : Stream.concat(
                refused.stream().filter(one -> step.id().equals(one.step())),
                byInventory(step, before).stream())
            .toList();
  }

  private static List<Verdict> byInventory(Step step, ProjectedCluster before) {
    return switch (step.operation()) {
      case Operation.Create create when !create.restores() ->
          attaching(step, create.type(), create.parameters(), before);
      case Operation.Create _ when step.restoresLive() -> starting(step, before);
      case Operation.Configure change -> attaching(step, change.type(), change.set(), before);
      case Operation.Backup _ -> backingUp(step, before);
      case Operation.RegenerateCloudInit _ -> writingCloudInit(step, before);
      default -> starting(step, before);
    };
  }

  /** Proxmox looks for a file as soon as it is attached, except for those of cloud-init. */
  private static List<Verdict> attaching(
      Step step, GuestType type, Map<String, Setting> settings, ProjectedCluster before) {
    return Stream.concat(
            files(step, type, settings, before).stream(), paths(step, type, settings, before))
        .toList();
  }

  /**
   * Proxmox refuses a missing path too, except for a folder that is only mounted at the next start.
   * A running container doesn't get that either, since any restart would then leave it off.
   */
  private static Stream<Verdict> paths(
      Step step, GuestType type, Map<String, Setting> settings, ProjectedCluster before) {
    if (before.inventory().hosting().paths().found().isEmpty()) {
      return Stream.of();
    }
    ObservedGuest guest = before.predicted(step.vmid());
    boolean changes = step.operation() instanceof Operation.Configure;
    var check = new PathCheck(before.inventory(), before.node(step));
    return StartNeeds.of(type, Setting.values(settings)).items().stream()
        .filter(item -> check.fault(item) != null && !item.key().matches("(serial|parallel)\\d+"))
        .filter(item -> !changes || guest == null || !PathCheck.isFolder(item) || guest.running())
        .map(item -> lacking(item, check, step, before).advising(check.remedy(item)));
  }

  private static Verdict lacking(
      StartNeeds.Item item, PathCheck check, Step step, ProjectedCluster before) {
    return before.blocked(
        Rail.PLAN, step, "can't get its " + item.key() + ": " + check.fault(item));
  }

  private static List<Verdict> files(
      Step step, GuestType type, Map<String, Setting> settings, ProjectedCluster before) {
    var values = new TreeMap<>(Setting.values(settings));
    values
        .entrySet()
        .removeIf(one -> !one.getKey().equals("hookscript") && !one.getValue().contains(":iso/"));
    if (values.isEmpty()) {
      return List.of();
    }
    return StartCheck.arriving(
            before.outcome(), null, StartNeeds.of(type, values), before.node(step))
        .with(StartCheck.Answer.NO)
        .stream()
        .filter(one ->
            one.cause() == GuestOutcome.Cause.ISO || one.cause() == GuestOutcome.Cause.SNIPPET)
        .map(one ->
            before
                .blocked(Rail.PLAN, step, "can't get its " + one.key() + ": " + one.reason())
                .advising("put the file there, or name another one"))
        .toList();
  }

  /** Proxmox reads the files in {@code cicustom} whenever it writes the drive. */
  private static List<Verdict> writingCloudInit(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    if (guest == null) {
      return List.of();
    }
    // The plan itself may provide the file.
    return StartCheck.on(before.outcome(), guest, guest.node()).with(StartCheck.Answer.NO).stream()
        .filter(one -> one.key().equals(FileRole.CLOUD_INIT_KEY) && !one.concernsOnlyStart())
        .map(one ->
            before
                .blocked(Rail.PLAN, step, "can't get a new cloud-init drive: " + one.reason())
                .advising(one.remedy()))
        .toList();
  }

  private static List<Verdict> backingUp(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.predicted(step.vmid());
    if (guest == null) {
      return List.of();
    }
    StartCheck.Finding obstacle = BackupStart.obstacle(guest, before.inventory());
    if (obstacle != null) {
      return List.of(
          before
              .blocked(Rail.PLAN, step, refusal(step) + obstacle.reason())
              .advising(obstacle.remedy()));
    }
    StartCheck.Finding doubt = BackupStart.missingBridge(guest, before.inventory());
    return doubt == null
        ? List.of()
        : List.of(
            Rail.PLAN.warns(
                step,
                before.subject(step),
                "is started briefly for its backup, and may not start: "
                    + doubt.reason()
                    + StartCheck.UNLESS_UNLISTED));
  }

  /** Begins the reason why a step that starts its guest is blocked. */
  static String refusal(Step step) {
    return step.operation() instanceof Operation.Backup
        ? "can't be backed up: " + BackupStart.WHY
        : "can't start: ";
  }

  private static List<Verdict> starting(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.started(step);
    if (guest == null) {
      return List.of();
    }
    ObservedGuest now = before.inventory().guest(step.vmid());
    boolean ran =
        guest.running() || (now != null && now.running() && now.node().equals(guest.node()));
    // A clone only has its raw lines in the outcome.
    if ((now != null || before.inventory().hosting().paths().rawLines().isEmpty())
        && StartCheck.obstacle(before.inventory(), guest, ran, _ -> false) == null) {
      return List.of();
    }
    boolean kept = !before.plan().makesGuest(step.vmid());
    // The plan itself may provide the bridge or the file.
    StartCheck.Finding obstacle =
        StartCheck.obstacle(
            before.outcome(),
            guest,
            ran,
            one ->
                (kept && StartCheck.isWorthTrying(one, now, guest))
                    || mayBeMade(one, guest, before));
    // The storages of new disks are checked when their guest is planned, unless they are inherited.
    if (obstacle == null
        || (now == null
            && !inheritsStorages(step, before)
            && obstacle.cause() == GuestOutcome.Cause.STORAGE
            && GuestDisk.isDisk(guest.type(), obstacle.key()))) {
      return List.of();
    }
    return List.of(
        before
            .blocked(
                Rail.PLAN,
                step,
                (now != null && now.running() ? "wouldn't start again: " : refusal(step))
                    + obstacle.reason())
            .advising(
                (before.isRestored(step)
                        ? "it gets the settings of its backup, so restore it without starting it, and then "
                        : "")
                    + obstacle.remedy()));
  }

  private static boolean inheritsStorages(Step step, ProjectedCluster before) {
    return before
        .plan()
        .stepsOf(step.vmid())
        .anyMatch(
            one -> one.operation() instanceof Operation.Clone clone && clone.storage() == null);
  }

  /** True for a missing volume that its owner's steps may create. */
  private static boolean mayBeMade(
      StartCheck.Finding finding, ObservedGuest guest, ProjectedCluster before) {
    return finding.cause() == GuestOutcome.Cause.VOLUME
        && GuestDisk.of(guest).stream()
            .filter(disk -> disk.key().equals(finding.key()))
            .map(disk -> new VolumeName(disk.volume(), "").diskOwner())
            .anyMatch(owner -> before.plan().hasStep(one -> one.vmid() == owner));
  }
}
