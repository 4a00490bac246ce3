package pivm.gitops.git;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.UserText;

/** Runs git on a repository, ignoring all user and system settings, hooks and helpers. */
final class GitCommand {
  private static final int MOST_BYTES = 256 << 20;

  private final Path repository;
  private final List<String> place;
  private final Map<String, String> own;
  private final @Nullable ObjectStoreLimit bound;

  /** The result of a command. */
  static final class Result {
    private final int code;
    private final byte[] output;
    private final String errors;

    private Result(int code, byte[] output, String errors) {
      this.code = code;
      this.output = output;
      this.errors = errors;
    }

    byte[] output() {
      return output;
    }

    String errors() {
      return errors;
    }

    String text() {
      return new String(output, UserText.charset(output));
    }

    boolean done() {
      return code == 0;
    }
  }

  /**
   * @param own additional environment variables
   */
  GitCommand(Path repository, Map<String, String> own) {
    this(repository, List.of("--git-dir=" + repository), own, null);
  }

  private GitCommand(
      Path repository,
      List<String> place,
      Map<String, String> own,
      @Nullable ObjectStoreLimit bound) {
    this.repository = repository;
    this.place = place;
    this.own = Map.copyOf(own);
    this.bound = bound;
  }

  /**
   * Reads the repository of a working folder. Git locates the repository, and refuses to use one
   * that belongs to another user, because its settings could run commands.
   */
  static GitCommand in(Path folder) {
    return new GitCommand(
        folder, List.of("-C", folder.toString()), Map.of("GIT_NO_LAZY_FETCH", "1"), null);
  }

  /** Returns a copy that stops commands once a folder has grown by the given number of bytes. */
  GitCommand bounded(Path folder, long bytes) {
    return new GitCommand(repository, place, own, ObjectStoreLimit.by(folder, bytes));
  }

  /** Variant with additional environment variables. */
  GitCommand with(Map<String, String> more) {
    var all = new HashMap<>(own);
    all.putAll(more);
    return new GitCommand(repository, place, all, bound);
  }

  /**
   * @param timeout time limit for the command
   * @param input the data for git's standard input; may be empty
   * @throws GitException if git is missing or the time limit is exceeded
   */
  Result run(Duration timeout, byte[] input, List<String> words)
      throws GitException, InterruptedException {
    var command = new ArrayList<>(List.of("git"));
    command.addAll(place);
    command.addAll(words);
    var builder = new ProcessBuilder(command);
    surround(builder.environment());
    Process process;
    try {
      process = builder.start();
    } catch (IOException absent) {
      throw new GitException(GitException.Kind.FAILED, "git is not installed: apt install git");
    }
    boolean late = false;
    boolean tooMuch = false;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<byte[]> output = threads.submit(() -> read(process.getInputStream()));
      Future<byte[]> errors = threads.submit(() -> read(process.getErrorStream()));
      threads.execute(() -> write(process.getOutputStream(), input));
      try {
        tooMuch = bound != null && bound.exceededBy(process, timeout);
        if (tooMuch || !process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
          late = !tooMuch;
          end(process);
        }
        byte[] read = output.get();
        if (tooMuch) {
          throw new GitException(GitException.Kind.UNUSABLE, "it is larger than PIVM allows");
        }
        if (late) {
          throw new GitException(
              GitException.Kind.UNREACHABLE, "no response within " + timeout.toMinutes() + " min");
        }
        if (read.length == MOST_BYTES) {
          throw new GitException(GitException.Kind.UNUSABLE, "the output is too long");
        }
        String errorOutput = new String(errors.get(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), read, errorOutput);
      } catch (ExecutionException broken) {
        throw new GitException(GitException.Kind.FAILED, "git broke off: " + broken.getCause());
      } finally {
        end(process);
      }
    }
  }

  /** Also kills ssh's child processes, which would otherwise keep the pipes open. */
  private static void end(Process process) {
    // Skip the search for child processes if the process has exited: it has none, and the search
    // reads all of /proc.
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    process.destroyForcibly();
  }

  private void surround(Map<String, String> environment) {
    String path = environment.getOrDefault("PATH", "/usr/bin:/bin");
    environment.clear();
    environment.put("PATH", path);
    environment.put("HOME", repository.toString());
    environment.put("LC_ALL", "C.UTF-8");
    environment.put("GIT_CONFIG_NOSYSTEM", "1");
    environment.put("GIT_CONFIG_GLOBAL", "/dev/null");
    environment.put("GIT_TERMINAL_PROMPT", "0");
    environment.put("GIT_OPTIONAL_LOCKS", "0");
    environment.put("GIT_NO_REPLACE_OBJECTS", "1");
    environment.putAll(own);
  }

  private static byte[] read(InputStream stream) throws IOException {
    try (stream) {
      return stream.readNBytes(MOST_BYTES);
    }
  }

  private static void write(OutputStream stream, byte[] input) {
    try (stream) {
      stream.write(input);
    } catch (IOException ended) {
      // The process stopped reading its input; its exit code shows the result.
    }
  }
}
