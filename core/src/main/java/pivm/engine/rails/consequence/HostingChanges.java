package pivm.engine.rails.consequence;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaManager;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.PathCheck;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.outage.StartConflict;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.outage.UsbDevice;
import pivm.engine.rails.consequence.Consequence.Approval;
import pivm.engine.rails.consequence.Consequence.Direction;
import pivm.engine.rails.consequence.Consequence.Topic;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Compares whether a guest can start on its node, and whether it comes back if that node fails. */
final class HostingChanges {
  private HostingChanges() {}

  /** True if a guest moves, or needs something else from its node. */
  static boolean needsDiffer(ObservedGuest was, ObservedGuest will) {
    GuestConfig old = was.config();
    GuestConfig config = will.config();
    return !was.node().equals(will.node())
        || (old != null
            && config != null
            && !ChangedKeys.of(old, config).isEmpty()
            && (!StartNeeds.of(old).equals(StartNeeds.of(config))
                || !conflicts(old).equals(conflicts(config))));
  }

  private static List<StartConflict> conflicts(GuestConfig config) {
    return StartConflict.in(config.type(), config.nextValues());
  }

  /** True if a guest takes more memory from its node afterwards. */
  static boolean addsLoad(@Nullable ObservedGuest was, ObservedGuest will) {
    return will.running()
        && (was == null
            || !was.running()
            || !was.node().equals(will.node())
            || will.maxMemory() > was.maxMemory());
  }

  static void start(GuestComparison guest) {
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    StartCheck.Finding obstacle =
        was == null && !will.template()
            ? StartCheck.obstacle(guest.after().inventory(), will)
            : null;
    if (obstacle != null) {
      guest.note(Topic.START, "can't start yet: " + obstacle.reason());
    }
    if (was != null && !was.running() && will.running()) {
      StartCheck.Finding doubt = StartCheck.obstacle(guest.after().inventory(), will);
      if (doubt != null && StartCheck.isWorthTrying(doubt, was, will)) {
        guest.note(
            Topic.START,
            "may not start: "
                + doubt.reason()
                + (doubt.cause() == GuestOutcome.Cause.BRIDGE ? StartCheck.UNLESS_UNLISTED : ""));
      }
    }
    optionalPaths(guest);
    if (was == null || (!needsDiffer(was, will) && guest.sameHosting())) {
      return;
    }
    StartCheck before = guest.before().start(was);
    StartCheck after = StartCheck.on(guest.after().inventory(), will, will.node());
    StartCheck.Finding added =
        after.with(StartCheck.Answer.NO).stream()
            .filter(one ->
                before.with(StartCheck.Answer.NO).stream()
                    .noneMatch(old -> isSame(old, one, was, will)))
            .findFirst()
            .orElse(null);
    if (will.template()) {
      if (added != null) {
        guest.note(Topic.START, "makes clones that can't start: " + added.reason());
      }
    } else if (added != null) {
      // Proxmox disconnects a card before it looks for the new bridge (qemu-server,
      // src/PVE/QemuServer.pm vmconfig_update_net).
      String cut =
          added.cause() == GuestOutcome.Cause.BRIDGE
                  && was.running()
                  && will.running()
                  && needsDiffer(was, will)
              ? " (its " + added.key() + " loses its connection if the bridge doesn't exist)"
              : "";
      guest.worse(
          Topic.START,
          (before.answer() == StartCheck.Answer.NO
                  ? "can't start for a further reason: "
                  : "can no longer start: ")
              + added.reason(),
          Approval.of("leave {} unable to start on " + will.node() + cut)
              .about("no-start", will.node()));
    } else if (before.answer() == StartCheck.Answer.NO && after.answer() == StartCheck.Answer.YES) {
      guest.note(Topic.START, Direction.BETTER, "can start again");
    } else {
      newBridge(guest, was);
    }
  }

  /** LXC silently skips an optional mount whose source is missing. */
  private static void optionalPaths(GuestComparison guest) {
    Inventory after = guest.after().inventory();
    ObservedGuest was = guest.was();
    if (after.hosting().paths().found().isEmpty()) {
      return;
    }
    for (StartNeeds.Item item : StartNeeds.of(guest.will(), after).items()) {
      String fault = new PathCheck(after, guest.will().node()).fault(item);
      if (fault != null
          && item.sort() == StartNeeds.Kind.OPTIONAL_PATH
          && (was == null
              || !StartNeeds.of(was, guest.before().inventory()).items().contains(item))) {
        guest.note(Topic.START, "starts without an optional mount: " + fault);
      }
    }
  }

