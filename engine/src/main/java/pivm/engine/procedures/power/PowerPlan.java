package pivm.engine.procedures.power;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.maintenance.NeededGuest;
import pivm.engine.procedures.maintenance.StoppedGuests;
import pivm.engine.procedures.node.CephCluster;
import pivm.engine.procedures.node.CephCluster.Noout;
import pivm.engine.procedures.power.ClusterSwitches.Arming;
import pivm.engine.rails.PendingChange;
import pivm.engine.request.ShutdownOptions;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** Plans the shutdown of a cluster, or its start. Free of side effects. */
final class PowerPlan {
  private static final String BEGIN = "cluster/begin-shutdown";

  /** Two rounds of HA's manager. */
  private static final Duration DISARMING = Duration.ofSeconds(20);

  private final Inventory inventory;
  private final DesiredState entries;
  private final StartOrder needs;
  private final PowerTimes times;
  private final String entryNode;
  private final String cluster;
  private final List<Step> steps = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> momentary = new ArrayList<>();
  private final List<String> facts = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();

  /**
   * @param inventory includes the configs of the guests to shut down or start
   * @param entryNode the node that answers PIVM's calls. All steps are assigned to this node, so
   *     that the loss of another node doesn't end the run
   */
  PowerPlan(Inventory inventory, DesiredState entries, PowerTimes times, String entryNode) {
    this.inventory = inventory;
    this.entries = entries;
    this.needs = Dependencies.of(inventory).order(StartOrder.of(entries));
    this.times = times;
    this.entryNode = entryNode;
    this.cluster = Objects.requireNonNullElse(inventory.cluster().name(), entryNode);
  }

