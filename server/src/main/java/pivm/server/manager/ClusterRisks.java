package pivm.server.manager;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.HealthQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.PromiseReport;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.memory.Run;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeConditions;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.report.NameList;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.plan.GuestOffers;
import pivm.server.service.ChangeLine;
import pivm.server.service.Overview.Fact;
import pivm.server.service.Overview.NodeView;
import pivm.server.service.Overview.Remedy;
import pivm.server.service.PageRequest;
import pivm.server.service.TaskLog;

/**
 * Lists the risks from {@code pivm status} that a user may see, except those that the page's
 * headline already mentions.
 */
record ClusterRisks(ClusterCache cache, GuestOverview overview, AccessRights rights) {

  static final String TROUBLES = "troubles";

  private static final Duration FRESH = Duration.ofMinutes(1);

  /**
   * The risks, the worst first.
   *
   * @param urgent true if the first is a full disk or storage, or something broken
   * @param failedBackups the guests whose failed backups are among them
   */
  record Found(
      List<Fact> facts,
      int broken,
      boolean urgent,
      List<String> unchecked,
      Set<Integer> failedBackups) {}

  /**
   * @param latest the changes whose revert can be offered; only called if one came before a risk
   */
  Found all(Supplier<List<ChangeLine>> latest) {
    ClusterCache.View view = overview.view();
    List<Fact> risks = new ArrayList<>();
    List<String> full = new ArrayList<>();
    for (NodeView node : overview.nodes(rights, List.of())) {
      if (node.online() && node.isFull()) {
        full.add(node.name());
        risks.add(
            new Fact(
                node.name(),
                Math.round(100.0 * node.allocated() / node.total())
                    + " % of its memory is allocated. No more guests can be started on this node.",
                "/nodes/" + node.name()));
      }
    }
    int first = 0;
    List<Fact> broken = new ArrayList<>();
    Set<Integer> failedBackups = new HashSet<>();
    NodeConditions conditions = conditions(cache, view.planned().inventory());
    List<ClusterHealth.Risk> all = risks(conditions);
    List<ChangeLine> changes =
        all.stream().anyMatch(risk -> risk.before() != null) ? latest.get() : List.of();
    for (ClusterHealth.Risk risk : all) {
      String path = path(risk);
      if (path != null
          && !(risk.cause() == ClusterHealth.Cause.MEMORY_PROMISED && full.contains(risk.node()))) {
        // Guests stop working when their space runs out, so that comes first.
        boolean space =
            risk.cause() == ClusterHealth.Cause.STORAGE_FULL
                || risk.cause() == ClusterHealth.Cause.DISK_FULL;
        Fact fact =
            fact(
                risk,
                path,
                Stream.concat(revert(risk.before(), changes), remedies(risk).stream()).toList());
        if (risk.cause() == ClusterHealth.Cause.BACKUP_FAILED) {
          failedBackups.addAll(risk.guests());
        }
        if (risk.cause().isBroken()) {
          broken.add(fact);
        } else {
          risks.add(space ? first++ : risks.size(), fact);
        }
      }
    }
    boolean seesPromises =
        Stream.of(PromiseResult.Kind.values())
            .anyMatch(kind -> PromiseReport.shows(kind, new Visibility(rights)));
    PromiseReport report = seesPromises ? lastPromises(view.planned().inventory()) : null;
    var unchecked = new ArrayList<>(unchecked(conditions));
    if (report != null) {
      risks.addAll(first, promises(report));
    } else if (seesPromises) {
      unchecked.add("Promises haven’t been checked yet.");
    }
    risks.addAll(0, broken);
    return new Found(
        risks, broken.size(), first > 0 || !broken.isEmpty(), unchecked, failedBackups);
  }

  private Fact fact(ClusterHealth.Risk risk, String path, List<Remedy> remedies) {
    ClusterCache.View view = overview.view();
    return new TroubleFacts(view.planned().inventory(), view.dates()).of(risk, path, remedies);
  }

