package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.GuestsFixture;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.api.call.SimRequest;

/** Edits of one manifest that overlap in time. */
class SimultaneousEditsTest extends GuestsFixture {
  @BeforeEach
  void importGuests() {
    done("init", ".");
    done("import");
  }

  @Test
  void editsOfDifferentGuestsWaitInLine() throws Exception {
    List<Callable<InProcess.Result>> edits =
        Stream.of("100", "102", "104")
            .<Callable<InProcess.Result>>map(
                vmid -> () -> pivm.run("guest", "set", vmid, "swap=" + vmid, "--apply", "--yes"))
            .toList();

    try (var threads = Executors.newCachedThreadPool()) {
      for (Future<InProcess.Result> edit : threads.invokeAll(edits)) {
        assertThat(edit.get().exit()).as("%s", edit.get()).isEqualTo(ExitCode.DONE);
      }
    }

    assertThat(Stream.of(100, 102, 104)).allMatch(vmid -> value(vmid, "swap").equals("" + vmid));
    done("plan", "--detailed-exitcode");
  }

  @Test
  void anEditOfAnotherGuestDuringThePlanStaysAndIsNotApplied() {
    InProcess.Result result = setSwapOf100WhileRenaming("ct102");

    assertThat(result.exit()).as("%s", result).isEqualTo(ExitCode.DONE);
    assertThat(value(100, "swap")).isEqualTo("88");
    assertThat(value(102, "hostname")).isEqualTo("ct102");
    assertThat(done("plan").out()).contains("later").doesNotContain("swap");
  }

  @Test
  void anEditOfTheSameGuestDuringThePlanIsNotOverwritten() {
    InProcess.Result result = setSwapOf100WhileRenaming("ct100");

    assertThat(result.err()).contains("has just changed");
    assertThat(value(100, "swap")).isEqualTo("512");
    assertThat(done("plan").out()).contains("later").doesNotContain("swap");
  }

  @Test
  void aBlockedEditIsTakenBackFromBesideALaterOne() throws IOException {
    String before = Files.readString(manifest());
    renameWhileReading100("ct104", text -> !text.equals(before));

    ends(ExitCode.BLOCKED, "guest", "set", "100", "memory=900G", "--apply", "--yes");

    assertThat(manifest()).hasContent(before.replace("ct104", "later"));
  }

  @Test
  void anEditIsNotDeclaredBeforeItsRunHasTheTurn() {
    var begun = new AtomicBoolean();
    var seen = new AtomicBoolean();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.isWrite()
              && request.path().endsWith("/100/config")
              && !begun.getAndSet(true)) {
            pivm.run("guest", "set", "102", "hostname=early", "--apply", "--yes", "--no-wait");
          }
          seen.compareAndSet(false, text().contains("early"));
          return answer.apply(request);
        });

    done("guest", "set", "100", "swap=88", "--apply", "--yes");

    assertThat(begun).isTrue();
    assertThat(seen).isFalse();
    assertThat(text()).doesNotContain("early");
  }

  @Test
  void anEditIsNotDeclaredWhileAnotherMachineChangesTheCluster() {
    String lock = "Holder: eva@pve on pve-2, mark m1, until 2999-01-01T00:00:00Z";
    simulation
        .cluster()
        .handle(
            SimRequest.of("POST", "/pools")
                .with(Map.of("poolid", "pivm-lock-1", "comment", lock))
                .root());
    var seen = new AtomicBoolean();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          seen.compareAndSet(false, text().contains("early"));
          return answer.apply(request);
        });

    InProcess.Result result =
        pivm.run("guest", "set", "102", "hostname=early", "--apply", "--yes", "--no-wait");

    assertThat(result.err()).contains("eva@pve on pve-2");
    assertThat(seen).isFalse();
    assertThat(text()).doesNotContain("early");
  }

  @Test
  void anEditDoesNotHoldUpOtherRunsWhileItsPersonLogsIn() {
    var meanwhile = new AtomicReference<InProcess.Result>();
    var seenByTimer = new AtomicReference<String>();
    var screen = new ByteArrayOutputStream();
    var person =
        new InputStream() {
          @Override
          public int read() {
            return -1;
          }

          @Override
          public int read(byte[] into, int from, int length) {
            if (screen.toString(StandardCharsets.UTF_8).contains("Password of root@pam")) {
              meanwhile.set(pivm.run("snapshot", "100", "meanwhile", "--yes", "--no-wait"));
              seenByTimer.set(pivm.run("plan").out());
              return -1;
            }
            System.arraycopy("yes\n".getBytes(StandardCharsets.UTF_8), 0, into, from, 4);
            return 4;
          }
        };

    InProcess.Result result =
        pivm.on(new Terminal(true, true, true, 120, false))
            .run(
                person,
                screen,
                "backup-job",
                "add",
                "j1",
                "schedule=02:00",
                "all=1",
                "storage=local",
                "script=/x",
                "--apply");

    assertThat(meanwhile.get()).as("%s", result).isNotNull();
    assertThat(meanwhile.get().exit()).as("%s", meanwhile).isEqualTo(ExitCode.DONE);
    assertThat(seenByTimer.get()).doesNotContain("j1");
    assertThat(result.err()).contains("taken back");
  }

  private String text() {
    try {
      return Files.readString(manifest());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** At a terminal, an edit is planned before it is written. */
  private InProcess.Result setSwapOf100WhileRenaming(String name) {
    renameWhileReading100(name, _ -> true);
    return pivm.on(new Terminal(true, true, true, 120, false))
        .run("guest", "set", "100", "swap=88", "--apply");
  }

  private void renameWhileReading100(String name, Predicate<String> due) {
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/100/pending")) {
            rename(name, due);
          }
          return answer.apply(request);
        });
  }

  private synchronized void rename(String name, Predicate<String> due) {
    try {
      String text = Files.readString(manifest());
      if (due.test(text) && text.contains(name)) {
        declare(text.replace(name, "later"));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
