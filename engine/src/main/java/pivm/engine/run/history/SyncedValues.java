package pivm.engine.run.history;

import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.store.Store;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Remembers a hash of each value that a guest had when it last matched its entry. That tells an
 * edit of the manifest from a change in Proxmox. It only labels differences: no plan depends on it.
 */
public final class SyncedValues {
  private static final String DOCUMENT = "synced-values";
  private static final String NEVER = "?";

  /** A large factor, so that small changes of two values don't cancel each other out. */
  private static final int SPREAD = 0x9e3779b1;

  private static final List<String> NO_CONFIG_KEYS =
      List.of(
          "power",
          "node",
          "pool",
          "ha.state",
          "ha.failback",
          "ha.max_restart",
          "ha.max_relocate",
          "ha.auto-rebalance");

  /** For each VMID: {@code cores=1d memory=14nq}, after a {@link #stamp} if all values matched. */
  private final Json.Obj known;

  /** The side on which a difference arose. */
  public enum Side {
    MANIFEST,
    /** The manifest may have been edited as well. */
    PROXMOX,
    UNKNOWN
  }

  private SyncedValues(Json document) {
    this.known = document.asObject();
  }

  /** Reads the record. If it can't be read, the sides of changed fields are unknown. */
  public static SyncedValues of(Store store) {
    try {
      return new SyncedValues(store.local().read(DOCUMENT));
    } catch (UncheckedIOException unreadable) {
      return new SyncedValues(Json.Null.NULL);
    }
  }

  /**
   * Records the values in which a plan found no difference, provided that it covers all these
   * entries.
   */
  public static void record(Store store, Plan plan, DesiredState desired, Inventory seen) {
    if (plan.coverage().byKind().getOrDefault(ObjectKind.GUESTS, 0) != desired.guests().size()) {
      return;
    }
    Set<Integer> uncompared = new HashSet<>();
    plan.obstacles().forEach(one -> uncompared.add(one.about().address().vmid()));
    plan.coverage().unseen().forEach(one -> uncompared.add(one.about().address().vmid()));
    record(
        store,
        desired.guests().stream()
            .filter(entry -> !uncompared.contains(entry.vmid()))
            .map(entry -> seen.guest(entry.vmid()))
            .filter(Objects::nonNull)
            .toList(),
        plan.changes());
  }

  /** Records the values of guests that match their entries, except for the given differences. */
  public static void record(
      Store store, Collection<ObservedGuest> guests, List<Change> differences) {
    Map<Integer, List<FieldChange>> differing = new HashMap<>();
    differences.stream()
        .filter(one -> one.action() != ChangeAction.PENDING)
        .forEach(one -> differing.put(one.about().address().vmid(), one.fields()));
    try {
      store
          .local()
          .change(DOCUMENT, document -> new SyncedValues(document).with(guests, differing));
    } catch (UncheckedIOException unwritable) {
      // A label isn't worth a failed command.
    }
  }

  private Json with(Collection<ObservedGuest> guests, Map<Integer, List<FieldChange>> differing) {
    var changed = new TreeMap<String, String>();
    for (ObservedGuest guest : guests) {
      GuestConfig config = guest.config();
      if (config == null) {
        continue;
      }
      String vmid = Integer.toString(guest.vmid());
      List<FieldChange> fields = differing.getOrDefault(guest.vmid(), List.of());
      String stamp = fields.isEmpty() && config.pending().isEmpty() ? stamp(guest, config) : "";
      if (stamp.isEmpty() || !known.text(vmid, "").startsWith(stamp)) {
        changed.put(vmid, stamp + updated(guest, config, fields));
      }
    }
    if (changed.isEmpty()) {
      return known;
    }
    Json.Builder after = known.toBuilder();
    changed.forEach(after::put);
    return after.build();
  }

  /**
   * Changes with any of a guest's values, so that timers needn't hash those of unchanged guests.
   */
  private static String stamp(ObservedGuest guest, GuestConfig config) {
    int hash = 0;
    for (Map.Entry<String, String> value : config.values().entrySet()) {
      hash = SPREAD * (SPREAD * hash + value.getKey().hashCode()) + value.getValue().hashCode();
    }
    for (String key : NO_CONFIG_KEYS) {
      hash = SPREAD * hash + Objects.hashCode(guest.value(key));
    }
    return hash + " ";
  }

  private String updated(ObservedGuest guest, GuestConfig config, List<FieldChange> differing) {
    var hashes = new TreeMap<String, String>();
    config.nextValues().forEach((key, value) -> hashes.put(key, hash(value)));
    NO_CONFIG_KEYS.forEach(key -> hashes.put(key, hash(guest.value(key))));
    for (FieldChange field : differing) {
      String key = DeclaredField.recorded(guest.type(), field.path());
      hashes.put(key, synced(guest.vmid(), key));
    }
    hashes.values().removeIf(String::isEmpty);
    return hashes.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
  }

  /** Returns where a difference arose; the field is null for the guest as a whole. */
  public Side side(Change change, @Nullable FieldChange field, Inventory seen) {
    Integer vmid = change.vmid();
    if (vmid == null) {
      return Side.UNKNOWN;
    }
    if (change.action() == ChangeAction.GONE) {
      return Side.PROXMOX;
    }
    if (change.action() == ChangeAction.CREATE || change.action() == ChangeAction.DESTROY) {
      return Side.MANIFEST;
    }
    ObservedGuest guest = seen.guest(vmid);
    if (guest == null
        || guest.config() == null
        || field == null
        || field.path().equals("ha.rules")
        || FirewallDiff.has(field)) {
      return Side.UNKNOWN;
    }
    String key = DeclaredField.recorded(guest.type(), field.path());
    if (FileRole.isCopy(field.path())) {
      return Side.PROXMOX;
    }
    if (key.equals(GuestConfig.RAW)) {
      // Only some inventories have the raw lines.
      return Side.UNKNOWN;
    }
    String synced = synced(vmid, key);
    return synced.equals(NEVER)
        ? Side.UNKNOWN
        : synced.equals(hash(guest.value(key))) ? Side.MANIFEST : Side.PROXMOX;
  }

  private String synced(int vmid, String key) {
    String line = known.text("" + vmid);
    return line == null
        ? NEVER
        : Stream.of(line.split(" "))
            .filter(one -> one.startsWith(key + "="))
            .map(one -> one.substring(key.length() + 1))
            .findFirst()
            .orElse("");
  }

  private static String hash(@Nullable String value) {
    return value == null ? "" : Integer.toUnsignedString(value.hashCode(), Character.MAX_RADIX);
  }
}
