package pivm.gitops.reason;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Manager;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.ClusterActivity;
import pivm.engine.run.activity.LastChange;
import pivm.engine.run.activity.OwnChange;
import pivm.engine.run.history.History;
import pivm.gitops.reason.GuestReasons.Declared;
import pivm.gitops.reason.GuestReasons.ManualEdit;
import pivm.gitops.reason.GuestReasons.PendingValue;
import pivm.gitops.reason.GuestReasons.Reason;
import pivm.gitops.reason.GuestReasons.SetByRun;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.schema.GuestKeys;

/** Finds the reasons for a guest's current values. */
public final class ReasonFinder {
  private static final Duration RECENT = LastChange.RECENT;
  private static final int MOST_FIELDS = 5;
  private static final Set<String> NO_CONFIG_KEYS = Set.of("power", "node", "pool");
  private static final String HA_RULES = "ha.rules";
  private static final Set<String> HA_FIELDS =
      Set.of(
          "ha.state",
          "ha.failback",
          "ha.max_restart",
          "ha.max_relocate",
          "ha.auto-rebalance",
          HA_RULES);

  private final ClusterManager manager;
  private final ObservedGuest guest;
  private final Inventory seen;

  private final Set<String> unknown = new LinkedHashSet<>();

  private ReasonFinder(ClusterManager manager, int vmid) {
    this.manager = manager;
    seen = manager.connection().observer().observe(Set.of(vmid));
    guest = NamedGuest.in(seen, vmid);
  }

