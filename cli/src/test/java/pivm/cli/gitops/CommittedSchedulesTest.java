package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.procedures.install.InstallLayout;

class CommittedSchedulesTest extends FollowedScene {
  private static final String HOSTS = ResourceKinds.HOST_UPDATES.path();

  @Override
  public Map<String, String> environment() {
    var variables = new HashMap<>(super.environment());
    variables.put(InstallLayout.ROOT, folder.toString());
    variables.put("PIVM_ACTOR", "human");
    return variables;
  }

  private InProcess.Result installed(String line) {
    var variables = new HashMap<>(environment());
    variables.put("PIVM_SETUP_INSTALL_DIR", "/etc/pivm");
    Path home = folder.resolve("etc/pivm");
    return InProcess.in(Files.exists(home) ? home : folder).with(variables).run(line.split(" "));
  }

  @Test
  void aCommitMovesTheTimerOrWaitsForRoot() throws Exception {
    Path timer = folder.resolve("etc/systemd/system/pivm-hosts.timer");
    Path stamp = folder.resolve("var/lib/systemd/timers/stamp-pivm-hosts.timer");
    assertThat(installed("setup --yes --no-proxmox --enable-timers").exit())
        .isEqualTo(ExitCode.DONE);
    commit("Follow me", memory(100, 640));
    follow();
    look(ExitCode.DONE);

    SafeFile.write(stamp, "");
    git.write(HOSTS, "{\"schedule\": \"Sat 02:00\"}");
    git.commit("Saturdays");
    assertThat(look(ExitCode.DONE).toString())
        .contains("schedule (default) → Sat 02:00")
        .doesNotContain("changes nothing here");
    assertThat(timer).content().contains("OnCalendar=Sat 02:00\n");
    assertThat(stamp).doesNotExist();
    assertThat(installed("setup --yes --no-proxmox").err()).contains("Everything is already");

    Files.writeString(timer, Files.readString(timer) + "# mine\n");
    git.write(HOSTS, "{\"schedule\": \"Fri 02:00\"}");
    git.write("variables.json", "{}");
    git.commit("Fridays");
    assertThat(look(ExitCode.DONE).toString())
        .contains("waits for root", "edited its unit", "variables.json has no effect");
    assertThat(timer).content().contains("OnCalendar=Sat 02:00\n", "# mine");

    Files.delete(timer);
    installed("setup --yes --no-proxmox");
    assertThat(timer).content().contains("OnCalendar=Fri 02:00\n");
    assertThat(look(ExitCode.DONE).toString()).doesNotContain("waits for root");
  }
}
