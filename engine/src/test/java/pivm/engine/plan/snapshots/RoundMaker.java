package pivm.engine.plan.snapshots;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import pivm.engine.model.inside.AcceptedTroubles;
import pivm.engine.model.inventory.HealthLimits;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.GuestRoles;
import pivm.engine.observe.Observer;
import pivm.engine.observe.preflight.PreflightReader;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.rails.Actor;
import pivm.engine.rails.PivmRole;
import pivm.engine.run.RunConnection;
import pivm.engine.run.RunServices;
import pivm.engine.run.RunSettings;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.lock.PoolLock;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.Access;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.User;

/** A machine that makes rounds on a simulated cluster. It has a clock of its own, and can die. */
final class RoundMaker implements Proxmox, TimeSource {
  private static final String TOKEN = PivmRole.USER + "!timers";

  static final HealthLimits LIMITS =
      new HealthLimits(
          1, 1, 1, 0.85, Duration.ofHours(1), RailPolicy.defaults(), AcceptedTroubles.NONE);

  /** Ends a round like a kill: no later call reaches the cluster. */
  static final class Killed extends RuntimeException {}

  final PipelineContext context;
  final AtomicInteger calls = new AtomicInteger();
  final AtomicInteger forced = new AtomicInteger();

  /** How far this machine's clock is ahead of the true time. */
  volatile Duration ahead = Duration.ZERO;

  /** The same for the nodes' clocks. */
  volatile Duration nodesAhead = Duration.ZERO;

  private final SimulatedProxmox proxmox;
  private final AtomicInteger writesLeft = new AtomicInteger(Integer.MAX_VALUE);

  RoundMaker(SimulatedCluster cluster, Path state, GuestUnlocker unlocker) {
    cluster.change(RoundMaker::addUser);
    proxmox = new SimulatedProxmox(cluster, TOKEN + "=secret");
    Store store = new FileStore(state);
    context =
        new PipelineContext(
            new RunConnection(this, Observer.over(this), TOKEN, null),
            new RunSettings(
                new Actor.Timer("pivm-guests"),
                "test",
                RailPolicy.defaults(),
                WaitLimits.defaults()),
            new RunServices(_ -> "", unlocker, OperationWorkers.none()),
            this,
            store,
            new PreflightReader(
                    this,
                    NodeShell.none(),
                    this,
                    new GuestRoles(null, GuestRoles.LocalNetwork.NONE))
                ::read,
            PoolLock.over(this, proxmox, "timer on " + state.getFileName(), store),
            NodeShell.none());
    store.change("time-zone", _ -> Json.object().put("zone", "UTC").build());
  }

  /** Gives the token the role that set-up gives the timers. */
  private static void addUser(Cluster cluster) {
    Access access = cluster.access();
    if (!access.users().containsKey(PivmRole.USER)) {
      var privileges = new TreeSet<>(PivmRole.PRIVILEGES);
      privileges.addAll(PivmRole.FOR_EXTRAS);
      access.roles().put(PivmRole.NAME, privileges);
      access
          .addUser(PivmRole.USER)
          .tokens()
          .put("timers", new User.Token("secret", false, 0, null));
      access.grant(new Access.Entry("/", "user", PivmRole.USER, PivmRole.NAME, true));
    }
  }

  static DesiredState declare(String manifest) {
    var read = ManifestReader.read("guests.json", manifest.replace('\'', '"'));
    if (read.hasErrors()) {
      throw new AssertionError(read.findings());
    }
    return read.value();
  }

  void round(DesiredState declared) throws InterruptedException {
    var round = new SnapshotRound(context, declared, RoundMaker.LIMITS, new StopSignal());
    if (round.findDue(null)) {
      round.run();
    }
  }

  /** Makes a round that dies after some calls that change something. */
  void killedRound(DesiredState declared, int writes) throws InterruptedException {
    writesLeft.set(writes);
    try {
      round(declared);
    } catch (Killed expected) {
      // The next round has to cope with whatever is left.
    } finally {
      writesLeft.set(Integer.MAX_VALUE);
    }
  }

  @Override
  public Response answer(ApiCall call) {
    if (writesLeft.get() <= 0) {
      throw new Killed();
    }
    calls.incrementAndGet();
    if (call.parameters().containsKey("force")) {
      forced.incrementAndGet();
    }
    if (!call.isRead()) {
      writesLeft.decrementAndGet();
    }
    if (call.path().endsWith("/time")) {
      long seconds = proxmox.now().plus(nodesAhead).getEpochSecond();
      return new Response(
          Json.object().put("data", Json.object().put("time", seconds).build()).build());
    }
    return proxmox.answer(call);
  }

  @Override
  public Instant now() {
    return proxmox.now().plus(ahead);
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    proxmox.sleep(duration);
  }

  @Override
  public void close() {}
}
