package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** An assistant can write manifests, but can't extend its own permissions that way. */
class AssistantTest {
  @TempDir Path folder;

  private static String container(int memory) {
    return """
    [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "local:vztmpl/EXISTING",
      "restart": "allowed", "options": {"features": "nesting=1"}, "memory": %d}]
    """
        .formatted(memory);
  }

  @Test
  void aConsentInTheManifestCountsOnceAPersonHasAgreedToTheEntry() throws IOException {
    Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    SafeFile.write(manifest, container(1024));
    try (Simulation simulation = Simulation.start(Simulation.Options.standard())) {
      Map<String, String> node = new HashMap<>(InProcess.onNode(simulation, folder));
      node.put("PIVM_ACTOR", "human");
      var terminal = new Terminal(true, true, true, 120, false);
      var person = new InProcess(folder, Map.copyOf(node), terminal, "yes\n");
      node.put("GEMINI_CLI", "1");
      InProcess assistant = InProcess.in(folder).with(node);

      InProcess.Result refused = assistant.run("apply", "guests", "--yes");
      assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.UNCONFIRMED);
      assertThat(refused.out()).contains("which applies to assistants once a person");
      Matcher id = Pattern.compile("pivm approve (\\w+)").matcher(refused.err());
      assertThat(id.find()).as(refused.toString()).isTrue();

      InProcess.Result approved = person.run("approve", id.group(1));
      assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
      assertThat(approved.out()).contains("lxc 100 ct100: its manifest says restart: allowed");
      InProcess.Result done = assistant.run("apply", "guests", "--yes");
      assertThat(done.exit()).as(done.toString()).isEqualTo(ExitCode.DONE);

      SafeFile.write(manifest, container(1024).replace("nesting=1", "nesting=1,keyctl=1"));
      assertThat(assistant.run("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    }
  }

  @Test
  void whatOnlyAPersonCanDoIsRefused() throws IOException {
    Files.createDirectories(folder.resolve("machine/etc"));
    InProcess assistant = InProcess.in(folder).with(Map.of("CLAUDECODE", "1"));
    assertThat(assistant.run("setup", "--yes", "--root", "machine").exit())
        .isEqualTo(ExitCode.DONE);
    for (String command :
        List.of(
            "uninstall --purge --yes --root machine",
            "setup --enable-timers --yes --root machine",
            "guest release 100")) {
      InProcess.Result result = assistant.run(command.split(" "));
      assertThat(result.exit()).as(command + result).isEqualTo(ExitCode.UNCONFIRMED);
      assertThat(result.err()).contains("only a person can");
    }
    assertThat(folder.resolve("machine/etc/pivm/variables.json")).exists();
  }

  @Test
  void whoCallsItselfByNoKnownWordMayDoNoMoreThanAnAssistant() {
    for (Map<String, String> environment :
        List.of(
            Map.of("PIVM_ACTOR", "gemini"),
            Map.of("PIVM_ACTOR", "Assistant:x"),
            Map.of("PIVM_ACTOR", "human", "CODEX_THREAD_ID", "1"),
            Map.of("AI_AGENT", "devin"))) {
      InProcess.Result result =
          InProcess.in(folder).with(environment).run("guest", "release", "100");
      assertThat(result.exit()).as(environment + ": " + result).isEqualTo(ExitCode.UNCONFIRMED);
      assertThat(result.err()).contains("only a person can", "shell: pivm guest release 100");
    }
  }

  @Test
  void aPersonIsAskedToRunWhatNoManifestSays() throws IOException {
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
    try (Simulation simulation = Simulation.start(Simulation.Options.standard())) {
      Map<String, String> node = new HashMap<>(InProcess.onNode(simulation, folder));
      node.put("PIVM_ACTOR", "assistant");
      InProcess.Result refused = InProcess.in(folder).with(node).run("guest", "stop", "100", "-y");
      assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.UNCONFIRMED);
      assertThat(refused.err())
          .containsPattern("needs a person's approval: pivm approve [0-9a-f]{12}\n$");
    }
  }
}
