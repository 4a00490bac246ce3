package pivm.engine.run.workers.firstboot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.run.progress.RunResult;

/** A new guest's setup is complete when its health check passes. */
class SetUpGuestWorksTest {
  private static final String WEB =
      """
      [{"type": "lxc", "vmid": 210, "hostname": "web-1", "state": "running", "node": "pve-01",
        "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        "net0": "name=eth0,bridge=vmbr0,ip=dhcp",
        "setup": {"packages": ["nginx"]}, "health": {"HOW", "within": "30s"}}]
      """;

  @TempDir Path folder;

  private RunResult apply(String health) throws InterruptedException {
    return new SetupWorld(folder, 210, WEB.replace("\"HOW\"", health)).apply();
  }

  @Test
  void itsRunEndsWhenThePortAnswers() throws InterruptedException {
    RunResult run = apply("\"tcp\": 80, \"http\": \"/\"");
    assertThat(run.succeeded()).isTrue();
    assertThat(run.steps().getLast().step()).isEqualTo("210/health");
    assertThat(run.steps().getLast().message()).isEqualTo("port 80 answers");
  }

  @Test
  void itsRunHasFailedWhenNothingAnswersInTime() throws InterruptedException {
    RunResult run = apply("\"tcp\": 8080");
    assertThat(run.succeeded()).isFalse();
    assertThat(run.steps().getLast().message())
        .isEqualTo(
            "it is not healthy after 30 s: port 8080 doesn't answer: Connection" + " refused");
  }
}
