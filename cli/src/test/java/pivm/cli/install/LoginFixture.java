package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.testing.DirectApi;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

/** A home lab, and laptops that log in to it. */
abstract class LoginFixture {
  static final Terminal TERMINAL = new Terminal(true, true, true, 80, false, true, false);

  @TempDir Path home;
  Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200), Shape.HOMELAB);
    var _ = DirectApi.endpoint(simulation);
  }

  @AfterEach
  void stop() {
    simulation.close();
  }

  Map<String, String> environment(String... variables) {
    var environment =
        new HashMap<>(
            Map.of(
                "HOME",
                home.toString(),
                "PIVM_SETUP_STATE_DIR",
                home.resolve("state").toString(),
                "PASSWORD",
                Simulation.PASSWORD,
                "SSL_CERT_FILE",
                home.resolve("authorities.pem").toString()));
    Stream.of(variables)
        .forEach(one -> environment.put(one.split("=", 2)[0], one.split("=", 2)[1]));
    return environment;
  }

  InProcess.Result run(String line, String typed, String... variables) {
    return new InProcess(home, environment(variables), TERMINAL, typed).run(line.split(" "));
  }

  /** Runs a command without a terminal. */
  InProcess.Result script(String line, String... variables) {
    return InProcess.in(home).with(environment(variables)).run(line.split(" "));
  }

  String done(String line, String typed) {
    return done(run(line, typed));
  }

  static String done(InProcess.Result result) {
    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    return result.out() + result.err();
  }

  /** Declines ssh, and imports the guests. */
  String logIn() {
    return done("login " + simulation.endpoint() + "/#v1:0", "y\nsimulated\nn\n\n");
  }

  /** Returns the command for a script. */
  String login() {
    return "login "
        + simulation.endpoint()
        + " --fingerprint "
        + simulation.fingerprint()
        + " --password env:PASSWORD";
  }

  Proxmox root() {
    return new SimulatedProxmox(simulation.cluster(), null);
  }

  List<String> tokens() {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.access().users().values().stream()
                .flatMap(user -> user.tokens().keySet().stream())
                .filter(one -> one.contains("login-"))
                .sorted()
                .toList());
  }

  /** Returns all users, tokens, roles, permissions and pools. */
  List<Json> access() {
    return Stream.of(
            ApiCall.get("/access/users").with("full", true),
            ApiCall.get("/access/roles"),
            ApiCall.get("/access/acl"),
            ApiCall.get("/pools"))
        .map(root()::call)
        .toList();
  }

  void addAnna(String roles) {
    root()
        .call(
            ApiCall.post("/access/users")
                .with("userid", "anna@pve")
                .with("password", Simulation.PASSWORD));
    root()
        .call(
            ApiCall.put("/access/acl")
                .with("path", "/")
                .with("users", "anna@pve")
                .with("roles", roles));
  }

  /** Leaves the cluster and the files as 1.2.0 did. */
  void logInAsReleased() throws IOException {
    done(script(login() + " --limited --folder proxmox"));
    Files.writeString(
        home.resolve(".config/pivm/login.json"),
        """
        {"endpoint":"%s","fingerprint":"%s","token":"pivm@pve!%s","manifests":"%s"}
        """
            .formatted(
                simulation.endpoint(),
                simulation.fingerprint(),
                tokens().getFirst(),
                home.resolve("proxmox")));
  }
}