  /**
   * Finds the reason for a field's value.
   *
   * @param field a field of an entry, or a config key; empty for the fields that were changed last
   * @throws PivmException if there is no such guest or field
   */
  public static GuestReasons of(Manager given, int vmid, String field) throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    String name = field.strip().toLowerCase(Locale.ROOT).replaceFirst("^ram$", "memory");
    return new ReasonFinder(manager, vmid).find(name.isEmpty() ? List.of() : List.of(name), true);
  }

  /**
   * Finds the reasons for several fields, in the order given. Proxmox's records are read only once.
   */
  public static GuestReasons of(Manager given, int vmid, List<String> fields)
      throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    return new ReasonFinder(manager, vmid).find(fields, false);
  }

  /**
   * Finds the commits that declare the given fields of an entry, without querying the cluster.
   *
   * @param fields the fields, as a plan names them; the empty name stands for the whole entry
   */
  public static List<GuestReasons.Origin> commits(
      Workspace workspace, DesiredGuest entry, List<String> fields) throws InterruptedException {
    var manifest = new DeclaredReason(workspace, entry.vmid(), entry.type(), new LinkedHashSet<>());
    var commits = new LinkedHashSet<GuestReasons.Origin>();
    for (String field : fields) {
      Declared declared = manifest.of(DeclaredField.recorded(entry.type(), field));
      if (declared != null && declared.commit() != null) {
        commits.add(declared.commit());
      }
    }
    return List.copyOf(commits);
  }

  /**
   * @param typed true if the field names are user input and may therefore be invalid
   */
  private GuestReasons find(List<String> named, boolean typed) throws InterruptedException {
    List<String> fields =
        named.stream().map(one -> DeclaredField.recorded(guest.type(), one)).toList();
    List<OwnChange> runs = OwnChange.of(new History(manager.context().store()), guest.vmid());
    Instant recent = manager.context().time().now().minus(RECENT);
    Instant since =
        fields.stream()
            .map(field -> LastChange.run(guest, field, runs))
            .map(run -> run == null ? recent : run.at())
            .min(Comparator.naturalOrder())
            .orElse(recent);
    Timeline timeline = TimelineReader.of(manager, seen).ofGuest(guest.vmid(), since);
    ClusterActivity activity = timeline.logged();
    List<ObservedChange> observed = timeline.of(ObjectKey.guest(guest.vmid()));
    Instant replaced = timeline.replaced(guest.vmid());
    List<OwnChange> own = runs.stream().filter(one -> !one.at().isBefore(replaced)).toList();
    var reasons = new ArrayList<Reason>();
    var manifest = new DeclaredReason(manager.workspace(), guest.vmid(), guest.type(), unknown);
    for (String one : fields.isEmpty() ? latest(own, activity.entries(), observed) : fields) {
      Declared declared = manifest.of(one);
      String obstacle = obstacle(one);
      LastChange last =
          LastChange.of(guest, one, obstacle == null, own, activity.entries(), observed);
      boolean recorded = last.run() != null && last.run().of(one) != null;
      if (typed && !named.isEmpty() && declared == null && !recorded && guest.value(one) == null) {
        requireField(one, named.getFirst());
      }
      if (obstacle != null) {
        unknown.add("the current value: " + obstacle);
      }
      if (!isExplained(one, last)) {
        unknown.addAll(activity.gapsFor(guest.type()));
        if (last.run() == null || last.run().at().isBefore(since)) {
          unknown.add("changes made more than " + RECENT.toDays() + " days ago");
        }
      }
      reasons.add(reason(one, declared, last));
    }
    String name = guest.nameOrVmid();
    return new GuestReasons(
        guest.vmid(), name, reasons, List.copyOf(unknown), manifest.isUnreadable());
  }

  /**
   * Returns true if the records account for the value. A run that created or rolled back the guest
   * only accounts for the settings that the run recorded; other settings may have been edited
   * since.
   */
  private boolean isExplained(String field, LastChange last) {
    if (last.manual() != null) {
      return !last.manual().by().isEmpty();
    }
    OwnChange run = last.run();
    if (field.isEmpty() || NO_CONFIG_KEYS.contains(field)) {
      return run != null || (!field.isEmpty() && guest.value(field) == null);
    }
    return (run != null && run.of(field) != null)
        || (obstacle(field) == null && guest.value(field) == null);
  }

  /** Returns the reason why a field's value is unknown; null if it is known. */
  private @Nullable String obstacle(String field) {
    if (field.equals(HA_RULES)) {
      return "HA rules belong to the cluster, not to the guest";
    }
    if (HA_FIELDS.contains(field)) {
      return seen.cluster().ha().isKnown() ? null : "the HA resources can't be read";
    }
    boolean known =
        switch (field) {
          case "", "node", "pool" -> true;
          case "power" -> guest.power() != PowerState.UNKNOWN;
          default -> guest.config() != null;
        };
    if (known) {
      return null;
    }
    return seen.online(guest.node()) ? "it can't be read" : guest.node() + " is offline";
  }

  private void requireField(String field, String named) {
    if (NO_CONFIG_KEYS.contains(field)
        || HA_FIELDS.contains(field)
        || GuestKeys.of(guest.type()).find(field) != null) {
      return;
    }
    var names = new TreeSet<String>();
    GuestKeys.of(guest.type()).all().forEach(key -> names.add(key.pattern().replace("[n]", "0")));
    names.addAll(NO_CONFIG_KEYS);
    names.addAll(HA_FIELDS);
    String hint = NearestName.hint(named, names);
    throw new PivmException(
        ExitCode.WRONG_USAGE,
        guest.subject() + " has no field " + named + (hint.isEmpty() ? "." : hint),
        "To list all its fields: pivm guest show " + guest.vmid());
  }

  /**
   * Returns the most recently changed fields; if no change is known, the list contains just an
   * empty string.
   */
  private static List<String> latest(
      List<OwnChange> own, List<ActivityEntry> entries, List<ObservedChange> observed) {
    record Named(Instant at, String field) {}
    List<Named> all = new ArrayList<>();
    entries.stream()
        .filter(one -> !one.failed())
        .forEach(one -> one.keys().forEach(key -> all.add(new Named(one.at(), key))));
    // What was seen before PIVM created the guest is another guest's past.
    Instant created =
        own.stream()
            .filter(one -> one.done() && one.action() == OwnChange.Action.CREATED)
            .map(OwnChange::at)
            .findFirst()
            .orElse(Instant.MIN);
    observed.stream()
        .filter(one -> one.action() == ObservedChange.Action.CHANGED && one.seen().isAfter(created))
        .forEach(one -> one.fields().forEach(field -> all.add(new Named(one.at(), field.name()))));
    for (OwnChange one : own) {
      if (one.action() == OwnChange.Action.SET) {
        one.fields().keySet().stream()
            .filter(path -> !path.equals(HA_RULES))
            .sorted()
            .map(path -> path.startsWith("ha.") ? path : path.replaceFirst("\\..*", ""))
            .forEach(path -> all.add(new Named(one.at(), path)));
      }
    }
    all.sort((one, other) -> other.at().compareTo(one.at()));
    List<String> fields = all.stream().map(Named::field).distinct().limit(MOST_FIELDS).toList();
    return fields.isEmpty() ? List.of("") : fields;
  }

  private Reason reason(String field, @Nullable Declared declared, LastChange last) {
    boolean read = obstacle(field) == null;
    GuestConfig config = guest.config();
    LastChange.Manual manual = last.manual();
    return new Reason(
        field,
        read,
        read ? redacted(field, guest.value(field)) : null,
        config != null && config.pending().containsKey(field)
            ? new PendingValue(redacted(field, config.value(field)))
            : null,
        declared,
        last.run() == null ? null : run(last.run(), field),
        manual == null
            ? null
            : new ManualEdit(
                manual.at(),
                manual.by(),
                manual.editors(),
                GuestReasons.Observed.of(last.observed(), field)));
  }

  private static @Nullable String redacted(String field, @Nullable String value) {
    return value == null ? null : RedactedValue.of(field, value);
  }

  private SetByRun run(OwnChange change, String field) {
    FieldChange set = change.of(field);
    JournalRecord.RunStarted start = change.run().started();
    return new SetByRun(
        change.run().id(),
        change.at(),
        start == null ? "an unknown user" : Actor.parse(start.actor()).displayName(),
        new PlanRecords(manager.context().store()).approvers(change.run(), guest.vmid()),
        change.action(),
        set == null ? null : set.from(),
        set == null ? null : set.to());
  }
}
