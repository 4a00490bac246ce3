package pivm.engine.run.follow;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PowerEffect;
import pivm.engine.model.operation.SentValueCheck;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.Variables;

/**
 * Determines from the guest's state whether an operation has taken effect. This class has no side
 * effects.
 */
public final class Postcondition {

  private static final Pattern SIZE = Pattern.compile("(?:^|,)size=([0-9.]+)([KMGT]?)(?:,|$)");

  private Postcondition() {}

  /** The result of the comparison. */
  public enum Judgement {
    DONE,
    NOT_DONE,
    /** The guest's state doesn't show whether the operation took effect. */
    UNCLEAR
  }

  /**
   * Compares a guest with the intended result of an operation.
   *
   * @param digestBefore the config's digest just before the call; null if the guest didn't exist
   * @param sinceSent time since the call was sent
   * @param now the guest, including its snapshots for operations on snapshots; null if it doesn't
   *     exist
   */
  public static Judgement evaluate(
      Operation.Call operation,
      @Nullable String digestBefore,
      Duration sinceSent,
      @Nullable ObservedGuest now) {
    if (operation instanceof Operation.Create create && create.overwrites()) {
      // The restored guest may have the same configuration as before.
      return Judgement.UNCLEAR;
    }
    if (now == null) {
      return switch (operation) {
        case Operation.Destroy _ -> Judgement.DONE;
        case Operation.Create _, Operation.Clone _ -> Judgement.NOT_DONE;
        default -> Judgement.UNCLEAR;
      };
    }
    return switch (operation) {
      case Operation.Create create -> checkCreated(now, create, name(create));
      case Operation.Clone clone -> checkCreated(now, clone, clone.name());
      case Operation.Destroy _ -> sameOrUnclear(digestBefore, now);
      case Operation.Configure configure -> configured(configure, digestBefore, now);
      case Operation.HandOver handOver -> truth(value(now, handOver.disk()) == null);
      case Operation.DeleteVolume delete -> truth(value(now, delete.key()) == null);
      case Operation.SetDiskOptions options -> optionsSet(options, digestBefore, now);
      case Operation.Resize resize -> resized(resize, now);
      case Operation.MoveDisk move -> moved(move, now);
      case Operation.TakeSnapshot take -> taken(take, now.snapshots());
      case Operation.DeleteSnapshot delete -> deleted(delete.name(), now.snapshots());

      case Operation.Migrate migrate -> truth(now.node().equals(migrate.target()));
      case Operation.ConvertToTemplate _ -> truth(now.template());
      case Operation.SetPool pool -> truth(java.util.Objects.equals(now.pool(), pool.pool()));
      case Operation.RemoveHa _ -> truth(now.ha() == null);
      default -> switched(operation.power(), sinceSent, now);
    };
  }

  private static Judgement switched(PowerEffect effect, Duration sinceSent, ObservedGuest now) {
    return switch (effect) {
      case START -> truth(now.running());
      case STOP -> truth(now.power() == PowerState.STOPPED);
      case REBOOT ->
          now.running() && now.uptime() > 0 && now.uptime() < sinceSent.toSeconds()
              ? Judgement.DONE
              : Judgement.UNCLEAR;
      case NONE, INTERRUPTION -> Judgement.UNCLEAR;
    };
  }

  /**
   * Returns true if the guest is already in the desired state, so that the operation can be
   * skipped.
   */
  public static boolean holdsAlready(Operation.Call operation, @Nullable ObservedGuest now) {
    if (now == null) {
      return operation instanceof Operation.Destroy;
    }
    boolean reachesState =
        operation.power() == PowerEffect.START
            || operation.stopsGuest()
            || operation instanceof Operation.Migrate
            || operation instanceof Operation.ConvertToTemplate;
    return reachesState
        && now.type() == operation.type()
        && evaluate(operation, null, Duration.ZERO, now) == Judgement.DONE;
  }

  private static String name(Operation.Create create) {
    String key = create.type() == pivm.proxmox.GuestType.QEMU ? "name" : "hostname";
    return create.parameters().get(key)
            instanceof pivm.engine.model.manifest.Setting.Value(String name)
        ? name
        : "";
  }

