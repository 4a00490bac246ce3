package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/**
 * The state of a guest before a run. Fields that were changed again after the run keep their
 * current value.
 *
 * @param attached disks to reattach: volumes by key
 * @param remains changes that can't be undone
 */
record FormerGuest(
    ObservedGuest guest, SortedMap<String, String> attached, List<UndoRemainder> remains) {
  private static final String HA = "ha.";

  /**
   * @param declared true if a manifest declares the guest
   * @param entry null for the state that the guest gets. For the state that its entry gets, a value
   *     of the run also goes back if only the entry still has it
   * @param isGone tells whether a volume that the config doesn't name is missing
   * @param restore says how to get lost data back
   */
  static FormerGuest of(
      ObservedGuest now,
      GuestConfig config,
      GuestRunChanges done,
      boolean declared,
      @Nullable DesiredGuest entry,
      Predicate<String> isGone,
      Supplier<String> restore) {
    var former = new FormerConfig(now, config, declared, entry, isGone, restore);
    var place = new Place(now, entry, restore);
    former.keepBootOrder(done.fields().keySet());

    for (FieldChange field : done.fields().values()) {
      if (!place.putBack(field)) {
        former.putBack(field);
      }
    }
    former.reattach();
    if (done.fields().containsKey(BootDevices.KEY)) {
      former.dropMissingBootDevices();
    }
    place.ha(done.fields());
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

  /** Returns the HA settings that a guest lost by leaving HA, and that no entry can declare. */
  static SortedMap<String, String> furtherHa(GuestRunChanges done) {
    var further = new TreeMap<String, String>();
    done.fields()
        .forEach((path, field) -> {
          if (path.startsWith(HA) && field.from() != null) {
            further.put(path.substring(HA.length()), field.from());
          }
        });
    further.keySet().removeIf(name -> SchemaFields.HIGH_AVAILABILITY.find(name) != null);
    return further;
  }

  /**
   * Returns the parts to take away, such as {@code net0.firewall}, whether or not an entry had
   * them.
   */
  SortedSet<String> partsAddedIn(GuestConfig now) {
    var added = new TreeSet<String>();
    // An interrupted undo may have left their removal pending.
    Stream.of(now.values(), now.nextValues())
        .flatMap(values -> values.entrySet().stream())
        .forEach(setting -> {
          String name = setting.getKey();
          GuestKey key = GuestKeys.of(guest.type()).find(name);
          String before = config().value(name);
          if (before != null && key != null && key.kind() == ValueKind.PROPERTY_STRING) {
            PropertyString former = PropertyString.parseLeniently(key, before);
            PropertyString.parseLeniently(key, setting.getValue()).values().keySet().stream()
                .filter(part -> former.get(part) == null)
                .forEach(part -> added.add(name + "." + part));
          }
        });
    return added;
  }

  /** A value that stays while its entry goes back is a manual change like any other. */
  List<UndoRemainder> remainsBeside(FormerGuest inEntry) {
    String keep = "its entry goes back; to keep this value instead: pivm import " + guest.vmid();
    return remains.stream()
        .map(one ->
            inEntry.remains.contains(one)
                ? one
                : new UndoRemainder(one.subject(), one.what(), keep))
        .toList();
  }

  GuestConfig config() {
    return Objects.requireNonNull(guest.config(), "restored with its config");
  }

  /** The properties that are not config keys: node, pool, power state and HA. */
  private static final class Place {
    private final ObservedGuest now;
    private final List<UndoRemainder> remains = new ArrayList<>();
    private final Supplier<String> restore;
    private final Map<String, String> declared;
    private String node;
    private PowerState power;
    private @Nullable String pool;
    private @Nullable HaResource ha;

    Place(ObservedGuest now, @Nullable DesiredGuest entry, Supplier<String> restore) {
      this.declared = entry == null ? Map.of() : GuestValues.declared(entry);
      this.restore = restore;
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
      switch (field.path()) {
        case "node" -> node = isRestorable(field, node) ? known(field) : node;
        case "pool" -> pool = isRestorable(field, pool) ? field.from() : pool;
        case "power" -> power(field);
        case "template" -> stays("it stays a template", restore.get());
        case "snapshot" ->
            stays("the data it lost when it was rolled back to " + field.to(), restore.get());
        default -> {
          return field.path().startsWith(HA);
        }
      }
      return true;
    }

    private static String known(FieldChange field) {
      return Objects.requireNonNull(field.from(), field.path());
    }

    /** HA controls the power state of its guests. A template has none. */
    private void power(FieldChange field) {
      if ("suspended".equals(field.from())) {
        stays("it isn't hibernated again", "");
      } else if (!now.template() && isRestorable(field, now.power().word())) {
        power = PowerState.valueOf(known(field).toUpperCase(Locale.ROOT));
        if (ha != null && !ha.ignores()) {
          String state = power == PowerState.RUNNING ? "started" : "stopped";
          ha = ha.withState(state);
        }
      }
    }

    /** The guest's rules are restored by their own undo. */
    void ha(Map<String, FieldChange> fields) {
      HaResource is = now.ha();
      FieldChange change = fields.get("ha.state");
      String state = ha == null ? null : ha.state();
      if (change != null && !Objects.equals(change.from(), change.to())) {
        String present = is == null ? null : is.state();
        state = isRestorable(change, present) ? change.from() : present;
      }
      if (now.template()
          && "started".equals(state)
          && (is == null || !"started".equals(is.state()))) {
        stays("its HA settings are not put back, because HA can't start a template", "");
        return;
      }
      if (state == null) {
        ha = null;
        return;
      }
      ha =
          new HaResource(
              state,
              setting(
                  fields.get("ha.failback"),
                  is == null ? null : is.failback(),
                  "true",
                  Boolean::valueOf),
              setting(
                  fields.get("ha.max_restart"),
                  is == null ? null : is.maxRestart(),
                  "1",
                  Integer::valueOf),
              setting(
                  fields.get("ha.max_relocate"),
                  is == null ? null : is.maxRelocate(),
                  "1",
                  Integer::valueOf),
              setting(
                  fields.get("ha.auto-rebalance"),
                  is == null ? null : is.autoRebalance(),
                  "true",
                  BooleanText::isOn));
    }

    /** An entry can't unset an HA setting, so one that wasn't set gets its default. */
    private <T> @Nullable T setting(
        @Nullable FieldChange field, @Nullable T is, String unset, Function<String, T> parse) {
      if (field == null) {
        return is;
      }
      String from = Objects.requireNonNullElse(field.from(), unset);
      var effective =
          new FieldChange(
              field.path(),
              from,
              Objects.requireNonNullElse(field.to(), unset),
              field.effect(),
              "");
      return isRestorable(effective, Objects.toString(is, unset)) ? parse.apply(from) : is;
    }

    /**
     * True if the field still has the value set by the run, and had a different value before the
     * run.
     */
    private boolean isRestorable(FieldChange field, @Nullable String is) {
      if (Objects.equals(is, field.from())
          || Objects.equals(is, field.to())
          || Objects.toString(field.to(), "").equals(declared.get(field.path()))) {
        return !Objects.equals(is, field.from());
      }
      stays(
          field.path() + " stays " + (is == null ? "unset" : is) + ": it has been changed since",
          "");
      return false;
    }

    private void stays(String description, String remedy) {
      remains.add(new UndoRemainder(now.subject(), description, remedy));
    }

    ObservedGuest guest(GuestConfig config) {
      return now.with(draft -> {
        draft.node = node;
        draft.power = power;
        draft.pool = pool;
        draft.ha = ha;
        draft.config = config;
        draft.root = null;
      });
    }
  }
}
