package pivm.proxmox.command;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.ServiceSandbox.CommandUnit;

/** Manages a local process from the time it starts until it exits. */
final class RunningCommand {
  /** The maximum length of a forwarded line; longer lines are truncated. */
  private static final int LONGEST_LINE = 1 << 16;

  /** If a command never begins, the last lines before it say why. */
  private static final int LINES_OF_A_REFUSAL = 4;

  private final Process process;
  private final Consumer<String> lines;
  private final int most;

  /** Null if the process is the command itself. */
  private final @Nullable CommandUnit unit;

  /** The line before which each stream is ignored; empty for none. */
  private String begin = "";

  /**
   * True once the process has ended. Its streams are then closed, even if a thread is still reading
   * them.
   */
  private volatile boolean over;

  private RunningCommand(
      Process process, Consumer<String> lines, int most, @Nullable CommandUnit unit) {
    this.unit = unit;
    this.process = process;
    this.lines = lines;
    this.most = most;
  }

  /**
   * @param command the command line to execute for the task
   * @param most the maximum number of characters to keep from each of standard output and standard
   *     error, because a program in a container may print endlessly
   */
  static NodeShell.Result run(
      List<String> command, NodeShell.Task task, Consumer<String> lines, int most)
      throws IOException, InterruptedException {
    NodeShell.Result simulated = StandIns.run(command, task, lines);
    if (simulated != null) {
      return simulated;
    }
    CommandUnit unit = unit(task);
    Process process = builder(command, task, unit).start();
    return new RunningCommand(process, lines, most, unit)
        .result(process.getInputStream(), process.getErrorStream(), task, command.getFirst());
  }

  /** Like {@link #run}, but each stream only counts after a line, unless that never comes. */
  static NodeShell.Result runAfter(
      String begin, List<String> command, NodeShell.Task task, Consumer<String> lines, int most)
      throws IOException, InterruptedException {
    Process process = builder(command, task, null).start();
    var running = new RunningCommand(process, lines, most, null);
    running.begin = begin;
    return running.result(
        process.getInputStream(), process.getErrorStream(), task, command.getFirst());
  }

  /**
   * Like {@link #run}, for a command that has to go on if this process is killed. A command that
   * gets a unit of its own still has pipes.
   */
  static NodeShell.Result runLasting(
      List<String> command, NodeShell.Task task, Consumer<String> lines, int most)
      throws IOException, InterruptedException {
    NodeShell.Result simulated = StandIns.run(command, task, lines);
    if (simulated != null) {
      return simulated;
    }
    if (unit(task) != null) {
      return run(command, task, lines, most);
    }
    Process process;
    InputStream output;
    InputStream errors;
    try (var first = new OutputFile();
        var second = new OutputFile()) {
      process =
          builder(command, task, null)
              .redirectOutput(first.redirect())
              .redirectError(second.redirect())
              .start();
      output = first.following(process);
      errors = second.following(process);
    }
    return new RunningCommand(process, lines, most, null)
        .result(output, errors, task, command.getFirst());
  }

  private static @Nullable CommandUnit unit(NodeShell.Task task) {
    WriteAccess access = task.access();
    return access != null && ServiceSandbox.confinesThisProcess() ? new CommandUnit(access) : null;
  }

  private static ProcessBuilder builder(
      List<String> command, NodeShell.Task task, @Nullable CommandUnit unit) {
    var builder = new ProcessBuilder(OwnSession.of(unit == null ? command : unit.running(command)));
    if (task.input() == null) {
      File source = task.file() == null ? new File("/dev/null") : task.file().toFile();
      builder.redirectInput(ProcessBuilder.Redirect.from(source));
    }
    return builder;
  }

  private NodeShell.Result result(
      InputStream output, InputStream errors, NodeShell.Task task, String name)
      throws IOException, InterruptedException {
    try {
      return finish(reading(output), reading(errors), task.input(), task.limit(), name);
    } finally {
      end();
    }
  }

  private NodeShell.Result finish(
      FutureTask<String> output,
      FutureTask<String> errors,
      @Nullable String input,
      @Nullable Duration limit,
      String name)
      throws IOException, InterruptedException {
    if (input != null) {
      Thread.ofVirtual().start(() -> write(input));
    }
    boolean ended = true;
    if (limit == null) {
      process.waitFor();
    } else {
      ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
    }
    if (!ended) {
      end();
    }
    try {
      return ended
          ? new NodeShell.Result(process.exitValue(), output.get(), errors.get())
          : new NodeShell.Result(NodeShell.Result.TIMED_OUT, soFar(output), soFar(errors));
    } catch (ExecutionException broken) {
      throw new IOException("the output of " + name + " was cut off", broken);
    }
  }

  /** A shared ssh login keeps the streams of a command that was stopped. */
  private static String soFar(FutureTask<String> stream)
      throws ExecutionException, InterruptedException {
    try {
      return stream.get(5, TimeUnit.SECONDS);
    } catch (TimeoutException open) {
      return "";
    }
  }

  private FutureTask<String> reading(InputStream stream) {
    FutureTask<String> task = new FutureTask<>(() -> read(stream));
    Thread.ofVirtual().start(task);
    return task;
  }

  private String read(InputStream stream) throws IOException {
    var captured = new StringBuilder();
    var line = new StringBuilder();
    char[] buffer = new char[1 << 13];
    char before = '\n';
    try (var reader = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
      var skipped = new ArrayDeque<String>();
      for (String last = ""; !last.equals(begin); ) {
        String next = reader.readLine();
        if (next == null) {
          return String.join("\n", skipped);
        }
        if (skipped.size() == LINES_OF_A_REFUSAL) {
          skipped.removeFirst();
        }
        skipped.add(next);
        last = next;
      }
      for (int count = reader.read(buffer); count >= 0; count = reader.read(buffer)) {
        for (int i = 0; i < count; i++) {
          char one = buffer[i];
          if (one != '\n' || before != '\r') {
            take(one == '\r' ? '\n' : one, captured, line);
          }
          before = one;
        }
      }
    } catch (IOException closed) {
      if (!over) {
        throw closed;
      }
    }
    if (before != '\n' && before != '\r') {
      take('\n', captured, line);
    }
    return captured.toString();
  }

  private void take(char one, StringBuilder captured, StringBuilder line) {
    if (captured.length() < most) {
      captured.append(one);
    }
    if (one == '\n') {
      synchronized (lines) {
        lines.accept(line.toString());
      }
      line.setLength(0);
    } else if (line.length() < LONGEST_LINE) {
      line.append(one);
    }
  }

  private void write(String input) {
    try (OutputStream to = process.getOutputStream()) {
      to.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException unread) {
      // A command may exit or close its input without reading all of it; the exit code shows if it
      // failed.
    }
  }

  /**
   * Child processes are stopped as well: otherwise they could keep the output stream open, and the
   * reader would block forever.
   */
  private void end() throws IOException {
    over = true;
    if (unit != null && process.isAlive()) {
      unit.kill();
    }
    children().forEach(ProcessHandle::destroy);
    process.destroy();
    children().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /**
   * Skips the search for child processes if the process has exited: an exited process has no
   * children, and the search reads all of {@code /proc}.
   */
  private Stream<ProcessHandle> children() {
    return process.isAlive() ? process.descendants() : Stream.of();
  }
}
