package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.AssistantScene;
import pivm.engine.ExitCode;
import pivm.engine.rails.OwnSnapshot;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestFile;

/** {@code pivm guest cp} and {@code pivm guest enter}. */
@Tag("user")
class CopyAndEnterTest extends AssistantScene {
  private static final String MOTD = "/etc/motd";

  @BeforeEach
  void enableAgent() {
    simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(101)).config().put("agent", "1"));
    simulation.cluster().advance(Duration.ofMinutes(1));
  }

  @Override
  public InProcess as(String actor) {
    InProcess plain = super.as(actor);
    var variables = new HashMap<>(plain.environment());
    try {
      variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("bin"))));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return plain.with(variables);
  }

  private <T> T guest(int vmid, Function<Guest, T> action) {
    return simulation
        .cluster()
        .with(all -> action.apply(Objects.requireNonNull(all.findGuest(vmid))));
  }

  private void plant(int vmid, GuestFile file) {
    var _ = guest(vmid, one -> one.system().files().merge(MOTD, file, (_, later) -> later));
  }

  private GuestFile motd(int vmid) {
    return guest(vmid, one -> one.system().files().getOrDefault(MOTD, GuestFile.EMPTY));
  }

  private boolean hasSnapshot(int vmid) {
    return guest(vmid, one -> one.config().snapshot(OwnSnapshot.NAME) != null);
  }

  @Test
  void aFileComesHereWithoutWhatCouldHarmThisMachine() throws IOException {
    plant(100, new GuestFile("\0\u00ff", "0:0", "4777"));

    Result one = person("guest cp ct100:/etc/motd .");
    Result absent = person("guest cp ct100:/etc/absent motd");

    assertThat(one.out()).as(one.toString()).startsWith("ct100: copied to motd");
    assertThat(absent.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(absent.err()).contains("there is no file /etc/absent");
    Path copy = folder.resolve("motd");
    assertThat(copy).hasBinaryContent(new byte[] {0, -1});
    assertThat((int) Files.getAttribute(copy, "unix:mode") & 07777).isEqualTo(0755);
  }

  @Test
  void severalGuestsGetAFolderEachAndAVmWithoutCommandsIsStillRead() {
    plant(101, GuestFile.of("vm"));
    simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(101)).system().allowsExec(false));

    Result copied = person("guest cp 100,101:/etc/motd all");

    assertThat(copied.exit()).as(copied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(copied.err()).contains("checksum, owner and mode are unknown");
    assertThat(folder.resolve("all/100-ct100/motd")).hasContent(motd(100).text());
    assertThat(folder.resolve("all/101-" + guest(101, Guest::name) + "/motd")).hasContent("vm");
  }

  @Test
  void writingShowsTheDifferenceAndHasAWayBack() throws IOException {
    var old = new GuestFile("same\nold \u001b[2J\n", "33:33", "640");
    plant(100, old);
    plant(104, GuestFile.of("same\nnew\n"));
    Files.writeString(folder.resolve("motd"), "same\nnew\n");

    assertThat(as("human").run("guest", "cp", "motd", "100:/etc").exit())
        .isNotEqualTo(ExitCode.DONE);
    assertThat(motd(100)).isEqualTo(old);
    Result written = person("guest cp motd 100,101,104:/etc");

    assertThat(written.exit()).as(written.toString()).isEqualTo(ExitCode.DONE);
    assertThat(written.err())
        .contains("ct100: differs\n  - old ␛[2J\n  + new\n", "ct104: has this content already");
    assertThat(motd(100)).isEqualTo(new GuestFile("same\nnew\n", "33:33", "640"));
    assertThat(motd(101).text()).isEqualTo("same\nnew\n");
    assertThat(hasSnapshot(104)).isFalse();
    assertThat(written.out()).contains("2 guests (ct100, vm101): written");
    assertThat(written.err()).doesNotContain("sha256sum");

    assertThat(as("human").confirmed("rollback", "100").exit()).isEqualTo(ExitCode.DONE);
    assertThat(motd(100)).isEqualTo(old);
  }

  @Test
  void anAssistantGetsNeitherAFileNorAShell() throws IOException {
    Files.writeString(folder.resolve("motd"), "new\n");

    for (String line :
        new String[] {
          "guest enter 100", "guest cp 100:/etc/motd a", "guest cp motd 100:/etc --dry-run"
        }) {
      Result refused = shell(line);
      assertThat(refused.exit()).as(refused.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    }
  }

  @Test
  void whatCannotBeEnteredSaysWhatWouldWork() {
    Result vm = person("guest enter 101");
    assertThat(vm.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(vm.err())
        .contains("no serial port", "pivm guest set 101 serial0=socket", "?console=kvm");

    assertThat(as("human").run("guest", "enter", "100").err()).contains("pivm guest exec 100");
    Result console = as("human").run("guest", "console", "100");
    assertThat(console.exit()).isEqualTo(ExitCode.DONE);
    assertThat(console.out()).contains("?console=lxc");
  }
}
