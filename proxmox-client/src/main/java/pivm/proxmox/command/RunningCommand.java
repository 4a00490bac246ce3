package pivm.proxmox.command;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.NodeShell.Task;
import pivm.proxmox.command.ServiceSandbox.CommandUnit;

/** Manages a local process from the time it starts until it exits. */
final class RunningCommand {
  /** How long a command may clean up before it is killed. */
  private static final Duration GRACE = Duration.ofSeconds(3);

  /** A shared ssh login keeps the streams of a command that was stopped. */
  private static final Duration LAST_OUTPUT = Duration.ofSeconds(5);

  private static final int BUFFER = 1 << 16;

  private final Process process;
  private final String name;

  /** Null if the process is the command itself. */
  private final @Nullable CommandUnit unit;

  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /** True once the process is being ended. Its streams close, even if a thread still reads them. */
  private volatile boolean over;

  /** True once the caller has its answer, and gets no more output. */
  private volatile boolean answered;

  private RunningCommand(Process process, String name, @Nullable CommandUnit unit) {
    this.process = process;
    this.name = name;
    this.unit = unit;
  }

  /**
   * See {@link NodeShell#stream}.
   *
   * @param command the command line to execute for the task
   */
  static int run(
      List<String> command, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    SimulatorShell simulator = StandIns.simulator(command.getFirst());
    if (simulator != null) {
      return simulator.send(command, task, in, out, err);
    }
    CommandUnit unit = unit(task);
    Process process = builder(command, task, in, unit).start();
    return new RunningCommand(process, command.getFirst(), unit)
        .finish(
            task,
            in,
            new Flow(process.getInputStream(), out),
            new Flow(process.getErrorStream(), err));
  }

  /**
   * Like {@link #run}, for a command that has to go on if this process is killed. A command that
   * gets a unit of its own still has pipes.
   */
  static int runLasting(List<String> command, Task task, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    if (unit(task) != null || StandIns.simulator(command.getFirst()) != null) {
      return run(command, task, null, out, err);
    }
    Process process;
    InputStream output;
    InputStream errors;
    try (var first = new OutputFile();
        var second = new OutputFile()) {
      process =
          builder(command, task, null, null)
              .redirectOutput(first.redirect())
              .redirectError(second.redirect())
              .start();
      output = first.following(process);
      errors = second.following(process);
    }
    return new RunningCommand(process, command.getFirst(), null)
        .finish(task, null, new Flow(output, out), new Flow(errors, err));
  }

  /** Runs a command in this process's session, with its streams. */
  static int onTerminal(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).inheritIO().start();
    try {
      return process.waitFor();
    } finally {
      process.destroy();
    }
  }

  private static @Nullable CommandUnit unit(Task task) {
    WriteAccess access = task.access();
    return access != null && ServiceSandbox.confinesThisProcess() ? new CommandUnit(access) : null;
  }

  private static ProcessBuilder builder(
      List<String> command, Task task, @Nullable InputStream in, @Nullable CommandUnit unit) {
    var builder = new ProcessBuilder(OwnSession.of(unit == null ? command : unit.running(command)));
    if (in == null && task.input() == null) {
      File source = task.file() == null ? new File("/dev/null") : task.file().toFile();
      builder.redirectInput(ProcessBuilder.Redirect.from(source));
    }
    return builder;
  }

  private record Flow(InputStream from, OutputStream to) {}

  private int finish(Task task, @Nullable InputStream in, Flow output, Flow errors)
      throws IOException, InterruptedException {
    try {
      // A virtual thread keeps its carrier while it waits for a pipe, which would stall all others.
      List<Thread> readers =
          List.of(
              Thread.ofPlatform().daemon().start(() -> pass(output)),
              Thread.ofPlatform().daemon().start(() -> pass(errors)));
      if (in != null || task.input() != null) {
        InputStream input = in != null ? in : task.open();
        Thread.ofPlatform().daemon().start(() -> feed(input));
      }
      Duration limit = task.limit();
      boolean ended = true;
      if (limit == null) {
        process.waitFor();
      } else {
        ended = process.waitFor(limit);
      }
      if (!ended) {
        end();
      }
      for (Thread reader : readers) {
        // Ending the process leaves a reader waiting if another process holds its pipe.
        while (!reader.join(over ? LAST_OUTPUT : GRACE) && !over) {}
        if (failure.get() != null) {
          break;
        }
      }
      IOException failed = failure.get();
      if (failed != null) {
        throw failed;
      }
      return ended ? process.exitValue() : NodeShell.Result.TIMED_OUT;
    } finally {
      answered = true;
      end();
    }
  }

  private void pass(Flow flow) {
    byte[] buffer = new byte[BUFFER];
    try (InputStream from = flow.from()) {
      for (int count = from.read(buffer); count >= 0 && !answered; count = from.read(buffer)) {
        try {
          flow.to().write(buffer, 0, count);
          flow.to().flush();
        } catch (IOException closed) {
          fail(new NodeShell.BrokenStream(closed));
          return;
        }
      }
    } catch (IOException | RuntimeException broken) {
      if (!over) {
        fail(new NodeShell.Lost("the output of " + name + " was cut off", broken));
      }
    }
  }

  /** If the input can't be read, the command is ended before it takes that for the input's end. */
  private void feed(InputStream input) {
    byte[] buffer = new byte[BUFFER];
    try (OutputStream to = process.getOutputStream()) {
      for (int count = read(input, buffer); count >= 0; count = read(input, buffer)) {
        to.write(buffer, 0, count);
        to.flush();
      }
    } catch (IOException unread) {
      // A command may exit or close its input without reading all of it; the exit code shows if it
      // failed.
    }
  }

  private int read(InputStream input, byte[] buffer) {
    try {
      return input.read(buffer);
    } catch (IOException broken) {
      fail(new NodeShell.BrokenStream(broken));
      return -1;
    }
  }

  private void fail(IOException cause) {
    failure.compareAndSet(null, cause);
    end();
  }

  /**
   * Child processes are stopped as well: otherwise they could keep the output stream open, and the
   * reader would block forever. An exited process has none, and the search reads all of /proc.
   */
  private void end() {
    over = true;
    if (process.isAlive()) {
      List<ProcessHandle> children = process.descendants().toList();
      if (unit == null) {
        process.toHandle().destroy();
        children.forEach(ProcessHandle::destroy);
      } else {
        unit.signal("TERM");
      }
      process.onExit().completeOnTimeout(process, GRACE.toMillis(), TimeUnit.MILLISECONDS).join();
      if (unit != null && process.isAlive()) {
        unit.signal("KILL");
      }
      children.forEach(ProcessHandle::destroyForcibly);
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
      }
    }
    process.destroyForcibly();
  }
}