  private static Stream<Remedy> revert(
      ClusterHealth.@Nullable Preceding change, List<ChangeLine> changes) {
    if (change == null) {
      return Stream.empty();
    }
    String observed = new PageRequest(Action.UNDO, change.id(), "").address();
    return changes.stream()
        .filter(one -> one.revert().isOpen())
        .filter(one ->
            one.run().isEmpty()
                ? one.revert().path().equals(observed)
                : Run.shortId(one.run()).equals(change.id()))
        .limit(1)
        .map(one ->
            new Remedy(
                one.run().isEmpty() ? "Revert the change" : "Revert the run", one.revert().path()));
  }

  private List<Remedy> remedies(ClusterHealth.Risk risk) {
    var offers = new GuestOffers(overview.view(), rights);
    return switch (risk.cause()) {
      case BACKUP_FAILED -> offers.remedy("Back up now", Action.BACK_UP, risk.guests());
      case STALE_LOCK -> offers.remedy("Unlock", Action.UNLOCK, risk.guests());
      case DISK_FULL ->
          risk.guests().stream()
              .filter(vmid ->
                  overview.view().planned().desired().guest(vmid) != null
                      && rights.has("/vms/" + vmid, "VM.Config.Disk"))
              .map(vmid -> new Remedy("Grow its disk", "/guests/" + vmid))
              .toList();
      default -> List.of();
    };
  }

  /** Returns the guests that are named by risks that the user may see. */
  Set<Integer> guests(Predicate<ClusterHealth.Cause> wanted) {
    return risks(conditions(cache, overview.view().planned().inventory())).stream()
        .filter(risk -> wanted.test(risk.cause()) && path(risk) != null)
        .flatMap(risk -> risk.guests().stream())
        .collect(Collectors.toSet());
  }

  Set<Integer> failedBackups() {
    return guests(cause -> cause == ClusterHealth.Cause.BACKUP_FAILED);
  }

  /** Returns a part of what is broken. */
  List<Fact> broken(Predicate<ClusterHealth.Risk> wanted) {
    ClusterCache.View view = overview.view();
    List<Fact> facts = new ArrayList<>();
    for (ClusterHealth.Risk risk : risks(conditions(cache, view.planned().inventory()))) {
      String path = path(risk);
      if (path != null && risk.cause().isBroken() && wanted.test(risk)) {
        facts.add(fact(risk, path, remedies(risk)));
      }
    }
    return facts;
  }

  /** Looks at every disk of every guest, so a large cluster's pages share the result. */
  private List<ClusterHealth.Risk> evaluated(NodeConditions conditions) {
    ClusterCache.View view = overview.view();
    Supplier<List<ClusterHealth.Risk>> source =
        () ->
            ClusterHealth.of(
                    view.planned().inventory(),
                    this::withConfigs,
                    view.limits(),
                    conditions,
                    view.dates().now())
                .pressing(view.limits().rails())
                .risks();
    return view.isLarge()
        ? cache.keep(List.of(view.dates().now(), conditions), FRESH, source::get)
        : source.get();
  }

  private List<ClusterHealth.Risk> risks(@Nullable NodeConditions conditions) {
    ClusterCache.View view = overview.view();
    Inventory seen = view.planned().inventory();
    List<ClusterHealth.Risk> risks =
        evaluated(conditions == null ? NodeConditions.none() : conditions);
    var explained = new HealthQuery.Explained(risks, seen);
    Optional<String> version =
        cache.databaseAway() == null ? view.records().ask(explained.version()) : Optional.empty();
    return version.isEmpty()
        ? risks
        : cache.keep(
            List.of(risks, rights, version),
            FRESH,
            () -> view.records().ask(explained, new Visibility(rights)));
  }

  /** The map reports an unreachable cluster itself, and must still be shown. */
  private @Nullable PromiseReport lastPromises(Inventory inventory) {
    try {
      return cache.shortly(
          "promises",
          ClusterCache.SLOWLY,
          manager -> manager.ask(new PromiseReport.Check(inventory)));
    } catch (ProxmoxException unread) {
      return null;
    }
  }

