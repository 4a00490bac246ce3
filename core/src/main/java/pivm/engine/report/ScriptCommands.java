package pivm.engine.report;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.DrainOperation.Action;
import pivm.engine.model.operation.FileSystemGrowth;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.LockRemoval;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.RestartSteps;
import pivm.engine.model.plan.StepId;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.report.plan.PlanReport.StepLine;
import pivm.proxmox.GuestType;

/** What a step contributes to a script, where that depends on the other steps of its plan. */
final class ScriptCommands {
  private final Map<Integer, List<StepLine>> byGuest;

  /**
   * @param lines in the plan's order
   */
  ScriptCommands(Collection<StepLine> lines) {
    byGuest =
        lines.stream().collect(Collectors.groupingBy(line -> line.step().operation().guest()));
  }

  List<String> of(StepLine line) {
    return switch (line.step().operation()) {
      case ReattachOperation back -> back.commands(line.step().node(), operations(back.vmid()));
      // HA brings back the guests that it has moved away.
      case DrainOperation.OfGuest move when move.action() == Action.RETURN && leftByHa(move) ->
          List.of();
      // An update leaves onboot alone, so the node may have started the guest.
      case DrainOperation.OfGuest part
          when part.action() == Action.START
              && part.purpose() != DrainOperation.Purpose.MAINTENANCE ->
          List.of(
              "[ \"$(%s status %d)\" = 'status: running' ] || %s"
                  .formatted(part.type().command(), part.guest(), line.command()));
      case DrainOperation.OfNode part when part.stage() == DrainOperation.Stage.EMPTIED ->
          autostart(part.node(), false);
      case MaintenanceOperation.BringBack back ->
          Stream.concat(autostart(back.node(), true).stream(), line.command().lines()).toList();
      // The command fails, although the change is pending as planned.
      case Operation.Configure call when !line.unplugged().isEmpty() ->
          List.of(
              "%s || qm pending %d | grep -E '^(del|new) (%s):'"
                  .formatted(line.command(), call.vmid(), String.join("|", line.unplugged())));
      case Operation.Backup backup when followsShutdown(line) ->
          List.of(
              "%s || { %s start %d; false; }"
                  .formatted(line.command(), backup.type().command(), backup.vmid()));
      default -> Stream.concat(line.command().lines(), Stream.ofNullable(waitForHa(line))).toList();
    };
  }

  private boolean followsShutdown(StepLine backup) {
    int vmid = backup.step().vmid();
    List<StepId> steps =
        byGuest.getOrDefault(vmid, List.of()).stream().map(line -> line.step().stepId()).toList();
    return backup.id().equals(RestartSteps.backupAfterShutdown(vmid, steps));
  }

  private List<String> autostart(String node, boolean on) {
    return onNode(MaintenanceOperation.Empty.class, node)
        .map(MaintenanceOperation.Empty::foreseen)
        .map(foreseen -> foreseen.autostartCommands(on))
        .orElse(List.of());
  }

  private <T extends MaintenanceOperation> Optional<T> onNode(Class<T> type, String node) {
    return byGuest.getOrDefault(0, List.of()).stream()
        .map(line -> line.step().operation())
        .filter(type::isInstance)
        .map(type::cast)
        .filter(one -> one.node().equals(node))
        .findFirst();
  }

  /** For a guest in HA, a command only makes a request, and returns at once. */
  private @Nullable String waitForHa(StepLine line) {
    Operation operation = line.step().operation();
    if (!isInHa(line)) {
      return null;
    }
    return switch (operation) {
      case Operation.Migrate move -> untilOn(move.target(), move.type(), move.vmid());
      case Operation.SetHa set when set.stops() -> untilStopped(set.type(), set.vmid());
      case Operation.Call call when call.stopsGuest() -> untilStopped(call.type(), call.vmid());
      case DrainOperation.OfGuest part ->
          switch (part.action()) {
            case SHUT_DOWN -> untilStopped(part.type(), part.guest());
            case LEAVE ->
                part.other().isEmpty() ? null : untilOn(part.other(), part.type(), part.guest());
            case RETURN -> untilOn(part.node(), part.type(), part.guest());
            case LEAVE_BY_HA, START -> null;
          };
      default -> null;
    };
  }

  private static String untilStopped(GuestType type, int vmid) {
    return "until [ \"$(%s status %d)\" = 'status: stopped' ]; do sleep 2; done"
        .formatted(type.command(), vmid);
  }

  /** HA lists a guest on its new node once the migration has ended. */
  private static String untilOn(String node, GuestType type, int vmid) {
    return "until ha-manager status | grep -F 'service %s (%s,'; do sleep 2; done"
        .formatted(OperationCalls.serviceId(type, vmid), node);
  }

  /** A guest's return from maintenance starts on the node that took it in. */
  String node(StepLine line) {
    return line.step().operation() instanceof DrainOperation.OfGuest move
            && move.action() == Action.RETURN
            && !source(move).isEmpty()
        ? source(move)
        : line.step().node();
  }

  static boolean reboots(StepLine line) {
    Operation operation = line.step().operation();
    return operation instanceof MaintenanceOperation.Reboot
        || operation instanceof HostOperation.Reboot;
  }

