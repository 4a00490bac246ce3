package pivm.engine.orders;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.Observer;
import pivm.engine.orders.apply.ActionHolds;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.Finished;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/**
 * The fields of entries that must change after an action, so that the next apply doesn't revert the
 * action.
 *
 * @param fields for each entry that declares a different value, the fields as a user would type
 *     them
 * @param destroyed the guests whose entries go, with their last names if these are known
 * @param cause the reason why the guests are held until git has the same values
 * @param done what was done: {@code moved to pve-2}
 * @param unread the guests of which it isn't known whether the action has taken effect
 */
public record ActionFollowUp(
    SortedMap<Integer, List<String>> fields,
    Map<Integer, String> destroyed,
    Hold.Cause cause,
    String done,
    List<Finished> unread) {

  /**
   * Follows an apply. An action can take effect although its run fails or is stopped, such as a
   * move after which the guest isn't started.
   */
  static ActionFollowUp of(ClusterManager manager, Request.Act act, ApplyOutcome outcome) {
    SortedSet<Integer> done = outcome.wellDone(act.vmids());
    var others = new TreeSet<Integer>();
    // An empty plan needs no approval, so it must not let an assistant's command edit entries.
    if (outcome.run() != null
        || (outcome.prepared().planned().plan().isEmpty()
            && !isAssistantsCommand(manager.caller()))) {
      others.addAll(act.vmids());
      others.removeAll(done);
      others.removeAll(outcome.unsettled());
    }
    return of(manager, done, others, act.action(), outcome.prepared().planned().inventory());
  }

  private static boolean isAssistantsCommand(ManagerCaller caller) {
    return caller.actor() instanceof Actor.Assistant && !caller.hasTurn();
  }

  /**
   * Follows a restore. If the guest's entry stayed absent, the next plan would destroy it again.
   */
  static ActionFollowUp of(ClusterManager manager, Request.Restore restore, ApplyOutcome outcome) {
    int vmid = restore.vmid();
    DesiredGuest entry = manager.declared().guests().guest(vmid);
    SortedMap<Integer, List<String>> fields = new TreeMap<>();
    if (entry != null
        && entry.power() == DesiredGuest.Power.ABSENT
        && restore.options().as() == null
        && outcome.prepared().planned().inventory().guest(vmid) == null
        && outcome.wellDone(new TreeSet<>(List.of(vmid))).contains(vmid)) {
      fields.put(vmid, List.of(outcome.leavesRunning(restore) ? "state=running" : "state=stopped"));
    } else if (entry != null
        && restore.options().evenIfOff() != null
        && outcome.wellDone(new TreeSet<>(List.of(vmid))).contains(vmid)) {
      fields.put(vmid, ActionHolds.switched(entry, DesiredGuest.Power.RUNNING));
      fields.values().removeIf(List::isEmpty);
    }
    return new ActionFollowUp(fields, Map.of(), Hold.Cause.CHANGED, "restored", List.of());
  }

  /** Adds the guests of a later run. */
  ActionFollowUp and(ActionFollowUp later) {
    var allFields = new TreeMap<>(fields);
    allFields.putAll(later.fields);
    var allDestroyed = new TreeMap<>(destroyed);
    allDestroyed.putAll(later.destroyed);
    return new ActionFollowUp(
        allFields,
        allDestroyed,
        cause,
        done,
        Stream.concat(unread.stream(), later.unread.stream()).distinct().toList());
  }

  /** Follows an action whose process was killed. */
  static ActionFollowUp ofInterrupted(ClusterManager manager, Request.Act act) {
    SortedSet<Integer> held =
        manager.source() != null
            ? act.vmids()
            : new ActionHolds(manager.books()).among(act.vmids(), manager.declared().guests());
    return of(manager, Set.of(), held, act.action(), null);
  }

  /**
   * @param certain the guests on which the action is known to have taken effect
   * @param doubtful those that only count if they are seen in the state that the action leads to
   */
  private static ActionFollowUp of(
      ClusterManager manager,
      Set<Integer> certain,
      Set<Integer> doubtful,
      GuestActionPlanner action,
      @Nullable Inventory before) {
    var vmids = new TreeSet<>(certain);
    List<Finished> unread = new ArrayList<>();
    for (int vmid : doubtful) {
      DesiredGuest entry = manager.declared().guests().guest(vmid);
      try {
        if (entry != null && ActionHolds.outdates(action, entry)) {
          ObservedGuest seen = manager.connection().observer().guest(vmid);
          if (seen == null
              ? action instanceof GuestActionPlanner.Destroy
              : action.settled(seen) != null) {
            vmids.add(vmid);
          } else if (seen != null && seen.config() == null) {
            unread.add(new Finished.Unread(vmid, "Proxmox returned no configuration"));
          }
        }
      } catch (ProxmoxException failed) {
        unread.add(new Finished.Unread(vmid, String.valueOf(failed.getMessage())));
      }
    }
    String done =
        switch (action) {
          case GuestActionPlanner.Start _ -> "started";
          case GuestActionPlanner.Shutdown _ -> "shut down";
          case GuestActionPlanner.Stop _ -> "powered off";
          case GuestActionPlanner.Migrate(String node) -> "moved to " + node;
          case GuestActionPlanner.MoveDisk(String disk, String storage) ->
              disk + " moved to " + storage;
          default -> "changed";
        };
    return new ActionFollowUp(
        // An empty selection would mean all guests.
        vmids.isEmpty()
            ? new TreeMap<>()
            : ofOwnGuests(manager, fields(manager, vmids, action), before),
        action instanceof GuestActionPlanner.Destroy
            ? names(vmids, before == null ? Map.of() : before.guests())
            : Map.of(),
        action.power() == null ? Hold.Cause.CHANGED : Hold.Cause.SWITCHED,
        done,
        List.copyOf(unread));
  }

  /** Leaves out the entries whose VMIDs other guests may have now. */
  private static SortedMap<Integer, List<String>> ofOwnGuests(
      ClusterManager manager, SortedMap<Integer, List<String>> fields, @Nullable Inventory before) {
    if (fields.isEmpty()) {
      return fields;
    }
    EntryIdentities identities =
        before == null
            ? EntryIdentities.read(manager.context(), fields.keySet())
            : EntryIdentities.in(manager.context(), before);
    var own = new TreeMap<>(fields);
    for (DesiredGuest entry :
        manager.declared().guests().only(new TreeSet<>(fields.keySet())).guests()) {
      String refusal = identities.refusal(entry);
      if (refusal != null) {
        own.remove(entry.vmid());
        manager
            .workspace()
            .remark("The entry of " + entry.subject() + " stays as it is. " + refusal + ".");
      }
    }
    return own;
  }

  private static Map<Integer, String> names(
      Set<Integer> vmids, Map<Integer, ObservedGuest> guests) {
    return vmids.stream()
        .collect(
            Collectors.toMap(
                vmid -> vmid, vmid -> guests.containsKey(vmid) ? guests.get(vmid).name() : ""));
  }

  /** Returns the edits of the manifests, one for each group of guests with the same fields. */
  List<ManifestChange.SetFields> changes() {
    List<ManifestChange.SetFields> changes = new ArrayList<>();
    for (List<String> same : new LinkedHashSet<>(fields.values())) {
      var guests = new TreeSet<>(fields.keySet());
      guests.removeIf(vmid -> !same.equals(fields.get(vmid)));
      changes.add(new ManifestChange.SetFields(guests, same));
    }
    return changes;
  }

  /** Edits the manifests, and returns a sentence for each edit. */
  List<String> write(ClusterManager manager) throws IOException {
    manager.base().watch();
    // A destroyed guest's entry must go even if Proxmox no longer answers.
    List<Hold> others =
        fields.isEmpty()
            ? List.of()
            : manager.books().holds().values().stream()
                .filter(hold -> !hold.isForAnyEntry())
                .filter(hold -> hold.outlastsActions() && fields.containsKey(hold.vmid()))
                .filter(hold -> hold.isActive(entry(manager, hold), hold.since()))
                .toList();
    List<String> told = write(manager.workspace());
    // This edit is no answer to a guest's other manual changes, so their holds outlast it.
    manager.declared().forget();
    for (Hold hold : others) {
      manager.books().hold(hold.withEntry(Hold.entry(entry(manager, hold))));
    }
    return told;
  }

  private static DesiredGuest entry(ClusterManager manager, Hold hold) {
    return Objects.requireNonNull(manager.declared().guests().guest(hold.vmid()));
  }

  private List<String> write(Workspace workspace) throws IOException {
    List<String> told = new ArrayList<>();
    for (ManifestChange.SetFields change : changes()) {
      String text =
          String.join(" and ", change.fields().stream().map(ActionFollowUp::inEntry).toList());
      ManifestTexts.writeFollowUp(workspace, change)
          .files()
          .forEach(file -> told.add(workspace.relative(file) + " now says " + text + "."));
    }
    if (!destroyed.isEmpty()) {
      ManifestTexts.writeFollowUp(workspace, new ManifestChange.RemoveDestroyed(destroyed))
          .files()
          .forEach(file -> told.add("It was removed from " + workspace.relative(file) + "."));
    }
    return told;
  }

  /**
   * Converts a field to its form in an entry: {@code ha.state=started} becomes {@code "ha":
   * {"state": "started"}}.
   */
  private static String inEntry(String field) {
    int equals = field.indexOf('=');
    String[] path = field.substring(0, equals).split("\\.", 2);
    String value = "\"" + field.substring(equals + 1) + "\"";
    return "\""
        + path[0]
        + "\": "
        + (path.length == 1 ? value : "{\"" + path[1] + "\": " + value + "}");
  }

  private static SortedMap<Integer, List<String>> fields(
      ClusterManager manager, SortedSet<Integer> vmids, GuestActionPlanner action) {
    SortedMap<Integer, List<String>> fields = new TreeMap<>();
    DesiredGuest.Power power = action.power();
    for (DesiredGuest guest : manager.declared().guests().only(vmids).guests()) {
      List<String> assignments =
          power == null ? new ArrayList<>() : ActionHolds.switched(guest, power);
      if (action instanceof GuestActionPlanner.Migrate(String node)
          && ActionHolds.outdates(action, guest)) {
        assignments.add("node=" + node);
      }
      if (action instanceof GuestActionPlanner.MoveDisk move) {
        assignments.addAll(moved(guest, move, manager.connection().observer()));
      }
      if (!assignments.isEmpty()) {
        fields.put(guest.vmid(), assignments);
      }
    }
    return fields;
  }

  /** An entry names either the disk's storage or its volume. The format depends on the storage. */
  private static List<String> moved(
      DesiredGuest guest, GuestActionPlanner.MoveDisk move, Observer observer) {
    String key = move.disk();
    if (!(guest.compared().settings().get(key) instanceof Setting.Value(String text))) {
      return List.of();
    }
    DiskSetting declared = GuestDisk.read(guest.type(), key, text).setting();
    if (declared == null
        || declared.storage() == null
        || move.storage().equals(declared.storage())) {
      return List.of();
    }
    String old = declared.storage() + ":";
    String now = move.storage() + ":";
    if (declared instanceof DiskSetting.Attach) {
      ObservedGuest seen = observer.guest(guest.vmid());
      List<GuestDisk> disks = seen == null ? List.of() : GuestDisk.of(seen);
      old = declared.volume();
      now =
          disks.stream()
              .filter(disk -> disk.key().equals(key))
              .map(GuestDisk::volume)
              .findFirst()
              .orElse(old);
    }
    String value =
        text.replaceFirst(
                "(^|,)(file=|volume=)?" + Pattern.quote(old),
                "$1$2" + Matcher.quoteReplacement(now))
            .replaceFirst(",format=\\w+", "");
    boolean root =
        guest.shortDisk() && key.equals(DeclaredField.key(guest.type(), List.of("storage")));
    return List.of((root ? "storage" : "options." + key) + "=" + value);
  }
}
