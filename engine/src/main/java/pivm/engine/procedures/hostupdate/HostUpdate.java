package pivm.engine.procedures.hostupdate;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.plan.LostSnapshot;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.MoveReading;
import pivm.engine.observe.Observer;
import pivm.engine.observe.VoteReader;
import pivm.engine.procedures.maintenance.DrainRecord;
import pivm.engine.procedures.maintenance.DrainSettings;
import pivm.engine.procedures.maintenance.FreeMemory;
import pivm.engine.procedures.node.HostFacts;
import pivm.engine.procedures.node.HostReader;
import pivm.engine.procedures.node.HostScript;
import pivm.engine.procedures.node.NodeRestart;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.EvacuationPlanner;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.KeptSnapshots;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.rails.review.HostPreflight;
import pivm.engine.report.TextTable;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** The entry point that commands use to update hosts. */
public final class HostUpdate {
  private static final Duration REFRESH = Duration.ofMinutes(5);

  private final NodeShell shell;
  private final HostRecords records;
  private final @Nullable String local;
  private final Supplier<GuestRelations> declared;
  private final StayingGuests chosen;
  private final Predicate<ObservedGuest> runsPivm;

  /**
   * @param local the node that PIVM runs on, which is updated last; null if it doesn't run on a
   *     node
   */
  public HostUpdate(NodeShell shell, Store store, @Nullable String local) {
    this(
        shell,
        new HostRecords(store),
        local,
        () -> GuestRelations.NONE,
        StayingGuests.NONE,
        _ -> false);
  }

  private HostUpdate(
      NodeShell shell,
      HostRecords records,
      @Nullable String local,
      Supplier<GuestRelations> declared,
      StayingGuests chosen,
      Predicate<ObservedGuest> runsPivm) {
    this.runsPivm = runsPivm;
    this.shell = shell;
    this.records = records;
    this.local = local;
    this.declared = declared;
    this.chosen = chosen;
  }

  /**
   * Adds the guests' manifest entries and the user's choices. Together they determine what happens
   * to guests that can't move.
   */
  public HostUpdate with(Supplier<GuestRelations> entries, StayingGuests choices) {
    return new HostUpdate(shell, records, local, entries, choices, runsPivm);
  }

  /**
   * @param own selects the guest that PIVM runs in
   */
  public HostUpdate from(Predicate<ObservedGuest> own) {
    return new HostUpdate(shell, records, local, declared, chosen, own);
  }

  /**
   * Creates the worker of a run.
   *
   * @param goOn the command that resumes the run after this node has restarted
   * @param policy limits the memory used by guests on other nodes
   */
  public OperationWorker worker(String goOn, RailPolicy policy) {
    var room = new FreeMemory(policy);
    return new HostWorker(
        new HostScript(shell),
        records,
        local,
        goOn,
        () -> new DrainSettings(room, declared.get(), List.of()));
  }

  /**
   * Returns the nodes that an interrupted run hasn't updated yet, and the nodes with changes that
   * must still be reverted.
   */
  public List<String> open() {
    var open = new TreeSet<>(records.open());
    open.addAll(records.drained().keySet());
    return List.copyOf(open);
  }

  /**
   * Returns the nodes whose update is unfinished, each with the changes to revert. The description
   * of the changes is empty if the update hasn't changed anything on that node yet.
   */
  public SortedMap<String, String> unfinished() {
    var unfinished = new TreeMap<String, String>();
    records.open().forEach(node -> unfinished.put(node, ""));
    records.drained().forEach((node, drain) -> unfinished.put(node, drain.describe()));
    return unfinished;
  }

  /**
   * The facts collected about the nodes.
   *
   * @param lostIfUpdated by node, the snapshots that its moves would delete if the same run updated
   *     the guests first
   */
  public record Prepared(
      Plan plan, TextTable packages, Map<String, List<LostSnapshot>> lostIfUpdated) {
    /** Returns the plan for a run that first carries out the given plan for guests. */
    public Plan after(Plan guests) {
      Set<Integer> updated = guests.steps().stream().map(Step::vmid).collect(Collectors.toSet());
      return plan.withSteps(plan.steps().stream().map(step -> after(updated, step)).toList());
    }

    private Step after(Set<Integer> updated, Step step) {
      return step.operation() instanceof HostOperation.Drain drain
          ? step.with(
              drain.losing(
                  lostIfUpdated.getOrDefault(drain.node(), List.of()).stream()
                      .filter(one -> updated.contains(one.guest()))
                      .toList()))
          : step;
    }
  }

