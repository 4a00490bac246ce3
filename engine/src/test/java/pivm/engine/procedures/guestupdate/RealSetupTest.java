package pivm.engine.procedures.guestupdate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.ScriptAnswer;

/** Tests the setup script with a real dpkg and apt; skipped without root. */
class RealSetupTest {
  private final GuestScript script = GuestScript.SETUP;

  @TempDir Path folder;
  private ThrowAwaySystem system;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    system = new ThrowAwaySystem(folder, "apt", "apt-get");
    assumeTrue(system.routed(), "no way out can be made");
    system.publish("pivm-web 1.0 echo installed >>/root/count");
  }

  @AfterEach
  void end() {
    if (system != null) {
      system.close();
    }
  }

  private String said(String input, String... words) throws IOException, InterruptedException {
    List<String> command = script.command(words).words();
    Process process = system.start(command.toArray(String[]::new));
    try (var typed = process.getOutputStream()) {
      typed.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException unread) {
      // A setup that has already begun answers without reading its script again.
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output.strip();
  }

  private String begin(String id, String packages, String text, int bytes)
      throws IOException, InterruptedException {
    return said(text, "begin", id, "60", script.text(), packages, Integer.toString(bytes));
  }

  private ScriptAnswer ended(String id) throws IOException, InterruptedException {
    for (int tries = 0; tries < 20; tries++) {
      ScriptAnswer answer = ScriptAnswer.parse(said("", "poll", id, "0", "8"));
      if (answer.state() != ScriptAnswer.State.RUNNING) {
        return answer;
      }
    }
    throw new AssertionError("it does not end");
  }

  @Test
  void packagesAreInstalledAndThenTheScriptRunsOnce() throws IOException, InterruptedException {
    String text = "#!/bin/sh\necho \"in $PWD\"\necho ran >>/root/count\n";
    assertThat(begin("one", "pivm-web", text, text.length())).isEqualTo("begun one");
    assertThat(begin("one", "pivm-web", text, text.length())).isEqualTo("begun one");
    ScriptAnswer answer = ended("one");
    assertThat(answer.result()).as(answer.toString()).contains("outcome done");
    assertThat(answer.log()).contains("+ the script", "in /");
    assertThat(system.run("cat", "/root/count")).isEqualTo("installed\nran\n");
    assertThat(system.shell("ls /var/lib/pivm-setup/one")).doesNotContain("script");
  }

  @Test
  void whatFailsIsNamed() throws IOException, InterruptedException {
    begin("none", "no-such-package", "", 0);
    assertThat(ended("none").result())
        .contains("outcome failed")
        .anyMatch(line -> line.contains("could not be installed: E: Unable to locate package"));
    begin("code", "", "echo no such site >&2\nexit 3\n", 29);
    assertThat(ended("code").result()).contains("message its script ended with 3: no such site");
  }

  /** The connection may be lost while the script is transferred. */
  @Test
  void aScriptThatCameInPartIsNeverRun() throws IOException, InterruptedException {
    String part = "touch /root/half\n";
    assertThat(begin("half", "", part, part.length() + 10)).doesNotContain("begun");
    assertThat(ScriptAnswer.parse(said("", "poll", "half", "0")).state())
        .isEqualTo(ScriptAnswer.State.ABSENT);
    assertThat(begin("half", "", part, part.length())).isEqualTo("begun half");
    assertThat(ended("half").result()).contains("outcome done");
  }
}
