package pivm.cli.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.identity.IdentityCheck;
import pivm.engine.plan.identity.IdentityFile;
import pivm.engine.rails.Actor;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;

class NewClusterTest extends CollectionsFixture {
  private static final String GUEST = "{" + NEW_GUEST + "}";

  /** Replaces the cluster with a freshly installed one at the same address. */
  private void reinstall() throws IOException {
    int port =
        URI.create(Objects.requireNonNull(here().environment().get("PIVM_ENDPOINT"))).getPort();
    simulation.close();
    simulation =
        Simulation.start(
            Simulation.Options.standard()
                .withNodes(2)
                .withGuests(0)
                .withSpeed(500)
                .withSeed(7)
                .withAddress("127.0.0.1", port));
  }

  private void assertStopped(InProcess pivm) {
    InProcess.Result result = pivm.run("apply", "--yes");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.BLOCKED);
    assertThat(result.err()).contains("pivm rebuild");
    assertThat(hasGuest(300)).isFalse();
  }

  private boolean hasGuest(int vmid) {
    try (ClusterManager manager = manager(new Actor.Timer("test"))) {
      return manager.connection().observer().locate(vmid) != null;
    }
  }

  private InProcess with(String variable, String value) {
    var all = new HashMap<>(here().environment());
    all.put(variable, value);
    return InProcess.in(folder).with(all);
  }

  @Test
  void theRepositoryAloneTellsANewClusterToPeopleAndTimers() throws IOException {
    guests(GUEST);
    assertThat(pivm("cluster", "accept")).contains("now names this cluster");
    reinstall();
    assertStopped(with("PIVM_SETUP_STATE_DIR", folder.resolve("elsewhere").toString()));
    assertStopped(with("PIVM_ACTOR", "timer:pivm-guests"));
    assertThat(pivm("plan")).contains("pivm rebuild").doesNotContain("pivm apply");
  }

  @Test
  void aManagerRemembersTheGuestsOfAnAddress() throws IOException {
    guests(GUEST);
    applied(here().run("apply", "--yes"));
    assertThat(folder.resolve(IdentityFile.PATH)).doesNotExist();
    reinstall();
    pivm("plan");
    assertStopped(here());
  }

  @Test
  void otherManifestsWorkAtTheSameAddress() throws IOException {
    guests(GUEST);
    applied(here().run("apply", "--yes"));
    reinstall();
    guests(GUEST.replace("'web'", "'mail'"));
    applied(here().run("apply", "--yes"));
  }

  @Test
  void onlyAPersonAcceptsAnotherCluster() throws IOException {
    guests(GUEST);
    pivm("cluster", "accept");
    reinstall();
    assertThat(here().run("cluster", "accept").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    with("PIVM_ACTOR", "assistant:test").run("cluster", "accept", "--yes");
    assertStopped(here());
    pivm("cluster", "accept", "--yes");
    applied(here().run("apply", "--yes"));
    assertThat(new IdentityFile(folder.resolve(IdentityFile.PATH)).read()).hasSize(2);
  }

  @Test
  void nothingIsAppliedUntilARebuildHasEnded() throws IOException {
    guests(GUEST);
    pivm("cluster", "accept");
    reinstall();
    try (ClusterManager manager = manager(new Actor.Timer("test"))) {
      IdentityCheck identity = manager.identityCheck();
      identity.beginRebuild(identity.recorded().getFirst());
      assertStopped(here());
      assertThat(identity.record()).isFalse();
      identity.endRebuild();
      applied(here().run("apply", "--yes"));
      identity.record();
      assertThat(identity.recorded()).containsExactly(identity.fingerprint());
    }
  }

  @Test
  void theFileMayBeSavedInAnotherFormButNotDamaged() throws IOException {
    pivm("cluster", "accept");
    Path file = folder.resolve(IdentityFile.PATH);
    Files.writeString(
        file,
        "\uFEFF// ours\r\n"
            + Files.readString(file).toLowerCase(Locale.ROOT).replace("\n", "\r\n"));
    guests(GUEST);
    applied(here().run("apply", "--yes"));
    Files.writeString(file, "{\"fingerprints\": [\"AA\"]}");
    assertThat(pivm("apply", "--yes")).contains("cluster/identity.json can't be read");
  }

  @Test
  void withoutAnyRecordTheBackupsOnANewStorageStopAnEmptyGuest() throws IOException {
    declare("storages", NAS);
    guests(GUEST + "," + GUEST.replace("300", "301").replace("'web'", "'mail'"));
    SimulatedCluster cluster = simulation.cluster();
    cluster.intercept((request, answer) -> {
      var reply = answer.apply(request);
      if (request.path().equals("/storage") && request.parameters().containsKey("export")) {
        cluster.addGuest(Kind.LXC, 300, "pve-1", "hostname: web\n", false);
        cluster.addBackup(300, "nas", Duration.ofDays(1));
        cluster.change(state ->
            state.removeGuest(
                state.guests().stream()
                    .filter(one -> one.vmid() == 300)
                    .findFirst()
                    .orElseThrow()));
      }
      return reply;
    });

    assertThat(pivm("apply", "--yes"))
        .contains("its last backup is nas:", "pivm guest restore 300");
    assertThat(hasGuest(300)).isFalse();
    assertThat(hasGuest(301)).isTrue();
  }

  @Test
  void restoringOneGuestByHandDoesNotMakeTheClusterKnown() throws IOException {
    String mail = GUEST.replace("300", "301").replace("'web'", "'mail'");
    guests(GUEST + "," + mail);
    applied(here().run("apply", "--yes"));
    reinstall();
    simulation.cluster().addGuest(Kind.LXC, 301, "pve-1", "hostname: mail\n", false);
    guests(mail);
    pivm("plan");
    pivm("apply", "--yes");
    guests(GUEST + "," + mail);
    assertStopped(here());
  }
}
