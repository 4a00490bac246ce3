package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;

/**
 * Output is safe even if users have put control characters into their guests' names and
 * descriptions.
 */
@Tag("long")
class HostileTextTest {
  private static final String HOSTILE =
      "x\u001b[2J\u001b]0;t\u0007\u009b31m\u202egnp\u2066 <script>a</script>"
          + " \\| [a](b) `c` \u2028\r\0";

  private static final Pattern OUR_COLOURS = Pattern.compile("\u001b\\[(0|1|2|31|33|94)m");
  private static final Pattern HIDDEN = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\n\t]]");

  private static final List<String> COMMANDS =
      List.of(
          "status",
          "health",
          "guest list",
          "guest show 100",
          "guest show 101",
          "preflight 100",
          "plan",
          "plan --commands",
          "drift",
          "images list",
          "update containers --dry-run",
          "guest stop 100",
          "guest remove 101",
          "apply --yes --skip-blocked",
          "update containers --yes --skip-blocked",
          "update containers --last",
          "history",
          "doctor",
          "validate",
          "import");

  @TempDir Path folder;

  private static void write(Guest guest) {
    for (String key : List.of("description", "tags", "hostname", "name", "ostype", "hookscript")) {
      if (guest.config().has(key) || key.equals("description") || key.equals("tags")) {
        guest.config().put(key, guest.config().get(key, "") + HOSTILE);
      }
    }
    guest.config().put("unheard-of", HOSTILE);
  }

  @Test
  void noTextOfOthersCommandsATerminalOrBreaksOutOfADocument() throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(500))) {
      Map<String, String> node = InProcess.onNode(simulation, folder);
      simulation
          .cluster()
          .with(cluster -> {
            for (Guest guest : cluster.guests()) {
              ContainerSystem system = guest.system();
              if (system != null) {
                system.name(HOSTILE);
                system.publish("lib" + HOSTILE, "2" + HOSTILE);
                system.services().add("serve" + HOSTILE);
              }
              write(guest);
            }
            return cluster;
          });
      SafeFile.write(
          folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
          """
          [{"type": "lxc", "vmid": 100, "hostname": "ct100", "template": "local:vztmpl/EXISTING",
            "memory": 1024, "options": {"description": "ours", "tags": "web"}}]
          """);
      var met = new TreeSet<String>();
      var screen = new Terminal(false, true, true, 120, true);
      for (String command : COMMANDS) {
        for (String form : List.of("table", "json", "markdown")) {
          Terminal terminal = form.equals("table") ? screen : Terminal.none();
          List<String> words = new ArrayList<>(List.of(command.split(" ")));
          words.addAll(List.of("--output", form));
          InProcess.Result result =
              InProcess.in(folder).with(node).on(terminal).run(words.toArray(String[]::new));
          assertThat(result.exit()).as(words + " " + result).isNotEqualTo(ExitCode.WRONG_USAGE);
          check(words + " out", result.out(), terminal);
          check(words + " err", result.err(), terminal);
          if (form.equals("json")) {
            result.out().lines().filter(line -> !line.isBlank()).forEach(JsonText::read);
          }
          if (form.equals("markdown")) {
            document(words.toString(), result.out());
          }
          if ((result.out() + result.err()).contains("script")) {
            met.add(command);
          }
        }
      }
      assertThat(met)
          .as("what shows text of others")
          .contains("guest list", "guest show 100", "preflight 100", "plan", "history")
          .contains("update containers --dry-run");
      Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
      assertThat(Files.readString(manifest)).contains("\"vmid\": 101");
      check("manifest", Files.readString(manifest), Terminal.none());
      try (Stream<Path> logs = Files.walk(folder.resolve("update-logs"))) {
        for (Path log : logs.filter(Files::isRegularFile).toList()) {
          check(log.toString(), Files.readString(log), Terminal.none());
        }
      }
    }
  }

  private static void check(String what, String text, Terminal terminal) {
    String foreign = terminal.colour() ? OUR_COLOURS.matcher(text).replaceAll("") : text;
    // The list of running steps is redrawn in place.
    foreign = terminal.err() ? foreign.replaceAll("\u001b\\[\\d+A\u001b\\[J", "") : foreign;
    assertThat(HIDDEN.matcher(foreign).results().map(one -> (int) one.group().charAt(0)).toList())
        .as(what + "\n" + foreign)
        .isEmpty();
  }

  private static void document(String what, String text) {
    int columns = 0;
    for (String line : text.lines().toList()) {
      int bars = line.replaceAll("\\\\.", "").replaceAll("[^|]", "").length();
      if (line.startsWith("|")) {
        columns = columns == 0 ? bars : columns;
        assertThat(bars).as(what + "\n" + line).isEqualTo(columns);
        assertThat(line).as(what).doesNotContain("<script>").doesNotContain(" [a]");
      } else {
        columns = 0;
      }
    }
  }
}
