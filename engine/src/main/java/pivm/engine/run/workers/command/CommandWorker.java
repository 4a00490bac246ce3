package pivm.engine.run.workers.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.files.Replacement;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.rails.Actor;
import pivm.engine.report.OthersText;
import pivm.engine.report.PrintableText;
import pivm.engine.run.lock.WorkThreads;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.command.CommandResult.State;
import pivm.engine.run.workers.health.GuestHealthChecks;
import pivm.proxmox.config.SecretText;

/**
 * Runs the command of one request.
 *
 * @param checks the health checks that the caller's rights allow
 * @param action null for a worker that only settles what was interrupted
 * @param client null to keep the output in the journal
 * @param restored the command's input, if it restores a path
 */
public record CommandWorker(
    GuestShell shell,
    Supplier<GuestHealthChecks> checks,
    Actor actor,
    GuestActionPlanner.@Nullable Commanding action,
    @Nullable CommandClient client,
    @Nullable Replacement restored)
    implements OperationWorker {
  /** A stored plan keeps its turn while it runs, and no person is there to stop its command. */
  private static final Duration LONGEST_OF_ASSISTANT = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofMillis(100);

  /** The most characters of each stream that the journal keeps, or an assistant gets. */
  private static final int MOST_KEPT = 16_000;

  /** Returns the worker for a request. */
  public CommandWorker of(
      GuestActionPlanner.Commanding asked,
      @Nullable CommandClient receiver,
      @Nullable Replacement input) {
    return new CommandWorker(shell, checks, actor, asked, receiver, input);
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    if (action == null
        || !(step.operation() instanceof CommandRun run)
        || !run.digest().equals(action.command().digest())) {
      return WorkEnd.refused("not the command of this request");
    }
    var guest = new GuestLocation(run.type(), run.vmid(), step.node());
    var breakage = new Breakage(shell, guest, context);
    if (run.watched()) {
      breakage.before(run.health(), checks);
    }
    CommandResult result =
        context.stopping()
            ? CommandResult.without(run.vmid(), State.SKIPPED, "the run was stopped")
            : untilStopped(guest, action, context);
    if (run.watched() && result.state() != State.SKIPPED) {
      result = breakage.after(result);
    }
    if (client != null) {
      client.ended(result);
    } else {
      keep(result, context);
    }
    String sentence = PrintableText.line(SecretText.masked(result.sentence()));
    return result.isGood()
        ? WorkEnd.done(sentence)
        : result.state() == State.SKIPPED ? WorkEnd.refused(sentence) : WorkEnd.failed(sentence);
  }

  /** A command may never end by itself, so stopping the run also stops the command. */
  private CommandResult untilStopped(
      GuestLocation guest, GuestActionPlanner.Commanding asked, WorkContext context)
      throws InterruptedException {
    var task = new FutureTask<>(() -> send(guest, asked));
    Thread thread = WorkThreads.start("command in " + guest.vmid(), task);
    try {
      while (!context.stopping()) {
        if (thread.join(POLL)) {
          return ParallelReads.result(task);
        }
      }
    } finally {
      // Only once, since a second interruption would cut off the ending of the command.
      thread.interrupt();
    }
    return ParallelReads.result(task);
  }

  private CommandResult send(GuestLocation guest, GuestActionPlanner.Commanding asked) {
    int vmid = guest.vmid();
    GuestCommand command = asked.command();
    boolean assistant = actor instanceof Actor.Assistant;
    Duration limit = asked.limit();
    if (assistant && (limit == null || limit.compareTo(LONGEST_OF_ASSISTANT) > 0)) {
      limit = LONGEST_OF_ASSISTANT;
    }
    CommandClient.Streams streams =
        assistant || client == null ? null : client.streams(guest.type());
    InputStream file;
    try {
      file =
          restored != null
              ? restored.input()
              : command.file() == null ? null : Files.newInputStream(Path.of(command.file()));
    } catch (IOException unreadable) {
      return CommandResult.without(
          vmid,
          State.SKIPPED,
          Objects.requireNonNullElse(command.file(), "its input") + " can't be read");
    }
    try (file) {
      var sent = new GuestShell.Command(command.program(), command.script(), limit);
      InputStream in =
          streams == null || file != null || sent.input() != null ? file : streams.in();
      GuestShell.Result ran =
          streams == null
              ? shell.run(guest, sent, in)
              : shell.stream(guest, sent, in, streams.out(), streams.err());
      boolean masks = assistant || client == null;
      return new CommandResult(
          vmid,
          State.ENDED,
          ran.exitCode(),
          "",
          masks ? masked(ran.output()) : ran.output(),
          masks ? masked(ran.errors()) : ran.errors(),
          ran.cut()
              || (masks && Math.max(ran.output().length(), ran.errors().length()) > MOST_KEPT),
          List.of(),
          List.of());
    } catch (GuestShell.Unavailable notBegun) {
      return CommandResult.without(vmid, State.SKIPPED, String.valueOf(notBegun.getMessage()));
    } catch (GuestShell.Unanswered silent) {
      State state = silent.isLate() ? State.TIMED_OUT : State.UNKNOWN;
      return CommandResult.without(vmid, state, String.valueOf(silent.getMessage()));
    } catch (IOException lost) {
      return CommandResult.without(vmid, State.UNKNOWN, String.valueOf(lost.getMessage()));
    } catch (GuestShell.Stopped ended) {
      return CommandResult.without(vmid, State.STOPPED, "the command was stopped");
    } catch (InterruptedException stopped) {
      return CommandResult.without(
          vmid, State.UNKNOWN, "the run was stopped, and the command may still be running");
    }
  }

  /** What is read from the journal later is marked then. */
  private String masked(String output) {
    return SecretText.maskedFile(output.substring(0, Math.min(output.length(), MOST_KEPT)))
        .lines()
        .map(line -> client == null ? line : OthersText.MARK + line)
        .collect(Collectors.joining("\n"));
  }

  private static void keep(CommandResult result, WorkContext context) {
    for (String text : List.of(result.output(), result.errors())) {
      if (!text.isEmpty()) {
        context.log(PrintableText.text(text));
      }
    }
    if (result.cut()) {
      context.log("(The rest of the output is cut off.)");
    }
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.Unclear(
        "result unknown: PIVM ended while the command ran, and doesn't run it again");
  }
}