  /**
   * Updates the package lists and asks the nodes for available upgrades.
   *
   * @param named nodes named on the command line; empty for every node
   * @param resume true to resume an interrupted run. If a node has restarted in the meantime, PIVM
   *     only brings its guests back
   * @param policy limits the memory used by guests on other nodes
   * @throws InterruptedException if the thread is interrupted
   */
  public Prepared prepare(
      Observer observer,
      Proxmox proxmox,
      HostUpdates manifest,
      List<String> named,
      boolean resume,
      WindowState window,
      RailPolicy policy,
      Instant now)
      throws InterruptedException {
    Inventory inventory = inventory(observer, manifest);
    List<String> nodes = order(named.isEmpty() ? List.copyOf(inventory.nodes().keySet()) : named);
    var reader = new HostReader(proxmox, shell);
    ClusterVotes votes = VoteReader.read(proxmox);
    var reports = new TreeMap<String, HostReader.Report>();
    var preflights = new TreeMap<String, HostPreflight>();
    var restarted = new TreeSet<String>();
    for (String node : nodes) {
      if (inventory.node(node) == null) {
        continue;
      }
      String stale = refreshed(node);
      reports.put(node, reader.facts(node).with(stale, reader.subscription(node)));
      preflights.put(node, HostReader.preflight(node, reports.get(node), votes, inventory, now));
      if (resume && hasRestarted(node, reports.get(node))) {
        restarted.add(node);
      }
    }
    boolean staysUp =
        manifest.reboot() == HostUpdates.Reboot.IF_REQUIRED
            && votes.isBarePair(inventory)
            && reports.values().stream()
                .flatMap(one -> Stream.ofNullable(one.facts()))
                .allMatch(facts -> facts.quorumDevice() == null);
    HostUpdates possible = staysUp ? manifest.withoutReboot() : manifest;
    var kept = new KeptSnapshots(inventory, policy.keepUpdateSnapshot(), now);
    var observation =
        new HostPlan.Observation(
            inventory,
            reports,
            preflights,
            restarted,
            window,
            evacuations(inventory, possible, nodes, policy),
            declared.get(),
            kept,
            records.drained(),
            staysUp,
            local);
    Plan plan = HostPlan.of(possible, nodes, observation);
    var lost = new TreeMap<String, List<LostSnapshot>>();
    observation.evacuations().forEach((node, moves) -> lost.put(node, kept.lostIfUpdated(moves)));
    return new Prepared(plan, packages(reports), lost);
  }

  /**
   * Returns the guests that can't be migrated and still need a decision from the user.
   *
   * @param named empty for every node
   */
  public List<Evacuation.GuestMove> undecided(
      Observer observer,
      Proxmox proxmox,
      HostUpdates manifest,
      List<String> named,
      RailPolicy policy) {
    Inventory inventory = inventory(observer, manifest);
    ClusterVotes votes = VoteReader.read(proxmox);
    // A node that the quorum needs isn't restarted, whatever becomes of its guests.
    List<String> restartable =
        (named.isEmpty() ? inventory.nodes().keySet() : named)
            .stream().filter(node -> votes.without(node, inventory)).toList();
    return evacuations(inventory, manifest, restartable, policy).values().stream()
        .flatMap(one -> one.of(Evacuation.MoveMethod.UNDECIDED).stream())
        .toList();
  }

  private SortedMap<String, Evacuation> evacuations(
      Inventory inventory, HostUpdates manifest, Collection<String> nodes, RailPolicy policy) {
    var evacuations = new TreeMap<String, Evacuation>();
    if (HostPlan.moves(manifest)) {
      boolean ha = manifest.drain() == HostUpdates.Drain.HA_MAINTENANCE;
      Inventory current = inventory;
      GuestRelations relations = declared.get();
      Map<String, DrainRecord> drained = records.drained();
      for (String node : nodes) {
        var planner = new EvacuationPlanner(current, policy, relations, chosen, ha, Map.of());
        var withoutHa = new EvacuationPlanner(current, policy, relations, chosen, false, Map.of());
        // If one guest has to stay on the node, the node isn't drained, so its other guests aren't
        // affected.
        List<Evacuation.GuestMove> staying = withoutHa.plan(node).of(Evacuation.MoveMethod.STAYS);
        evacuations.put(
            node, staying.isEmpty() ? planner.plan(node) : new Evacuation(node, staying));
        current = afterUpdate(node, drained.get(node), current);
      }
    }
    // Nothing would continue the update if PIVM's own guest stopped.
    for (ObservedGuest own : inventory.guests().values()) {
      if (own.running()
          && own.config() != null
          && nodes.contains(own.node())
          && runsPivm.test(own)
          && Stream.ofNullable(evacuations.get(own.node()))
              .flatMap(one -> one.fates().stream())
              .noneMatch(
                  move -> move.guest().vmid() == own.vmid() && move.moves() && !move.restarts())) {
        evacuations.put(
            own.node(),
            new Evacuation(
                own.node(),
                List.of(
                    new Evacuation.GuestMove(
                        own,
                        Evacuation.MoveMethod.STAYS,
                        "",
                        "PIVM runs in it, so restart the node from elsewhere: pivm node reboot "
                            + own.node(),
                        0))));
      }
    }
    return evacuations;
  }

