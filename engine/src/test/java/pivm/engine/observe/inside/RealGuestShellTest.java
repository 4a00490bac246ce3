package pivm.engine.observe.inside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static pivm.engine.observe.inside.LocalGuests.guest;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.engine.observe.inside.GuestShell.Result;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.text.PackagedText;
import pivm.proxmox.GuestType;

/** What PIVM sends to a node or an agent, run by real shells. */
@Timeout(120)
class RealGuestShellTest {
  private static final Duration LONG = Duration.ofSeconds(100);
  private static final GuestLocation CONTAINER = guest(GuestType.LXC);

  @TempDir Path folder;
  private LocalGuests guests;

  @BeforeEach
  void start() throws Exception {
    guests = new LocalGuests(folder);
  }

  private Result run(GuestLocation guest, String script) throws Exception {
    return guests.shell().run(guest, Command.script("test", script, LONG));
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void wordsAndExitCodesArriveUnchanged(GuestType type) throws Exception {
    List<String> words = List.of("", "a b", "it's … 100% ✓\n", "\"$script\"", "*", "a\\b", "-n");
    var command = new ArrayList<>(List.of("printf", "<%s>"));
    command.addAll(words);

    assertThat(guests.shell().run(guest(type), new Command(command, null, null)))
        .isEqualTo(new Result(0, "<" + String.join("><", words) + ">", "", false));
    for (int code : List.of(1, 124, 255)) {
      assertThat(run(guest(type), "pwd; printf 'pivm-attach exit 0\\n\\0' >&2; exit " + code))
          .isEqualTo(new Result(code, folder + "\n", "pivm-attach exit 0\n\0", false));
    }
    assertThat(run(guest(type), "kill -9 $$").exitCode()).isEqualTo(137);
    assertThat(
            guests.shell().run(guest(type), new Command(List.of("absent"), null, LONG)).exitCode())
        .isEqualTo(127);
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void bytesPassBothWaysBeyondTheAgentsLimit(GuestType type) throws Exception {
    for (int size : List.of(1, 150_000)) {
      byte[] bytes = new byte[size];
      new Random(1).nextBytes(bytes);
      var out = new ByteArrayOutputStream();
      var cat = new Command(List.of("cat"), null, LONG);

      Result end =
          guests.shell().stream(guest(type), cat, new ByteArrayInputStream(bytes), out, out);

      assertThat(end.ok()).isTrue();
      assertThat(out.toByteArray()).isEqualTo(bytes);
    }
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void aLateCommandIsEndedWithItsChildrenEvenIfItResists(GuestType type) throws Exception {
    String script = "trap '' TERM; sleep 600 & echo $! >child; wait";
    var command = Command.script("test", script, Duration.ofSeconds(1));

    assertThatThrownBy(() -> guests.shell().run(guest(type), command))
        .isInstanceOf(GuestShell.Unanswered.class)
        .hasMessage("the command didn't end within 1 s, and was stopped");
    assertThat(runs("child")).isFalse();
  }

  /** A process that nobody has waited for yet has no command any more. */
  private boolean runs(String pidFile) throws IOException {
    long pid = Long.parseLong(Files.readString(folder.resolve(pidFile)).strip());
    return ProcessHandle.of(pid).flatMap(one -> one.info().command()).isPresent();
  }

  @Test
  void aReaderThatClosesOrAnInterruptionEndsTheCommand() throws Exception {
    var command =
        Command.script("test", "(sleep 600 & echo $! >child); echo begun >&2; sleep 600", LONG);
    Thread caller = Thread.currentThread();
    var interrupting =
        new OutputStream() {
          @Override
          public void write(int one) {
            if (one == '\n') {
              caller.interrupt();
            }
          }
        };
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();

    assertThatThrownBy(() -> guests.shell().stream(CONTAINER, command, null, closed, closed))
        .hasMessage("Stream closed");
    assertThat(runs("child")).isFalse();
    // Errors arrive after the name of the command's session, without which its end is unknown.
    assertThatThrownBy(() -> guests.shell().stream(CONTAINER, command, null, closed, interrupting))
        .isInstanceOf(GuestShell.Stopped.class);
    assertThat(runs("child")).isFalse();
  }

  @Test
  void silentCommandsHoldUpNoOtherThread() throws Exception {
    int count = Runtime.getRuntime().availableProcessors() + 2;
    String waitForAll =
        "touch begun.$$; until [ $(ls begun.* | wc -l) = " + count + " ]; do sleep 0.1; done";

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<Result> one = () -> run(CONTAINER, waitForAll);
      for (var end : threads.invokeAll(Collections.nCopies(count, one))) {
        assertThat(end.get().ok()).isTrue();
      }
    }
  }

  @Test
  void aFloodIsCutAndAProcessLeftBehindHoldsNothingUp() throws Exception {
    Result flood = run(CONTAINER, "head -c 5000000 /dev/zero");
    assertThat(flood.cut()).isTrue();
    assertThat(flood.output()).hasSize(4 << 20);

    for (GuestType type : GuestType.values()) {
      assertThat(run(guest(type), "sleep 600 & echo $! >child; echo done").output())
          .isEqualTo("done\n");
      assertThat(runs("child")).isTrue();
      assertThat(run(guest(type), "kill $(cat child)").ok()).isTrue();
    }
  }

  @Test
  void anOutputThatFillsTheAgentsBufferCountsAsCutWithoutItsFlag() throws Exception {
    var flood = Command.script("test", "yes | head -c 16777216", LONG).inSandbox();
    guests.allowLargeAnswers();
    OutputStream none = OutputStream.nullOutputStream();

    assertThat(guests.shell().stream(guest(GuestType.QEMU), flood, null, none, none).cut())
        .isTrue();
  }

  /** A real agent only reports the end once its pipes are closed, as cat does here. */
  @Test
  void aProcessLeftBehindHoldsNoneOfTheAgentsPipes() throws Exception {
    String piped =
        "sh -c \"$1\" spool ./spool 99 sh -c 'sleep 600 & echo $! >child; echo done' 2>&1 | cat";
    String spool = PackagedText.of(AgentExec.class, "spool.sh");
    var command = Command.script("test", piped, Duration.ofSeconds(15), spool);

    assertThat(guests.shell().run(CONTAINER, command).output()).isEqualTo("done\n");

    assertThat(folder.resolve("spool")).doesNotExist();
    assertThat(run(CONTAINER, "kill $(cat child)").ok()).isTrue();
  }

  @Test
  void aFailureOnTheWayIsNoExitCode() throws Exception {
    assertThatThrownBy(() -> run(new GuestLocation(GuestType.LXC, 101, "here"), "true"))
        .hasMessage("container 101 isn't on here");

    guests.attach("echo 'lxc-attach: 100: Failed to get init pid' >&2; exit 1");
    assertThatThrownBy(() -> run(CONTAINER, "true"))
        .isInstanceOf(GuestShell.Unavailable.class)
        .hasMessage("container 100 isn't running");

    guests.attach(
        "shift 4; [ $1 != /bin/sh ] && exec \"$@\"; echo 'Failed to exec \"/bin/sh\"' >&2; exit 127");
    assertThatThrownBy(() -> run(CONTAINER, "true")).hasMessage("it has no /bin/sh");
    assertThat(
            guests.shell().run(CONTAINER, new Command(List.of("echo", "a"), null, LONG)).output())
        .isEqualTo("a\n");
  }

  @Test
  void anUpgradeBeginsWithOneCallOfTheAgent() {
    Command begin =
        GuestScript.UPGRADE.command(
            "begin", "1-1", "300", "x".repeat(1000), GuestScript.upgradeText());

    assertThat(AgentText.script(begin.words(), new byte[0])).hasSizeLessThan(50_000);
  }
}