  private static Judgement checkCreated(ObservedGuest now, Operation.Call operation, String name) {
    if (now.type() != operation.type() || (!name.isEmpty() && !now.name().equals(name))) {
      return Judgement.NOT_DONE;
    }
    return now.lock() == null ? Judgement.DONE : Judgement.UNCLEAR;
  }

  private static Judgement sameOrUnclear(@Nullable String digestBefore, ObservedGuest now) {
    GuestConfig config = now.config();
    return digestBefore != null && config != null && digestBefore.equals(config.digest())
        ? Judgement.NOT_DONE
        : Judgement.UNCLEAR;
  }

  private static Judgement configured(
      Operation.Configure configure, @Nullable String digestBefore, ObservedGuest now) {
    if (sameOrUnclear(digestBefore, now) == Judgement.NOT_DONE) {
      return Judgement.NOT_DONE;
    }
    boolean set =
        configure.set().entrySet().stream()
            .allMatch(entry ->
                SentValueCheck.fits(
                    configure.type(), entry.getKey(), entry.getValue(), next(now, entry)));
    boolean deleted = configure.delete().stream().allMatch(key -> value(now, key) == null);
    GuestConfig config = now.config();
    boolean reverted =
        config == null
            ? configure.revert().isEmpty()
            : configure.revert().stream().noneMatch(key -> config.pending().containsKey(key));
    boolean secrets = SecretVariables.haveArrived(configure.set(), value(now, Variables.KEY));
    return set && secrets && deleted && reverted ? Judgement.DONE : Judgement.UNCLEAR;
  }

  private static Judgement optionsSet(
      Operation.SetDiskOptions options, @Nullable String digestBefore, ObservedGuest now) {
    if (sameOrUnclear(digestBefore, now) == Judgement.NOT_DONE) {
      return Judgement.NOT_DONE;
    }
    GuestConfig config = now.config();
    Operation.Configure configure = config == null ? null : options.on(config);
    return configure == null ? Judgement.UNCLEAR : configured(configure, digestBefore, now);
  }

  private static @Nullable String next(ObservedGuest now, Map.Entry<String, Setting> entry) {
    String value = value(now, entry.getKey());
    // A call from a journal lacks its passwords, so only the rest can be compared.
    return value != null
            && entry.getValue() instanceof Setting.Value(String sent)
            && RedactedValue.isMasked(sent)
        ? RedactedValue.of(entry.getKey(), value)
        : value;
  }

  private static Judgement resized(Operation.Resize resize, ObservedGuest now) {
    String disk = value(now, resize.disk());
    Matcher size = SIZE.matcher(disk == null ? "" : disk);
    return size.find()
        ? truth(bytes(size.group(1), size.group(2)) >= resize.bytes())
        : Judgement.UNCLEAR;
  }

  private static long bytes(String number, String unit) {
    int power = unit.isEmpty() ? 0 : " KMGT".indexOf(unit);
    return (long) (Double.parseDouble(number) * Math.pow(1024, power));
  }

  private static Judgement moved(Operation.MoveDisk move, ObservedGuest now) {
    String disk = value(now, move.disk());
    return disk == null ? Judgement.UNCLEAR : truth(disk.startsWith(move.storage() + ":"));
  }

  private static Judgement taken(Operation.TakeSnapshot take, @Nullable List<Snapshot> all) {
    Snapshot found = snapshot(take.name(), all);
    if (all == null || (found != null && found.state() != null)) {
      return Judgement.UNCLEAR;
    }
    if (found == null) {
      return Judgement.NOT_DONE;
    }
    return found.description().strip().equals(take.description().strip())
        ? Judgement.DONE
        : Judgement.UNCLEAR;
  }

  private static Judgement deleted(String name, @Nullable List<Snapshot> all) {
    Snapshot found = snapshot(name, all);
    if (all == null || (found != null && found.state() != null)) {
      return Judgement.UNCLEAR;
    }
    return truth(found == null);
  }

  private static @Nullable Snapshot snapshot(String name, @Nullable List<Snapshot> all) {
    return all == null
        ? null
        : all.stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
  }

  private static @Nullable String value(ObservedGuest guest, String key) {
    GuestConfig config = guest.config();
    return config == null ? null : ConfigView.next(config).get(key);
  }

  private static Judgement truth(boolean done) {
    return done ? Judgement.DONE : Judgement.NOT_DONE;
  }
}
