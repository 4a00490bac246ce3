package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.Folders;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** One machine manages two clusters with the same name, nodes and VMIDs. */
class TwoClustersTest {
  @TempDir Path folder;
  private Simulation one;
  private Simulation other;

  @BeforeEach
  void start() throws IOException {
    one = Simulation.start(Simulation.Options.standard().withSeed(1).withSpeed(100));
    other = Simulation.start(Simulation.Options.standard().withSeed(2).withSpeed(100));
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 100, "template": "EXISTING", "hostname": "ct100", "memory": 1024}]
        """);
  }

  @AfterEach
  void end() {
    one.close();
    other.close();
  }

  private Path state() {
    return folder.resolve("state");
  }

  private InProcess on(Simulation cluster) {
    return InProcess.in(folder)
        .with(
            InProcess.over(
                cluster, "PIVM_ACTOR", "human", "PIVM_SETUP_STATE_DIR", state().toString()));
  }

  private static InProcess.Result check(InProcess pivm, ExitCode exit, String... line) {
    InProcess.Result result = pivm.run(line);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result;
  }

  @Test
  void aGuestThatIsHeldOnOneClusterIsNotHeldOnTheOther() {
    check(on(one), ExitCode.DONE, "guest", "hold", "100");

    assertThat(check(on(one), ExitCode.DONE, "plan", "guests").out()).contains("is held");
    assertThat(check(on(other), ExitCode.DONE, "plan", "guests").out()).doesNotContain("is held");
    assertThat(check(on(other), ExitCode.DONE, "guest", "release", "100").out())
        .contains("was not held");
    check(on(one), ExitCode.DONE, "guest", "release", "100");
    assertThat(check(on(one), ExitCode.DONE, "plan", "guests").out()).doesNotContain("is held");
  }

  @Test
  void aRunOnOneClusterDoesNotRefuseOneOnTheOtherNorStandInItsHistory() {
    check(on(one), ExitCode.DONE, "apply", "guests", "--yes");
    Store busy = FileStores.all(state()).getFirst();
    try (var held = busy.lock("apply")) {
      assertThat(held).isNotNull();
      assertThat(check(on(one), ExitCode.FAILED, "apply", "guests", "--yes", "--no-wait").err())
          .contains("another run");
      assertThat(check(on(other), ExitCode.DONE, "history", "--json").out()).isEqualTo("[]\n");
      check(on(other), ExitCode.DONE, "apply", "guests", "--yes");
    }
    assertThat(check(on(one), ExitCode.DONE, "history").out().lines().skip(1)).hasSize(1);
    assertThat(check(on(other), ExitCode.DONE, "history").out().lines().skip(1)).hasSize(1);
  }

  @Test
  void anUpgradeLosesNoHoldAndNoHistory() throws IOException {
    check(on(one), ExitCode.DONE, "apply", "guests", "--yes");
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 100, "template": "EXISTING", "hostname": "ct100", "memory": 2048}]
        """);
    check(on(one), ExitCode.DONE, "guest", "hold", "100");
    asEarlierVersionsKeptIt();

    assertThat(check(on(one), ExitCode.DONE, "plan", "guests").out()).contains("is held");
    assertThat(check(on(other), ExitCode.DONE, "plan", "guests").out()).contains("is held");
    assertThat(check(on(one), ExitCode.DONE, "history").out().lines().skip(1)).hasSize(1);
    assertThat(check(on(other), ExitCode.DONE, "history", "--json").out()).isEqualTo("[]\n");
    check(on(one), ExitCode.DONE, "guest", "release", "100");
    assertThat(check(on(one), ExitCode.DONE, "plan", "guests").out()).doesNotContain("is held");
    assertThat(check(on(other), ExitCode.DONE, "plan", "guests").out()).contains("is held");
  }

  @Test
  void whileARunOfAnEarlierVersionGoesOnItsHoldsCountAndNothingElseBegins() throws IOException {
    check(on(one), ExitCode.DONE, "guest", "hold", "100");
    asEarlierVersionsKeptIt();
    try (var held = new FileStore(state()).lock("apply")) {
      assertThat(held).isNotNull();
      assertThat(check(on(one), ExitCode.DONE, "plan", "guests").out()).contains("is held");
      assertThat(check(on(one), ExitCode.FAILED, "apply", "guests", "--no-wait").err())
          .contains("another run");
    }
    assertThat(FileStores.all(state())).isEmpty();
    assertThat(check(on(one), ExitCode.DONE, "plan", "guests").out()).contains("is held");
    assertThat(FileStores.all(state())).hasSize(1);
  }

  @Test
  void aClusterIsTheSameOverHttpsAndOnItsNode() throws IOException {
    check(on(one), ExitCode.DONE, "guest", "hold", "100");
    InProcess node = InProcess.in(folder).with(InProcess.onNode(one, folder));

    assertThat(check(node, ExitCode.DONE, "plan", "guests").out()).contains("is held");
    assertThat(FileStores.all(state())).hasSize(1);
  }

  private void asEarlierVersionsKeptIt() throws IOException {
    FileStore cluster = FileStores.all(state()).getFirst();
    var consents = new StringBuilder();
    for (Json one : cluster.read("consents").elements()) {
      if (!"agreed-hold".equals(one.asObject().text("kind"))) {
        consents.append(JsonText.write(one)).append('\n');
      }
    }
    this.one.cluster().change(state -> state.pools().clear());
    Files.writeString(state().resolve("consents.jsonl"), consents);
    if (Files.exists(cluster.folder().resolve("runs"))) {
      Files.move(cluster.folder().resolve("runs"), state().resolve("runs"));
    }
    Folders.delete(cluster.folder());
  }
}
