package pivm.engine.orders.keep;

import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.kind.KindContract;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.timeline.Timeline;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.keep.KeepRules;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.kinds.keep.ProxmoxChange.Treatment;
import pivm.engine.kinds.keep.SensitiveChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Side;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.edit.KindEntries;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Hold;
import pivm.engine.rails.backup.KnownBackups;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/**
 * Finds the changes in Proxmox that a plan leaves alone, and the objects that are new there. It
 * writes nothing.
 */
public final class ChangeSurvey {
  /**
   * @param differences those of all sides
   * @param inventory has the configurations of the changed and the new guests
   * @param familiar the objects that aren't new, by kind
   */
  public record Result(
      List<ProxmoxChange> changes,
      List<Difference> differences,
      Inventory inventory,
      Map<String, List<String>> familiar) {}

  /** On a larger cluster, a plan doesn't read every guest again to look for new raw lines. */
  private static final int MOST_READ_AGAIN = 100;

  private final ClusterSession manager;
  private final Request.Reconcile request;
  private final PlanningResult planned;
  private final boolean again;
  private final Instant now;
  private final OfferLog.Content log;
  private final KeepRules rules;
  private final Map<ResourceKind<?>, ObjectListing> listings = new HashMap<>();
  private final Map<String, List<String>> familiar = new HashMap<>();
  private final List<ProxmoxChange> changes = new ArrayList<>();
  private Inventory inventory;
  private @Nullable Inventory complete;
  private @Nullable Timeline recent;

  private ChangeSurvey(
      ClusterSession manager, Request.Reconcile request, PlanningResult planned, boolean again) {
    this.manager = manager;
    this.request = request;
    this.planned = planned;
    this.again = again;
    this.inventory = planned.inventory();
    this.now = manager.time().now();
    this.log = new OfferLog(manager).read();
    this.rules =
        new KeepRules(
            planned.desired(), inventory, planned.plan().guests(), busy(), this::groups, now);
  }

  /** False if the manifests are for another cluster, or only change through proposals. */
  public static boolean isPossible(ClusterSession manager) {
    return manager.workspace().settings().text(GitKeys.URL) == null
        && manager.connection().hasApi()
        && GitSource.of(manager.context().store()) == null
        && manager.identityCheck().problem().isEmpty();
  }

  /**
   * @param again true to include the new objects that were offered before
   */
  public static Result of(
      ClusterSession manager, Request.Reconcile request, PlanningResult planned, boolean again) {
    return new ChangeSurvey(manager, request, planned, again).result();
  }

  /**
   * Notes the objects of undeclared kinds at a folder's first import, so that later ones are new.
   */
  public static void noteExisting(ClusterSession manager, Inventory seen) {
    var offers = new OfferLog(manager);
    Set<String> noted = offers.read().known().keySet();
    Map<String, List<String>> ids = new HashMap<>();
    for (ResourceKind<?> kind : watched(manager)) {
      ObjectListing listing = read(manager, kind, seen);
      ClusterCollection row = ClusterCollections.find(kind.word());
      if (listing.unread().isEmpty()) {
        ids.put(kind.word(), List.copyOf(listing.existing().keySet()));
        if (row != null) {
          listing
              .existing()
              .forEach((id, values) -> {
                var fields = new AddedFields(row, id, values);
                ids.put(fields.key(), fields.marks(List.of()));
              });
        }
      }
    }
    ids.keySet().removeAll(noted);
    offers.note(new Result(List.of(), List.of(), seen, ids), List.of(), List.of());
    OfferLog.noteDeclared(manager);
  }

  /** A plan only finds the new objects of a collection that has entries. */
  private static List<ResourceKind<?>> watched(ClusterSession manager) {
    List<ResourceKind<?>> kinds = new ArrayList<>();
    ClusterCollections.featured().forEach(row -> kinds.add(ResourceKinds.of(row)));
    if (!manager.declared().ifValid(ResourceKinds.NETWORK).isEmpty()) {
      kinds.add(ResourceKinds.NETWORK);
    }
    // Whoever declares access wants to hear of the first permission too.
    if (AccessRows.FAMILY.rows().stream()
        .anyMatch(row -> !manager.declared().ifValid(ResourceKinds.of(row)).isEmpty())) {
      PermissionRows.FAMILY.rows().stream()
          .map(ResourceKinds::of)
          .filter(kind -> manager.declared().ifValid(kind).isEmpty())
          .forEach(kinds::add);
    }
    return kinds;
  }