  private boolean hasRestarted(String node, HostReader.@Nullable Report report) {
    HostFacts facts = report == null ? null : report.facts();
    NodeRestart.Before from = records.restart(node);
    return from != null && facts != null && !from.boot().equals(facts.boot());
  }

  /**
   * If a node is going to be restarted, reads the complete configuration of the running guests. The
   * plan can then show whether the guests can be migrated, and which pending changes would be
   * applied if the guests were stopped.
   */
  private Inventory inventory(Observer observer, HostUpdates manifest) {
    Inventory seen = observer.outline();
    if (manifest.reboot() == HostUpdates.Reboot.NEVER) {
      return seen;
    }
    var running = new TreeSet<Integer>();
    seen.guests().values().stream()
        .filter(guest -> guest.power() != PowerState.STOPPED)
        .forEach(guest -> running.add(guest.vmid()));
    records.drained().values().forEach(drain -> running.addAll(drain.stopped()));
    Inventory detailed = observer.observe(running);
    if (!HostPlan.moves(manifest)) {
      return observer.withHosting(detailed, detailed.existing(running), List.of());
    }
    var nodes = new TreeSet<>(detailed.nodes().keySet());
    var needs = new PlanningNeeds(running, new TreeSet<>(), new TreeMap<>(), nodes);
    return MoveReading.forDrain(observer, observer.details(detailed, needs), running, nodes);
  }

  /** The reason why a node's package lists could not be updated; null on success. */
  private @Nullable String refreshed(String node) throws InterruptedException {
    if (!shell.reaches(node)) {
      return null;
    }
    try {
      new HostScript(shell).run(node, REFRESH, "refresh", "60");
      return null;
    } catch (IOException failed) {
      return String.valueOf(failed.getMessage());
    }
  }

  /**
   * The node that PIVM runs on is updated last, so that all other nodes are finished before it
   * restarts.
   */
  private List<String> order(List<String> nodes) {
    List<String> order = new ArrayList<>(new TreeSet<>(nodes));
    if (local != null && order.remove(local)) {
      order.add(local);
    }
    return order;
  }

  private static TextTable packages(SortedMap<String, HostReader.Report> reports) {
    var table = TextTable.of("Node", "Package", "From", "To", "Security");
    reports.forEach((node, one) -> {
      HostFacts facts = one.facts();
      if (facts != null) {
        facts
            .upgrades()
            .forEach(upgrade ->
                table.row(
                    node,
                    upgrade.name(),
                    upgrade.from(),
                    upgrade.to(),
                    upgrade.security() ? "security" : ""));
      }
    });
    return table.build();
  }

  /**
   * Returns the latest results with their age.
   *
   * @param since only results from this time on; null for all
   */
  public Json.Arr last(@Nullable Instant since, Instant now) {
    List<Json> last = new ArrayList<>();
    records
        .nodes()
        .forEach((node, form) -> {
          Json.Obj entry = form.asObject();
          String at = entry.text("at");
          if (at != null && (since == null || !Instant.parse(at).isBefore(since))) {
            var one = Json.object().put("node", node);
            entry.members().forEach(one::put);
            last.add(
                one.put("age", Math.max(0, Duration.between(Instant.parse(at), now).toSeconds()))
                    .build());
          }
        });
    return Json.array(last);
  }

  /** Formats results as a table. */
  public static TextTable table(Json.Arr results) {
    var table = TextTable.of("Node", "Changed", "Security", "Restart", "Result");
    for (Json.Obj entry : results.objects()) {
      Json.Obj result = entry.get("result").asObject();
      table.row(
          entry.text("node", ""),
          Integer.toString(result.list("packages").size()),
          result.has("security") ? Integer.toString(result.list("security").size()) : "?",
          entry.text("reboot") == null ? "" : "needed",
          entry.text("summary", ""));
    }
    return table.build();
  }

  /** A node's update also ends the maintenance mode that an interrupted one has left on. */
  private static Inventory afterUpdate(
      String node, @Nullable DrainRecord drain, Inventory inventory) {
    HaManager ha = inventory.hosting().ha();
    return ha == null || drain == null || !drain.maintenance()
        ? inventory
        : inventory.withHosting(inventory.hosting().withHa(ha.withoutMaintenance(node)));
  }
}