  /** Returns the guests that a shutdown affects. */
  static List<ObservedGuest> running(Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> guest.running() && inventory.online(guest.node()))
        .toList();
  }

  /**
   * @param own the guest that PIVM runs in; null for none
   */
  Plan shutdown(
      ShutdownOptions options,
      Arming arming,
      CephCluster.State ceph,
      @Nullable ObservedGuest own,
      Set<Integer> held) {
    Noout noout = ceph.noout();
    List<ObservedGuest> running = running(inventory);
    List<String> online = inventory.onlineNodes();
    boolean ha = inventory.guests().values().stream().anyMatch(guest -> guest.ha() != null);
    boolean quorate = !Boolean.FALSE.equals(inventory.cluster().quorate());
    boolean disarm = ha && quorate && arming == Arming.ARMED;
    if (!quorate && !options.unattended()) {
      obstacle("the cluster has no quorum, so it can only be shut down with --unattended");
    }
    if (ha) {
      describe(arming, quorate, options.unattended());
    }
    add(
        BEGIN,
        new PowerOperation.BeginShutdown(
            cluster,
            running.stream().map(ObservedGuest::vmid).toList(),
            online,
            disarm,
            noout != Noout.NO_CEPH && noout != Noout.UNREADABLE,
            noout == Noout.UNSET,
            options.unattended()),
        List.of(),
        0,
        new TreeSet<>());
    List<ObservedGuest> guests = running.stream().filter(guest -> !guest.equals(own)).toList();
    PowerWaves waves = PowerWaves.toStart(guests, needs).reversed();
    ToIntFunction<ObservedGuest> limit =
        guest ->
            Objects.requireNonNullElse(
                options.timeoutSeconds(), StartupSetting.of(guest).timeout());
    int stage = 0;
    for (List<ObservedGuest> wave : waves.waves()) {
      stage++;
      for (ObservedGuest guest : PowerWaves.longestFirst(wave, times::seconds)) {
        add(
            id(guest.vmid()),
            new PowerOperation.GuestOff(
                cluster, guest.type(), guest.vmid(), limit.applyAsInt(guest)),
            List.of(BEGIN),
            stage,
            PowerWaves.lane(guest));
      }
    }
    notes.addAll(waves.notes("shuts down"));
    describe(noout);
    powerOff(online, own, ha, ceph, stage + 1);
    List<ObservedGuest> onHold =
        running.stream().filter(guest -> held.contains(guest.vmid())).toList();
    if (!onHold.isEmpty()) {
      notes.add(
          "these guests are on hold, but will also be shut down: " + PowerWaves.names(onHold));
      onHold.forEach(guest -> facts.add("held " + guest.vmid()));
    }
    warnOfAutostart(running);
    running.forEach(this::warnOfPending);
    momentary.addAll(new StoppedGuests(running).unableToStart(inventory));
    Duration before = disarm ? DISARMING : Duration.ZERO;
    notes.add(
        "takes about "
            + SpelledTime.passed(
                waves
                    .duration(guest -> Math.min(times.seconds(guest), limit.applyAsInt(guest)))
                    .plus(before))
            + " until the nodes begin to power off ("
            + times.basis(guests)
            + ")");
    notes.add(
        "a guest that doesn't shut down in time is powered off; if no guest shuts down in time, the shutdown takes "
            + SpelledTime.passed(waves.duration(limit::applyAsInt).plus(before)));
    return plan(ChangeAction.STOP, "running", "off");
  }

  /** During a power cut, problems with HA must not prevent the shutdown. */
  private void describe(Arming arming, boolean quorate, boolean unattended) {
    if (!quorate && !arming.isHaInactive()) {
      notes.add(
          "warning: HA can't be disarmed without quorum; nodes that have HA guests will be reset within a minute");
      return;
    }
    switch (arming) {
      case ARMED -> notes.add("HA is disarmed first");
      case DISARMING, DISARMED -> notes.add("HA is disarmed already");
      case FROZEN -> {
        if (unattended) {
          notes.add("warning: HA is frozen, so its guests are stopped by their nodes");
        } else {
          obstacle(
              "HA is frozen, so its guests can't be shut down; first run: ha-manager crm-command arm-ha");
        }
      }
      case UNSUPPORTED ->
          notes.add(
              "this version of Proxmox VE can't disarm HA, so HA is asked to stop its guests");
    }
  }

  /**
   * A node automatically starts guests that have {@code onboot} set, in the order given by their
   * {@code startup} option.
   */
  private void warnOfAutostart(List<ObservedGuest> running) {
    Set<Integer> vmids = running.stream().map(ObservedGuest::vmid).collect(Collectors.toSet());
    var unordered = new HashSet<Integer>();
    for (List<ObservedGuest> wave : PowerWaves.toStart(running, needs).waves()) {
      for (ObservedGuest guest : wave) {
        if (startsAtBoot(guest)
            && needs.needsUpTo(guest.vmid(), vmids::contains).stream()
                .map(inventory::guest)
                .anyMatch(needed ->
                    needed != null
                        && needed.running()
                        && (unordered.contains(needed.vmid()) || !startsFirst(needed, guest)))) {
          unordered.add(guest.vmid());
        }
      }
    }
    List<ObservedGuest> early =
        running.stream().filter(guest -> unordered.contains(guest.vmid())).toList();
    if (!early.isEmpty()) {
      notes.add(
          "these guests have onboot set, so they may start before the guests they depend on: "
              + PowerWaves.names(early));
    }
  }

  private static boolean startsFirst(ObservedGuest first, ObservedGuest then) {
    return startsAtBoot(first)
        && first.node().equals(then.node())
        && StartupSetting.of(first).order() < StartupSetting.of(then).order();
  }

  private static boolean startsAtBoot(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null && !guest.byHa() && BooleanText.isOn(config.value("onboot"));
  }

  private void describe(Noout noout) {
    switch (noout) {
      case UNSET -> notes.add("Ceph's noout is set");
      case UNREADABLE -> notes.add("Ceph's flags can't be read, so noout isn't set");
      case OUT_OF_REACH ->
          notes.add(
              "warning: "
                  + entryNode
                  + " has no Ceph, so noout isn't set; connect to a node with Ceph, or run this as root on a node");
      case SET, NO_CEPH -> {}
    }
  }

  /** Ceph's monitors outlive the other nodes (pve-docs, pveceph.adoc). */
  private void powerOff(
      List<String> online,
      @Nullable ObservedGuest own,
      boolean ha,
      CephCluster.State ceph,
      int stage) {
    List<String> needed =
        Stream.of(own == null ? entryNode : own.node(), entryNode).distinct().toList();
    List<String> monitors =
        online.stream()
            .filter(node -> ceph.monitors().contains(node) && !needed.contains(node))
            .toList();
    List<String> last = Stream.concat(monitors.stream(), needed.stream()).toList();
    List<String> first = online.stream().filter(node -> !last.contains(node)).toList();
    add(
        "cluster/power-off",
        new PowerOperation.NodesOff(cluster, first, last, ha, ceph.noout() == Noout.UNSET),
        List.of(BEGIN),
        stage,
        new TreeSet<>());
    notes.add(
        "powers off: "
            + (first.isEmpty() ? "" : String.join(", ", first) + ", then ")
            + (monitors.isEmpty() ? "" : String.join(", ", monitors) + ", then ")
            + String.join(", then ", needed));
    if (own != null) {
      notes.add("PIVM runs in " + own.subject() + ", which its node shuts down");
    }
    inventory.nodes().keySet().stream()
        .filter(node -> !online.contains(node))
        .forEach(node -> notes.add("node " + node + " is offline, and left as it is"));
  }

  private void warnOfPending(ObservedGuest guest) {
    List<PendingChange> pending =
        guest.config() == null ? List.of() : PendingChange.of(guest.config());
    String warning = PendingChange.warning(guest.vmid(), pending);
    if (!warning.isEmpty()) {
      notes.add(guest.subject() + ": " + warning);
      pending.forEach(one -> facts.add(guest.vmid() + " " + one.lost()));
    }
  }

  /**
   * Returns the guests that were stopped by the shutdown and can now be started, including any that
   * are already running again.
   */
  static List<ObservedGuest> recorded(ShutdownRecord record, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> record.guests().contains(guest.vmid()) && !guest.template())
        .filter(guest -> inventory.online(guest.node()))
        .toList();
  }

  /**
   * @param forget true to reset the flags even if nodes are missing, without starting any guests
   */
  Plan start(ShutdownRecord record, boolean forget) {
    if (record.isEmpty()) {
      return Planner.withoutBasis(List.of(), steps, obstacles, inventory.unknown());
    }
    List<ObservedGuest> guests = forget ? List.of() : recorded(record, inventory);
    if (record.ceph() && !guests.isEmpty()) {
      add(
          "cluster/await-ceph",
          new PowerOperation.AwaitCeph(cluster),
          List.of(),
          0,
          new TreeSet<>());
      notes.add("waits until all Ceph data is available");
    }
    PowerWaves waves = PowerWaves.toStart(guests, needs);
    Set<Integer> starting = guests.stream().map(ObservedGuest::vmid).collect(Collectors.toSet());
    int stage = 0;
    for (List<ObservedGuest> wave : waves.waves()) {
      int place = ++stage;
      wave.forEach(guest -> start(guest, starting, place, place < waves.waves().size()));
    }
    notes.addAll(waves.notes("starts"));
    List<String> missing = forget ? List.of() : missing(record, inventory);
    missing.forEach(
        node -> notes.add("node " + node + " is offline; when it is back, run this again"));
    boolean noout = record.noout() && missing.isEmpty();
    // A guest that this user can't see may still exist.
    List<Integer> open =
        record.guests().stream()
            .filter(
                vmid -> !forget && (inventory.guest(vmid) != null || !inventory.wouldShow(vmid)))
            .toList();
    add(
        "cluster/end-start",
        new PowerOperation.EndStart(cluster, record.disarmed(), noout, open),
        List.of(),
        stage + 1,
        new TreeSet<>());
    if (record.disarmed()) {
      notes.add("HA is armed again");
    }
    if (record.noout()) {
      notes.add(
          noout ? "Ceph's noout is unset" : "Ceph's noout stays set until all nodes are back");
    }
    if (!guests.isEmpty()) {
      Duration takes =
          waves.duration(guest ->
              guest.running() ? 0 : times.seconds(guest) + StartupSetting.of(guest).pause());
      notes.add(
          "takes about "
              + SpelledTime.passed(takes)
              + ", not counting the time that guests need to boot ("
              + times.basis(guests)
              + ")");
    }
    return plan(ChangeAction.START, "off", "running");
  }

  /** Returns the nodes that were shut down and aren't back online yet. */
  static List<String> missing(ShutdownRecord record, Inventory inventory) {
    return record.nodes().stream()
        .filter(node -> inventory.node(node) != null && !inventory.online(node))
        .toList();
  }

  private void start(ObservedGuest guest, Set<Integer> starting, int stage, boolean othersFollow) {
    DesiredGuest entry = entries.guest(guest.vmid());
    boolean needed =
        needs.neededByUpTo(guest.vmid(), starting::contains).stream().anyMatch(starting::contains);
    add(
        id(guest.vmid()),
        new PowerOperation.GuestOn(
            cluster,
            guest.type(),
            guest.vmid(),
            othersFollow ? StartupSetting.of(guest).pause() : 0,
            needed ? NeededGuest.checks(entry) : null),
        needs.needsUpTo(guest.vmid(), starting::contains).stream()
            .filter(starting::contains)
            .map(PowerPlan::id)
            .toList(),
        stage,
        PowerWaves.lane(guest));
  }

  private static String id(int vmid) {
    return "cluster/guest-" + vmid;
  }

  private void add(
      String id, PowerOperation operation, List<String> after, int stage, SortedSet<String> lanes) {
    steps.add(
        new Step(id, after, operation, entryNode)
            .withEffect(ChangeEffect.LIVE)
            .withLanes(lanes)
            .inStage(stage));
  }

  private Subject subject() {
    return Subject.of(PowerOperation.KIND.noun(), cluster);
  }

  private void obstacle(String reason) {
    obstacles.add(new Obstacle(subject(), reason));
  }

  private Plan plan(ChangeAction action, String from, String to) {
    var field = new FieldChange("power", from, to, ChangeEffect.LIVE, "");
    var change =
        new Change(PowerOperation.KIND, subject(), null, action, "asked", List.of(field), notes)
            .withFacts(facts);
    for (String note : momentary) {
      change = change.withMomentary(note);
    }
    return Planner.withoutBasis(
        List.of(change), steps, obstacles, inventory.unknown(), subject().text());
  }
}
