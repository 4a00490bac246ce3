package pivm.engine.answers;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inside.CheckResult;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestLook.Check;
import pivm.engine.model.inside.InsideCoverage;
import pivm.engine.model.inside.InsideFindings;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.inside.InsideProbe;
import pivm.engine.observe.trouble.InsideRecords;
import pivm.engine.observe.trouble.InsideRecords.Looked;
import pivm.engine.plan.ClusterSession;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.script.RunningServices;
import pivm.proxmox.ProxmoxException;

/**
 * Looks inside guests, runs their health checks, and stores what is wrong for the overviews, which
 * never call into a guest themselves.
 */
public final class InsideWatch {
  /** The least time between two rounds, however many of a machine's services watch. */
  private static final Duration PAUSE = Duration.ofMinutes(9);

  /** The guests of one round share its limit of time. */
  private static final int ROUND = 40;

  private final ClusterSession cluster;
  private final InsideRecords records;

  /** The services that a run has just reported as broken, by VMID. */
  private final Map<Integer, Set<String>> lost = new HashMap<>();

  public InsideWatch(ClusterSession cluster) {
    this.cluster = cluster;
    this.records = new InsideRecords(cluster.context().store());
  }

  /**
   * One round of a timer, the git agent or the server: a bounded number of guests, whose turn it
   * is. The answer is false if no round was due.
   *
   * @param seen a fresh inventory; null to read one if a round is due
   */
  public record Round(@Nullable Inventory seen) implements Query<Boolean> {
    @Override
    public Boolean answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
      int most = cluster.workspace().settings().integer(SettingKeys.GUESTS_PER_CHECK);
      if (most == 0 || !cluster.connection().hasApi()) {
        return false;
      }
      var watch = new InsideWatch(cluster);
      InsideFindings known = watch.records.findings();
      Instant now = cluster.time().now();
      // A check of a small cluster is always a whole one.
      if (known.hasRoundWithin(PAUSE, now) && (seen == null || seen.guests().size() > most)) {
        return false;
      }
      Inventory all = seen == null ? InventoryQuery.OUTLINE.answer(cluster, viewer) : seen;
      watch.look(known.next(open(all), most, now), all, InsideProbe.ROUND, true);
      return true;
    }
  }

  /** Looks inside all guests. */
  public void all(Inventory seen) throws InterruptedException {
    look(open(seen), seen, InsideProbe.WATCH, true);
  }

  /**
   * Looks at the guests that a run has broken, and again at those that had a trouble, since it may
   * have mended them.
   */
  public void after(List<Step> steps, RunResult run) throws InterruptedException {
    InsideFindings known = records.findings();
    var troubled = new TreeSet<Integer>();
    steps.stream()
        .filter(Step::onGuest)
        .map(Step::vmid)
        .filter(known::isTroubled)
        .distinct()
        .limit(ROUND)
        .forEach(troubled::add);
    Map<String, String> failures = new HashMap<>();
    run.steps().stream()
        .filter(one -> one.is(StepStatus.FAILED))
        .forEach(one -> failures.put(one.step(), one.message()));
    for (Step step : steps) {
      String failure = failures.get(step.id());
      if (failure != null && mayHaveBroken(step, failure)) {
        troubled.add(step.vmid());
        lost.put(step.vmid(), RunningServices.lostIn(failure));
      }
    }
    if (troubled.isEmpty()) {
      return;
    }
    try {
      Inventory seen = cluster.connection().observer().observe(troubled);
      look(
          open(seen).stream().filter(one -> troubled.contains(one.vmid())).toList(),
          seen,
          InsideProbe.WATCH,
          false);
    } catch (ProxmoxException away) {
      // The troubles keep the time of their last reading.
    }
  }

  /** A command's exit code alone is no reason to make its caller wait for a look. */
  private static boolean mayHaveBroken(Step step, String failure) {
    return step.isCommand()
        ? !RunningServices.lostIn(failure).isEmpty() || failure.contains("its health check fails")
        : step.operation() instanceof PatchOperation;
  }

  /**
   * Stores the looks that somebody has just taken.
   *
   * @param began about when the guests' uptimes were read
   */
  void renew(List<Looks.Look> looks, Inventory seen, Instant began) {
    store(looks.stream().filter(one -> isOpen(one.guest(), seen)).toList(), seen, began, false);
  }

  /** A backup, a snapshot or a migration may freeze a guest. */
  private static boolean isOpen(ObservedGuest guest, Inventory seen) {
    return InsideCoverage.isWatched(guest) && guest.lock() == null && seen.online(guest.node());
  }

  private static List<ObservedGuest> open(Inventory seen) {
    return seen.guests().values().stream().filter(one -> isOpen(one, seen)).toList();
  }

  private void look(List<ObservedGuest> guests, Inventory seen, InsideProbe probe, boolean round)
      throws InterruptedException {
    if (guests.isEmpty() || !cluster.connection().hasApi()) {
      return;
    }
    Instant began = cluster.time().now();
    var looks = new Looks(cluster, seen, declared(), new Visibility(AccessRights.all()));
    List<Looks.Look> found = new ArrayList<>();
    for (List<ObservedGuest> part : guests.stream().gather(Gatherers.windowFixed(ROUND)).toList()) {
      found.addAll(looks.take(configured(part, seen), probe, List.of()));
    }
    store(found, seen, began, round);
  }

  /** A configuration tells whether a VM has an agent, and which volume holds a mount point. */
  private List<ObservedGuest> configured(List<ObservedGuest> guests, Inventory seen) {
    var byVmid = new TreeMap<Integer, ObservedGuest>();
    guests.forEach(guest -> byVmid.put(guest.vmid(), guest));
    return List.copyOf(
        cluster.connection().observer().withAddresses(seen.withGuests(byVmid)).guests().values());
  }

  private Looked looked(ObservedGuest guest, Instant at, GuestInside inside, List<Check> checks) {
    return new Looked(
        guest,
        at.minusSeconds(guest.uptime()).truncatedTo(ChronoUnit.SECONDS),
        inside,
        checks.stream()
            .filter(Check::declared)
            .findFirst()
            .map(check -> judged(guest, check))
            // A command outside the manifests' folder knows of no check, and so mends none.
            .orElse(declared().guests().isEmpty() ? CheckResult.unknown("") : CheckResult.NONE),
        lost.getOrDefault(guest.vmid(), Set.of()));
  }

  private CheckResult judged(ObservedGuest guest, Check check) {
    if (Boolean.TRUE.equals(check.passes())) {
      return CheckResult.PASSES;
    }
    String doubt = check.passes() == null ? check.words() : doubt(guest, check);
    return doubt == null
        ? CheckResult.fails("its health check fails: " + check.words())
        : CheckResult.unknown("its health check has no result: " + doubt);
  }

  /** Returns why a failure may not be the guest's; null if it is. */
  private @Nullable String doubt(ObservedGuest guest, Check check) {
    DesiredGuest entry = declared().guest(guest.vmid());
    GuestHealth health = entry == null ? null : entry.health();
    if (health != null && guest.uptime() < health.within().toSeconds()) {
      return "it has only just started";
    }
    // A firewall or another VLAN may lie between.
    if (check.silent() && !records.hasPassed(guest)) {
      return "it has never answered from here, so it may be out of reach";
    }
    return cluster.changing() == null ? null : "a run is in progress";
  }

  private DesiredState declared() {
    return cluster.declared().ifValid(ResourceKinds.GUESTS);
  }

  private void store(List<Looks.Look> looks, Inventory seen, Instant began, boolean round) {
    List<Looked> found = new ArrayList<>();
    for (Looks.Look look : looks) {
      if (look.inside() != null) {
        found.add(looked(look.guest(), began, look.inside(), look.checks()));
      }
    }
    if (found.isEmpty()) {
      return;
    }
    // Another account may see more guests than this one.
    boolean whole = round && new Visibility(seen.rights()).seesAllGuests();
    try {
      records.add(found, vmid -> !whole || seen.guest(vmid) != null, cluster.time().now(), round);
    } catch (UncheckedIOException unwritable) {
      cluster
          .workspace()
          .remark("warning: the look inside guests can't be stored: " + unwritable.getMessage());
    }
  }
}
