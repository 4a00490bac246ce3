package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.Main;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Launched;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.store.StoreUnavailable;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.TestDatabase;
import pivm.engine.store.postgres.TestServer;
import pivm.engine.testing.Longest;
import pivm.gitops.fleet.Roster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;

/**
 * Three managers, each in its own process, share three clusters through a real PostgreSQL. Each
 * failure strikes when Proxmox has begun to create a guest, and hasn't answered yet. It takes about
 * ten minutes, mostly for locks to expire.
 */
@Longest
class ManagerFailuresTest {
  private static final List<String> NAMES = List.of("berlin", "hamburg", "munich");
  private static final String STRUCK = NAMES.getFirst();
  private static final int GUESTS_PER_COMMIT = 3;

  private enum Failure {
    KILLED,
    PAUSED,
    CUT_OFF,
    DATABASE_CRASHED
  }

  private record Machine(SilentRelay relay, Launched.Begun manager) {}

  @TempDir Path folder;
  private final TestServer server = new TestServer();
  private final TestDatabase database = new TestDatabase(server);
  private final Database watcher = database.open();
  private final Map<String, Simulation> clusters = new TreeMap<>();
  private final List<Machine> machines = new ArrayList<>();
  private final List<String> creations = new CopyOnWriteArrayList<>();
  private final AtomicReference<Runnable> atCreation = new AtomicReference<>(() -> {});
  private GitFolder git;
  private int guests;

  @BeforeEach
  void start() throws Exception {
    git = GitFolder.in(folder.resolve("work"));
    commit();
    for (String name : NAMES) {
      Simulation cluster =
          Simulation.start(
              Simulation.Options.standard().withGuests(0).withSeed(clusters.size() + 1));
      clusters.put(name, cluster);
      cluster
          .cluster()
          .intercept((request, answer) -> {
            SimResponse response = answer.apply(request);
            if (request.method().equals("POST") && request.path().endsWith("/lxc")) {
              creations.add(name);
              if (name.equals(STRUCK)) {
                atCreation.getAndSet(() -> {}).run();
              }
            }
            return response;
          });
      InProcess.Result enabled =
          pivm(
              "gitops enable %s --name %s --endpoint %s --token file:%s --fingerprint %s --yes"
                  .formatted(
                      git.folder(),
                      name,
                      cluster.endpoint(),
                      Files.writeString(folder.resolve(name), cluster.token()),
                      cluster.fingerprint()));
      assertThat(enabled.exit()).as("%s", enabled).isEqualTo(ExitCode.DONE);
      addMachine();
    }
  }

  @AfterEach
  void end() throws Exception {
    for (Machine machine : machines) {
      machine.manager.process().destroyForcibly().waitFor();
      machine.relay.close();
    }
    clusters.values().forEach(Simulation::close);
    database.close();
    server.close();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyGuestIsCreatedOnceWhateverFails() throws Exception {
    for (Failure failure : Failure.values()) {
      await("each manager has a cluster before " + failure, this::isShared);
      String owner = Roster.read(watcher.leases()).managerOf(STRUCK);
      Machine victim =
          machines.stream()
              .filter(one -> owner.endsWith(" " + one.manager.process().pid()))
              .findFirst()
              .orElseThrow();
      var strike =
          new FutureTask<>(() -> {
            strike(failure, victim);
            return true;
          });
      atCreation.set(strike);
      guests += GUESTS_PER_COMMIT;
      commit();
      strike.get(2, TimeUnit.MINUTES);
      if (failure == Failure.DATABASE_CRASHED) {
        await(
            "the manager misses its database",
            () -> victim.manager.said().lines().toList().getLast().contains("database"));
        server.start();
      }
      await(
          "all guests run after " + failure,
          () -> clusters.values().stream().allMatch(this::runsAllGuests));
      switch (failure) {
        case KILLED -> addMachine();
        case PAUSED -> signal("-CONT", victim);
        case CUT_OFF -> victim.relay.mend();
        case DATABASE_CRASHED -> {}
      }
    }
    await("each manager has a cluster", this::isShared);
    for (String name : NAMES) {
      await(
          name + " has applied the last commit",
          () -> pivm("gitops status --cluster " + name).out().contains("is applied"));
      assertThat(pivm("plan --detailed-exitcode --cluster " + name).exit())
          .isEqualTo(ExitCode.DONE);
      assertThat(creations).filteredOn(name::equals).hasSize(guests);
    }
  }

  private void strike(Failure failure, Machine victim) throws Exception {
    switch (failure) {
      case KILLED -> signal("-KILL", victim);
      case PAUSED -> signal("-STOP", victim);
      case CUT_OFF -> victim.relay.cut();
      case DATABASE_CRASHED -> server.stop();
    }
  }

  private void signal(String signal, Machine machine) throws Exception {
    Launched.in(folder)
        .run("sh", "-c", "kill " + signal + " " + machine.manager.process().pid())
        .ends(ExitCode.DONE);
  }

  private void addMachine() throws IOException {
    var relay = new SilentRelay(server.port());
    machines.add(
        new Machine(
            relay,
            Launched.in(folder)
                .with(environment("machine-" + machines.size()))
                .with("PIVM_STORE_URL", database.url(relay.port()))
                .with("PIVM_GITOPS_INTERVAL", "5s")
                .begin(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Main.class.getName(),
                    "gitops",
                    "run")));
  }

  private Map<String, String> environment(String machine) {
    var all = new HashMap<>(database.environment());
    all.putAll(
        Map.of(
            "PIVM_SETUP_STATE_DIR",
            folder.resolve(machine).toString(),
            "PATH",
            System.getenv("PATH")));
    return all;
  }

  private InProcess.Result pivm(String words) {
    return InProcess.in(folder).with(environment("laptop")).run(words.split(" "));
  }

  private void commit() throws Exception {
    String entries =
        IntStream.range(200, 200 + guests)
            .mapToObj(
                "{'type': 'lxc', 'vmid': %1$d, 'hostname': 'web-%1$d', 'node': 'pve-1', 'storage': 'local-lvm:1', 'state': 'running', 'template': 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst'}"
                    ::formatted)
            .collect(Collectors.joining(",", "[", "]"));
    for (String name : NAMES) {
      git.write("clusters/" + name + "/" + ResourceKinds.GUESTS.path(), entries.replace('\'', '"'));
    }
    git.commit(guests + " guests");
  }

  private boolean runsAllGuests(Simulation simulation) {
    return simulation
        .cluster()
        .with(cluster ->
            IntStream.range(200, 200 + guests)
                .mapToObj(cluster::findGuest)
                .allMatch(guest -> guest != null && guest.isRunning()));
  }

  private boolean isShared() {
    try {
      return Set.copyOf(Roster.read(watcher.leases()).owners().values()).size() == NAMES.size();
    } catch (StoreUnavailable stillStarting) {
      return false;
    }
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + Duration.ofMinutes(6).toNanos();
    while (!condition.call()) {
      var logs = new StringJoiner("\n---\n");
      for (Machine machine : machines) {
        logs.add(machine.manager.said());
      }
      assertThat(end - System.nanoTime()).as("time left until %s:%n%s", what, logs).isPositive();
      LockSupport.parkNanos(500_000_000);
    }
  }
}
