package pivm.engine.procedures.hostupdate;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.LostSnapshot;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.maintenance.DrainRecord;
import pivm.engine.procedures.maintenance.DrainSteps;
import pivm.engine.procedures.maintenance.OnlyNode;
import pivm.engine.procedures.maintenance.ReturningGuests;
import pivm.engine.procedures.maintenance.StoppedGuests;
import pivm.engine.procedures.node.HostFacts;
import pivm.engine.procedures.node.HostReader;
import pivm.engine.procedures.node.NodeRestart;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.EvacuationPlanner;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.KeptSnapshots;
import pivm.engine.rails.review.HostPreflight;

/** Plans a host update, one node after the other. Free of side effects. */
final class HostPlan {
  private static final String ALTERNATIVES =
      "; to avoid this for all guests, set drain: shutdown or reboot: never";

  private final HostUpdates manifest;
  private final List<String> nodes;
  private final Observation observation;
  private final List<Change> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();
  private @Nullable String before;

  private HostPlan(HostUpdates manifest, List<String> nodes, Observation observation) {
    this.manifest = manifest;
    this.nodes = nodes;
    this.observation = observation;
  }

  /**
   * The observed state of the cluster.
   *
   * @param inventory includes the configuration of running guests if those guests are going to be
   *     migrated
   * @param told the nodes' system information, by node
   * @param evacuations the evacuation of each node; empty if guests are not migrated
   * @param restarted nodes that have already restarted, and only need their guests moved back
   * @param drained what an interrupted update has done to the guests of each node
   * @param staysUp true if the manifest's restarts are left out, because the quorum needs each node
   * @param local the node that PIVM runs on; null for none
   */
  record Observation(
      Inventory inventory,
      SortedMap<String, HostReader.Report> told,
      SortedMap<String, HostPreflight> preflights,
      SortedSet<String> restarted,
      WindowState window,
      SortedMap<String, Evacuation> evacuations,
      GuestRelations declared,
      KeptSnapshots kept,
      SortedMap<String, DrainRecord> drained,
      boolean staysUp,
      @Nullable String local) {}

  /**
   * Creates the plan.
   *
   * @param nodes the nodes, in the order of their updates
   */
  static Plan of(HostUpdates manifest, List<String> nodes, Observation observation) {
    var plan = new HostPlan(manifest, nodes, observation);
    WindowState window = observation.window();
    if (manifest.window() && !window.open() && !observation.restarted().containsAll(nodes)) {
      plan.obstacles.add(
          new Obstacle(
              Subject.plain("host update"),
              "it may only start in the maintenance window, which "
                  + (window.opens() == null
                      ? "is not set; set rails.maintenanceWindow"
                      : "opens at " + window.opens())));
    }
    nodes.forEach(plan::node);
    return Planner.withoutBasis(
        plan.changes,
        plan.steps,
        plan.obstacles,
        observation.inventory().unknown(),
        "update hosts " + nodes + " " + manifest);
  }

  private void node(String node) {
    if (observation.inventory().node(node) == null) {
      obstacle(node, "there is no node with that name");
      return;
    }
    if (observation.restarted().contains(node)) {
      returnGuests(node);
      return;
    }
    int known = obstacles.size();
    HostReader.Report report = observation.told().get(node);
    HostFacts facts = report == null ? null : report.facts();
    if (report == null || facts == null) {
      // If PIVM has no shell access to the node, the permissions rail reports this and explains how
      // to fix it.
      if (report != null && !report.noShell() && !report.reason().isEmpty()) {
        obstacle(node, "it can't be queried: " + report.reason());
      }
    } else {
      sources(node, report, facts);
      checkObstacles(node, facts);
    }
    if (obstacles.size() == known) {
      change(node, report);
      chain(node);
    }
  }

  /** The node has already restarted, so all that remains is to move its guests back. */
  private void returnGuests(String node) {
    changes.add(
        new Change(
            HostOperation.KIND,
            Subject.of("node", node),
            node,
            ChangeAction.CHANGE,
            "asked",
            List.of(),
            List.of("it has restarted: once it is healthy, its guests are brought back")));
    undrain(node, List.of(), null);
  }

  private DrainSteps drainSteps(String node) {
    boolean certain =
        manifest.reboot() == HostUpdates.Reboot.ALWAYS || observation.restarted().contains(node);
    return new DrainSteps(
        node,
        certain ? DrainOperation.Purpose.UPDATE : DrainOperation.Purpose.UPDATE_IF_NEEDED,
        observation.inventory(),
        observation.declared());
  }

