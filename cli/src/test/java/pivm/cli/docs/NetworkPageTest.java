package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.testing.DirectApi;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.simulator.Simulation;

/** The network commands, with the manifest in {@code docs/guides/network.md}. */
class NetworkPageTest {
  private static final Path PAGE = Path.of("..", "docs", "guides/network.md");

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private Simulation simulation;
  private Proxmox colleague;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(Simulation.Options.standard().withGuests(6).withSpeed(4).withSeed(7));
    colleague =
        new HttpsProxmox(
            HttpsSettings.of(
                URI.create(simulation.endpoint()),
                Credentials.ApiToken.parse(simulation.token()),
                CertificateFingerprint.parse(simulation.fingerprint())));
    environment.putAll(InProcess.over(simulation));
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    environment.put("PIVM_ACTOR", "human");
    String page = Files.readString(PAGE);
    int json = page.indexOf("```json\n") + 8;
    SafeFile.write(
        folder.resolve(ResourceKinds.NETWORK.path()),
        page.substring(json, page.indexOf("```", json)));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
  }

  @AfterEach
  void end() {
    colleague.close();
    simulation.close();
  }

  private InProcess.Result pivm(String... words) {
    return InProcess.in(folder).onScreen().with(environment).run(words);
  }

  @Test
  void exitCodesSayWhatStandsInTheWay() throws IOException {
    assertThat(pivm("network", "plan", "--detailed-exitcode").exit())
        .isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(pivm("plan", "network", "--json").out()).contains("\"kind\":\"network\"");
    assertThat(pivm("network", "apply", "--yes").exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(pending()).isEmpty();
    // apply only changes networks if they are named
    assertThat(pivm("network", "plan").out()).contains("vmbr0.30");
    assertThat(pivm("apply", "--yes").exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(pivm("network", "rollback", "pve-2").exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(pivm("network", "apply", "--seconds", "3").exit()).isEqualTo(ExitCode.WRONG_USAGE);
    SafeFile.write(folder.resolve(ResourceKinds.NETWORK.path()), "{\"nodes\": {\"pve-9\": []}}");
    assertThat(pivm("network", "plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.BLOCKED);
    SafeFile.write(folder.resolve(ResourceKinds.NETWORK.path()), "[{\"iface\": 7}]");
    assertThat(pivm("network", "plan").exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    assertThat(pivm("validate").exit()).isEqualTo(ExitCode.BAD_MANIFEST);
    Files.delete(folder.resolve(ResourceKinds.NETWORK.path()));
    assertThat(pivm("network", "plan").err()).contains("There is no network manifest");
    assertThat(pivm("plan").exit()).isEqualTo(ExitCode.DONE);
  }

  private String pending() {
    String changes = colleague.answer(ApiCall.get("/nodes/pve-2/network")).whole().text("changes");
    return changes == null ? "" : changes;
  }

  @Test
  void aChangeThatWaitsIsKeptOrTakenBackFromTheNode(@TempDir Path node) throws IOException {
    Path bin = DirectApi.nodeCommands(simulation, node.resolve("bin"));
    Path root = node.resolve("root");
    SafeFile.write(root.resolve("var/lib/pivm/network-back/armed"), "pivm-1\n");
    SafeFile.write(root.resolve("var/lib/pivm/network-back/saved"), "auto lo\n");
    SafeFile.write(root.resolve("etc/network/interfaces"), "auto lo\n");
    tool(bin.resolve("sh"), "PIVM_ROOT=" + root + " PATH=" + bin + ":$PATH exec /bin/sh \"$@\"");
    for (String quiet : List.of("systemctl", "logger", "ip", "ifreload")) {
      tool(bin.resolve(quiet), "exit 0");
    }
    environment.put("PIVM_PROXMOX_VIA", "cli");
    environment.put("PATH", bin.toString());
    environment.put(
        "PIVM_PROXMOX_PMXCFS", simulation.clusterFilesystem(node.resolve("pve")).toString());
    String here = simulation.nodeNames().getFirst();

    InProcess.Result kept = pivm("network", "confirm", here, "--json");
    assertThat(kept.exit()).as(kept.toString()).isEqualTo(ExitCode.DONE);
    assertThat(kept.out()).contains("\"state\":\"confirmed\"", "\"change\":\"pivm-1\"");
    assertThat(root.resolve("var/lib/pivm/network-back/previous")).hasContent("auto lo");
    assertThat(pivm("network", "confirm", here).out()).contains("already confirmed");

    SafeFile.write(root.resolve("var/lib/pivm/network-back/armed"), "pivm-2\n");
    SafeFile.write(root.resolve("var/lib/pivm/network-back/saved"), "auto lo\n# before\n");
    Files.delete(root.resolve("var/lib/pivm/network-back/confirmed"));
    InProcess.Result back = pivm("network", "rollback", here);
    assertThat(back.exit()).as(back.toString()).isEqualTo(ExitCode.DONE);
    assertThat(root.resolve("etc/network/interfaces")).hasContent("auto lo\n# before");
    assertThat(pivm("network", "rollback", here).exit()).isEqualTo(ExitCode.FAILED);
  }

  private static void tool(Path file, String text) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + text + "\n");
    file.toFile().setExecutable(true);
  }
}
