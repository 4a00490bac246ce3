package pivm.engine.kinds.guest.change;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.EffectRules;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans those settings of an existing guest that are not config keys: its node (if pinned), its
 * pool and its HA resource.
 */
public final class PlacementPlanner {
  private final DesiredGuest desired;
  private final @Nullable ObservedGuest observed;
  private final boolean running;
  private final Inventory inventory;
  private final StepChain chain;
  private final List<FieldChange> fields;
  private final List<Obstacle> obstacles;

  PlacementPlanner(
      DesiredGuest desired,
      ObservedGuest observed,
      boolean running,
      Inventory inventory,
      StepChain chain,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    this.desired = desired;
    this.observed = observed;
    this.running = running;
    this.inventory = inventory;
    this.chain = chain;
    this.fields = fields;
    this.obstacles = obstacles;
  }

  /**
   * Creates a planner for a guest that doesn't exist yet. The guest's pool is set when the guest is
   * created.
   */
  public PlacementPlanner(
      DesiredGuest desired,
      StepChain chain,
      Inventory inventory,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    this.desired = desired;
    this.observed = null;
    this.running = false;
    this.inventory = inventory;
    this.chain = chain;
    this.fields = fields;
    this.obstacles = obstacles;
  }

  /**
   * Plans the guest's node and pool.
   *
   * @param asked true to plan a restart that the entry doesn't allow
   */
  void move(boolean asked, GuestConfig config) {
    if (observed != null) {
      node(observed, config, asked);
      pool(observed);
    }
  }

  /** Plans the guest's HA resource. HA may start the guest as a result. */
  public void keep() {
    if (desired.ha() != null) {
      ha(desired.ha(), observed == null ? null : observed.ha());
    }
    if (observed != null && desired.others() != DesiredGuest.Others.IGNORE) {
      reportUndeclared(observed);
    }
  }

  /**
   * Reports an undeclared pool or HA resource. PIVM never removes the guest from its pool or from
   * HA, because someone may have added it for a reason that isn't apparent from the config.
   */
  private void reportUndeclared(ObservedGuest observed) {
    String pool = observed.pool();
    if (desired.pool() == null && pool != null && !desired.ignored().contains("pool")) {
      fields.add(new FieldChange("pool", pool, null, ChangeEffect.REPORTED, ""));
    }
    HaResource ha = observed.ha();
    if (desired.ha() == null && ha != null && !desired.ignored().contains("ha")) {
      fields.add(new FieldChange("ha.state", ha.state(), null, ChangeEffect.REPORTED, ""));
    }
  }

  private void node(ObservedGuest observed, GuestConfig config, boolean asked) {
    String target = PinnedNode.target(desired, observed);
    if (target == null) {
      reportOtherNode(observed);
      return;
    }
    boolean restarts = running && !EffectRules.movesLive(desired.type());
    // A node that is out of service is the reason to name, which the rail for maintenance does.
    if (PinnedNode.waits(desired, running, asked) && !inventory.cluster().isOutOfService(target)) {
      fields.add(
          new FieldChange(
              "node",
              observed.node(),
              target,
              ChangeEffect.PENDING,
              "moving a running container restarts it, but restart is not set to 'allowed'"));
      return;
    }
    ChangeEffect effect =
        !running ? ChangeEffect.NONE : restarts ? ChangeEffect.RESTART : ChangeEffect.LIVE;
    var carried = CarriedDisks.of(desired, config, target, running, inventory);
    chain.add("migrate", carried.move(), effect, running ? observed.maxMemory() : 0, Set.of());
    chain.moveTo(target);
    fields.add(new FieldChange("node", observed.node(), target, effect, "node_policy: pin"));
    fields.addAll(carried.fields(effect));
  }

  /**
   * Reports a guest that is not on its declared node. Without {@code node_policy: pin}, an entry's
   * node only determines where the guest is created. An administrator or a load balancer may have
   * migrated the guest since then, so PIVM leaves the guest where it is. HA guests are placed by
   * HA, and a node that is out of service takes its guests back itself.
   */
  private void reportOtherNode(ObservedGuest observed) {
    String declared = desired.node();
    if (declared != null
        && !declared.equals(observed.node())
        && observed.ha() == null
        && !inventory.cluster().isOutOfService(declared)) {
      fields.add(new FieldChange("node", observed.node(), declared, ChangeEffect.REPORTED, ""));
    }
  }

  private void pool(ObservedGuest observed) {
    if (desired.pool() == null) {
      return;
    }
    String wanted = desired.pool().isEmpty() ? null : desired.pool();
    String present = observed.pool();
    if (Objects.equals(wanted, present)) {
      return;
    }
    if (wanted != null
        && !inventory.cluster().pools().contains(wanted)
        && !inventory.rights().has("/pool/" + wanted, "Pool.Audit")) {
      obstacles.add(
          new Obstacle(
              desired.asSubject(),
              "PIVM can't see the pool '%s' without Pool.Audit on /pool/%1$s".formatted(wanted),
              Advice.of("have that granted, or take pool out of the guest's entry")));
      return;
    }
    if (wanted != null && !inventory.cluster().pools().contains(wanted)) {
      obstacles.add(
          new Obstacle(
              desired.asSubject(),
              "the pool '"
                  + wanted
                  + "' doesn't exist, or PIVM can't see it; create it with 'pvesh create"
                  + " /pools --poolid "
                  + wanted
                  + "'"));
      return;
    }
    chain.add(
        "pool",
        new Operation.SetPool(desired.type(), desired.vmid(), wanted, present),
        ChangeEffect.NONE);
    fields.add(new FieldChange("pool", present, wanted));
  }

  private void ha(HighAvailability wanted, @Nullable HaResource present) {
    if (wanted.equals(HighAvailability.NONE)) {
      if (present != null) {
        chain.add("ha", new Operation.RemoveHa(desired.type(), desired.vmid()), ChangeEffect.NONE);
        fields.add(new FieldChange("ha.state", present.state(), null));
      }
      return;
    }
    int before = fields.size();
    // By default, HA starts a guest as soon as it is added to HA.
    String state = present == null && wanted.state() == null ? "started" : wanted.state();
    power(present == null ? null : present.state(), state);
    field("ha.failback", present == null ? null : present.failback(), wanted.failback());
    field("ha.max_restart", present == null ? null : present.maxRestart(), wanted.maxRestart());
    field("ha.max_relocate", present == null ? null : present.maxRelocate(), wanted.maxRelocate());
    field(
        "ha.auto-rebalance",
        present == null ? null : present.autoRebalance(),
        wanted.autoRebalance());
    if (fields.size() > before) {
      chain.add(
          "ha",
          new Operation.SetHa(desired.type(), desired.vmid(), wanted, present != null),
          ChangeEffect.NONE);
    }
    HaRules.join(desired, wanted, inventory, chain, fields, obstacles);
  }

  /**
   * Reports a changed HA state together with its effect: HA will start the guest or shut it down.
   */
  private void power(@Nullable String from, @Nullable String to) {
    if (to == null || to.equals(from)) {
      return;
    }
    boolean stops = running && (to.equals("stopped") || to.equals("disabled"));
    String why =
        stops ? "HA shuts it down" : to.equals("started") && !running ? "HA starts it" : "";
    fields.add(
        new FieldChange("ha.state", from, to, stops ? ChangeEffect.LIVE : ChangeEffect.NONE, why));
  }

  private void field(String path, @Nullable Object from, @Nullable Object to) {
    if (to != null && !Objects.equals(from, to)) {
      fields.add(new FieldChange(path, from == null ? null : from.toString(), to.toString()));
    }
  }
}
