package pivm.engine.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.PinnedMachine;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CallFacts;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SentValueCheck;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.run.follow.ConfigView;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Variables;

/**
 * Tracks the expected state of each guest: the state that the plan is based on, plus the changes
 * made by this run. A step isn't sent if the guest differs from this state, so that other people's
 * edits are never overwritten.
 */
final class BasisTracker {

  /** The expected state of a guest. */
  private sealed interface Expected {
    /** Unchanged since planning. */
    record Planned(PlanBasis basis) implements Expected {}

    /**
     * A guest that hasn't changed since it was last read, except through this run's steps.
     *
     * @param config null for a guest that this run created and has not read yet
     * @param power null for any power state
     * @param since operations of this run since the last read
     */
    record Tracked(
        @Nullable GuestConfig config, @Nullable PowerState power, List<Operation.Call> since)
        implements Expected {}

    /** Destroyed by this run. */
    record Destroyed() implements Expected {}
  }

  private final Map<Integer, Expected> expected = new ConcurrentHashMap<>();

  /** The guests that this run has shut down, and not started again. */
  private final Set<Integer> shutDown = ConcurrentHashMap.newKeySet();

  /** The keys that guests had before a snapshot's deletion left them another unused disk. */
  private final Map<Integer, Set<String>> keysBeforeGain = new ConcurrentHashMap<>();

  /** The containers whose raw lines this run writes. That step compares them itself. */
  private final Set<Integer> withRawLines = ConcurrentHashMap.newKeySet();

  BasisTracker(SortedMap<Integer, PlanBasis> basis) {
    basis.forEach((vmid, planned) -> expected.put(vmid, new Expected.Planned(planned)));
  }

  /**
   * Compares a guest with its expected state.
   *
   * @param guest null if it doesn't exist
   * @return the first difference; null if there is none
   */
  @Nullable String difference(Operation.Call operation, @Nullable ObservedGuest guest) {
    if (guest != null && guest.type() != operation.type()) {
      return "VMID "
          + guest.vmid()
          + " now belongs to a different type of guest, "
          + guest.subject();
    }
    return switch (expected.get(operation.vmid())) {
      case null -> null;
      case Expected.Planned(PlanBasis basis) -> planned(basis, guest);
      case Expected.Destroyed _ -> guest == null ? null : "it was destroyed and re-created";
      case Expected.Tracked _ when guest == null -> "it is gone";
      // Starting it overwrites nothing, and refusing would prolong the outage.
      case Expected.Tracked tracked
          when operation instanceof Operation.Start && shutDown.contains(operation.vmid()) ->
          power(tracked.power(), guest);
      case Expected.Tracked tracked -> {
        String difference = followed(tracked, guest);
        Set<String> certain = keysBeforeGain.get(operation.vmid());
        // A key that the plan has only predicted may now hold another volume.
        yield difference == null
                && operation instanceof Operation.DeleteVolume delete
                && certain != null
                && !certain.contains(delete.key())
            ? "a deleted snapshot has left it another unused disk"
            : difference;
      }
    };
  }

  private static @Nullable String planned(PlanBasis basis, @Nullable ObservedGuest guest) {
    boolean wasAbsent = basis.meaning().equals(PlanBasis.ABSENT);
    if (guest == null) {
      return wasAbsent ? null : "it is gone";
    }
    if (wasAbsent) {
      return "the VMID is taken by " + guest.subject() + " on " + guest.node();
    }
    GuestConfig config = guest.config();
    if (config != null && !ConfigFingerprint.of(config).equals(basis.meaning())) {
      return "its configuration was changed";
    }
    return power(parse(basis.power()), guest);
  }

  private static @Nullable PowerState parse(String word) {
    for (PowerState state : PowerState.values()) {
      if (state.name().equalsIgnoreCase(word)) {
        return state == PowerState.UNKNOWN ? null : state;
      }
    }
    return null;
  }

  private static @Nullable String power(@Nullable PowerState before, ObservedGuest guest) {
    return before == null || before == guest.power()
        ? null
        : "it was " + word(before) + " and is " + word(guest.power()) + " now";
  }

  private static String word(PowerState state) {
    return state.name().toLowerCase(java.util.Locale.ROOT);
  }

  private @Nullable String followed(Expected.Tracked tracked, ObservedGuest guest) {
    String power = power(tracked.power(), guest);
    GuestConfig now = guest.config();
    if (power != null || tracked.config() == null || now == null) {
      return power;
    }
    SortedMap<String, String> before = ConfigView.next(tracked.config());
    SortedMap<String, String> after = ConfigView.next(now);
    var keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    if (withRawLines.contains(guest.vmid())) {
      keys.remove(GuestConfig.RAW);
    }
    for (String key : keys) {
      String was = before.get(key);
      String is = after.get(key);
      if (was == null
          && unused(key)
          && tracked.since().stream().anyMatch(Operation.DeleteSnapshot.class::isInstance)) {
        // A volume that only the snapshot had becomes unused (pve-guest-common,
        // src/PVE/AbstractConfig.pm snapshot_delete).
        keysBeforeGain.putIfAbsent(guest.vmid(), before.keySet());
      } else if (!java.util.Objects.equals(was, is)
          && !ours(tracked.since(), key, is)
          && !isAllocated(guest, key, was, is)
          && !(guest.template()
              && ours(tracked.since(), key, is == null ? null : VolumeName.beforeTemplate(is)))) {
        return "somebody changed " + key;
      }
    }
    return null;
  }

