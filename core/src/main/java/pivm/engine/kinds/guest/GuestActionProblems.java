package pivm.engine.kinds.guest;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.RestoreAdvice;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.proxmox.GuestType;

/** Finds the reason why an action is impossible for a guest. */
final class GuestActionProblems {
  /** Returns why the action is impossible for this guest; null if no problem is known. */
  static @Nullable Obstacle of(
      GuestActionPlanner action, ObservedGuest guest, Inventory inventory) {
    String problem = problem(action, guest, inventory);
    if (problem == null && action instanceof GuestActionPlanner.Rollback(String name)) {
      return new RollbackSteps(guest, name, inventory).obstacle();
    }
    boolean needsStart =
        action instanceof GuestActionPlanner.Reboot
            || (action instanceof GuestActionPlanner.SetUp && !guest.running());
    Advice advice = needsStart ? Advice.guest(": ", "start", guest.vmid()) : Advice.NONE;
    return problem == null ? null : new Obstacle(guest.asSubject(), problem, advice);
  }

  private static @Nullable String problem(
      GuestActionPlanner action, ObservedGuest guest, Inventory inventory) {
    return switch (action) {
      case GuestActionPlanner.Migrate(String target) -> unknownNode(target, inventory);
      case GuestActionPlanner.ExpireSnapshots _ when guest.snapshots() == null ->
          "its snapshots can't be read";
      case GuestActionPlanner.MoveDisk move -> move.of(guest).problem(inventory);
      case GuestActionPlanner.Start _ when guest.template() ->
          "it is a template, which can't be started; clone it instead";
      case GuestActionPlanner.SetUp _ when !guest.running() ->
          "the setup runs inside the guest, so start the guest first";
      case GuestActionPlanner.SetUp _ when guest.type() == GuestType.QEMU && !agent(guest) ->
          "its setup runs through the guest agent, which is disabled; add \"options\": {\"agent\":"
              + " 1}, and install qemu-guest-agent in the VM";
      case GuestActionPlanner.SetUp(GuestSetup setup) when setup.isScriptMissing() ->
          "its setup.script " + setup.script() + " can't be read";
      case GuestActionPlanner.Reboot _ when guest.power() == PowerState.STOPPED ->
          "it is stopped, so there is nothing to restart";
      case GuestActionPlanner.Snapshot(String name, _)
          when name.matches(
              guest.type() == GuestType.QEMU ? "current|(?i:pending)" : "current|vzdump") ->
          "Proxmox reserves the snapshot name " + name + "; use another name";
      case GuestActionPlanner.Snapshot(String name, _) when Boolean.TRUE.equals(has(guest, name)) ->
          "it already has a snapshot " + name + "; use another name, or delete the old one first";
      case GuestActionPlanner.DeleteSnapshot(String name)
          when Boolean.FALSE.equals(has(guest, name)) ->
          missing(guest, name);
      case GuestActionPlanner.Rollback(String name) when Boolean.FALSE.equals(has(guest, name)) ->
          missing(guest, name)
              + Optional.ofNullable(SafetyCopies.of(guest, inventory).backups().wayBack())
                  .map(backup -> RestoreAdvice.of(backup, guest))
                  .orElse("");
      default -> null;
    };
  }

  private static @Nullable String unknownNode(String target, Inventory inventory) {
    if (inventory.node(target) == null) {
      return "there is no node "
          + target
          + "; the cluster has "
          + String.join(", ", inventory.nodes().keySet());
    }
    return null;
  }

  private static boolean agent(ObservedGuest guest) {
    return guest.config() != null && GuestAgent.on(guest.config());
  }

  private static @Nullable Boolean has(ObservedGuest guest, String name) {
    List<Snapshot> known = guest.snapshots();
    return known == null ? null : known.stream().anyMatch(one -> one.name().equals(name));
  }

  private static String missing(ObservedGuest guest, String name) {
    List<Snapshot> known = guest.snapshots();
    String rest =
        known == null || known.isEmpty()
            ? "it has none"
            : "it has " + String.join(", ", known.stream().map(one -> one.name()).toList());
    return "there is no snapshot " + name + "; " + rest;
  }

  private GuestActionProblems() {}
}
