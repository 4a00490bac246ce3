package pivm.engine.answers.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.datacenter.acme.AcmeRows;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.plan.observed.Readings;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.ClusterActivity;
import pivm.proxmox.Upid;

/**
 * PIVM's runs, Proxmox's logs and the observed changes, with one row for each change.
 *
 * @param rows newest first
 */
public record Timeline(List<TimelineRow> rows, List<ClusterActivity.Gap> unread) {
  private static final Duration LONGEST_SHUTDOWN = Duration.ofMinutes(30);

  public List<String> gaps() {
    return unread.stream().map(ClusterActivity.Gap::text).toList();
  }

  public Timeline withGaps(Collection<String> more) {
    return new Timeline(
        rows,
        Stream.concat(unread.stream(), more.stream().map(one -> new ClusterActivity.Gap(one, null)))
            .toList());
  }

  public Timeline without(List<TimelineRow> some) {
    Set<TimelineRow> gone = Collections.newSetFromMap(new IdentityHashMap<>());
    gone.addAll(some);
    return new Timeline(rows.stream().filter(row -> !gone.contains(row)).toList(), unread);
  }

  /** Returns the rows with only one for each safety snapshot that a run has renewed. */
  public List<TimelineRow> brief() {
    Set<TimelineRow> extra = Collections.newSetFromMap(new IdentityHashMap<>());
    for (List<TimelineRow> tasks :
        rows.stream()
            .filter(TimelineRow::isSafetySnapshot)
            .collect(
                Collectors.groupingBy(
                    row -> Objects.requireNonNull(row.run()).id() + " " + row.vmid()))
            .values()) {
      List<TimelineRow> taken =
          tasks.stream()
              .filter(row -> Objects.requireNonNull(row.logged()).isTask("(qm|vz)snapshot"))
              .toList();
      if (taken.size() > 1) {
        extra.addAll(tasks);
        extra.remove(taken.getFirst());
      }
    }
    return rows.stream().filter(row -> !extra.contains(row)).toList();
  }

  /** Returns the log entries, without those of earlier guests. */
  public ClusterActivity logged() {
    return new ClusterActivity(
        rows.stream()
            .filter(row -> !row.earlier())
            .flatMap(row -> Stream.ofNullable(row.logged()))
            .toList(),
        unread);
  }

  /** Returns an object's observed changes, newest first, without those of earlier guests. */
  public List<ObservedChange> of(ObjectKey object) {
    return rows.stream()
        .filter(row -> !row.earlier())
        .flatMap(row -> Stream.ofNullable(row.observed()))
        .filter(one -> one.object().equals(object))
        .sorted(Comparator.comparing(ObservedChange::seen).reversed())
        .toList();
  }

  /**
   * Returns the last time that somebody else than PIVM has replaced a guest, or the earliest time.
   */
  public Instant replaced(int vmid) {
    List<ObservedChange> observed = of(ObjectKey.guest(vmid));
    Stream<Instant> times =
        observed.isEmpty()
            ? rows.stream()
                .filter(row ->
                    row.earlier()
                        && row.vmid() == vmid
                        && row.run() == null
                        && row.observed() == null)
                .filter(row -> Objects.requireNonNull(row.logged()).isTask("(qm|vz)destroy"))
                .map(TimelineRow::at)
                .filter(at -> !at.isAfter(Readings.now()))
            : observed.stream()
                .filter(one -> one.action() == ObservedChange.Action.ADDED)
                .map(ObservedChange::seen);
    return times.findFirst().orElse(Instant.MIN);
  }

