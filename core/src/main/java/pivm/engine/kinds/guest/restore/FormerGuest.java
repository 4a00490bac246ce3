package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.config.GuestConfig;

/**
 * The state of a guest before a run. Fields that were changed again after the run keep their
 * current value.
 *
 * @param attached disks to reattach: volumes by key
 * @param remains changes that can't be undone
 */
record FormerGuest(
    ObservedGuest guest, SortedMap<String, String> attached, List<UndoRemainder> remains) {

  /**
   * @param declared true if a manifest declares the guest
   */
  static FormerGuest of(
      ObservedGuest now, GuestConfig config, GuestRunChanges done, boolean declared) {
    var former = new FormerConfig(now, config, declared);
    var place = new Place(now);
    for (FieldChange field : done.fields().values()) {
      if (!place.putBack(field)) {
        former.putBack(field);
      }
    }
    var remains = new ArrayList<>(former.remains());
    remains.addAll(place.remains);
    done.untold()
        .forEach(step ->
            remains.add(
                new UndoRemainder(
                    now.subject(),
                    "the changes made by "
                        + step
                        + " can't be undone: an earlier version of PIVM ran that step and didn't record the previous values",
                    "")));
    return new FormerGuest(
        place.guest(new GuestConfig(now.type(), former.values(), new TreeMap<>(), null)),
        former.attached(),
        remains);
  }

  GuestConfig config() {
    return Objects.requireNonNull(guest.config(), "restored with its config");
  }

  /** The properties that are not config keys: node, pool, power state and HA. */
  private static final class Place {
    private final ObservedGuest now;
    private final List<UndoRemainder> remains = new ArrayList<>();
    private String node;
    private PowerState power;
    private @Nullable String pool;
    private @Nullable HaResource ha;

    Place(ObservedGuest now) {
      this.now = now;
      this.node = now.node();
      this.power = now.power();
      this.pool = now.pool();
      this.ha = now.ha();
    }

    /**
     * @return false if the field is a config key
     */
    boolean putBack(FieldChange field) {
      String restore = "to restore it from a backup: pivm guest restore " + now.vmid();
      switch (field.path()) {
        case "node" -> node = isRestorable(field, node) ? known(field) : node;
        case "pool" -> pool = isRestorable(field, pool) ? field.from() : pool;
        case "power" -> power(field);
        case "ha.state", "ha.failback", "ha.max_restart", "ha.max_relocate" -> ha(field);
        case "ha.rules" -> stays("it stays in the HA rule " + field.to(), "");
        case "template" -> stays("it stays a template", restore);
        case "snapshot" ->
            stays("the data it lost when it was rolled back to " + field.to(), restore);
        default -> {
          return false;
        }
      }
      return true;
    }

    private static String known(FieldChange field) {
      return Objects.requireNonNull(field.from(), field.path());
    }

    /** HA controls the power state of its guests. */
    private void power(FieldChange field) {
      if (isRestorable(field, now.power().name().toLowerCase(Locale.ROOT))) {
        power = PowerState.valueOf(known(field).toUpperCase(Locale.ROOT));
        if (ha != null) {
          String state = power == PowerState.RUNNING ? "started" : "stopped";
          ha = new HaResource(state, ha.failback(), ha.maxRestart(), ha.maxRelocate());
        }
      }
    }

    private void ha(FieldChange field) {
      String from = field.from();
      HaResource is = ha == null ? new HaResource("none", null, null, null) : ha;
      boolean state = field.path().equals("ha.state");
      if (state && isRestorable(field, ha == null ? null : is.state())) {
        if (ha == null) {
          stays(
              "any HA rules and further HA settings that it had aren't restored",
              "declare them in its entry again, with ha.state " + from);
        }
        ha =
            from == null
                ? null
                : new HaResource(from, is.failback(), is.maxRestart(), is.maxRelocate());
      } else if (!state && ha != null && from != null) {
        ha =
            switch (field.path()) {
              case "ha.failback" ->
                  new HaResource(
                      is.state(), Boolean.valueOf(from), is.maxRestart(), is.maxRelocate());
              case "ha.max_restart" ->
                  new HaResource(
                      is.state(), is.failback(), Integer.valueOf(from), is.maxRelocate());
              default ->
                  new HaResource(is.state(), is.failback(), is.maxRestart(), Integer.valueOf(from));
            };
      }
    }

    /**
     * True if the field still has the value set by the run, and had a different value before the
     * run.
     */
    private boolean isRestorable(FieldChange field, @Nullable String is) {
      if (Objects.equals(is, field.from()) || Objects.equals(is, field.to())) {
        return !Objects.equals(is, field.from());
      }
      stays(
          field.path()
              + " stays "
              + (is == null ? "unset" : is)
              + ": it has been changed since that run",
          "");
      return false;
    }

    private void stays(String description, String remedy) {
      remains.add(new UndoRemainder(now.subject(), description, remedy));
    }

    ObservedGuest guest(GuestConfig config) {
      return new ObservedGuest(
          now.type(),
          now.vmid(),
          now.name(),
          node,
          power,
          now.template(),
          now.lock(),
          now.maxMemory(),
          now.usedMemory(),
          now.uptime(),
          pool,
          now.tags(),
          ha,
          config,
          now.snapshots());
    }
  }
}
