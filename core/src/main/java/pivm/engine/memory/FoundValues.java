package pivm.engine.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The values that a run set out to replace. A later plan that finds another value in such a field
 * has run into somebody else's change.
 *
 * @param hashes one for each key that the run changes, and one for each old value
 */
public record FoundValues(SortedSet<String> hashes) {

  static FoundValues of(Plan plan, Inventory seen) {
    var hashes = new TreeSet<String>();
    Set<Address> inParts =
        plan.steps().stream()
            .map(Step::operation)
            .filter(one -> one instanceof ObjectOperation write && !write.following().isEmpty())
            .map(Operation::address)
            .collect(Collectors.toSet());
    for (Change change : plan.changes()) {
      for (FieldChange field : replaced(change)) {
        hashes.add(key(change, field));
        hashes.addAll(values(plan, seen, change, field));
        if (FirewallDiff.has(field) && field.to() != null) {
          // A rule is added in its disabled form first, and perhaps after the old one has gone.
          hashes.add(value(change, field.path(), "+" + field.to()));
          hashes.add(value(change, field.path(), "|" + field.to()));
        }
      }
      hashes.addAll(bootOrders(plan, seen, change));
      afterStop(plan, seen, change, hashes);
      if (inParts.contains(change.about().address())) {
        replaced(change)
            .forEach(field -> {
              hashes.addAll(members(change, field.from()));
              hashes.addAll(members(change, field.to()));
            });
      }
    }
    return new FoundValues(hashes);
  }

  /** The run's own shutdown applies pending values, and changes the guest's state in HA. */
  private static void afterStop(Plan plan, Inventory seen, Change change, Set<String> hashes) {
    Integer vmid = change.vmid();
    GuestConfig config = vmid == null ? null : seen.config(vmid);
    if (config == null
        || !plan.hasStep(
            step -> Objects.equals(vmid, step.vmid()) && step.operation().stopsGuest())) {
      return;
    }
    hashes.add(value(change, "ha.state", "stopped"));
    for (FieldChange field : replaced(change)) {
      String name = FieldSelection.key(field.path());
      GuestKey key = GuestKeys.of(config.type()).find(name);
      String next = config.next(name);
      if (key == null || !config.pending().containsKey(name)) {
        continue;
      }
      if (key.holdsVolume() && GuestDisk.isReplaced(config, name)) {
        // Its volume and size are only known afterwards.
        hashes.remove(key(change, field));
      } else {
        hashes.add(
            value(
                change,
                field.path(),
                next == null || field.path().equals(name)
                    ? next
                    : PropertyString.parseLeniently(key, next)
                        .get(field.path().substring(name.length() + 1))));
      }
    }
  }

  /** The boot order that Proxmox makes of the run's own call isn't somebody else's change. */
  private static List<String> bootOrders(Plan plan, Inventory seen, Change change) {
    Integer vmid = change.vmid();
    GuestConfig config = vmid == null ? null : seen.config(vmid);
    String present = config == null ? null : config.value(BootDevices.KEY);
    if (present == null) {
      return List.of();
    }
    List<String> hashes = new ArrayList<>();
    for (Step step : plan.steps()) {
      String adjusted =
          step.operation() instanceof Operation.Configure call && Objects.equals(vmid, call.vmid())
              ? BootDevices.adjusted(present, call.set(), call.delete())
              : null;
      if (adjusted != null) {
        hashes.add(about(change).add(BootDevices.KEY).hex(4));
        hashes.add(pending(change, BootDevices.KEY, adjusted));
        for (String order : List.of(present, adjusted)) {
          hashes.add(value(change, "boot.order", String.join(";", BootDevices.of(order))));
        }
      }
    }
    return List.copyOf(hashes);
  }

  /** Returns the fields of a later plan's change that no longer have the value that was found. */
  List<FieldChange> changedSince(Plan plan, Inventory seen, Change change) {
    return replaced(change).stream()
        .filter(field -> hashes.contains(key(change, field)))
        .filter(field -> !hashes.containsAll(values(plan, seen, change, field)))
        .filter(field -> !hashes.containsAll(members(change, field.from())))
        .toList();
  }

  FoundValues without(Change change, List<FieldChange> fields) {
    var rest = new TreeSet<>(hashes);
    fields.forEach(field -> rest.remove(key(change, field)));
    return new FoundValues(rest);
  }

  /** A run's own steps take a guest's power and a new disk's size through other values. */
  private static List<FieldChange> replaced(Change change) {
    boolean object =
        change.vmid() != null || ClusterCollections.ofEntry(change.kind().entry()) != null;
    return !object || change.action() == ChangeAction.CREATE
        ? List.of()
        : change
            .planned()
            .filter(field -> !field.path().equals("power") && !field.path().endsWith(".size"))
            .toList();
  }

  private static String key(Change change, FieldChange field) {
    return about(change).add(FieldSelection.key(field.path())).hex(4);
  }

  /** A field shows its present value, but setting it also replaces a pending one. */
  private static List<String> values(Plan plan, Inventory seen, Change change, FieldChange field) {
    // A line that the run wasn't going to add has been deleted by somebody.
    boolean added = FirewallDiff.has(field) && field.from() == null;
    String present = value(change, field.path(), added ? "+" + field.to() : field.from());
    String key = FieldSelection.key(field.path());
    Integer vmid = change.vmid();
    GuestConfig config = vmid == null ? null : seen.config(vmid);
    if (config == null
        || !config.pending().containsKey(key)
        || !plan.hasStep(step ->
            step.operation() instanceof Operation.Configure call
                && Objects.equals(vmid, call.vmid())
                && (call.set().containsKey(key) || call.delete().contains(key)))) {
      return List.of(present);
    }
    return List.of(present, pending(change, key, config.next(key)));
  }

  private static String value(Change change, String path, @Nullable String value) {
    // The run's own edits shift the other rules of a firewall.
    return about(change)
        .add(FirewallDiff.withoutPosition(path))
        .add(Objects.toString(value, ""))
        .hex(4);
  }

  private static String pending(Change change, String key, @Nullable String value) {
    return value(change, "pending " + key, value);
  }

  private static TextDigest about(Change change) {
    return new TextDigest().add(change.kind().word()).add(change.about().address().id());
  }

  /** Between the calls of one step, a list has some of its old and some of its new members. */
  private static List<String> members(Change change, @Nullable String list) {
    return Stream.of(Objects.toString(list, "").split(",", -1))
        .map(member -> value(change, "member", member))
        .toList();
  }
}