  /** What happens to the node's guests before it restarts. */
  private List<Evacuation.GuestMove> leaving(String node) {
    Evacuation evacuation = observation.evacuations().get(node);
    return evacuation != null
        ? evacuation.fates()
        : EvacuationPlanner.active(node, observation.inventory()).stream()
            .map(guest ->
                new Evacuation.GuestMove(guest, Evacuation.MoveMethod.SHUT_DOWN, "", "", 0))
            .toList();
  }

  /**
   * Adds the steps that bring guests back, including those that an interrupted update has moved.
   *
   * @param drain the step that opens the node's drain; null for none. Once it has succeeded, the
   *     guests return even if the node can't be emptied or restarted
   */
  private void undrain(String node, List<Evacuation.GuestMove> leaving, @Nullable String drain) {
    List<String> reboot = drain == null || before == null ? List.of() : List.of(before);
    before = drain == null ? before : drain;
    String opening =
        add(
            node,
            "undrain",
            new HostOperation.Undrain(
                node, manifest.drain().word(), manifest.healthChecks(), manifest.timeout()),
            ChangeEffect.NONE);
    steps.add(steps.removeLast().following(reboot));
    steps.addAll(
        drainSteps(node)
            .back(
                opening,
                ReturningGuests.after(
                    node, leaving, observation.drained().get(node), observation.inventory())));
    steps.add(steps.removeLast().following(reboot));
    before = steps.getLast().id();
  }

  private void obstacle(String node, String reason) {
    obstacles.add(new Obstacle(Subject.node(node), reason));
  }

  /** A node isn't restarted if any guest has to keep running on it. */
  private boolean restarts(String node) {
    return manifest.reboot() != HostUpdates.Reboot.NEVER
        && guests(node, move -> move.way() == Evacuation.MoveMethod.STAYS).isEmpty();
  }

  private List<ObservedGuest> guests(String node, Predicate<Evacuation.GuestMove> which) {
    Evacuation evacuation = observation.evacuations().get(node);
    return evacuation == null
        ? List.of()
        : evacuation.fates().stream().filter(which).map(Evacuation.GuestMove::guest).toList();
  }

  private List<ObservedGuest> shutDown(String node) {
    return guests(node, move -> move.way() == Evacuation.MoveMethod.SHUT_DOWN);
  }

  /** The guests that are off while the node restarts, whether PIVM or the node shuts them down. */
  private List<ObservedGuest> stoppedInPlace(String node) {
    return leaving(node).stream()
        .filter(move -> move.way() == Evacuation.MoveMethod.SHUT_DOWN)
        .map(Evacuation.GuestMove::guest)
        .toList();
  }

  /** An upgrade starts by updating the package lists, so it fails if the lists can't be updated. */
  private void sources(String node, HostReader.Report report, HostFacts facts) {
    if (report.stale() != null) {
      obstacle(
          node,
          "its package lists can't be read: "
              + report.stale().replaceFirst("\\.$", "")
              + (lacksSubscription(report, facts)
                  ? "; they come from the enterprise repository, but the node has no active"
                      + " subscription ("
                      + report.subscription()
                      + "): add one, or use the no-subscription repository"
                  : ""));
    }
  }

  private static boolean lacksSubscription(HostReader.Report report, HostFacts facts) {
    return facts.enterprise()
        && report.subscription() != null
        && !report.subscription().equals("active");
  }

  private void checkObstacles(String node, HostFacts facts) {
    if (facts.unfinished()) {
      obstacle(node, "dpkg was interrupted on it; first run: dpkg --configure -a");
    }
    space(node, "/", facts.freeRootMib(), manifest.minFreeMib());
    space(node, "/boot", facts.freeBootMib(), manifest.minFreeMib() / 4);
    if (facts.removes().contains("proxmox-ve") && !manifest.securityOnly()) {
      obstacle(
          node,
          "the upgrade would remove proxmox-ve; the node's package sources are wrong or incomplete");
    }
    facts
        .essential()
        .forEach(name ->
            obstacle(
                node, "the upgrade would remove " + name + ", which is essential to the system"));
    if (!restarts(node)) {
      return;
    }
    HostPreflight preflight = observation.preflights().get(node);
    if (preflight != null) {
      NodeRestart.obstacles(preflight, "set reboot: never")
          .forEach(reason -> obstacle(node, reason));
    }
    obstacles.addAll(stopped(node).losses(node));
    stranded(node);
  }

