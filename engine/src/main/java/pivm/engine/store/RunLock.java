package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prevents two runs on one machine from using a state folder at the same time. The operating system
 * releases the lock when the process ends for any reason.
 */
final class RunLock implements Store.Held {

  private static final Pattern PROCESS = Pattern.compile("^process (\\d{1,18})\\b");

  private static final String FILE = "pivm.lock";

  /**
   * The locks of this process, with their holders. Closing any descriptor of a file releases all of
   * the process's locks on it (fcntl(2)), so these files must not be opened a second time.
   */
  private static final Map<Path, String> HELD = new HashMap<>();

  private final Path path;
  private final FileChannel file;

  private RunLock(Path path, FileChannel file) {
    this.path = path;
    this.file = file;
  }

  static synchronized RunLock take(Path state, String purpose) throws IOException {
    OwnerOnly.makeFolder(state);
    Path path = state.toRealPath().resolve(FILE);
    if (HELD.containsKey(path)) {
      throw new Store.Busy(busy(state, HELD.get(path)));
    }
    FileChannel file = OwnerOnly.open(path);
    try {
      if (file.tryLock() == null) {
        throw new Store.Busy(busy(state, Files.readString(path).strip()));
      }
      String holder = "process " + ProcessHandle.current().pid() + ", " + purpose;
      file.truncate(0);
      OwnerOnly.write(file, holder);
      HELD.put(path, holder);
      return new RunLock(path, file);
    } catch (IOException | Store.Busy failed) {
      file.close();
      throw failed;
    }
  }

  private static final Pattern SERVICE =
      Pattern.compile("/system\\.slice/(?:[^/\n]+/)*(pivm[^/\n]*)\\.service");

  /** Implements {@link Store#holder}. */
  static synchronized @Nullable String holder(Path state) {
    try {
      Path path = state.toRealPath().resolve(FILE);
      String own = HELD.get(path);
      if (own != null) {
        return own;
      }
      String holder = Files.readString(path).strip();
      Matcher process = PROCESS.matcher(holder);
      return process.find()
              && ProcessHandle.of(Long.parseLong(process.group(1)))
                  .map(ProcessHandle::isAlive)
                  .orElse(false)
          ? holder
          : null;
    } catch (IOException neverUsed) {
      return null;
    }
  }

  private static String busy(Path state, String holder) {
    return "another run ("
        + (holder.isEmpty() ? "starting" : holder)
        + ") is using "
        + state
        + "; two runs at once would mix up their records. Wait until it has finished, or stop it"
        + (unit(holder) == null
            ? " with Ctrl-C in its terminal."
            : ": systemctl stop " + unit(holder));
  }

  /** Returns the systemd service of a process; null if the process wasn't started by a service. */
  private static @Nullable String unit(String holder) {
    Matcher process = PROCESS.matcher(holder);
    try {
      return process.find()
          ? unitOf(Files.readString(Path.of("/proc", process.group(1), "cgroup")))
          : null;
    } catch (IOException gone) {
      return null;
    }
  }

  /** Parses the service's name in {@code /proc/PID/cgroup}. */
  static @Nullable String unitOf(String groups) {
    Matcher service = SERVICE.matcher(groups);
    return service.find() ? service.group(1) : null;
  }

  @Override
  public void close() {
    synchronized (RunLock.class) {
      HELD.remove(path);
      try (file) {
        file.truncate(0);
      } catch (IOException cannotClose) {
        throw new UncheckedIOException(cannotClose);
      }
    }
  }
}