  private SensitiveChanges.Groups groups() {
    DeclaredResources declared = manager.declared();
    return new SensitiveChanges.Groups(
        declared.ifValid(ResourceKinds.FIREWALL).with(planned.desired()).owners().values().stream()
            .flatMap(one -> one.sets().stream())
            .map(one -> one.word().substring(1))
            .collect(Collectors.toSet()),
        PermissionRows.FAMILY.rows().stream()
            .flatMap(row -> KindEntries.of(ResourceKinds.of(row)).references(declared))
            .filter(one -> one.link().kind().equals(PoolRows.POOLS.word()))
            .map(one -> "pool:" + one.name())
            .collect(Collectors.toSet()),
        listing(ResourceKinds.BACKUP_JOBS).existing().values().stream()
            .filter(job -> job.containsKey("pool"))
            .map(job -> "pool:" + job.get("pool"))
            .collect(Collectors.toSet()));
  }

  private Set<Integer> busy() {
    var vmids = new HashSet<>(manager.context().requests().restores().keySet());
    vmids.addAll(manager.context().requests().owedStarts());
    for (Hold hold : planned.request().holds().values()) {
      if ((hold.awaitsResume() || hold.cause() == Hold.Cause.UNHEALTHY)
          && planned.request().activeHold(hold.vmid()) != null) {
        vmids.add(hold.vmid());
      }
    }
    return vmids;
  }

  private Result result() {
    List<Difference> differences = new ArrayList<>(planned.plan().differences());
    boolean everything =
        request.guests().isEmpty() && request.resources().containsAll(ResourceKinds.applied());
    if (everything
        && !request.resources().contains(ResourceKinds.NETWORK)
        && watched(manager).contains(ResourceKinds.NETWORK)
        && manager.workspace().option("--manifest") == null) {
      try {
        differences.addAll(
            UnappliedEdits.of(manager, List.of(ResourceKinds.NETWORK), List.of()).differences());
      } catch (PivmException unclear) {
        // The apply reports a network that can't be compared.
      }
    }
    differences.stream()
        .filter(one -> one.spared() && one.side() != Side.MANIFEST)
        .forEach(this::add);
    if (request.resources().contains(ResourceKinds.GUESTS)) {
      addRawLines();
    }
    // Other manifests than the named ones may declare what seems new.
    boolean seesAll =
        manager.workspace().option("--manifest") == null
            || Files.isDirectory(manager.workspace().selectedManifests());
    if (request.guests().isEmpty() && request.resources().contains(ResourceKinds.GUESTS)) {
      rules.deletedGuests().forEach(one -> changes.add(dated(explained(one))));
      if (seesAll) {
        addNewGuests();
      }
    }
    for (ResourceKind<?> kind : watched(manager)) {
      if (seesAll && (everything || request.resources().contains(kind))) {
        addNewObjects(kind);
      }
    }
    changes.sort(Comparator.comparing(one -> !one.address().isGuest()));
    return new Result(List.copyOf(changes), differences, inventory, familiar);
  }

  private void add(Difference difference) {
    ObjectName name = UnappliedEdits.name(manager, difference);
    if (name == null) {
      return;
    }
    DesiredGuest entry = planned.desired().guest(difference.about().address().vmid());
    ProxmoxChange change =
        dated(ProxmoxChange.of(difference, entry == null ? name.toString() : name.id()));
    if (entry == null) {
      addObject(change, name.kind());
    } else if (!change.isDeleted()) {
      boolean declared =
          change.isNew()
              || difference.declared() != null
              || GuestValues.declared(entry).containsKey(change.key());
      changes.add(
          rules.notingFlaps(
              rules.ofGuest(KeepRules.withoutNeedlessConflict(change, declared, entry.others())),
              log.times(change, now)));
    }
  }

