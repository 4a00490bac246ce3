package pivm.engine.orders;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.orders.assistant.AssistantEdits;
import pivm.engine.orders.assistant.EntryChange;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.request.Request;
import pivm.engine.store.Store;

/**
 * Checks and records what an assistant's command writes to the manifests. Such an edit is approved
 * when it is applied, so those that need a person but leave nothing to apply are refused.
 */
public record ShellEdits(Workspace workspace, ManagerCaller caller, List<Store> stores)
    implements ManifestTexts.Watcher {
  /** Returns a scope in which each write to the manifests is checked and recorded. */
  public static ScopedValue.Carrier watching(
      Workspace workspace, ManagerCaller caller, List<ClusterRecords> records) {
    return ManifestTexts.watchedBy(
        new ShellEdits(workspace, caller, records.stream().map(ClusterRecords::store).toList()));
  }

  @Override
  public void beforeWrite(DesiredState before, ManifestTexts edited) throws IOException {
    var declared = new DeclaredResources(workspace);
    checkOtherKinds(declared, edited);
    DesiredState after = edited.guests();
    checkHealthCommands(before, after);
    checkUpdateCommands(before, after);
    checkSnapshotSchedules(before, after);
    DesiredFirewall firewalls = declared.ifValid(ResourceKinds.FIREWALL).with(before);
    List<AssistantEdits> records = stores.stream().map(AssistantEdits::new).toList();
    var doubtful = new TreeMap<Integer, Set<String>>();
    for (EntryChange change : EntryChange.between(before, after)) {
      if (records.stream().anyMatch(own -> own.concernsOnlyOwn(change))) {
        continue;
      }
      for (String path : change.forPerson(firewalls)) {
        if (change.drops(path)) {
          throw refused("change " + change.name(path) + " so that PIVM manages less");
        }
        if (records.stream().noneMatch(own -> own.hasEdited(change.before(), path))) {
          doubtful
              .computeIfAbsent(change.after().vmid(), _ -> new TreeSet<>())
              .add(FieldSelection.key(path));
        }
      }
    }
    if (!doubtful.isEmpty()) {
      checkManualChanges(doubtful);
    }
    records.forEach(own -> own.note(caller.actor(), before, after));
  }

  /** Timers run these commands as root in the guests, without any apply. */
  private static void checkHealthCommands(DesiredState before, DesiredState after) {
    for (DesiredGuest entry : after.guests()) {
      String command = healthCommand(entry);
      if (command != null && !command.equals(healthCommand(before.guest(entry.vmid())))) {
        throw refused("give guest " + entry.vmid() + " a health check with a command");
      }
    }
  }

  /** A new entry may inherit the update command that others have. */
  private static void checkUpdateCommands(DesiredState before, DesiredState after) {
    for (DesiredGuest now : after.guests()) {
      DesiredGuest was = before.guest(now.vmid());
      String command = now.update();
      if (command != null
          && (was == null ? before.guests() : List.of(was))
              .stream().map(DesiredGuest::update).noneMatch(command::equals)) {
        throw refused("set the update command of guest " + now.vmid());
      }
    }
  }

  /** Timers take and prune snapshots without any apply. A new entry may inherit a schedule. */
  private static void checkSnapshotSchedules(DesiredState before, DesiredState after) {
    for (DesiredGuest now : after.guests()) {
      DesiredGuest was = before.guest(now.vmid());
      if ((was != null || now.keepSnapshots().isOn())
          && (was == null ? before.guests() : List.of(was))
              .stream().map(DesiredGuest::keepSnapshots).noneMatch(now.keepSnapshots()::equals)) {
        throw refused("set " + SnapshotSchedule.FIELD + " of guest " + now.vmid());
      }
    }
  }

  private static @Nullable String healthCommand(@Nullable DesiredGuest entry) {
    return entry == null || entry.health() == null ? null : entry.health().command();
  }

  /** The files are still unedited, so their plan shows the manual changes. */
  private void checkManualChanges(NavigableMap<Integer, Set<String>> keys) throws IOException {
    try (ClusterManager manager = ClusterManager.open(workspace, caller)) {
      Request request = Request.Reconcile.of(ResourceKinds.GUESTS).on(keys.navigableKeySet());
      for (Change change : manager.plan(request).planned().plan().changes()) {
        if (change.vmid() == null || change.action() == ChangeAction.CREATE) {
          continue;
        }
        for (FieldChange field : change.fields()) {
          String key = GuestValues.field(FieldSelection.key(field.path()));
          if (keys.getOrDefault(change.vmid(), Set.of()).contains(key)) {
            throw refused(
                "edit "
                    + key
                    + " of guest "
                    + change.vmid()
                    + " while it differs from the cluster");
          }
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  /** An import may add what isn't managed yet. */
  private static void checkOtherKinds(DeclaredResources declared, ManifestTexts edited) {
    edited
        .edited(ResourceKinds.FIREWALL)
        .ifPresent(now ->
            declared
                .ifValid(ResourceKinds.FIREWALL)
                .owners()
                .forEach((owner, was) -> {
                  if (!was.isEmpty() && !was.values().equals(now.of(owner).values())) {
                    throw refused("change the declared firewall of " + owner);
                  }
                }));
    for (ClusterCollection row : ClusterCollections.ALL) {
      edited
          .edited(ResourceKinds.of(row))
          .ifPresent(now -> checkObjects(row, declared.ifValid(ResourceKinds.of(row)), now));
    }
  }

  private static void checkObjects(
      ClusterCollection row, DesiredObjects before, DesiredObjects after) {
    after
        .objects()
        .forEach((id, now) -> {
          DesiredObject was = before.entry(row, id);
          boolean kept =
              was == null
                  ? before.others() == DesiredGuest.Others.IGNORE
                  : was.absent() == now.absent()
                      && Objects.requireNonNull(after.entry(row, id))
                          .settings()
                          .entrySet()
                          .containsAll(was.settings().entrySet());
          if (!kept) {
            throw refused("change what is declared for " + row.subject(id));
          }
        });
  }

  private static PivmException refused(String what) {
    return new PivmException(
        ExitCode.NOT_PERMITTED,
        "The edit wasn't written: only a person can " + what + ".",
        "Ask the user to run this command, or use the tool plan_change, whose plans a person can approve.");
  }
}
