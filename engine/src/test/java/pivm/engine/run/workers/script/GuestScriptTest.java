package pivm.engine.run.workers.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.observe.inside.InsideProbe;

/** Tests the script assembled for containers. */
class GuestScriptTest {
  private static final int LINES_AT_MOST = 400;

  /** Maximum size of a command argument (Linux, MAX_ARG_STRLEN). */
  private static final int ONE_WORD = 128 << 10;

  /** Waits until a number of upgrades have ended, including their processes. */
  private static final String THE_END =
      """
      until [ "$(grep -cs ^- "$0/log")" -ge "$1" ]; do sleep 0.05; done 2>/dev/null
      for pid in $(cat "$0"/home/*/pid); do
        while grep -qs patch.sh "/proc/$pid/cmdline"; do sleep 0.05; done
      done
      """;

  @TempDir Path folder;

  static Stream<String> parts() {
    return Stream.concat(GuestScript.PARTS.stream(), GuestScript.SETUP_PARTS.stream()).distinct();
  }

  private static String part(String name) throws IOException {
    try (InputStream text =
        Objects.requireNonNull(GuestScript.class.getResourceAsStream(name + ".sh"), name)) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String said(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() == 0 ? output : "failed: " + output;
  }

  private String joined() throws IOException {
    Path file = folder.resolve("joined.sh");
    Files.writeString(file, GuestScript.upgradeText());
    return file.toString();
  }

  @ParameterizedTest
  @MethodSource("parts")
  void eachPartIsShortAndWholeByItself(String name) throws IOException, InterruptedException {
    String text = part(name);
    assertThat(text.lines().count()).as(name).isLessThanOrEqualTo(LINES_AT_MOST);
    Path file = folder.resolve("part");
    Files.writeString(file, text);
    assertThat(said("sh", "-n", file.toString())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("parts")
  void ofPackageManagersOnlyTheirOwnPartsAreInTheirFiles(String name) throws IOException {
    if (!List.of("common", InsideProbe.FACTS, "work", "command", "upgrade", "setup", "verbs")
        .contains(name)) {
      assertThat(part(name).lines().filter(line -> line.matches("[a-z_]+\\(\\) \\{.*")))
          .isNotEmpty()
          .allMatch(line -> line.startsWith(name + "_") || line.startsWith("rpm_"));
    }
  }

  @Test
  void everyFamilyHasWhatAnUpgradeTakes() {
    for (String family : List.of("apt", "apk", "dnf", "pacman", "zypper")) {
      for (String what : List.of("packages", "pending", "index", "upgrade", "install")) {
        assertThat(GuestScript.upgradeText()).contains("\n" + family + "_" + what + "() {");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mkfifo", "ln -s /dev/zero"})
  void aContainerWhoseNameNeverEndsAnswersAllTheSame(String made)
      throws IOException, InterruptedException {
    Path endless = folder.resolve("os-release");
    assertThat(said("sh", "-c", made + " " + endless)).isEmpty();
    Path script = folder.resolve("probe.sh");
    Files.writeString(
        script, GuestScript.upgradeText().replace("/etc/os-release", endless.toString()));
    assertThat(said("timeout", "20", "sh", script.toString(), "probe")).contains("manager none");
  }

  @Test
  void ofWhatAPackageManagerPrintsOnlyTheEndIsSearchedForReasons()
      throws IOException, InterruptedException {
    String functions =
        GuestScript.upgradeText().substring(0, GuestScript.upgradeText().indexOf("\nverb=$1"));
    Path script = folder.resolve("attempt.sh");
    Files.writeString(
        script,
        functions
            + """

            dir=%s; wait=0; manager=none
            attempt sh -c 'yes | head -c 3000000; echo no space left' >/dev/null
            wc -c <"$dir/out"
            line "$full"
            """
                .formatted(folder));
    assertThat(said("sh", script.toString()).strip()).isEqualTo("1000000\nno space left");
  }

  @Test
  void joinedItIsAPosixScriptThatFitsIntoACommand() throws IOException, InterruptedException {
    assertThat(GuestScript.upgradeText()).startsWith("#!/bin/sh\n");
    assertThat(GuestScript.upgradeText().length()).isLessThan(ONE_WORD / 2);
    assertThat(said("sh", "-n", joined())).isEmpty();
  }

  /** Several managers may patch a container at the same time. */
  @Test
  void ofManyThatComeAtOnceOneUpgradesAtATime() throws IOException, InterruptedException {
    Path home = folder.resolve("home");
    Path script = folder.resolve("begin.sh");
    Files.writeString(
        script,
        GuestScript.upgradeText()
            .replace("home=/var/lib/pivm-patch", "home=" + home)
            .replace("[ -d /run/systemd/system ] && has systemd-run", "false"));
    Path log = folder.resolve("log");
    String upgrade =
        """
        (set -C && echo $$ >HOME/$2/pid) 2>/dev/null || exit 0
        echo "+$2" >>LOG; sleep 0.4; echo "-$2" >>LOG; : >HOME/$2/result
        """
            .replace("HOME", home.toString())
            .replace("LOG", log.toString());
    int ended = 0;
    for (int round = 0; round < 3; round++) {
      var begun = new ArrayList<Process>();
      for (int one = 0; one < 6; one++) {
        var command =
            List.of("sh", script.toString(), "begin", round + "-" + one, "1", "", upgrade);
        begun.add(new ProcessBuilder(command).redirectErrorStream(true).start());
      }
      int started = 0;
      for (Process one : begun) {
        String said = new String(one.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(said).matches("(begun|busy) \\S+\n");
        started += said.startsWith("begun") ? 1 : 0;
      }
      assertThat(started).as("round " + round).isPositive();
      ended += started;
      assertThat(said("timeout", "60", "sh", "-c", THE_END, folder.toString(), "" + ended))
          .isEmpty();
    }
    int running = 0;
    for (String line : Files.readAllLines(log)) {
      running += line.startsWith("+") ? 1 : -1;
      assertThat(running).as(Files.readString(log)).isBetween(0, 1);
    }
  }

  /** Independent of the error messages in different versions of dpkg. */
  @Test
  void theKernelTellsWhoHoldsALock() throws Exception {
    Path script = folder.resolve("held.sh");
    Path lock = Files.createFile(folder.resolve("lock-frontend"));
    Files.writeString(
        script,
        GuestScript.upgradeText()
            .replaceFirst("(?s)\nverb=\\$1.*", "\nheld " + lock + " && echo held\n"));
    assertThat(said("sh", script.toString())).startsWith("failed");
    try (var channel = FileChannel.open(lock, StandardOpenOption.WRITE);
        var held = channel.lock()) {
      assertThat(held.isValid()).isTrue();
      assertThat(said("sh", script.toString())).isEqualTo("held\n");
    }
  }

  @Test
  void aVerbThatIsNoneIsRefused() throws IOException, InterruptedException {
    assertThat(said("sh", joined(), "dance")).isEqualTo("failed: no such verb: dance\n");
  }

  @Test
  void aDockerContainerThatNoLongerRunsIsDown() throws IOException, InterruptedException {
    Path docker =
        Files.writeString(
            folder.resolve("docker"),
            """
            #!/bin/sh
            if [ "$1" = ps ]; then echo /flaky Up 3 seconds; else sed "s/^/0@noon /; /flaky/s/^0/9/; /wiki/s/^0/9/; s,noon\\(.*\\) crashes,$$\\1," "${0%/*}/running"; fi
            """);
    assertThat(docker.toFile().setExecutable(true)).isTrue();
    String script =
        GuestScript.upgradeText().substring(0, GuestScript.upgradeText().indexOf("\nverb=$1"))
            + """

            dir=$0 PATH=$0:$PATH
            printf dockerd >/proc/$$/comm
            sleep() { :; }
            systemctl() { :; }
            printf '%s\\n' 'false /wiki always' 'false /trial no' 'false /db unless-stopped' 'true /job no' 'false /flaky always' 'false /loop always' 'false /web.1.aaaaaaaaaaaaaaaaaaaaaaaaa no' >"$dir/running"
            services before >"$dir/services.before"
            printf '%s\\n' 'false /db unless-stopped' 'false /loop always crashes' 'false /web.1.bbbbbbbbbbbbbbbbbbbbbbbbb no' >"$dir/running"
            down
            """;
    assertThat(said("sh", "-c", script, folder.toString()).strip())
        .isEqualTo("down docker:wiki docker:trial:manual docker:loop");
  }
}