  /**
   * A container's pending mount point only gets its volume, or its size, when the container stops.
   */
  private static boolean isAllocated(
      ObservedGuest guest, String key, @Nullable String was, @Nullable String is) {
    if (was == null || is == null || !GuestDisk.isDisk(guest.type(), key)) {
      return false;
    }
    GuestDisk now = GuestDisk.read(guest.type(), key, is);
    return switch (GuestDisk.read(guest.type(), key, was).setting()) {
      case DiskSetting.Allocate wanted -> wanted.storage().equals(now.storage());
      case DiskSetting.Attach wanted ->
          new DiskSetting.Attach(wanted.volume(), now.size(), wanted.options())
                  .equals(now.setting())
              && wanted.bytes() == null;
      case null, default -> false;
    };
  }

  private static boolean ours(List<Operation.Call> since, String key, @Nullable String value) {
    return since.stream().anyMatch(operation -> explains(operation, key, value));
  }

  /** Returns true if the operation may have set the key to this value. */
  private static boolean explains(Operation.Call operation, String key, @Nullable String value) {
    return switch (operation) {
      case Operation.Configure configure ->
          explains(configure, key, value)
              || (key.equals(Variables.KEY)
                  && !configure.set().containsKey(key)
                  && SecretVariables.haveArrived(configure.set(), value)
                  && SecretVariables.areIn(configure.set()));

      case Operation.DeleteVolume delete -> key.equals(delete.key()) && value == null;
      case Operation.RegenerateCloudInit _ -> key.matches(CallFacts.DISKS);
      case Operation.DeleteSnapshot _ -> false;
      default ->
          key.matches(operation.facts().changedFields())
              || (operation.power().boots() && key.matches("vmgenid|vmstate|ostype"));
    };
  }

  /**
   * When a disk is removed, Proxmox also removes it from the boot order, and keeps its volume as
   * unused.
   */
  private static boolean explains(
      Operation.Configure configure, String key, @Nullable String value) {
    Setting sent = configure.set().get(key);
    if (sent != null) {
      return SentValueCheck.fits(configure.type(), key, sent, value);
    }
    if (configure.revert().contains(key)) {
      return true;
    }
    return configure.delete().contains(key)
        ? value == null
        : unused(key)
            || key.equals("boot")
            || (key.equals("machine")
                && PinnedMachine.comesWith(configure.set())
                && MachineVersion.of(value) != null);
  }

  private static boolean unused(String key) {
    return key.startsWith("unused");
  }

  /**
   * Records that a container's raw lines are about to be written.
   *
   * @return why they must not be; null if they may
   */
  @Nullable String expectRawLines(ObservedGuest guest) {
    if (expected.get(guest.vmid()) instanceof Expected.Planned(PlanBasis basis)) {
      String difference = planned(basis, guest);
      if (difference != null) {
        return difference + "; plan again";
      }
      expected.put(guest.vmid(), new Expected.Tracked(guest.config(), guest.power(), List.of()));
    }
    withRawLines.add(guest.vmid());
    return null;
  }

  /**
   * Records that a step was sent.
   *
   * @param before the guest just before the step; null if it didn't exist
   * @param done true if the step succeeded; otherwise it may have been applied partly
   */
  void sent(Operation.Call operation, @Nullable ObservedGuest before, boolean done) {
    int vmid = operation.vmid();
    if (operation instanceof Operation.Shutdown && done) {
      shutDown.add(vmid);
    } else if (operation instanceof Operation.Start) {
      shutDown.remove(vmid);
    }
    if (operation instanceof Operation.Destroy && done) {
      expected.put(vmid, new Expected.Destroyed());
      return;
    }
    if (before == null && !done) {
      return;
    }
    if (operation instanceof Operation.HandOver handOver) {
      expected.computeIfPresent(handOver.to(), (_, now) -> and(now, handOver));
    }
    expected.put(
        vmid,
        new Expected.Tracked(
            before == null ? null : before.config(),
            done ? powerAfter(operation, before) : null,
            List.of(operation)));
  }

  /**
   * Updates a guest's expected state when a step for another guest also affects this one. If the
   * guest was not read since planning, only a hash of its config is known, and a hash can't be
   * updated. For such a guest, only the power state is compared.
   */
  private static Expected and(Expected now, Operation.Call operation) {
    return switch (now) {
      case Expected.Planned(PlanBasis basis) when !basis.meaning().equals(PlanBasis.ABSENT) ->
          new Expected.Tracked(null, parse(basis.power()), List.of(operation));
      case Expected.Planned _, Expected.Destroyed _ -> now;
      case Expected.Tracked tracked -> {
        List<Operation.Call> since = new ArrayList<>(tracked.since());
        since.add(operation);
        yield new Expected.Tracked(tracked.config(), tracked.power(), List.copyOf(since));
      }
    };
  }

  private static @Nullable PowerState powerAfter(
      Operation.Call operation, @Nullable ObservedGuest before) {
    return switch (operation) {
      case Operation.Call call when call.power().boots() -> PowerState.RUNNING;
      case Operation.Call call when call.stopsGuest() -> PowerState.STOPPED;
      case Operation.ConvertToTemplate _ -> PowerState.STOPPED;
      case Operation.Create _, Operation.Clone _, Operation.Rollback _, Operation.SetHa _ -> null;
      default -> before == null ? null : before.power();
    };
  }

  /** True if this run has shut a guest down, and not started it again. */
  boolean hasShutDown(int vmid) {
    return shutDown.contains(vmid);
  }
}
