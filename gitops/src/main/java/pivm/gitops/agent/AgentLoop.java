package pivm.gitops.agent;

import java.io.UncheckedIOException;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.gitops.git.GitException;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/** Checks the repository repeatedly, even after errors, and reports each status once. */
public final class AgentLoop {
  private static final int MOST_DOUBLINGS = 6;
  private static final Duration LONGEST = Duration.ofMinutes(15);

  /** The interval between checks of the wake-up file. A check costs almost nothing. */
  private static final Duration GLANCE = Duration.ofMillis(250);

  private static final Duration REST = Duration.ofSeconds(2);
  private static final Duration RARE = Duration.ofMinutes(1);

  private final Supplier<GitAgent> agents;
  private final RepositorySettings repository;
  private final TimeSource time;
  private final Consumer<SyncStatus> tell;
  private final Beside beside;
  private final AgentLimiter gate;
  private int failures;

  /** The number of consecutive checks that ran early because of a wake-up signal. */
  private int hints;

  private @Nullable GitAgent agent;
  private @Nullable SyncStatus told;
  private @Nullable String trouble;

  /** An additional task that runs after each check, such as posting comments on a forge. */
  @FunctionalInterface
  public interface Beside {
    /** Does nothing. */
    Beside NOTHING = () -> {};

    void look() throws GitException, InterruptedException;
  }

  /**
   * @param agents creates the agent when the cluster can be reached
   * @param repository the followed repository
   * @param tell receives each changed status
   * @param beside a task whose failure doesn't delay commits
   */
  public AgentLoop(
      Supplier<GitAgent> agents,
      RepositorySettings repository,
      TimeSource time,
      Consumer<SyncStatus> tell,
      Beside beside) {
    this(agents, repository, time, tell, beside, new AgentLimiter());
  }

  /**
   * Creates the loop for an agent that runs alongside other agents.
   *
   * @param gate shared by all agents
   */
  AgentLoop(
      Supplier<GitAgent> agents,
      RepositorySettings repository,
      TimeSource time,
      Consumer<SyncStatus> tell,
      Beside beside,
      AgentLimiter gate) {
    this.gate = gate;
    this.agents = agents;
    this.repository = repository;
    this.time = time;
    this.tell = tell;
    this.beside = beside;
  }

  /** Runs until the agent is asked to stop. */
  public void run(ShutdownSignal ending) throws InterruptedException {
    try (var turn = new AgentLock(repository.state().resolve("agent"))) {
      run(ending, turn);
    }
  }

  private void run(ShutdownSignal ending, AgentLock turn) throws InterruptedException {
    Duration interval = repository.interval();
    var hint = new WakeUpSignal(repository);
    while (!ending.asked()) {
      FileTime before = hint.given();
      boolean away = mine(turn) && isAway(look(ending, false));
      failures = away ? Math.min(failures + 1, MOST_DOUBLINGS) : 0;
      Duration pause = interval.multipliedBy(1L << failures);
      // Staggers the checks, so that many PIVM instances don't send their requests at the same
      // time.
      long spread = ThreadLocalRandom.current().nextLong(interval.toMillis() / 10 + 1);
      Duration whole = (pause.compareTo(LONGEST) > 0 ? LONGEST : pause).plusMillis(spread);
      pause(ending, whole, () -> !hint.given().equals(before));
    }
  }

  private boolean isAway(SyncStatus status) {
    GitAgent known = agent;
    return status.state() == SyncStatus.State.UNREACHABLE || (known != null && known.isUnread());
  }

  /**
   * Waits for the next check or a wake-up signal. Any user can send a signal, and each check sends
   * requests to the forge. The first signal therefore takes effect immediately, but repeated
   * signals are subject to an increasing delay.
   */
  private void pause(ShutdownSignal ending, Duration whole, BooleanSupplier hinted)
      throws InterruptedException {
    long begun = System.nanoTime();
    long left = whole.toNanos();
    while (!ending.asked() && !hinted.getAsBoolean()) {
      if (left <= 0) {
        hints = 0;
        return;
      }
      ending.pause(Duration.ofNanos(Math.min(left, GLANCE.toNanos())));
      left = whole.toNanos() - (System.nanoTime() - begun);
    }
    boolean rare = System.nanoTime() - begun > RARE.toNanos();
    hints = rare ? 0 : hints;
    if (hints > 0) {
      ending.pause(REST.multipliedBy(1L << hints));
    }
    hints = Math.min(hints + 1, MOST_DOUBLINGS);
  }

  private boolean mine(AgentLock turn) {
    try {
      return turn.taken();
    } catch (UncheckedIOException unwritable) {
      once(failed(SyncStatus.State.FAILED, unwritable));
      return false;
    }
  }

  /** Checks the repository once, at a person's request. */
  public SyncStatus look(ShutdownSignal ending) throws InterruptedException {
    return look(ending, true);
  }

  private SyncStatus look(ShutdownSignal ending, boolean asked) throws InterruptedException {
    SyncStatus now;
    boolean entered = gate.enter();
    try {
      GitAgent known = agent;
      if (known == null) {
        known = agents.get();
        agent = known;
      }
      now = known.look(ending, asked);
    } catch (ProxmoxException refused) {
      now = failed(SyncStatus.State.UNREACHABLE, refused);
    } catch (RuntimeException refused) {
      // An error in one commit must not prevent later commits from being checked.
      now = failed(SyncStatus.State.FAILED, refused);
    } finally {
      if (entered) {
        gate.leave();
      }
    }
    SyncStatus same = once(now);
    if (!ending.asked()) {
      beside();
    }
    return same;
  }

  private void beside() throws InterruptedException {
    String failed = null;
    try {
      beside.look();
    } catch (GitException | RuntimeException refused) {
      failed = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
    }
    if (failed != null && !failed.equals(trouble)) {
      tell(
          SyncStatus.of(
              SyncStatus.State.WAITS,
              "Open pull requests can't be planned: " + failed,
              time.now()));
    }
    trouble = failed;
  }

  /** Reports a status unless it is the same as the previously reported status. */
  private SyncStatus once(SyncStatus now) {
    SyncStatus before = told;
    SyncStatus same = before == null ? now : now.after(before);
    if (!same.equals(before)) {
      told = tell(same) ? same : null;
    }
    return same;
  }

  /**
   * If the status can't be reported, for example because the disk is full, the agent tries again
   * after the next check.
   */
  private boolean tell(SyncStatus status) {
    try {
      tell.accept(status);
      return true;
    } catch (RuntimeException unheard) {
      return false;
    }
  }

  private SyncStatus failed(SyncStatus.State state, RuntimeException refused) {
    Throwable cause = refused.getCause();
    String why =
        refused instanceof UncheckedIOException && cause != null
            ? refused.getMessage() + ": " + cause.getMessage()
            : String.valueOf(refused.getMessage());
    return SyncStatus.of(state, why.lines().findFirst().orElse("") + " Trying again.", time.now());
  }
}