  /** Proxmox accepts a USB device that isn't there, which may be plugged in later. */
  static void usbDevices(GuestComparison guest) {
    String node = guest.will().node();
    Set<String> present = guest.after().inventory().hosting().usb().get(node);
    if (present == null) {
      return;
    }
    for (UsbDevice device : UsbDevice.added(guest.was(), guest.will())) {
      if (!present.contains(device.name())) {
        guest.note(
            Topic.START,
            device.key()
                + " stays empty: "
                + node
                + " has no "
                + device.words()
                + "; plug it in, or correct "
                + device.key());
      }
    }
  }

  /** Warns about a guest that joins a bridge for which only running guests vouch. */
  private static void newBridge(GuestComparison guest, ObservedGuest was) {
    String bridge = StartCheck.unlistedBridge(guest.after().inventory(), guest.will());
    if (bridge != null
        && !bridge.equals(StartCheck.unlistedBridge(guest.before().inventory(), was))) {
      guest.note(Topic.START, doubt(guest, bridge));
    }
  }

  private static String doubt(GuestComparison guest, String bridge) {
    return "may not start again: "
        + guest.will().node()
        + " has no bridge "
        + bridge
        + StartCheck.UNLESS_UNLISTED;
  }

  /** Warns about a guest that only runs because it was started before something went missing. */
  static void stopped(GuestComparison guest) {
    ObservedGuest was = guest.was();
    if (was == null
        || !stops(was, guest.will())
        || guest.found().stream().anyMatch(one -> one.topic() == Topic.START && one.worse())) {
      return;
    }
    StartCheck.Finding obstacle = StartCheck.obstacle(guest.after().inventory(), guest.will());
    if (obstacle != null) {
      guest.note(Topic.START, "wouldn't start again: " + obstacle.reason());
    }
  }

  /** Warns about a guest that the plan stops, starts or restarts, if what it needs may be gone. */
  static void interrupted(GuestComparison guest) {
    unlistedBridge(guest);
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    String unread = new PathCheck(guest.after().inventory(), will.node()).unread(will);
    if (unread != null && (will.running() || (was != null && was.running())) && !will.template()) {
      guest.note(Topic.START, unread);
    }
  }

  private static void unlistedBridge(GuestComparison guest) {
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    if (was == null
        || !was.running()
        || will.template()
        || guest.found().stream().anyMatch(one -> one.topic() == Topic.START)) {
      return;
    }
    String bridge = StartCheck.unlistedBridge(guest.after().inventory(), will);
    if (bridge != null && will.running()) {
      guest.worse(
          Topic.START,
          doubt(guest, bridge),
          Approval.of("risk that {} doesn't start again").about("unlisted-bridge", bridge));
    } else if (bridge != null) {
      guest.note(Topic.START, doubt(guest, bridge));
    }
  }

  /** True if a running guest is left off. */
  static boolean stops(@Nullable ObservedGuest was, ObservedGuest will) {
    return was != null && was.running() && !will.running() && !will.template();
  }

  /** A reason that a guest takes along to another node isn't a new one. */
  private static boolean isSame(
      StartCheck.Finding old, StartCheck.Finding now, ObservedGuest was, ObservedGuest will) {
    return old.cause() == now.cause()
        && old.key().equals(now.key())
        && (!was.node().equals(will.node()) || old.reason().equals(now.reason()));
  }

  /** Each node only orders its own guests, and leaves HA's to HA (see {@link StartupSetting}). */
  static void startOrder(GuestComparison guest) {
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    StartupSetting setting = StartupSetting.of(will);
    if (will.template()
        || setting.order() == StartupSetting.LAST
        || (was != null
            && StartupSetting.of(was).order() == setting.order()
            && was.byHa() == will.byHa())) {
      return;
    }
    if (will.byHa() || !setting.onBoot()) {
      guest.note(
          Topic.START,
          "its start order has no effect at boot, because "
              + (will.byHa() ? "HA starts it" : "onboot is off"));
    } else if (was != null
        && guest.after().inventory().guests().values().stream()
            .anyMatch(other ->
                !other.node().equals(will.node())
                    && StartupSetting.of(other).order() != StartupSetting.LAST)) {
      guest.note(Topic.START, "its start order only applies among the guests on " + will.node());
    }
  }

