package pivm.engine.plan.edit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.CreationOnlyFields;
import pivm.engine.manifests.PromiseFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.DroppedPromises;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.reach.ConnectionWords;
import pivm.proxmox.config.GuestConfig;

/**
 * The edits between two versions of the manifests that no plan shows, because they change nothing
 * in Proxmox: deleted declarations, weaker safeguards, the settings of scheduled jobs, and fields
 * that only count at a creation. Both versions must be valid.
 */
public record UnplannedEdits(
    Workspace earlier, DesiredState was, Workspace later, DesiredState now) {
  private static final String ABSENT = "declare it with \"state\": \"absent\"";
  private static final String NULL = "declare it as null";
  private static final int MOST_NOTES = 30;

  /** The keys that give a guest access to something, or somebody access to the guest. */
  private static final Pattern GRANTING =
      Pattern.compile(
          "tags|features|sshkeys|hookscript|(net|mp|dev|usb|hostpci|virtiofs|serial)\\d+");

  /** Returns a sentence for each promise that is deleted, or covers less. */
  public static List<String> droppedPromises(Workspace earlier, Workspace later) {
    Promises old;
    try {
      old = PromiseFiles.read(earlier);
    } catch (PivmException invalid) {
      // That must not block the version that corrects them.
      return List.of();
    }
    Promises current = PromiseFiles.read(later);
    return old.isEmpty() || old.equals(current)
        ? List.of()
        : new DroppedPromises(promising(earlier, old), promising(later, current))
            .all().stream()
                .map(line -> "the promise \"" + line + "\" is dropped or weakened")
                .toList();
  }

  private static DesiredState promising(Workspace workspace, Promises promises) {
    return new DesiredState(
        new DeclaredResources(workspace).ifValid(ResourceKinds.GUESTS).guests(), promises);
  }

  /**
   * Returns a sentence for each edit.
   *
   * @param unapplied the parts of the earlier version that haven't reached the cluster
   */
  public List<String> notes(RequestedFields unapplied) {
    var before = new DeclaredResources(earlier);
    var after = new DeclaredResources(later);
    List<String> notes = new ArrayList<>(droppedPromises(earlier, later));
    notes.addAll(JobSettingEdits.between(earlier, later));
    DesiredFirewall firewall = after.of(ResourceKinds.FIREWALL);
    before
        .ifValid(ResourceKinds.FIREWALL)
        .owners()
        .forEach((owner, old) ->
            ofFirewall(old, firewall.of(owner), unapplied.of(FirewallOperation.KIND, owner.word()))
                .forEach(note -> notes.add(owner + ": " + note)));
    for (ClusterCollection row : ClusterCollections.ALL) {
      ResourceKind<DesiredObjects> kind = ResourceKinds.of(row);
      notes.addAll(ofObjects(row, before.ifValid(kind), after.of(kind), unapplied));
    }
    var guests = new LinkedHashMap<String, List<String>>();
    for (DesiredGuest old : was.guests()) {
      if (old.power() != DesiredGuest.Power.ABSENT && !unapplied.ofGuest(old.vmid()).isAll()) {
        ofGuest(old, now.guest(old.vmid()), unapplied.ofGuest(old.vmid()))
            .forEach(
                note -> guests.computeIfAbsent(note, _ -> new ArrayList<>()).add(old.subject()));
      }
    }
    guests.forEach((note, names) -> notes.add(ConnectionWords.some(names) + ": " + note));
    return notes.size() <= MOST_NOTES
        ? notes
        : Stream.concat(
                notes.stream().limit(MOST_NOTES),
                Stream.of("and " + (notes.size() - MOST_NOTES) + " more"))
            .toList();
  }

  private static String stays(String what, String remedy) {
    return what + " is no longer declared, which doesn't remove it; to do that, " + remedy;
  }

  private static List<String> ofObjects(
      ClusterCollection row,
      DesiredObjects before,
      DesiredObjects after,
      RequestedFields unapplied) {
    List<String> notes = new ArrayList<>();
    ofOthers(before.others(), after.others()).forEach(note -> notes.add(row.word() + ": " + note));
    before
        .objects()
        .forEach((id, old) -> {
          DesiredObject entry = after.entry(row, id);
          if (old.absent()
              || after.isElsewhere(row, id)
              || unapplied.of(row.kind(), id).isAll()
              || (entry != null && entry.absent())) {
            return;
          }
          if (entry != null || row.isSingle() || row.isPermanent()) {
            undeclared(old.settings(), entry == null ? Map.of() : entry.settings())
                .filter(field -> !unapplied.of(row.kind(), id).introduces(field))
                .forEach(field -> notes.add(row.subject(id) + ": " + stays(field, NULL)));
          } else if (after.others() != DesiredGuest.Others.REMOVE) {
            notes.add(stays(row.subject(id), ABSENT));
          }
        });
    return notes;
  }

  private static Stream<String> undeclared(
      Map<String, Setting> before, Map<String, Setting> after) {
    return before.keySet().stream()
        .filter(key ->
            !after.containsKey(key)
                && before.get(key) instanceof Setting.Value(String text)
                && !text.isEmpty());
  }

  private static List<String> ofOthers(DesiredGuest.Others before, DesiredGuest.Others after) {
    return after.compareTo(before) < 0
        ? List.of(
            "undeclared additions are no longer "
                + (after == DesiredGuest.Others.IGNORE ? "noticed" : "removed"))
        : List.of();
  }

  private static List<String> ofFirewall(
      DeclaredFirewall before, DeclaredFirewall after, FieldSelection unapplied) {
    List<String> notes = new ArrayList<>(ofOthers(before.others(), after.others()));
    for (String part : before.parts()) {
      boolean removed = FirewallParts.isNamed(part) && after.others() == DesiredGuest.Others.REMOVE;
      if (!removed
          && !unapplied.introduces(DeclaredFirewall.path(part))
          && !after.parts().contains(part)
          && !FirewallParts.lines(before.config(), part).isEmpty()) {
        notes.add(
            part.equals(FirewallParts.RULES)
                ? stays("the list of firewall rules", "declare it as []")
                : stays(DeclaredFirewall.path(part), NULL));
      }
    }
    return notes;
  }

  private static List<String> ofGuest(
      DesiredGuest old, @Nullable DesiredGuest entry, FieldSelection unapplied) {
    if (entry == null) {
      return List.of(stays("the guest", ABSENT));
    }
    if (entry.power() == DesiredGuest.Power.ABSENT || old.declaresAs(entry)) {
      return List.of();
    }
    List<String> notes = new ArrayList<>(ofFirewall(old.firewall(), entry.firewall(), unapplied));
    if (old.pool() != null
        && !old.pool().isEmpty()
        && entry.pool() == null
        && !unapplied.introduces("pool")) {
      notes.add(stays("membership of the pool " + old.pool(), "declare \"pool\": null"));
    }
    if (old.ha() != null
        && !old.ha().equals(HighAvailability.NONE)
        && entry.ha() == null
        && !unapplied.introduces("ha")) {
      notes.add(stays("ha", NULL));
    }
    if (entry.others() != DesiredGuest.Others.REMOVE) {
      undeclared(old.settings(), entry.settings())
          .filter(key -> GRANTING.matcher(key).matches() && !entry.ignored().contains(key))
          .filter(key -> !unapplied.introduces(key))
          .filter(key -> entry.files().only(key::equals).all().isEmpty())
          .forEach(key -> notes.add(stays(key, NULL)));
      old.files().all().stream()
          .map(GuestFile::role)
          .filter(role ->
              !entry.files().roles().contains(role)
                  && !entry.settings().containsKey(role.key())
                  && !unapplied.introduces(role.planned()))
          .forEach(role -> notes.add(stays(role.shown(), NULL)));
    }
    if (old.settings().get(GuestConfig.RAW) instanceof Setting.Value
        && RawLines.declared(entry) == null
        && !unapplied.introduces(GuestConfig.RAW)) {
      notes.add(stays(GuestConfig.RAW, NULL));
    }
    CreationOnlyFields.changed(old, entry)
        .forEach(
            field -> notes.add("the new " + field + " " + EffectTable.atCreation(entry, field)));
    if (entry.update() != null && !entry.update().equals(old.update())) {
      notes.add("updates also run this as root, once a person has approved it: " + entry.update());
    }
    SnapshotSchedule schedule = entry.keepSnapshots();
    if (!schedule.equals(old.keepSnapshots())) {
      notes.add(
          Objects.requireNonNullElse(
              schedule.lossAfter(old.keepSnapshots()),
              "snapshots are taken and pruned unattended: " + schedule));
    }
    notes.addAll(weakerSafeguards(old, entry));
    return List.copyOf(notes);
  }

  private static List<String> weakerSafeguards(DesiredGuest old, DesiredGuest entry) {
    List<String> notes = new ArrayList<>(ofOthers(old.others(), entry.others()));
    entry.ignored().stream()
        .filter(field -> !old.ignored().contains(field))
        .forEach(field -> notes.add(field + " is no longer compared"));
    if (old.health() != null && entry.health() == null) {
      notes.add("changes no longer have a health check");
    }
    if (entry.restart() != old.restart()
        && entry.restart() != DesiredGuest.Restart.NEVER
        && old.restart() != DesiredGuest.Restart.ALLOWED) {
      notes.add(
          "restarts "
              + (entry.restart() == DesiredGuest.Restart.WINDOW ? "in the maintenance window " : "")
              + "no longer need approval");
    }
    if (entry.immovable() == DesiredGuest.Immovable.SHUTDOWN
        && old.immovable() != entry.immovable()) {
      notes.add("a node's maintenance may now shut it down");
    }
    if ((entry.unsnapshottableAccepted() && !old.unsnapshottableAccepted())
        || (entry.backedUp() == DesiredGuest.BackedUp.DISKS
            && old.backedUp() != entry.backedUp()
            && !old.unsnapshottableAccepted())) {
      notes.add("changes may now run without a snapshot or backup");
    }
    return notes;
  }
}