  private StoppedGuests stopped(String node) {
    return new StoppedGuests(
        moves(manifest)
            ? guests(node, move -> move.restarts() || move.way() == Evacuation.MoveMethod.SHUT_DOWN)
            : EvacuationPlanner.active(node, observation.inventory()));
  }

  private void space(String node, String part, @Nullable Long free, int least) {
    if (free != null && free < least) {
      obstacle(node, part + " has " + free + " MiB free, but needs " + least);
    }
  }

  /** True if guests are migrated before a node restarts. */
  static boolean moves(HostUpdates manifest) {
    boolean away =
        manifest.drain() == HostUpdates.Drain.MIGRATE
            || manifest.drain() == HostUpdates.Drain.HA_MAINTENANCE;
    return away && manifest.reboot() != HostUpdates.Reboot.NEVER;
  }

  private void stranded(String node) {
    Evacuation evacuation = observation.evacuations().get(node);
    if (evacuation != null) {
      evacuation.obstacles().forEach(reason -> obstacle(node, reason + ALTERNATIVES));
    }
  }

  /**
   * The guests that the node's restart interrupts, and whose entries only allow that in the window.
   */
  private List<ObservedGuest> windowed(String node) {
    return stopped(node).windowed(observation.declared().entries());
  }

  /**
   * The manifest's permission doesn't cover a reboot that may leave a guest off, or that goes
   * against a guest's entry.
   */
  private @Nullable String rebootPermission(String node) {
    HostPreflight preflight = observation.preflights().get(node);
    return manifest.rebootSaid()
            && preflight != null
            && preflight.complete()
            && (observation.window().open() || windowed(node).isEmpty())
            && new StoppedGuests(stoppedInPlace(node)).allStartAgain(observation.inventory())
        ? ManifestPermission.rebootNode(manifest.reboot().word())
        : null;
  }

  private void chain(String node) {
    int timeout = manifest.timeout();
    boolean always = manifest.reboot() == HostUpdates.Reboot.ALWAYS;
    String drain = manifest.drain().word();
    add(
        node,
        "archive",
        new HostOperation.Archive(
            node, nodes.subList(nodes.indexOf(node), nodes.size()), manifest.window()),
        ChangeEffect.NONE);
    add(
        node,
        "upgrade",
        new HostOperation.Upgrade(
            node, manifest.securityOnly(), manifest.hold(), manifest.minFreeMib(), timeout),
        ChangeEffect.LIVE);
    String opening = null;
    if (restarts(node)) {
      String permission = rebootPermission(node);
      boolean inWindow = manifest.window() || (permission != null && !windowed(node).isEmpty());
      if (manifest.drain() != HostUpdates.Drain.NONE) {
        List<Integer> shutDown = shutDown(node).stream().map(ObservedGuest::vmid).toList();
        Evacuation moves = observation.evacuations().get(node);
        List<LostSnapshot> lost = moves == null ? null : observation.kept().lostBy(moves);
        opening =
            add(
                node,
                "drain",
                new HostOperation.Drain(
                    node, drain, always, permission, timeout, inWindow, shutDown, lost),
                ChangeEffect.LIVE);
        boolean ha =
            manifest.drain() == HostUpdates.Drain.HA_MAINTENANCE
                && observation.inventory().guests().values().stream().anyMatch(ObservedGuest::byHa);
        steps.addAll(drainSteps(node).away(opening, leaving(node), ha));
        before = steps.getLast().id();
      }
      add(
          node,
          "reboot",
          new HostOperation.Reboot(
              node,
              always,
              permission,
              manifest.healthChecks(),
              timeout,
              inWindow && manifest.drain() == HostUpdates.Drain.NONE),
          ChangeEffect.RESTART);
    }
    undrain(node, opening == null ? List.of() : leaving(node), opening);
  }

  private String add(String node, String word, HostOperation operation, ChangeEffect effect) {
    var after = new TreeSet<String>();
    if (before != null) {
      after.add(before);
    }
    String id = "node/" + node + "/" + word;
    steps.add(new Step(id, after, operation, node).withEffect(effect));
    before = id;
    return id;
  }

  private static void note(List<String> notes, String heading, List<ObservedGuest> guests) {
    if (!guests.isEmpty()) {
      notes.add(heading + ": " + StoppedGuests.names(guests));
    }
  }