  private void addObject(ProxmoxChange change, ResourceKind<?> kind) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row == null) {
      changes.add(withoutRow(change, kind));
      return;
    }
    ObjectListing listing = listing(kind);
    DesiredObjects entries = manager.declared().of(ResourceKinds.of(row));
    DesiredObject entry = entries.entry(row, change.id());
    Map<String, String> values =
        change.isDeleted()
            ? (entry == null ? Map.of() : Setting.values(entry.settings()))
            : listing.existing().get(change.id());
    boolean owned = row.guestEnd().declares(change.id(), planned.desired());
    ProxmoxChange judged =
        rules.ofObject(
            KeepRules.withoutNeedlessConflict(
                change, entry != null || owned || !change.isNew(), entries.others()),
            values == null ? Map.of() : values);
    if (judged.treatment() == Treatment.BY_NAME) {
      changes.add(judged);
    } else if (values == null || (change.isDeleted() && !listing.unread().isEmpty())) {
      changes.add(judged.with(Treatment.LEAVE, "it can't be read now"));
    } else if (entry != null && entry.absent()) {
      changes.add(
          judged.with(Treatment.LEAVE, "its entry says absent; to keep it, remove that entry"));
    } else if (again
        || owned
        || !change.isNew()
        || judged.isConflict()
        || !log.known().getOrDefault(kind.word(), List.of()).contains(change.id())) {
      changes.add(judged);
    }
  }

  private ProxmoxChange withoutRow(ProxmoxChange change, ResourceKind<?> kind) {
    if (kind.equals(ResourceKinds.IMAGES)
        || (kind.equals(ResourceKinds.NETWORK) && change.address().id().equals("hosts"))) {
      return change.with(Treatment.LEAVE, "to keep it, edit " + kind.path());
    }
    return change.isConflict()
            && kind.equals(ResourceKinds.NETWORK)
            && !request.resources().contains(kind)
        ? change.with(Treatment.LEAVE, "to decide: pivm apply network")
        : rules.ofObject(change, Map.of());
  }

  private Inventory withRawLines() {
    if (complete == null) {
      ObservationRequest named = ObservationRequest.whole(request.guests());
      complete =
          manager
              .connection()
              .observer()
              .observe(request.guests().isEmpty() ? named.andOthers() : named);
    }
    return complete;
  }

  private void addRawLines() {
    for (DesiredGuest entry : planned.desired().only(request.guests()).guests()) {
      if (RawLines.lacks(entry) && planned.plan().guests().isOwn(entry.vmid())) {
        ObservedGuest guest =
            (again || inventory.guests().size() <= MOST_READ_AGAIN ? withRawLines() : inventory)
                .guest(entry.vmid());
        String lines = guest == null ? null : RawLines.undeclared(entry, guest);
        if (guest != null && lines != null) {
          var guests = new TreeMap<>(inventory.guests());
          guests.put(guest.vmid(), guest);
          inventory = inventory.withGuests(guests);
          add(
              new Difference(
                  guest.asSubject(),
                  GuestConfig.RAW,
                  RedactedValue.of(GuestConfig.RAW, lines),
                  null,
                  Side.PROXMOX,
                  true,
                  List.of(GuestConfig.RAW)));
        }
      }
    }
  }

  /**
   * Only points to a restore if there may be a backup, and names the jobs whose entries lose the
   * guest.
   */
  private ProxmoxChange explained(ProxmoxChange deleted) {
    int vmid = deleted.address().vmid();
    PlanningNeeds backups = PlanningNeeds.backupsOn(inventory.onlineNodes(), inventory);
    Inventory read =
        manager
            .connection()
            .observer()
            .details(inventory, backups.ofGuests(new TreeSet<>(Set.of(vmid))));
    List<String> clauses = new ArrayList<>();
    manager
        .declared()
        .ifValid(ResourceKinds.BACKUP_JOBS)
        .objects()
        .forEach((id, job) -> {
          Map<String, String> values =
              listing(ResourceKinds.BACKUP_JOBS).existing().getOrDefault(id, new TreeMap<>());
          if (Stream.of("vmid", "exclude")
              .anyMatch(list ->
                  CollectionField.words(job.value(list)).contains(deleted.name())
                      && !CollectionField.words(values.get(list)).contains(deleted.name()))) {
            clauses.add("it also goes from the backup job " + id);
          }
        });
    boolean moved = Objects.requireNonNull(planned.plan().guests().of(vmid)).elsewhere() != null;
    clauses.add(
        moved
                || backups.volumes().size() < inventory.nodes().size()
                || !read.unknown().isEmpty()
                || KnownBackups.of(vmid, read).findAny().isPresent()
            ? deleted.remark()
            : "no backup of it was found");
    return deleted.with(deleted.treatment(), String.join("; ", clauses));
  }

  private void addNewGuests() {
    var vmids = new TreeSet<Integer>();
    Set<Integer> deleted =
        changes.stream()
            .filter(ProxmoxChange::isDeleted)
            .map(one -> one.address().vmid())
            .collect(Collectors.toSet());
    for (ObservedGuest guest : inventory.guests().values()) {
      if ((planned.desired().guest(guest.vmid()) == null
              ? again || !log.knows(guest.asSubject())
              : deleted.contains(guest.vmid()))
          && !KeepRules.isExcluded(guest, manager.workspace().settings())) {
        vmids.add(guest.vmid());
      }
    }
    if (vmids.isEmpty()) {
      return;
    }
    Inventory whole = withRawLines();
    var guests = new TreeMap<>(inventory.guests());
    for (int vmid : vmids) {
      ObservedGuest guest = whole.guest(vmid);
      ProxmoxChange change =
          guest == null || KeepRules.isExcluded(guest, manager.workspace().settings())
              ? null
              : rules.ofNewGuest(guest);
      if (guest != null && change != null) {
        guests.put(vmid, guest);
        boolean asks = change.treatment() == Treatment.KEEP && log.mayKnow(guest.asSubject());
        changes.add(dated(asks ? change.with(Treatment.OFFER, "") : change));
        if (!log.hasBegun()) {
          familiar
              .computeIfAbsent(OfferLog.OLDER_GUESTS, _ -> new ArrayList<>())
              .add(guest.asSubject().text());
        }
      }
    }
    inventory = inventory.withGuests(guests);
  }

  private void addNewObjects(ResourceKind<?> kind) {
    ObjectListing listing = listing(kind);
    if (!listing.unread().isEmpty()) {
      return;
    }
    ClusterCollection row = ClusterCollections.find(kind.word());
    List<String> known = log.known().get(kind.word());
    List<String> old = new ArrayList<>();
    listing
        .existing()
        .forEach((id, values) -> {
          String name = new ObjectName(kind, id).toString();
          if (row != null && !row.rules().isOwn(id)) {
            var fields = new AddedFields(row, id, values);
            List<Difference> added =
                fields.since(
                    log.known().get(fields.key()),
                    manager.declared().ifValid(ResourceKinds.of(row)).entry(row, id));
            added.stream()
                .filter(one ->
                    planned.plan().comparison().differences(one.about().address()).stream()
                        .noneMatch(other -> other.concerns(one.field())))
                .forEach(this::add);
            familiar.put(fields.key(), fields.marks(added));
          }
          if (changes.stream().anyMatch(one -> one.isNew() && one.name().equals(name))
              || (row == null ? "eth".equals(values.get("type")) : row.rules().isOwn(id))) {
            return;
          }
          if (known == null || known.contains(id) || listing.declared().containsKey(id)) {
            old.add(id);
          } else {
            String[] parts = id.split("/", 2);
            Subject about =
                row == null
                    ? Subject.worded(Address.network(parts[0], parts[1]), "interface " + id)
                    : row.asSubject(id);
            changes.add(rules.ofObject(dated(ProxmoxChange.created(about, name)), values));
          }
        });
    familiar.put(kind.word(), old);
  }

  private ObjectListing listing(ResourceKind<?> kind) {
    return listings.computeIfAbsent(kind, _ -> read(manager, kind, inventory));
  }

  private static ObjectListing read(ClusterSession manager, ResourceKind<?> kind, Inventory seen) {
    try {
      return KindContract.of(kind).list(manager, seen);
    } catch (ProxmoxException | PivmException refused) {
      var none = ObjectListing.empty();
      none.unread().add(new UnreadPart(kind.plural(), String.valueOf(refused.getMessage())));
      return none;
    }
  }

  private ProxmoxChange dated(ProxmoxChange change) {
    try {
      recent = recent == null ? TimelineReader.recent(manager) : recent;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return change;
    }
    ObservedChange last =
        recent.last(
            change.address(),
            KeepRules.isPower(change) ? GuestValues.POWER : change.difference().field());
    // The record leaves out what PIVM has done on this machine, such as from another checkout.
    if (last == null
        && change.address().isGuest()
        && !change.isConflict()
        && !change.isNew()
        && !change.isDeleted()
        && !KeepRules.isPower(change)) {
      return change.from(new ProxmoxChange.Source(null, true, "outside this folder"));
    }
    if (last == null || change.isDeleted() != (last.action() == ObservedChange.Action.REMOVED)) {
      return change;
    }
    ObservedChange.Author author = last.author();
    return change.from(
        new ProxmoxChange.Source(
            last.earliest(),
            last.isDated(),
            author == null || recent.isPartOfNodeShutdown(author.task())
                ? null
                : author.pivm()
                    ? "PIVM, outside this folder"
                    : author.certain() ? author.user() : null));
  }

  public static final Query.Brief<Boolean> POSSIBLE = (cluster, _) -> isPossible(cluster);
}
