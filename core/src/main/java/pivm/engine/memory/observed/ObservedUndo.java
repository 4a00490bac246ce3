package pivm.engine.memory.observed;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange.Action;
import pivm.engine.memory.observed.ObservedChange.Field;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.Upid;
import pivm.proxmox.config.GuestConfig;

/**
 * Says how much of a change in Proxmox can be undone, and why the rest can't. Only settings come
 * back, and no data is deleted. What has been changed again since is only known to the undo's plan.
 *
 * @param change without the fields that stay
 * @param remains not empty if the undo isn't possible
 */
public record ObservedUndo(ObservedChange change, boolean isPossible, List<UndoRemainder> remains) {
  public ObservedUndo {
    remains = List.copyOf(remains);
  }

  /**
   * Variant that takes a guest's fate from the record.
   *
   * @param others in any order; only the later removals and additions of guests matter
   */
  public static ObservedUndo of(ObservedChange change, List<ObservedChange> others) {
    return of(change, fate(change, others));
  }

  /**
   * @param fate what has become of the changed guest; {@link Fate#SAME} for other objects
   */
  public static ObservedUndo of(ObservedChange change, Fate fate) {
    UndoRemainder refusal = change.object().vmid() == 0 ? ofObject(change) : ofGuest(change, fate);
    if (refusal != null) {
      return new ObservedUndo(change.with(List.of(), change.author()), false, List.of(refusal));
    }
    boolean whole = change.action() != Action.CHANGED && change.object().firewall() == null;
    List<UndoRemainder> remains = new ArrayList<>();
    BiConsumer<String, String> stays =
        (what, way) -> remains.add(new UndoRemainder(change.name(), what, way));
    List<Field> back = new ArrayList<>();
    for (Field field : change.fields()) {
      if (whole && isSecret(change, field)) {
        // A removed object's entry may have the secret.
        back.add(field);
      } else if (field.isHidden() || isSecret(change, field)) {
        if (!whole || change.action() == Action.REMOVED) {
          stays.accept(field.name() + " isn't put back: notes and secrets aren't recorded", "");
        }
      } else if (whole || canGoBack(change, field, stays)) {
        back.add(field);
      }
    }
    boolean possible = whole || !back.isEmpty();
    Upid task = change.author() == null ? null : Upid.parse(change.author().task());
    if (task != null && task.type().endsWith("restore")) {
      stays.accept("it was restored, so its earlier data and snapshots don't come back", "");
    } else if (task != null && task.type().endsWith("rollback")) {
      stays.accept("it was rolled back, so its earlier data doesn't come back", "");
    }
    if (!possible && remains.isEmpty()) {
      stays.accept("none of its settings has changed", "");
    }
    return new ObservedUndo(change.with(back, change.author()), possible, remains);
  }

  private static Fate fate(ObservedChange change, List<ObservedChange> others) {
    ObjectKey guest = ObjectKey.guest(change.object().vmid());
    ObservedChange last =
        others.stream()
            .filter(one ->
                one.action() != Action.CHANGED
                    && one.object().equals(guest)
                    && one.seen().isAfter(change.seen()))
            .max(
                Comparator.comparing(ObservedChange::seen)
                    .thenComparing(one -> one.action() == Action.ADDED))
            .orElse(null);
    if (last == null || last.action() == Action.REMOVED) {
      return last == null ? Fate.SAME : Fate.GONE;
    }
    String then = change.identity();
    String now = last.identity();
    return then != null
            && now != null
            && GuestIdentity.parse(then).sameMarks(GuestIdentity.parse(now))
        ? Fate.RESTORED
        : Fate.REPLACED;
  }

  private static @Nullable UndoRemainder ofGuest(ObservedChange change, Fate fate) {
    int vmid = change.object().vmid();
    if (isDestruction(change)) {
      return new UndoRemainder(change.name(), "it was destroyed", GuestSettings.backups(vmid));
    }
    return switch (fate) {
      case GONE ->
          new UndoRemainder(change.name(), "the guest is gone", GuestSettings.backups(vmid));
      case REPLACED ->
          new UndoRemainder(
              change.name(), "the guest was replaced: another one has its VMID now", "");
      case IN_DOUBT ->
          new UndoRemainder(
              change.name(),
              "another guest may have its VMID now",
              "if it is the same, set the old values yourself; to see them: pivm changes " + vmid);
      case SAME, RESTORED, UNSEEN ->
          change.object().isGuest() && change.action() == Action.ADDED
              ? new UndoRemainder(
                  change.name(),
                  "an undo never destroys a guest that was created in Proxmox",
                  "pivm guest remove " + vmid)
              : null;
    };
  }

  private static boolean isDestruction(ObservedChange change) {
    return change.object().isGuest() && change.action() == Action.REMOVED;
  }

