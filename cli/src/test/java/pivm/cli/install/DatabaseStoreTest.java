package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.store.postgres.TestDatabase;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Guest;

class DatabaseStoreTest extends CollectionsFixture {
  private final TestDatabase database = new TestDatabase();
  private final Map<String, String> settings = new HashMap<>();

  @AfterEach
  void close() {
    database.close();
  }

  @Override
  public InProcess here() {
    var all = new HashMap<>(super.here().environment());
    all.putAll(settings);
    return InProcess.in(folder).with(all);
  }

  private void memory(int size) throws IOException {
    guests(existing(101, "'memory': " + size) + "," + existing(102, "'memory': " + size));
  }

  @Test
  void anAssistantIsToldThatOnlyAPersonCopiesTheStore() throws IOException {
    memory(600);
    applied(here().run("apply", "--yes"));
    settings.putAll(database.environment());
    settings.put("GEMINI_CLI", "1");
    assertThat(pivm("store", "copy", "--to", "database"))
        .contains("only a person can", "in their own shell: pivm store copy --to=database");
  }

  @Test
  void theHistoryMovesToTheDatabaseAndBack() throws IOException {
    memory(600);
    applied(here().run("apply", "--yes"));
    settings.putAll(database.environment());
    assertThat(pivm("store", "copy", "--to", "database", "--dry-run"))
        .contains("Nothing was copied");
    assertThat(pivm("plan")).contains("pivm store copy --to database");
    assertThat(pivm("store", "copy", "--to", "database")).contains("The records are in 127.0.0.1");
    memory(700);
    applied(here().run("apply", "--yes"));
    String page = pivm("history", "--limit", "1");
    assertThat(page).contains("700").doesNotContain("512 ");
    assertThat(pivm("history", "--before", page.replaceFirst(".*--before ", "").strip()))
        .contains("600")
        .doesNotContain("700 MiB");
    assertThat(pivm("doctor")).contains("accepts the login");
    String history = pivm("history", "--json");
    settings.clear();
    assertThat(pivm("apply", "--yes")).contains("Set store.url");
    settings.putAll(database.environment());
    assertThat(pivm("store", "copy", "--to", "files")).contains("Remove store.url");
    settings.clear();
    assertThat(pivm("history", "--json")).isEqualTo(history);
  }

  @Test
  void aMissingKeyIsNotAnEmptyHistory() {
    settings.putAll(database.environment());
    settings.remove("PIVM_STORE_KEY");
    assertThat(pivm("history")).contains("store.key isn't set");
    assertThat(pivm("plan")).contains("store.key isn't set");
  }

  @Test
  void aRunEndsAfterItsStepWhenTheDatabaseGoesAway() throws IOException {
    settings.putAll(database.environment());
    memory(600);
    Faults.in(simulation.cluster())
        .atWrite(3, new Fault.ConcurrentChange("the database fails", _ -> database.away(true)));
    String output = pivm("apply", "--yes", "--parallel", "1");

    assertThat(output)
        .contains("can't be reached", "✓ 101/snapshot", "db-102 not started")
        .doesNotContain("as asked");
    assertThat(pivm("apply", "--yes")).contains("can't be reached");
    database.away(false);
    assertThat(pivm("history", "--json")).contains("interrupted");
    assertThat(pivm("plan")).contains("2 guests to change");
    applied(here().run("resume", "--yes"));
    memory(700);
    settings.put("PIVM_SETUP_STATE_DIR", folder.resolve("other manager").toString());
    applied(here().run("apply", "--yes"));
    assertThat(database.dump()).doesNotContain("cluster-locks");
  }

  private List<Integer> running() {
    return simulation
        .cluster()
        .with(state -> state.guests().stream().filter(Guest::isRunning).map(Guest::vmid).toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClusterIsShutDownAndStartedWithoutTheDatabase(boolean awayFromTheStart) throws IOException {
    settings.putAll(database.environment());
    memory(600);
    for (int vmid : List.of(103, 104)) {
      simulation
          .cluster()
          .addGuest(
              Kind.LXC, vmid, "pve-1", "rootfs: local-lvm:vm-" + vmid + "-disk-0,size=4G\n", true);
    }
    database.away(awayFromTheStart);
    Faults.in(simulation.cluster())
        .atWrite(
            4, new Fault.ConcurrentChange("the database's guest stops", _ -> database.away(true)));
    InProcess.Result down = here().run("cluster", "shutdown", "--unattended");
    assertThat(down.exit()).as(down.toString()).isEqualTo(ExitCode.DONE);
    simulation.cluster().advance(Duration.ofMinutes(1));
    assertThat(running()).isEmpty();
    simulation
        .cluster()
        .change(state -> {
          state.nodes().forEach(node -> node.booted(state.time().millis()));
          state.changed();
        });
    simulation.cluster().advance(Duration.ofMinutes(3));

    InProcess.Result up = here().run("cluster", "start", "--yes");
    assertThat(up.exit()).as(up.toString()).isEqualTo(ExitCode.DONE);
    assertThat(running()).containsExactly(103, 104);
    assertThat(pivm("cluster", "start", "--yes")).contains("can't ask the database");

    database.away(false);
    applied(here().run("apply", "--yes"));
    settings.put("PIVM_SETUP_STATE_DIR", folder.resolve("other manager").toString());
    assertThat(pivm("cluster", "start", "--yes")).contains("no cluster shutdown to undo");
  }
}
