package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Access;
import pivm.simulator.state.Guest;
import pivm.simulator.state.User;

/** One of the simulator's clusters, and a user with a token that has PIVM's standard role. */
final class RestoreScene implements AutoCloseable {

  private static final String ROLE =
      """
      Datastore.AllocateSpace Datastore.AllocateTemplate Datastore.Audit Pool.Allocate Pool.Audit
      SDN.Use Sys.Audit VM.Allocate VM.Audit VM.Backup VM.Clone VM.Config.CDROM VM.Config.CPU
      VM.Config.Cloudinit VM.Config.Disk VM.Config.HWType VM.Config.Memory VM.Config.Network
      VM.Config.Options VM.GuestAgent.Audit VM.Migrate VM.PowerMgmt VM.Snapshot
      VM.Snapshot.Rollback\
      """;

  final Simulation simulation;
  private final Path folder;
  private final InProcess pivm;

  /**
   * @param more privileges beyond the standard role
   */
  RestoreScene(Shape shape, Path folder, String... more) throws IOException {
    this.folder = folder;
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500), shape);
    simulation
        .cluster()
        .change(cluster -> {
          // At this speed, a nightly job may start between a plan and its confirmation.
          cluster.backupJobs().values().forEach(job -> job.put("schedule", "2099-01-01"));
          var privileges = new TreeSet<>(List.of(ROLE.split("\\s+")));
          privileges.addAll(List.of(more));
          Access access = cluster.access();
          access.roles().put("PIVM", privileges);
          access.addUser("ops@pve").tokens().put("t", new User.Token("secret", false, 0, null));
          access.addUser("eva@pve");
          access.grant(new Access.Entry("/", "user", "ops@pve", "PIVM", true));
        });
    declare("[]");
    String state = folder.resolve("state").toString();
    pivm =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_TOKEN",
                    "ops@pve!t=secret",
                    "PIVM_ACTOR",
                    "human",
                    "PIVM_SETUP_STATE_DIR",
                    state));
  }

  void declare(String manifest) throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), manifest);
  }

  /** Runs a command, and returns its output and its exit code in one line. */
  String run(String line) {
    InProcess.Result result = pivm.run(line.split(" ", -1));
    return (result.out() + result.err()).replaceAll("\\s+", " ") + " exit " + result.exit();
  }

  /** Returns the command with the confirmation that its plan asks for. */
  static String confirming(String line, String plan) {
    assertThat(plan).contains("--confirm");
    return line + " --confirm " + plan.replaceFirst(".*--confirm (\\w+).*", "$1");
  }

  /** Runs a command with approval; returns the plan and the run. */
  String approved(String line) {
    return run(confirming(line, run(line)));
  }

  /** Calls the API as root; the parameters are {@code name=value}. */
  String api(String method, String path, String... parameters) {
    SimRequest request = SimRequest.of(method, path).root();
    for (String parameter : parameters) {
      request = request.with(parameter.split("=", 2)[0], parameter.split("=", 2)[1]);
    }
    SimResponse response = simulation.cluster().handle(request);
    assertThat(response.isOk()).as("%s %s: %s", method, path, response.reason()).isTrue();
    return response.bodyText();
  }

  <T> T guest(int vmid, Function<Guest, T> fact) {
    return simulation
        .cluster()
        .with(cluster -> fact.apply(Objects.requireNonNull(cluster.findGuest(vmid), "it is gone")));
  }

  String config(int vmid) {
    return guest(vmid, guest -> guest.config().text());
  }

  void set(int vmid, String key, String value) {
    simulation
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).config().put(key, value));
  }

  /**
   * Runs a command as if it were killed at a request: nothing reaches Proxmox from then on, and the
   * state folder is left as it was at that moment.
   *
   * @return false if the command ended before that request
   */
  boolean killed(String line, Predicate<SimRequest> when) throws IOException {
    var files = new AtomicReference<Map<Path, byte[]>>();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (files.get() == null && when.test(request)) {
            files.set(state());
          }
          return files.get() == null ? answer.apply(request) : SimResponse.empty(401, "killed");
        });
    run(line);
    simulation.cluster().intercept((request, answer) -> answer.apply(request));
    // This process lives on, so its locks wouldn't count as abandoned.
    simulation
        .cluster()
        .change(cluster -> cluster.pools().keySet().removeIf(pool -> pool.startsWith("pivm")));
    Map<Path, byte[]> left = files.get();
    if (left == null) {
      return false;
    }
    for (Path file : state().keySet()) {
      Files.write(file, left.getOrDefault(file, new byte[0]));
      if (!left.containsKey(file)) {
        Files.delete(file);
      }
    }
    for (var file : left.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
    return true;
  }

  /** Kills a command when it reads a guest again after a write, so that no call is in doubt. */
  boolean killedAfter(String line, String write, int vmid) throws IOException {
    var written = new AtomicBoolean();
    return killed(
        line,
        call -> {
          written.compareAndSet(false, call.isWrite() && call.path().endsWith(write));
          return written.get() && call.path().endsWith(vmid + "/pending");
        });
  }

  private Map<Path, byte[]> state() {
    var files = new HashMap<Path, byte[]>();
    try (Stream<Path> all = Files.walk(folder.resolve("state"))) {
      for (Path file :
          all.filter(Files::isRegularFile)
              .filter(one -> !one.getFileName().toString().matches(".*(lock|holder).*"))
              .toList()) {
        files.put(file, Files.readAllBytes(file));
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return files;
  }

  @Override
  public void close() {
    simulation.close();
  }
}