  private static @Nullable UndoRemainder ofObject(ObservedChange change) {
    String kind = change.object().kind();
    ClusterCollection row = ClusterCollections.find(kind);
    String reason = null;
    if (row == null) {
      Field type = change.field("type");
      if (!kind.equals(Address.NETWORK) && change.object().firewall() == null) {
        reason = "this version of PIVM doesn't know " + kind;
      } else if (type != null
          && (change.action() == Action.CHANGED
              || !String.valueOf(type.from() == null ? type.to() : type.from())
                  .matches("bridge|bond|vlan"))) {
        reason =
            "PIVM only adds and removes Linux bridges, bonds and VLANs, and never changes a type";
      }
    } else if (change.action() != Action.CHANGED && row.isPermanent()) {
      reason = "it can neither be added nor removed";
    } else if (change.action() == Action.ADDED && row.equals(HaRows.REPLICATION_JOBS)) {
      reason = "removing it would delete its replica, and an undo deletes no data";
    } else if (change.action() == Action.ADDED && change.field("encryption-key") != null) {
      reason = "removing it would delete the key to its backups, and an undo deletes no data";
    }
    return reason == null ? null : new UndoRemainder(change.name(), reason, "");
  }

  private static boolean isSecret(ObservedChange change, Field field) {
    ClusterCollection row = ClusterCollections.find(change.object().kind());
    return row != null && row.isSecret(field.name());
  }

  private static boolean canGoBack(
      ObservedChange change, Field field, BiConsumer<String, String> stays) {
    if (change.object().isGuest()) {
      return new GuestSettings(change, stays).canGoBack(field);
    }
    if (change.object().firewall() != null
        && Stream.of(change.firewall(Field::from), change.firewall(Field::to))
            .flatMap(config -> MaintainedSet.in(config).stream())
            .anyMatch(set -> set.part().equals(field.name()))) {
      stays.accept(
          "its " + FirewallParts.words(field.name()) + " follows its guests, and not the history",
          "pivm apply firewall");
      return false;
    }
    ClusterCollection row = ClusterCollections.find(change.object().kind());
    if (row != null && asInRun(row, change).dependsOnNewSecret(field.name())) {
      stays.accept(field.name() + " stays, since it goes with the new secret", "");
      return false;
    }
    return true;
  }

  /** Returns null if something can be undone. */
  public @Nullable String whyNot() {
    return isPossible ? null : remains.getFirst().what();
  }

  /** Like {@link #whyNot}, without what the change's own row says. */
  public @Nullable String brieflyWhyNot() {
    String why = whyNot();
    if (why != null && change.object().isGuest() && change.action() != Action.CHANGED) {
      return isDestruction(change) ? "only a backup brings it back" : "only settings go back";
    }
    return why == null ? null : why.replaceFirst("^.*?: ", "").replaceFirst(", and .*", "");
  }

  /** Returns what a plan has to list. It finds a destroyed guest's backup by itself. */
  public List<UndoRemainder> remainsBesidePlan() {
    return isDestruction(change) ? List.of() : remains;
  }

  /** Returns what goes back, as if a run had changed it. */
  public RunChanges asRun() {
    var guests = new TreeMap<Integer, GuestRunChanges>();
    if (change.object().isGuest() && (isPossible || isDestruction(change))) {
      var fields = new TreeMap<String, FieldChange>();
      change.fields().forEach(field -> fields.put(field.name(), GuestSettings.asInRun(field)));
      int vmid = change.object().vmid();
      guests.put(
          vmid,
          new GuestRunChanges(
              GuestSettings.type(change),
              vmid,
              false,
              "",
              !isPossible,
              // Raw lines and moves can't be pending, so their undo has to ask for a restart.
              fields.containsKey(GuestConfig.RAW) || fields.containsKey("node"),
              fields,
              new TreeSet<>(),
              false));
    }
    ClusterCollection row = ClusterCollections.find(change.object().kind());
    return new RunChanges(
        guests,
        row != null && isPossible ? List.of(asInRun(row, change)) : List.of(),
        List.of(),
        isPossible ? change : null);
  }

  /** Returns the fields of an object other than a guest. */
  public static List<FieldChange> fields(ObservedChange change) {
    return change.fields().stream().map(ObservedChange.Field::asChange).toList();
  }

  private static ObjectRunChanges asInRun(ClusterCollection row, ObservedChange change) {
    String id = change.object().id();
    List<FieldChange> fields = new ArrayList<>(fields(change));
    if (change.action() != Action.CHANGED) {
      fields.addFirst(ObjectRunChanges.existence(id, change.action() == Action.REMOVED));
    }
    return new ObjectRunChanges(row, id, fields, false);
  }
}