  /** HA leaves a stopped guest where it is, and only follows its rules at the next start. */
  static void nextStart(GuestComparison guest) {
    ObservedGuest was = guest.was();
    String obstacle =
        was == null || guest.will().running() ? null : obstacleByRule(guest.after(), guest.will());
    if (was != null && obstacle != null && obstacleByRule(guest.before(), was) == null) {
      guest.worse(
          Topic.START,
          "can no longer start where its HA rule sends it: " + obstacle,
          Approval.of("leave {} unable to start on the nodes of its HA rule")
              .about("no-start-by-rule"));
    }
  }

  /**
   * Returns null if the guest may stay on its node, or may be able to start on its rule's nodes.
   */
  private static @Nullable String obstacleByRule(ClusterState state, ObservedGuest guest) {
    GuestConfig config = guest.config();
    HaResource ha = guest.ha();
    if (config == null || ha == null || ha.ignores()) {
      return null;
    }
    String service = OperationCalls.serviceId(guest.type(), guest.vmid());
    List<String> nodes =
        state.affinity().preferred(service, List.copyOf(state.inventory().nodes().keySet()));
    if (nodes.isEmpty()
        || nodes.contains(guest.node())
        || (Boolean.FALSE.equals(ha.failback())
            && !state.affinity().preferred(service, List.of(guest.node())).isEmpty())) {
      return null;
    }
    List<StartCheck> checks =
        nodes.stream()
            .map(node ->
                StartCheck.arriving(
                    state.inventory(), guest, StartNeeds.of(guest, state.inventory()), node))
            .toList();
    return checks.stream().allMatch(one -> one.answer() == StartCheck.Answer.NO)
        ? checks.getFirst().reason()
        : null;
  }

  /** Notes that HA may choose another node for a guest that the plan starts. */
  static void startedByHa(GuestComparison guest) {
    Inventory after = guest.after().inventory();
    HaManager manager = after.hosting().ha();
    if (manager != null
        && manager.rebalancesOnStart()
        && guest.will().byHa()
        && guest.will().running()
        && after.nodes().size() > 1) {
      guest.note(Topic.HA_MOVE, "may be started on another node: crs has ha-rebalance-on-start");
    }
  }

  /** HA moves a running guest as soon as its rules and its failback call for another node. */
  static void movedByHa(GuestComparison guest) {
    ObservedGuest will = guest.will();
    if (!will.byHa()) {
      return;
    }
    String target = guest.after().failures().movedTo(will.vmid());
    if (target == null) {
      rebalanced(guest);
      return;
    }
    if (target.equals(guest.before().failures().movedTo(will.vmid()))) {
      return;
    }
    String finding = "HA's rules allow none of the available nodes";
    String action = "leave {} without a node that HA's rules allow";
    if (!target.isEmpty()) {
      GuestConfig config = will.config();
      StartCheck start =
          config == null
              ? null
              : StartCheck.arriving(
                  guest.after().inventory(),
                  will,
                  StartNeeds.of(will, guest.after().inventory()),
                  target);
      boolean restarts = will.type() == GuestType.LXC;
      finding =
          (restarts ? "stopped by HA and restarted on " : "migrated by HA to ")
              + target
              + (start != null && start.answer() == StartCheck.Answer.NO
                  ? ", which would fail: " + start.reason()
                  : "");
      action = restarts ? "let HA restart {} on another node" : "let HA migrate {}";
    }
    ObservedGuest was = guest.was();
    if (was == null || (isKeptStopped(was) && guest.sameHaRules())) {
      guest.note(Topic.HA_MOVE, finding);
    } else {
      guest.worse(
          Topic.HA_MOVE,
          finding,
          Approval.of(action).about(target.isEmpty() ? "no-node" : "moved"));
    }
  }

