package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.OwnSnapshot;
import pivm.proxmox.GuestType;

/**
 * Describes what happens to each guest when a node is emptied.
 *
 * @param fates the guests' fates, by VMID
 */
public record Evacuation(String node, List<GuestMove> fates) {
  public Evacuation {
    fates = List.copyOf(fates);
  }

  /** The possible ways for a guest to leave the node or stay on it. */
  public enum MoveMethod {
    MOVES,
    /** HA's maintenance mode moves the guest to a node that HA chooses. */
    BY_HA,
    SHUT_DOWN,
    STAYS,
    /** The guest can't move, and no alternative was chosen. */
    UNDECIDED,
    /** The guest can't move, and the chosen alternative is forbidden or impossible. */
    REFUSES
  }

  /**
   * A guest's fate.
   *
   * @param target a node with room for it; empty if it doesn't move
   * @param reason why it doesn't move; empty if it does, or if a user chose not to move it
   * @param copied bytes that its migration copies
   */
  public record GuestMove(
      ObservedGuest guest, MoveMethod way, String target, String reason, long copied) {
    public boolean moves() {
      return way == MoveMethod.MOVES || way == MoveMethod.BY_HA;
    }

    /** True if the guest is stopped, and not just in the middle of a restart. */
    public boolean isStopped() {
      return guest.power() == PowerState.STOPPED && guest.lock() == null;
    }

    /**
     * True if the guest is a container that is being moved, and is either running or in the middle
     * of a restart.
     */
    public boolean restarts() {
      return moves() && guest.type() == GuestType.LXC && !isStopped();
    }
  }

  public List<GuestMove> of(MoveMethod method) {
    return fates.stream().filter(move -> move.way() == method).toList();
  }

  public List<Integer> vmids(Predicate<GuestMove> which) {
    return fates.stream().filter(which).map(move -> move.guest().vmid()).toList();
  }

  /** Returns the reasons why the node can't be emptied, each with a remedy. */
  public List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    for (GuestMove move : fates) {
      String cause = move.guest().subject() + " can't be moved: " + move.reason();
      int vmid = move.guest().vmid();
      if (move.way() == MoveMethod.REFUSES) {
        obstacles.add(cause);
      } else if (move.way() == MoveMethod.UNDECIDED) {
        obstacles.add(
            "%s. Choose what happens to the guest: pass --shutdown %d or --stay %d, or set \"immovable\" in its entry"
                .formatted(cause, vmid, vmid));
      }
    }
    return obstacles;
  }

  /** The decision for a guest that moves to another node. */
  public static GuestMove move(
      ObservedGuest guest, MoveMethod method, String target, Inventory inventory) {
    long disks =
        new MovedData(guest, target, inventory)
            .copied().values().stream().mapToLong(one -> one).sum();
    FileSystemUse root = guest.root();
    long unused = root == null ? 0 : root.total() - root.used();
    long copied =
        guest.type() == GuestType.QEMU ? disks + guest.usedMemory() : Math.max(0, disks - unused);
    return new GuestMove(guest, method, target, "", copied);
  }

  /** Returns PIVM's own snapshots that the moves remove, also from guests that HA takes along. */
  public List<Operation.DeleteSnapshot> removedSnapshots(Inventory inventory) {
    var removed = new LinkedHashSet<Operation.DeleteSnapshot>();
    checkMoves(
        inventory,
        (guest, check) -> {
          for (String name : check.ownSnapshots()) {
            removed.add(new Operation.DeleteSnapshot(guest.type(), guest.vmid(), name, false));
          }
        });
    return List.copyOf(removed);
  }

  /** Checks each guest that moves, including those that HA takes along. */
  public void checkMoves(Inventory inventory, BiConsumer<ObservedGuest, MoveCheck> each) {
    var checker = new MoveChecker(inventory);
    for (GuestMove move : fates) {
      if (move.moves()) {
        Stream.concat(Stream.of(move.guest()), checker.together(move.guest()).stream())
            .filter(guest -> !guest.node().equals(move.target()))
            .forEach(guest -> each.accept(guest, checker.check(guest, move.target())));
      }
    }
  }

  /**
   * Warns that PIVM's own snapshots will be removed so that guests can move; null if none will be.
   */
  public @Nullable String snapshotWarning(Inventory inventory) {
    List<String> guests =
        fates.stream()
            .filter(GuestMove::moves)
            .filter(move ->
                !MoveCheck.of(inventory, move.guest(), move.target()).ownSnapshots().isEmpty())
            .map(GuestMove::guest)
            .map(ObservedGuest::subject)
            .toList();
    boolean scheduled =
        removedSnapshots(inventory).stream().anyMatch(one -> !OwnSnapshot.isName(one.name()));
    return guests.isEmpty()
        ? null
        : "warning: PIVM removes its "
            + (scheduled ? "scheduled and " : "")
            + "safety snapshots of these guests, because their storage can't migrate snapshots: "
            + String.join(", ", guests);
  }

  /**
   * Names the stopped guests that HA moves along, and what could not be checked about the moves.
   */
  public List<String> notes(Inventory inventory) {
    var checker = new MoveChecker(inventory);
    List<Integer> moving = vmids(GuestMove::moves);
    var notes = new LinkedHashSet<String>();
    for (GuestMove move : fates) {
      if (move.moves()) {
        MoveCheck check = checker.check(move.guest(), move.target());
        check.partners().stream()
            .filter(partner -> !moving.contains(partner.vmid()))
            .forEach(partner ->
                notes.add(
                    partner.subject()
                        + " moves too, because an HA rule keeps it with another guest"));
        check
            .doubts()
            .forEach(doubt -> notes.add("warning: " + move.guest().subject() + ": " + doubt));
      }
    }
    return List.copyOf(notes);
  }
}