  private List<Fact> promises(PromiseReport report) {
    return report.seenBy(new Visibility(rights)).problems().stream()
        .map(one ->
            new Fact(
                one.isBroken() ? "Broken promise" : "Unchecked promise",
                one.promise() + ": " + one.finding() + ".",
                one.kind() == PromiseResult.Kind.ACCESS ? "/datacenter/permissions" : "/firewall"))
        .toList();
  }

  /** Returns the page that explains a risk; null if the user may not see it. */
  private @Nullable String path(ClusterHealth.Risk risk) {
    NodeTask task = risk.task();
    if (task != null) {
      return new Visibility(rights).seesEverything() ? TaskLog.address(task.id()) : null;
    }
    return switch (risk.cause()) {
      // The headline and the map show these.
      case OFFLINE, NO_QUORUM, GUEST_SLOW -> null;
      case DISK_FULL,
          REPLICATION_FAILED,
          DISK_USED_TWICE,
          HA_ERROR,
          GUEST_PAUSED,
          ADDRESS_USED_TWICE,
          REPLICATION_DISABLED,
          NODES_DIFFER,
          DISCONNECTED,
          STALE_LOCK,
          CANNOT_START,
          WOULD_NOT_START,
          BACKUP_FAILED,
          TASK_FAILED ->
          risk.guests().stream()
              .filter(vmid -> new Visibility(rights).seesGuest(vmid))
              .map(vmid -> "/guests/" + vmid)
              .findFirst()
              .orElse(null);
      case ACCOUNT_EXPIRING ->
          rights.has("/access/groups", "Sys.Audit") ? "/datacenter/users" : null;
      case BACKUP_DAMAGED, BACKUP_SERVER_JOB ->
          new Visibility(rights).seesEverything() ? "/backups" : null;
      case TASK_STUCK -> new Visibility(rights).seesEverything() ? "/nodes/" + risk.node() : null;
      case STORAGE_FULL, STORAGE_INACTIVE ->
          overview.view().planned().inventory().storages().values().stream()
              .filter(one -> ClusterHealth.concerns(risk, one) && rights.listsStorage(one.id()))
              .map(one -> "/storages/" + one.id())
              .findFirst()
              .orElse(null);
      case CPU,
          MEMORY_USED,
          MEMORY_PROMISED,
          SERVICE_FAILED,
          REBOOT_PENDING,
          POOL_DAMAGED,
          DISK_FAILING,
          DISK_WORN,
          THIN_METADATA_FULL,
          CERTIFICATE_EXPIRING ->
          rights.has("/nodes/" + risk.node(), "Sys.Audit") ? "/nodes/" + risk.node() : null;
    };
  }

  private Inventory withConfigs(Inventory inventory) {
    Inventory read =
        cache.shortly(
            "users of inactive storages",
            ClusterCache.SLOWLY,
            manager -> manager.ask(new InventoryQuery.Configured(inventory)));
    return read == null ? inventory : read;
  }

  /** Returns null before the first reading has ended, and while the cluster is unreachable. */
  static @Nullable NodeConditions conditions(ClusterCache cache, Inventory inventory) {
    try {
      return cache.isAway()
          ? null
          : cache.shortly(
              TROUBLES, FRESH, manager -> manager.ask(new HealthQuery.Conditions(inventory)));
    } catch (ProxmoxException unread) {
      return null;
    }
  }

  /** Says what the list lacks, to those who would see it. */
  private List<String> unchecked(@Nullable NodeConditions conditions) {
    if (!new Visibility(rights).seesEverything()
        || (conditions != null && conditions.unknown().isEmpty())) {
      return List.of();
    }
    return List.of(
        conditions == null
            ? "Tasks and disks haven’t been read yet."
            : "Not read: "
                + NameList.some(conditions.unknown().stream().map(UnreadPart::subject).toList(), 3)
                + ".");
  }
}
