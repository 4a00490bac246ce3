package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Numbers;
import pivm.engine.ExitCode;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;

/** An agent reads with a read-only token and uses the other one only to make changes. */
class TokenThatOnlyLooksTest {
  private static final String LOOK = "root@pam!look";

  @TempDir Path folder;
  private final Set<String> used = ConcurrentHashMap.newKeySet();
  private Simulation simulation;
  private GitFolder git;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    git = GitFolder.in(folder.resolve("work"));
    Files.writeString(folder.resolve("change"), simulation.token());
    Files.writeString(folder.resolve("look"), LOOK + "=" + made());
    simulation
        .cluster()
        .intercept((request, answer) -> {
          used.add(
              request
                  .headers()
                  .getOrDefault("authorization", "")
                  .replaceFirst("PVEAPIToken=(.*?)=.*", "$1"));
          return answer.apply(request);
        });
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private Proxmox root() {
    return new HttpsProxmox(
        HttpsSettings.of(
            URI.create(simulation.endpoint()),
            Credentials.ApiToken.parse(simulation.token()),
            CertificateFingerprint.parse(simulation.fingerprint())));
  }

  private String made() {
    try (Proxmox proxmox = root()) {
      String secret =
          proxmox
              .call(ApiCall.post("/access/users/root@pam/token/look").with("privsep", true))
              .asObject()
              .text("value", "");
      proxmox.call(
          ApiCall.put("/access/acl")
              .with("path", "/")
              .with("tokens", LOOK)
              .with("roles", "PVEAuditor"));
      return secret;
    }
  }

  private InProcess.Result run(String... words) {
    return InProcess.in(folder)
        .with(
            Map.of(
                "PIVM_SETUP_STATE_DIR",
                folder.resolve("state").toString(),
                "PATH",
                System.getenv("PATH")))
        .run(words);
  }

  private void commit(int memory) throws IOException, InterruptedException {
    git.write(
        "compute/guest/proxmox_dsc_state.json",
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"local:vztmpl/EXISTING\", \"memory\": "
            + memory
            + "}]\n");
    git.commit("Memory " + memory);
  }

  private void enable() {
    InProcess.Result enabled =
        run(
            "gitops",
            "enable",
            git.folder().toString(),
            "--endpoint",
            simulation.endpoint(),
            "--fingerprint",
            simulation.fingerprint(),
            "--token",
            "file:" + folder.resolve("change"),
            "--look-token",
            "file:" + folder.resolve("look"),
            "--yes");
    assertThat(enabled.exit()).as(enabled.toString()).isEqualTo(ExitCode.DONE);
  }

  /** Proxmox hides guests that the token may not see, as if they didn't exist. */
  @Test
  void whatOnlyTheOtherOneSeesIsNotTakenForGone() throws Exception {
    commit(512);
    enable();
    try (Proxmox proxmox = root()) {
      ApiCall grant = ApiCall.put("/access/acl").with("tokens", LOOK).with("roles", "PVEAuditor");
      proxmox.call(grant.with("path", "/").with("delete", true));
      proxmox.call(grant.with("path", "/nodes"));
      proxmox.call(grant.with("path", "/access"));
    }
    InProcess.Result planned = run("gitops", "run", "--once");
    assertThat(planned.out())
        .contains("proxmox.lookToken has fewer read permissions", "PVEAuditor")
        .doesNotContainPattern(Numbers.alone(100));
  }

  @Test
  void theOneThatChangesIsOnlyUsedWhereSomethingIsChanged() throws Exception {
    commit(512);
    enable();
    run("gitops", "run", "--once");

    used.clear();
    assertThat(run("gitops", "run", "--once").exit()).isEqualTo(ExitCode.DONE);
    assertThat(run("plan").out()).contains("in sync");
    assertThat(used).containsExactly(LOOK);

    commit(640);
    assertThat(run("gitops", "run", "--once").out()).contains("memory 512 → 640 MiB");
    assertThat(used).contains(simulation.token().replaceFirst("=.*", ""));
    String memory =
        simulation
            .cluster()
            .with(cluster ->
                Objects.requireNonNull(cluster.findGuest(100)).config().get("memory", ""));
    assertThat(memory).isEqualTo("640");
  }
}
