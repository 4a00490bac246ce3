package pivm.engine.answers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestLook.Check;
import pivm.engine.model.inside.ProbeLines;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.inside.InsideProbe;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.health.HealthDiagnosis;
import pivm.engine.run.workers.health.HealthDiagnosis.Symptom;

/** Looks inside guests as far as a viewer may, and meanwhile checks them from outside. */
record Looks(ClusterSession cluster, Inventory seen, DesiredState declared, Visibility viewer) {
  private static final int AT_ONCE = 8;

  /**
   * @param inside null if the guest doesn't run
   * @param checks its declared health check first
   */
  record Look(ObservedGuest guest, @Nullable GuestInside inside, List<Check> checks) {}

  /**
   * @param guests with their configurations
   * @param ports to try, besides those of the health checks
   */
  List<Look> take(List<ObservedGuest> guests, InsideProbe probe, List<Integer> ports)
      throws InterruptedException {
    // Closing it would keep an interrupted look waiting for its checks.
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory());
    try {
      List<Future<List<Check>>> checks =
          guests.stream().map(guest -> threads.submit(() -> checks(guest, ports))).toList();
      Map<Integer, GuestInside> insides =
          cluster
              .context()
              .insides()
              .read(
                  guests.stream().filter(viewer::seesFileSystems).toList(),
                  probe,
                  viewer::lacksToEnter);
      List<Look> looks = new ArrayList<>();
      for (ObservedGuest guest : guests) {
        GuestInside inside =
            guest.running() && !viewer.seesFileSystems(guest)
                ? GuestInside.unread(
                    cluster.time().now(), "you lack VM.GuestAgent.Audit on /vms/" + guest.vmid())
                : insides.get(guest.vmid());
        looks.add(new Look(guest, inside, ParallelReads.result(checks.get(looks.size()))));
      }
      return looks;
    } finally {
      threads.shutdownNow();
    }
  }

  private List<Check> checks(ObservedGuest guest, List<Integer> ports) throws InterruptedException {
    List<Check> checks = new ArrayList<>();
    DesiredGuest entry = declared.guest(guest.vmid());
    GuestHealth health =
        entry == null || entry.power() == DesiredGuest.Power.STOPPED ? null : entry.health();
    if (health != null) {
      String refusal = health.command() == null ? null : refusal(guest);
      Check check =
          check(
              guest,
              true,
              new GuestHealth(
                  health.tcp(),
                  health.http(),
                  health.agent(),
                  refusal == null ? health.command() : null,
                  Duration.ZERO));
      checks.add(
          refusal == null || Boolean.FALSE.equals(check.passes())
              ? check
              : new Check(true, health.ports(), null, refusal));
    }
    for (int port : ports) {
      checks.add(check(guest, false, new GuestHealth(port, null, false, null, Duration.ZERO)));
    }
    return checks;
  }

  /** An assistant could have written the command itself, and a look needs no approval. */
  private @Nullable String refusal(ObservedGuest guest) {
    return cluster.caller().actor() instanceof Actor.Assistant
        ? "its command isn't run for an assistant"
        : viewer.lacksToEnter(guest);
  }

  private Check check(ObservedGuest guest, boolean isDeclared, GuestHealth health)
      throws InterruptedException {
    if (!guest.running()) {
      return new Check(isDeclared, health.ports(), false, "it doesn't run");
    }
    // Behind a tunnel, a guest's address would lead to another machine.
    if (!health.ports().isEmpty()
        && !cluster.connection().shell().reaches(guest.node())
        && !cluster.connection().sharesNetwork(cluster.workspace())) {
      return new Check(isDeclared, health.ports(), null, "this machine isn't on its network");
    }
    var context = cluster.context();
    HealthDiagnosis result =
        Objects.requireNonNull(
            cluster
                .healthChecks(seen.rights())
                .after(new TreeMap<>(Map.of(guest.vmid(), health)), context.time().now())
                .get(guest.vmid()));
    return switch (result.state()) {
      case WORKS ->
          new Check(
              isDeclared,
              health.ports(),
              true,
              health.ports().isEmpty() ? "its health check passes" : health.words());
      case FAILS ->
          new Check(
              isDeclared,
              health.ports(),
              // A port of an unknown address may well be open.
              (!isDeclared && result.symptom().equals(Symptom.NO_ADDRESS)) ? null : Boolean.FALSE,
              result.symptom().words(),
              result.symptom().port(),
              result.symptom().silent());
      case UNKNOWN ->
          new Check(isDeclared, health.ports(), null, ProbeLines.printable(result.reason()));
    };
  }
}
