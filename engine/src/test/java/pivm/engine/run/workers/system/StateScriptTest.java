package pivm.engine.run.workers.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.run.workers.script.GuestScript;

/** Runs the script on this machine. */
@EnabledOnOs(OS.LINUX)
class StateScriptTest {
  private static final String SCRIPT =
      GuestScript.read(List.of("/pivm/engine/run/workers/system/state"));

  @Test
  void aFileBelowAPrivateFolderIsPrivate(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path file =
        Files.writeString(Files.createDirectory(folder.resolve("mail")).resolve("relay"), "me\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));

    assertThat(read("text " + file + "\ntext /etc/passwd\n").all("private"))
        .containsOnlyKeys(file.toString());
  }

  @Test
  void whatElseAptInstallsOrUpgradesIsReported() throws IOException, InterruptedException {
    String apt =
        """
        simulate() { printf '%s\\n' 'Inst libc6 [2.41-6] (2.41-12 Debian:13/stable [amd64])' \\
          'Inst ws (337-1 Debian:13/stable [amd64]) []' 'Inst absent-a (1 Debian [all])' 'Conf ws (337-1)'; }
        """;
    for (String questions : List.of("install absent-a\n", "install absent-a\ninstall absent-b\n")) {
      NodeSystem system =
          read(
              questions,
              SCRIPT.replaceFirst("(?m)^simulate\\(\\).*", Matcher.quoteReplacement(apt)));
      assertThat(system.all("apt-adds")).containsOnlyKeys("ws");
      assertThat(system.all("apt-upgrades")).containsOnlyKeys("libc6");
    }
  }

  @Test
  void qemusFirmwareIsToldFromACardsRom(@TempDir Path lists)
      throws IOException, InterruptedException {
    Files.writeString(lists.resolve("pve-qemu-kvm.list"), "/usr/share/kvm/bios.bin\n");
    NodeSystem system =
        read(
            "file /usr/share/kvm/bios.bin\nfile /usr/share/kvm/card.bin\n",
            SCRIPT.replace("/var/lib/dpkg/info", lists.toString()));
    assertThat(system.all("shipped"))
        .containsEntry("/usr/share/kvm/bios.bin", "pve-qemu-kvm")
        .doesNotContainKey("/usr/share/kvm/card.bin");
  }

  @Test
  void aLoginBetweenNodesCountsWhateverRootsShellPrintsFirst() throws IOException {
    String ssh = "timeout() { for last do :; done; printf 'Welcome!\\nno line end%s\\n' $last; }\n";
    Process shell =
        new ProcessBuilder("sh", "-c", ssh + SCRIPT, "sh", "login", "pve-2", "127.0.0.2").start();

    assertThat(shell.inputReader(StandardCharsets.UTF_8).lines()).contains("login");
  }

  private static NodeSystem read(String questions) throws IOException, InterruptedException {
    return read(questions, SCRIPT);
  }

  private static NodeSystem read(String questions, String script)
      throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("sh", "-c", script, "sh", "state")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var input = shell.outputWriter(StandardCharsets.UTF_8)) {
      input.write(questions);
    }
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor()).isZero();
    return NodeSystem.parse("pve-1", output, Map.of());
  }
}