  /** Says which part of a step no command does; null if its commands are complete. */
  @Nullable String gap(StepLine line) {
    return switch (line.step().operation()) {
      case ContainerImageOperation.MarkImage mark -> "record the image of guest " + mark.vmid();
      case ContainerImageOperation.ReplaceRoot root ->
          "replace the root disk of guest " + root.vmid();
      case Operation.TakeSnapshot snapshot
          when OwnSnapshot.isForClone(snapshot.name(), snapshot.description()) ->
          "clone guest " + snapshot.vmid() + " from this snapshot, and delete the snapshot again";
      case Operation.SetDiskOptions options ->
          "find the new volume of " + options.disk() + " in guest " + options.vmid();
      case Operation.Configure change when SecretVariables.areIn(change.set()) ->
          "fill in the secret variables of guest " + change.vmid();
      case ImageOperation.Transfer image
          when ImageSource.Local.of(image.origin().address()) != null ->
          "upload " + image.origin().address();
      case SystemChange change -> "change " + change.subject() + " with a way back";
      case SetupSeal seal -> "remove the machine id and host keys of guest " + seal.vmid();
      case GuestFileOperation.PutFile put -> "copy the files of guest " + put.vmid();
      case GuestFileOperation.SetRawLines set -> "write the raw lines of guest " + set.vmid();
      case FileSystemGrowth growth -> "find the partition to grow in guest " + growth.vmid();
      case RehearsalOperation.Rehearse _ -> "isolate, check and destroy the copies";
      case DrainOperation.OfGuest move
          when move.action() == Action.LEAVE && move.other().isEmpty() ->
          "choose a node for guest " + move.guest();
      // A reboot needs no record afterwards, so its script can do without one.
      case MaintenanceOperation.Empty empty
          when onNode(MaintenanceOperation.BringBack.class, empty.node()).isEmpty() ->
          "record that " + empty.node() + " is out of service, and what to revert at the end";
      case MaintenanceOperation.BringBack back
          when onNode(MaintenanceOperation.Empty.class, back.node()).isEmpty()
              && onNode(MaintenanceOperation.Reboot.class, back.node()).isEmpty() ->
          "revert and delete the record of the maintenance of " + back.node();
      case HostOperation.Upgrade upgrade when upgrade.securityOnly() || !upgrade.hold().isEmpty() ->
          "choose the packages to upgrade on " + upgrade.node();
      case HostOperation.Reboot reboot when !reboot.always() ->
          "find out whether " + reboot.node() + " needs a restart";
      case PatchOperation.Upgrading upgrade when upgrade.starts() ->
          "start guest " + upgrade.vmid() + " for its update, and shut it down again";
      case PatchOperation.Restarting restart ->
          "find out whether guest " + restart.vmid() + " needs a restart";
      case CommandRun run -> "run the command in guest " + run.vmid();
      case PowerOperation.BeginShutdown _ -> "record which guests run, for pivm cluster start";
      case PowerOperation.EndStart _ -> "close the record of the shutdown";
      case Operation.Call _,
          CommitOperation _,
          ContainerImageOperation.PullImage _,
          DrainOperation _,
          FirewallOperation _,
          HealthOperation _,
          HostOperation _,
          ImageOperation _,
          MaintenanceOperation _,
          NetworkOperation _,
          ObjectOperation _,
          PatchOperation _,
          PowerOperation _,
          ReattachOperation _,
          RebuildOperation _,
          RehearsalOperation.RemoveCopy _,
          ReplicationRun _,
          LockRemoval _,
          SetupHandOver _,
          SetupOperation _,
          SetupTakeBack _,
          VolumeDeletion _ ->
          null;
    };
  }

  /** True if HA manages the guest once this step's command has run. Later steps don't count. */
  private boolean isInHa(StepLine line) {
    boolean managed = line.byHa();
    Operation own = line.step().operation();
    for (StepLine earlier : byGuest.getOrDefault(own.guest(), List.of())) {
      managed =
          switch (earlier.step().operation()) {
            case Operation.SetHa _ -> true;
            case Operation.RemoveHa _ -> false;
            case ReattachOperation back ->
                managed || back.step().equals(GuestAttachment.Kind.HA_RESOURCE.step());
            default -> managed;
          };
      if (earlier.id().equals(line.id())) {
        break;
      }
    }
    return managed;
  }

  private List<Operation> operations(int vmid) {
    return byGuest.getOrDefault(vmid, List.of()).stream()
        .map(line -> line.step().operation())
        .toList();
  }

  private String source(DrainOperation.OfGuest back) {
    return departure(back, Action.LEAVE).map(DrainOperation.OfGuest::other).orElse(back.other());
  }

  private boolean leftByHa(DrainOperation.OfGuest back) {
    return departure(back, Action.LEAVE_BY_HA).isPresent();
  }

  private Optional<DrainOperation.OfGuest> departure(DrainOperation.OfGuest back, Action action) {
    for (Operation one : operations(back.guest())) {
      if (one instanceof DrainOperation.OfGuest away
          && away.action() == action
          && away.node().equals(back.node())) {
        return Optional.of(away);
      }
    }
    return Optional.empty();
  }
}
