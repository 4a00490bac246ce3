package pivm.engine.run.workers.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.procedures.guestupdate.PatchResult;

/** Really runs the upgrade script with an entry's command, in a system without packages. */
class UpdateCommandScriptTest {
  @TempDir Path folder;

  /** The file {@code services} stands for what runs. */
  private Process start(String name, String command, int seconds) throws IOException {
    return start(name, "one", command, seconds);
  }

  private Process start(String name, String id, String command, int seconds) throws IOException {
    Path own = Files.createDirectories(folder.resolve(name));
    String text =
        GuestScript.upgradeText()
            .replace("home=/var/lib/pivm-patch", "home=" + own.resolve("home"))
            .replace("cd /root ||", "cd " + own + " ||")
            .replace("sleep 5", ":")
            .replace(
                "\nverb=$1",
                "\nmanager() { echo none; }\nnoted() { :; }\nservices() { cat %s/services 2>/dev/null; }\nwanted() { [ $1 != removed ]; }\nverb=$1"
                    .formatted(own));
    String twice =
        "\"$0\" \"$@\" >/dev/null; \"$0\" \"$@\" >/dev/null; \"$0\" \"$1\" poll \"$3\" 0";
    Path script = Files.writeString(own.resolve("script.sh"), text);
    var line = new ArrayList<>(List.of("sh", "-c", twice, "sh", script.toString()));
    line.addAll(List.of("begin", id, "1", "", text, "upgrade", "0", "", command, "" + seconds));
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().put("PIVM_WAITS", "yes");
    return builder.start();
  }

  private static ScriptAnswer answer(Process process) throws IOException {
    return ScriptAnswer.parse(
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
  }

  private static PatchResult result(Process process) throws IOException {
    return PatchResult.parse(answer(process).result());
  }

  @Test
  void itRunsOnceAlthoughItIsBegunTwiceAndNoPackageIsDue() throws IOException {
    String command = "echo \"$PHS_SILENT $HOME it's\\ here\" >>count";
    PatchResult result = result(start("once", command, 60));
    assertThat(result.good()).as(result.toString()).isTrue();
    assertThat(result.command()).isEqualTo(command);
    assertThat(result.summary()).endsWith("its update command ran");
    assertThat(folder.resolve("once/count")).hasContent("1 /root it's\\ here");
  }

  @Test
  void aFailureAFloodAndAHangAreReportedAndTheirOutputIsOnlyLogged() throws IOException {
    Process fails = start("fails", "printf '\\033[31mno such image\\033[0m\\n'; exit 3", 60);
    Process floods = start("floods", "seq 1000000", 60);
    Process hangs = start("hangs", "sleep 600 & echo $! >child; echo pulling; wait", 2);
    ScriptAnswer failed = answer(fails);
    assertThat(PatchResult.parse(failed.result()).summary())
        .isEqualTo("its update command ended with 3");
    assertThat(failed.log()).endsWith("no such image");
    assertThat(answer(floods).log()).hasSizeLessThan(210).endsWith("1000000");
    assertThat(Files.size(folder.resolve("floods/home/one/said"))).isLessThan(400_000);
    assertThat(result(hangs).summary())
        .isEqualTo("its update command has reached its time limit, and was ended");
    String child = Files.readString(folder.resolve("hangs/child")).strip();
    assertThat(ProcessHandle.of(Long.parseLong(child)).flatMap(one -> one.info().command()))
        .isEmpty();
  }

  @Test
  void aQuestionFailsAtOnceButWatchingTheInputDoesNot() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/wchan")), "the kernel doesn't show who waits");
    Process loop = start("loop", "until read -r answer; do echo 'Go on?'; done", 60);
    Process once = start("once", "echo 'Go on?'; read -r answer; exit 0", 60);
    Process terminal = start("terminal", "until head -n 1 /dev/tty; do :; done", 60);
    Process closed = start("closed", "cat </dev/null; found=$(sleep 2)", 60);
    assertThat(result(loop).summary()).startsWith("its update command waits for input");
    assertThat(result(once).summary())
        .isEqualTo("its update command waits for input, and was ended");
    assertThat(result(terminal).summary()).startsWith("its update command waits for input");
    assertThat(result(closed).good()).isTrue();
  }

  @Test
  void whatAnEarlierUpdateBrokeIsReportedUntilItRunsOrIsRemoved() throws IOException {
    Files.createDirectories(folder.resolve("later"));
    Files.writeString(folder.resolve("later/services"), "app\ncron\nremoved\n");
    assertThat(result(start("later", "one", "echo cron >services", 60)).down())
        .containsExactly("app", "removed");
    PatchResult still = result(start("later", "two", "true", 60));
    assertThat(still.good()).isFalse();
    assertThat(still.summary()).contains("still down since an earlier update: app (");
    assertThat(result(start("later", "three", "echo app >>services", 60)).good()).isTrue();
    Files.writeString(folder.resolve("later/services"), "cron\n");
    assertThat(result(start("later", "four", "true", 60)).good()).isTrue();
  }

  @Test
  void aContainerWithANewRestartPolicyStillRunsButAStoppedOneIsDown() throws IOException {
    Files.createDirectories(folder.resolve("compose"));
    Files.writeString(folder.resolve("compose/services"), "docker:wiki:manual\ndocker:db\n");
    PatchResult result = result(start("compose", "echo docker:wiki >services", 60));
    assertThat(result.down()).containsExactly("docker:db");
    assertThat(result.services()).containsExactly("docker:wiki", "docker:db");
  }
}
