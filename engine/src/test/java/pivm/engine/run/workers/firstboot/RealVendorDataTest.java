package pivm.engine.run.workers.firstboot;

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
import pivm.engine.procedures.guestupdate.ThrowAwaySystem;
import pivm.proxmox.json.JsonText;

/** Runs the vendor data for cloud-init with a real dpkg and apt; skipped without root. */
class RealVendorDataTest {
  private static final String OWN =
      "#!/bin/sh\necho \"it's $((1 + 1)) \\ in $PWD\" >>/root/count\n";

  @TempDir Path folder;
  private ThrowAwaySystem system;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    system = new ThrowAwaySystem(folder, "apt", "apt-get");
    assumeTrue(system.routed(), "no way out can be made");
    system.publish("pivm-web 1.0 echo web >>/root/count");
    system.publish("qemu-guest-agent 1.0 echo agent >>/root/count");
  }

  @AfterEach
  void end() {
    if (system != null) {
      system.close();
    }
  }

  private String run(String text) throws IOException, InterruptedException {
    Process process = system.start("/bin/sh", "-c", "cat >/root/vendor; sh /root/vendor; echo $?");
    try (var typed = process.getOutputStream()) {
      typed.write(text.getBytes(StandardCharsets.UTF_8));
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output.strip();
  }

  @Test
  void itInstallsTheAgentFirstAndEndsWhenAllIsDone() throws IOException, InterruptedException {
    String text = VendorData.text("310-1", List.of("pivm-web"), OWN, true, null);
    assertThat(run(text)).isEqualTo("begun 310-1\n0");
    assertThat(system.run("cat", "/root/count")).isEqualTo("agent\nweb\nit's 2 \\ in /\n");
    assertThat(system.run("cat", "/var/lib/pivm-setup/310-1/result")).contains("outcome done");
  }

  @Test
  void cloudInitHearsOfAFailure() throws IOException, InterruptedException {
    String text = VendorData.text("310-2", List.of(), "exit 3\n", false, "configdrive2");
    String script = JsonText.read(text).asObject().text("cloud-init", "");
    assertThat(run(script)).isEqualTo("begun 310-2\n1");
    assertThat(system.run("cat", "/var/lib/pivm-setup/310-2/result"))
        .contains("its script ended with 3");
  }
}