  private List<String> warnings(String node) {
    List<String> warnings = new ArrayList<>();
    Evacuation evacuation = observation.evacuations().get(node);
    if (evacuation != null) {
      warnings.addAll(
          StoppedGuests.missed(
              evacuation,
              observation.inventory(),
              observation.declared().order(observation.inventory())));
    } else {
      warnings.addAll(
          new StoppedGuests(stoppedInPlace(node)).unableToStart(observation.inventory()));
    }
    return warnings;
  }

  private void change(String node, HostReader.@Nullable Report report) {
    HostFacts facts = report == null ? null : report.facts();
    List<String> notes = new ArrayList<>();
    HostPreflight preflight = observation.preflights().get(node);
    if (preflight != null) {
      notes.addAll(preflight.lines());
    }
    if (observation.staysUp()) {
      notes.add(
          "warning: it is not restarted, even if the update needs that: two nodes without a QDevice would lose quorum");
    }
    if (restarts(node)) {
      note(notes, "moving restarts containers", guests(node, Evacuation.GuestMove::restarts));
      note(notes, "shut down until it is back", shutDown(node));
      notes.addAll(stopped(node).notes());
      notes.addAll(warnings(node));
    } else {
      Stream.ofNullable(observation.evacuations().get(node))
          .flatMap(one -> one.of(Evacuation.MoveMethod.STAYS).stream())
          .forEach(move -> notes.add(move.guest().subject() + ": " + move.reason()));
      note(
          notes,
          "it is not restarted, since these keep running on it",
          guests(node, move -> move.way() == Evacuation.MoveMethod.STAYS));
    }
    if (facts != null && report != null && lacksSubscription(report, facts)) {
      notes.add(
          "warning: its package sources name the enterprise repository, and it has no active subscription ("
              + report.subscription()
              + ")");
    }
    if (facts != null && facts.zfsRoot() != null) {
      notes.add("its root is ZFS " + facts.zfsRoot() + ": it gets a snapshot first");
    }
    String to =
        facts == null
            ? "upgraded"
            : CountedNouns.of(facts.upgrades().size(), "upgrade")
                + ", "
                + CountedNouns.of(facts.fixes(), "security fix", "security fixes");
    List<FieldChange> fields = new ArrayList<>();
    fields.add(new FieldChange("packages", "as installed", to, ChangeEffect.LIVE, ""));
    if (restarts(node)) {
      fields.add(
          new FieldChange(
              "power",
              "running",
              "running",
              ChangeEffect.RESTART,
              "reboot: " + manifest.reboot().word() + ", drain: " + manifest.drain().word()));
    }
    Evacuation moves = restarts(node) ? observation.evacuations().get(node) : null;
    Change change =
        new Change(
                HostOperation.KIND,
                Subject.of("node", node),
                node,
                ChangeAction.CHANGE,
                "asked",
                fields,
                notes,
                preflight == null ? List.of() : preflight.notes())
            .withFacts(preflight == null ? List.of() : preflight.facts())
            .withFacts(restarts(node) ? stopped(node).facts() : List.of())
            .withMomentary(moves == null ? null : moves.snapshotWarning(observation.inventory()));
    for (String doubt : moves == null ? List.<String>of() : moves.notes(observation.inventory())) {
      change = change.withMomentary(doubt);
    }
    if (restarts(node) && !observation.window().open() && !windowed(node).isEmpty()) {
      change =
          change.withMomentary(
              "it isn't the maintenance window, which these entries ask for: "
                  + StoppedGuests.names(windowed(node)));
    }
    if (restarts(node) && facts != null && facts.kernelSettingsChanged()) {
      change =
          change.withMomentary(
              "its kernel arguments or modules were changed since it booted; a restart puts that into effect too (pivm plan nodes)");
    }
    if (restarts(node) && moves == null) {
      for (String warning : stopped(node).unableToStart(observation.inventory())) {
        change = change.withMomentary(warning);
      }
    }
    if (restarts(node)
        && manifest.drain() != HostUpdates.Drain.NONE
        && OnlyNode.isRemote(observation.inventory().nodes().keySet(), observation.local())) {
      StartOrder order = observation.declared().order(observation.inventory());
      for (String note :
          OnlyNode.of(stoppedInPlace(node), order, observation.inventory()).notes()) {
        change = change.withMomentary(note);
      }
    }
    changes.add(change);
  }
}
