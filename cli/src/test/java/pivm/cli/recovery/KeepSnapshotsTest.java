package pivm.cli.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.simulator.api.call.SimResponse;

class KeepSnapshotsTest extends CollectionsFixture {
  private static final String HOURLY = "'keep_snapshots': 'hourly=24'";

  /** A task is matched with its snapshot by their times, so minutes must not fly by. */
  @Override
  protected double speed() {
    return 2;
  }

  private InProcess.Result as(String actor, String... words) {
    var environment = new HashMap<>(here().environment());
    environment.put("PIVM_ACTOR", actor);
    return InProcess.in(folder).with(environment).run(words);
  }

  private void timer() {
    InProcess.Result result = as("timer:pivm-guests", "apply", "guests", "--yes", "--quiet");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
  }

  private List<String> snapshots(int vmid) {
    return simulation
        .cluster()
        .with(all -> List.copyOf(requireNonNull(all.findGuest(vmid)).config().snapshotNames()));
  }

  @Test
  void theTimerTakesThemAndLeavesNoTrace() throws IOException {
    guests(existing(101, HOURLY) + "," + existing(102, HOURLY));
    pivm("guest", "set", "102", "keep_snapshots=off");
    assertThat(pivm("plan")).contains("db-101", "nothing on this machine runs keep_snapshots");
    assertThat(pivm("status")).contains("nothing on this machine runs keep_snapshots");
    pivm("apply", "--yes");
    assertThat(snapshots(101)).isEmpty();

    timer();

    assertThat(snapshots(101)).singleElement().asString().startsWith("scheduled_");
    assertThat(snapshots(102)).isEmpty();
    assertThat(pivm("plan") + pivm("status")).doesNotContain("keep_snapshots");
    assertThat(pivm("history")).doesNotContain("pivm-guests");
    assertThat(pivm("changes")).doesNotContain("snapshot taken").contains("Left out: 1 task");
    assertThat(pivm("changes", "--output", "json")).contains("snapshot taken");
  }

  @Test
  void aGuestThatCantHaveThemIsNamed() throws IOException {
    simulation
        .cluster()
        .change(
            all -> requireNonNull(all.findGuest(101)).config().put("mp0", "/srv/media,mp=/media"));
    guests(existing(101, HOURLY));

    timer();

    assertThat(List.of(pivm("plan"), pivm("status")))
        .allMatch(text -> text.contains("can't have scheduled snapshots: mp0 is the host path"))
        .allMatch(text -> text.contains("pivm guest set 101 keep_snapshots=off"));
  }

  @Test
  void aScheduleThatHasStoppedIsATroubleOnAnyMachine() throws IOException {
    var last = new ScheduledSnapshot(101, Instant.now().minus(Duration.ofHours(5)), 1);
    simulation
        .cluster()
        .change(all -> {
          all.node("pve-1").booted(all.time().millis() - Duration.ofDays(1).toMillis());
          var config = requireNonNull(all.findGuest(101)).config();
          config.putSnapshot(last.name(), Map.of("description", last.description()));
          config.put("parent", last.name());
          all.statistics().update();
        });
    guests(existing(101, HOURLY));
    assertThat(pivm("status")).contains("scheduled snapshots are overdue");

    pivm("guest", "hold", "101");
    assertThat(pivm("status")).doesNotContain("overdue");

    pivm("guest", "release", "101");
    timer();
    assertThat(pivm("status")).doesNotContain("overdue");
  }

  @Test
  void aScheduleThatCantBeCheckedIsNamed() throws IOException {
    simulation
        .cluster()
        .change(all -> {
          var config = requireNonNull(all.findGuest(101)).config();
          config.putSnapshot("upgrade", Map.of());
          config.put("parent", "upgrade");
        });
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/101/snapshot")
                ? new SimResponse(500, "I/O error", null, SimResponse.Outcome.ANSWERED)
                : answer.apply(request));
    guests(existing(101, HOURLY));

    assertThat(pivm("status", "--output", "json")).containsPattern("not read for [^\"]*db-101");
  }

  @Test
  void anEditSaysWhatIsWrongOrLost() throws IOException {
    guests(existing(101, HOURLY));

    assertThat(pivm("guest", "set", "101", "keep_snapshots=hourli=2"))
        .contains("'hourli' is not one of hourly, daily");
    assertThat(pivm("guest", "set", "101", "keep_snapshots=hourly=2,daily=7"))
        .contains("those beyond hourly=2,daily=7 are deleted for good");
    assertThat(pivm("guest", "set", "101", "keep_snapshots=off"))
        .contains("no longer taken or pruned");
  }

  @Test
  void anAssistantsCommandCantChangeASchedule() throws IOException {
    guests(existing(101, HOURLY) + "," + existing(102, "'memory': 512"));

    for (String guest : List.of("101", "102")) {
      InProcess.Result result =
          as("assistant:test", "guest", "set", guest, "keep_snapshots=daily=1");
      assertThat(result.exit()).as(result.toString()).isNotEqualTo(ExitCode.DONE);
      assertThat(result.err()).contains("set keep_snapshots of guest " + guest);
    }
  }
}