  /**
   * True if a task is likely part of the shutdown of all guests on its node, with which a reboot
   * begins (pve-manager, services/pve-guests.service).
   */
  public boolean isPartOfNodeShutdown(String task) {
    Upid own = Upid.parse(task);
    return own != null
        && logged().entries().stream()
            .flatMap(one -> Stream.ofNullable(Upid.parse(one.task())))
            .filter(one ->
                one.type().matches("stopall|startall")
                    && one.node().equals(own.node())
                    && !one.startTime().isAfter(own.startTime())
                    && one.startTime().plus(LONGEST_SHUTDOWN).isAfter(own.startTime()))
            .findFirst()
            .filter(one -> one.type().equals("stopall") && one.user().equals(own.user()))
            .isPresent();
  }

  /**
   * Returns the last observed change of a field; null if there is none.
   *
   * @param path as in a plan; {@code state} for the object's creation or removal
   */
  public @Nullable ObservedChange last(Address address, String path) {
    boolean firewall = path.startsWith("firewall.");
    String field = firewall ? path.replaceAll("^firewall\\.|\\[.*", "") : path;
    return of(
            firewall && address.isGuest()
                ? ObjectKey.of(FirewallScope.guest(address.vmid()))
                : ObjectKey.of(address))
        .stream()
        .filter(one ->
            path.equals("state")
                ? one.action() != ObservedChange.Action.CHANGED
                : one.field(field) != null
                    || (field.matches("name|hostname")
                        && (one.field("name") != null || one.field("hostname") != null)))
        .findFirst()
        .orElse(null);
  }

  /** Returns the rows that Proxmox would show to another reader than the one who has read them. */
  public List<TimelineRow> seenBy(AccessRights rights) {
    var reader = new Visibility(rights);
    List<TimelineRow> shown = new ArrayList<>();
    for (TimelineRow row : rows) {
      ActivityEntry logged = reader.seesGuest(row.vmid()) ? row.logged() : null;
      ObservedChange observed =
          row.observed() == null ? null : visible(row.observed(), logged, rights);
      if ((logged != null || observed != null) && (!row.earlier() || reader.seesAllGuests())) {
        shown.add(
            new TimelineRow(
                    row.subject(),
                    logged,
                    observed,
                    row.run(),
                    List.of(),
                    row.elsewhere(),
                    row.earlier())
                .shownTo(reader));
      }
    }
    return shown;
  }

  /** Returns what a reader may know of a change, whoever has recorded it; null for nothing. */
  public static @Nullable ObservedChange visible(ObservedChange change, AccessRights rights) {
    return visible(change, null, rights);
  }

  /**
   * @param logged its entry, if the reader sees that
   */
  static @Nullable ObservedChange visible(
      ObservedChange change, @Nullable ActivityEntry logged, AccessRights rights) {
    if (rights.everything()) {
      return change;
    }
    ObjectKey object = change.object();
    if (!object.toSee(change.values()).holds(rights)
        || object.kind().equals(AcmeRows.ACCOUNTS.word())
        || (object.firewall() == null
            && !new Visibility(rights).sees(object.subject().address()))) {
      return null;
    }
    List<ObservedChange.Field> fields =
        change.fields().stream().filter(field -> sees(object, field, rights)).toList();
    ObservedChange.Author author = change.author();
    Upid task = author == null ? null : Upid.parse(author.task());
    boolean named =
        logged != null
            || (task == null
                ? rights.has("/", "Sys.Syslog")
                : rights.has("/nodes/" + task.node(), "Sys.Audit"));
    return fields.isEmpty() && change.action() == ObservedChange.Action.CHANGED
        ? null
        : change.with(fields, named ? author : null);
  }

  private static boolean sees(ObjectKey object, ObservedChange.Field field, AccessRights rights) {
    if (!object.isGuest()) {
      return !object.kind().equals(PoolRows.POOLS.word())
          || !PoolRows.POOLS.detailFields().contains(field.name())
          || rights.hasBelow("/storage", "Datastore.Audit");
    }
    return field.name().equals("pool")
        ? Stream.of(field.from(), field.to())
            .allMatch(pool -> pool == null || rights.has("/pool/" + pool, "Pool.Audit"))
        : !field.name().startsWith("ha.") || rights.has("/", "Sys.Audit");
  }
}