  /**
   * Proxmox takes a guest that leaves HA out of its rules, and deletes a rule that is then empty.
   */
  static void leftHa(GuestComparison guest) {
    ObservedGuest was = guest.was();
    if (was == null || was.ha() == null || guest.will().ha() != null) {
      return;
    }
    String service = OperationCalls.serviceId(was.type(), was.vmid());
    guest
        .before()
        .haRules()
        .forEach((id, rule) -> {
          if (rule.services().contains(service)) {
            boolean kept = guest.after().haRules().containsKey(id);
            String named = "the HA rule " + id + (kept ? "" : ", which is then deleted");
            guest.worse(
                Topic.HA_RULES,
                "no longer in " + named,
                Approval.of("take {} out of " + named).about("left", id, kept));
          }
        });
  }

  /** HA ignores a rule between guests once only one of them is left. */
  static void leftAlone(GuestComparison guest) {
    String service = OperationCalls.serviceId(guest.will().type(), guest.will().vmid());
    if (!guest.will().byHa() || !guest.before().affinity().tiesToOthers(service)) {
      return;
    }
    guest
        .after()
        .haRules()
        .forEach((id, rule) -> {
          if (rule.enabled()
              && !rule.ofNodes()
              && rule.services().equals(Set.of(service))
              && !rule.equals(guest.before().haRules().get(id))) {
            guest.note(
                Topic.HA_RULES, "left alone in the HA rule " + id + ", which HA then ignores");
          }
        });
  }

  private static boolean isKeptStopped(ObservedGuest guest) {
    HaResource ha = guest.ha();
    return !guest.running() && ha != null && ha.keepsStopped();
  }

  /** If HA balances the load, it may move any running guest that is handed to it. */
  private static void rebalanced(GuestComparison guest) {
    ObservedGuest was = guest.was();
    Inventory after = guest.after().inventory();
    HaManager manager = after.hosting().ha();
    if (manager != null
        && manager.rebalances()
        && after.nodes().size() > 1
        && was != null
        && was.running()
        && !isBalanced(was)
        && isBalanced(guest.will())
        && guest.will().running()) {
      boolean restarts = was.type() == GuestType.LXC;
      guest.worse(
          Topic.HA_MOVE,
          "may be "
              + (restarts ? "restarted on another node" : "migrated")
              + " by HA at any time: crs has ha-auto-rebalance",
          Approval.of(
                  restarts
                      ? "let HA restart {} on another node at any time"
                      : "let HA migrate {} at any time")
              .about("rebalanced"));
    }
  }

  private static boolean isBalanced(ObservedGuest guest) {
    return guest.byHa() && Objects.requireNonNull(guest.ha()).isBalanced();
  }

  /** Only HA starts a guest on another node. */
  static void nodeFailure(GuestComparison guest) {
    ObservedGuest was = guest.was();
    ObservedGuest will = guest.will();
    boolean recovered = was != null && was.byHa();
    if (!will.running() || (!recovered && !will.byHa())) {
      return;
    }
    GuestOutcome after =
        (guest.sameHa() ? guest.after() : guest.after().settled()).afterFailure(will.vmid());
    if (after == null) {
      return;
    }
    if (after.fate() == GuestOutcome.Result.UNKNOWN) {
      if (was != null && recovered && !needs(was).containsAll(needs(will))) {
        guest.note(
            Topic.NODE_FAILURE,
            Direction.UNKNOWN,
            "whether it would come back if "
                + after.guest().node()
                + " fails is unknown: "
                + after.reason());
      }
      return;
    }
    GuestOutcome before = recovered ? guest.before().afterFailure(will.vmid()) : null;
    String event = " if " + after.guest().node() + " fails";
    if (after.fate() == GuestOutcome.Result.STARTS) {
      if (was != null && (!recovered || (before != null && isDown(before)))) {
        guest.note(Topic.NODE_FAILURE, Direction.BETTER, "would now come back" + event);
      }
    } else if (before != null && !isDown(before)) {
      guest.worse(
          Topic.NODE_FAILURE,
          "would no longer come back" + event + ": " + after.reason(),
          Approval.of("leave {} down" + event).about("down", will.node()));
    } else if (!recovered && guest.after().inventory().nodes().size() > 1) {
      guest.note(
          Topic.NODE_FAILURE, "wouldn't come back" + event + ", despite HA: " + after.reason());
    }
  }

  private static List<StartNeeds.Item> needs(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null ? List.of() : StartNeeds.of(config).items();
  }

  private static boolean isDown(GuestOutcome outcome) {
    return outcome.fate() == GuestOutcome.Result.STAYS_DOWN
        || outcome.fate() == GuestOutcome.Result.NO_ROOM;
  }
}
