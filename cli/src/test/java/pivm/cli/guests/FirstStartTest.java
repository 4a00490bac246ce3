package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;

/** Packages and scripts that an entry declares for a new guest. */
@Order(1)
class FirstStartTest {
  private static final String WEB =
      """
      [{"type": "lxc", "vmid": 210, "hostname": "web-1", "state": "running", "node": "pve-1",
        "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        "setup": {"packages": ["nginx"], "script": "setup/web.sh"}}]
      """;

  private static final String VM =
      """
      [{"type": "vm", "vmid": 210, "hostname": "web-1", "state": "running", "node": "pve-1",
        "template": "local:import/debian-13-cloud.qcow2", "storage": "local-lvm:16",
        "cloud_init": {"ipconfig0": "ip=dhcp"}, "options": {"agent": 1},
        "setup": {"packages": ["nginx"], "script": "setup/web.sh"}}]
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private Map<String, String> root;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    root = new HashMap<>(InProcess.onNode(simulation, folder));
    root.put("PIVM_ACTOR", "timer:pivm-guests.timer");
    manifest(WEB);
    SafeFile.write(folder.resolve("setup/web.sh"), "echo hello >/var/www/html/index.html\n");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void manifest(String text) throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), text);
  }

  private InProcess.Result pivm(String... words) {
    return InProcess.in(folder).with(root).run(words);
  }

  private void guest(Consumer<Guest> look) {
    simulation
        .cluster()
        .change(cluster -> look.accept(Objects.requireNonNull(cluster.findGuest(210))));
  }

  private List<ContainerSystem.Setup> setups() {
    var setups = new AtomicReference<List<ContainerSystem.Setup>>(List.of());
    guest(guest -> setups.set(List.copyOf(guest.system().setups())));
    return setups.get();
  }

  private boolean exists() {
    var exists = new AtomicReference<>(false);
    simulation.cluster().change(cluster -> exists.set(cluster.findGuest(210) != null));
    return exists.get();
  }

  @Test
  void aNewContainerIsSetUpOnceAndItsSetupIsNoDifferenceLater() throws IOException {
    InProcess.Result plan = pivm("plan", "guests");
    assertThat(plan.out()).contains("install nginx, run setup/web.sh");
    InProcess.Result result = pivm("apply", "guests", "--yes");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    assertThat(setups())
        .singleElement()
        .satisfies(one -> {
          assertThat(one.packages()).containsExactly("nginx");
          assertThat(one.script()).isEqualTo("echo hello >/var/www/html/index.html\n");
        });
    guest(guest -> assertThat(guest.system().services()).contains("nginx"));
    assertThat(pivm("history", "--json").out()).contains("install nginx, run setup/web.sh");
    String run = result.err().replaceFirst("(?s).*Run (\\S+): 3 steps.*", "$1");
    assertThat(pivm("history", run, "--json").out()).contains("+ installed nginx");
    manifest(WEB.replace("nginx", "apache2"));
    Files.delete(folder.resolve("setup/web.sh"));
    assertThat(pivm("plan", "guests").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(setups()).hasSize(1);
  }

  @Test
  void aFailureIsToldWithItsOutputAndOnlyAPersonRunsItAgain() throws IOException {
    SafeFile.write(folder.resolve("setup/web.sh"), "echo no such site\nexit 3\n");
    InProcess.Result result = pivm("apply", "guests", "--yes");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(result.toString())
        .contains("its script ended with 3: no such site", "pivm guest setup 210");
    assertThat(pivm("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.DONE);
    assertThat(setups()).hasSize(1);
    SafeFile.write(folder.resolve("setup/web.sh"), "echo hello\n");
    InProcess.Result again = pivm("guest", "setup", "web-1", "--yes");
    assertThat(again.exit()).as(again.toString()).isEqualTo(ExitCode.DONE);
    assertThat(setups()).hasSize(2);
  }

  @Test
  void aNewVmIsSetUpByItsCloudInitAndLaterThroughItsAgent() throws IOException {
    manifest(VM);
    InProcess.Result result = pivm("apply", "guests", "--yes");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    assertThat(setups())
        .singleElement()
        .satisfies(one -> {
          assertThat(one.packages()).containsExactly("nginx");
          assertThat(one.script()).isEqualTo("echo hello >/var/www/html/index.html\n");
        });
    guest(guest -> {
      assertThat(guest.system().services()).contains("nginx");
      assertThat(guest.config().get("cicustom")).isNull();
    });
    assertThat(pivm("plan", "guests").exit()).isEqualTo(ExitCode.DONE);
    SafeFile.write(folder.resolve("setup/web.sh"), "echo no such site\nexit 3\n");
    InProcess.Result again = pivm("guest", "setup", "210", "--yes");
    assertThat(again.toString()).contains("its script ended with 3: no such site");
    assertThat(setups()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {WEB, VM})
  void withATokenAloneNothingIsMade(String text) throws IOException {
    manifest(text);
    root.keySet().removeAll(List.of("PIVM_PROXMOX_VIA", "PATH", "PIVM_PROXMOX_PMXCFS"));
    root.putAll(InProcess.over(simulation));
    InProcess.Result plan = pivm("plan", "guests");
    assertThat(plan.out()).contains("210 needs a root shell on pve-1");
    assertThat(pivm("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(exists()).isFalse();
  }

  @Test
  void anAssistantsScriptTakesAPersonForEachOfItsTexts() throws IOException {
    var terminal = new Terminal(true, true, true, 120, false);
    Map<String, String> human = new HashMap<>(root);
    human.put("PIVM_ACTOR", "human");
    var person = new InProcess(folder, human, terminal, "yes\n");
    root.remove("PIVM_ACTOR");
    manifest(
        WEB.replace("web-1", "auto-web-210")
            .replace("\"node\"", "\"options\": {\"tags\": \"pivm-auto\"}, \"node\""));
    root.put("GEMINI_CLI", "1");
    InProcess.Result refused = pivm("apply", "guests", "--yes");
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(exists()).isFalse();
    Matcher id = Pattern.compile("pivm approve (\\w+)").matcher(refused.err());
    assertThat(id.find()).as(refused.toString()).isTrue();
    InProcess.Result approved = person.run("approve", id.group(1));
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    assertThat(approved.out()).contains("setup.script: setup/web.sh");
    SafeFile.write(folder.resolve("setup/web.sh"), "cat /etc/shadow\n");
    assertThat(pivm("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    SafeFile.write(folder.resolve("setup/web.sh"), "echo hello >/var/www/html/index.html\n");
    InProcess.Result done = pivm("apply", "guests", "--yes");
    assertThat(done.exit()).as(done.toString()).isEqualTo(ExitCode.DONE);
    assertThat(setups()).hasSize(1);
  }

  @Test
  void aScriptThatIsMissingOrLeadsOutHoldsUpThisGuestAlone() throws IOException {
    Files.delete(folder.resolve("setup/web.sh"));
    InProcess.Result result = pivm("apply", "guests", "--yes");
    assertThat(result.toString()).contains("there is no file setup/web.sh");
    assertThat(exists()).isFalse();
    Path outside = Files.createTempFile("outside", ".sh");
    Files.createSymbolicLink(folder.resolve("setup/web.sh"), outside);
    assertThat(pivm("validate").toString()).contains("is outside the manifest folder");
    Files.delete(outside);
  }

  private static String asTemplate(String manifest, String type) {
    return manifest
        .replace("running", "template")
        .replace(
            "}}]",
            "}}, {\"type\": \""
                + type
                + "\", \"vmid\": 211, \"hostname\": \"copy\", \"template\": 210}]");
  }

  private void isSealedTemplate() {
    guest(guest -> {
      assertThat(guest.system().isSealed()).isTrue();
      assertThat(guest.config().values())
          .containsEntry("template", "1")
          .doesNotContainKeys("description", "cicustom");
    });
  }

  @Test
  void aTemplateIsSetUpAndSealedBeforeItIsCloned() throws IOException {
    manifest(asTemplate(WEB, "lxc"));
    assertThat(pivm("apply", "--yes").toString())
        .contains("Verified: no differences")
        .containsSubsequence("210/setup", "210/seal", "210/template", "211/clone");
    isSealedTemplate();
  }

  @Test
  void aVmTemplateNeedsItsAgentForThat() throws IOException {
    simulation
        .cluster()
        .change(cluster ->
            cluster
                .storages()
                .get("local")
                .options()
                .merge("content", ",snippets", String::concat));
    manifest(asTemplate(VM, "vm").replace("\"agent\": 1", ""));
    assertThat(pivm("apply", "--yes").toString()).contains("needs the guest agent");
    assertThat(exists()).isFalse();
    manifest(asTemplate(VM, "vm"));
    assertThat(pivm("apply", "--yes").toString()).contains("Verified: no differences");
    isSealedTemplate();
  }

  @Test
  void aGuestWhoseSetupFailedOnlyBecomesATemplateOnceItSucceeds() throws IOException {
    root.put("PIVM_ACTOR", "human");
    InProcess person = InProcess.in(folder).with(root);
    manifest(asTemplate(WEB, "lxc"));
    SafeFile.write(folder.resolve("setup/web.sh"), "echo no such site\nexit 3\n");
    assertThat(pivm("apply", "--yes").exit()).isEqualTo(ExitCode.FAILED);
    assertThat(person.confirmed("apply", "--yes").toString())
        .contains("its setup hasn't succeeded");
    SafeFile.write(folder.resolve("setup/web.sh"), "true\n");
    person.confirmed("guest", "setup", "210", "--yes");
    assertThat(person.confirmed("apply", "--yes").toString()).contains("Verified: no differences");
    isSealedTemplate();
  }
}
