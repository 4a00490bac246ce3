package pivm.gitops.agent;

import java.io.UncheckedIOException;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.StoreUnavailable;
import pivm.gitops.git.GitException;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/** Checks the repository repeatedly, even after errors, and reports each status once. */
public final class AgentLoop {
  private static final int MOST_DOUBLINGS = 6;
  private static final Duration LONGEST = Duration.ofMinutes(15);

  /** The interval between checks of the wake-up file. A check costs almost nothing. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private static final Duration REST = Duration.ofSeconds(2);
  private static final Duration QUIET_PERIOD = Duration.ofMinutes(1);

  private final Supplier<GitAgent> agents;
  private final RepositorySettings repository;
  private final TimeSource time;
  private final Consumer<SyncStatus> statusListener;
  private final AfterCheck afterCheck;
  private final AgentLimiter limiter;
  private int failures;

  /** The number of consecutive checks that ran early because of a wake-up signal. */
  private int hints;

  private @Nullable GitAgent agent;
  private @Nullable SyncStatus lastReported;
  private @Nullable String trouble;

  /** An additional task that runs after each check, such as posting comments on a forge. */
  @FunctionalInterface
  public interface AfterCheck {

    void execute() throws GitException, InterruptedException;
  }

  /**
   * @param agents creates the agent when the cluster can be reached
   * @param repository the followed repository
   * @param statusListener receives each changed status
   * @param afterCheck a task whose failure doesn't delay commits
   * @param limiter shared by all agents
   */
  AgentLoop(
      Supplier<GitAgent> agents,
      RepositorySettings repository,
      TimeSource time,
      Consumer<SyncStatus> statusListener,
      AfterCheck afterCheck,
      AgentLimiter limiter) {
    this.limiter = limiter;
    this.agents = agents;
    this.repository = repository;
    this.time = time;
    this.statusListener = statusListener;
    this.afterCheck = afterCheck;
  }

  /** Runs until the agent is asked to stop. */
  public void run(ShutdownSignal shutdown) throws InterruptedException {
    try (var turn = new AgentLock(repository.state().resolve("agent"))) {
      run(shutdown, turn);
    }
  }

  private void run(ShutdownSignal shutdown, AgentLock turn) throws InterruptedException {
    Duration interval = repository.interval();
    var hint = new WakeUpSignal(repository);
    while (!shutdown.asked()) {
      if (!shutdown.isResponsible()) {
        shutdown.pause(REST);
        continue;
      }
      FileTime before = hint.given();
      SyncStatus known = lastReported;
      boolean away = mine(turn) && isAway(check(shutdown, false));
      // A signal that led to news was no nuisance.
      hints = away || Objects.equals(known, lastReported) ? hints : 0;
      failures = away ? Math.min(failures + 1, MOST_DOUBLINGS) : 0;
      Duration pause = interval.multipliedBy(1L << failures);
      // Staggers the checks, so that many PIVM instances don't send their requests at the same
      // time.
      long spread = ThreadLocalRandom.current().nextLong(interval.toMillis() / 10 + 1);
      Duration duration = (pause.compareTo(LONGEST) > 0 ? LONGEST : pause).plusMillis(spread);
      pause(shutdown, duration, () -> !hint.given().equals(before));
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
  private void pause(ShutdownSignal shutdown, Duration duration, BooleanSupplier hinted)
      throws InterruptedException {
    long begun = System.nanoTime();
    long left = duration.toNanos();
    while (!shutdown.asked() && !hinted.getAsBoolean()) {
      if (left <= 0) {
        hints = 0;
        return;
      }
      shutdown.pause(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())));
      left = duration.toNanos() - (System.nanoTime() - begun);
    }
    boolean wasQuiet = System.nanoTime() - begun > QUIET_PERIOD.toNanos();
    hints = wasQuiet ? 0 : hints;
    if (hints > 0) {
      shutdown.pause(REST.multipliedBy(1L << hints));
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
  public SyncStatus check(ShutdownSignal shutdown) throws InterruptedException {
    return check(shutdown, true);
  }

  private SyncStatus check(ShutdownSignal shutdown, boolean asked) throws InterruptedException {
    SyncStatus now;
    boolean entered = limiter.enter();
    try {
      if (!shutdown.beginCheck()) {
        return SyncStatus.of(SyncStatus.State.WAITS, "The agent was stopped.", time.now());
      }
      GitAgent known = agent;
      if (known == null) {
        known = agents.get();
        agent = known;
      }
      now = known.check(shutdown, asked);
    } catch (ProxmoxException refused) {
      now = failed(SyncStatus.State.UNREACHABLE, refused);
    } catch (RuntimeException refused) {
      // An error in one commit must not prevent later commits from being checked.
      now = failed(SyncStatus.State.FAILED, refused);
    } finally {
      if (entered) {
        limiter.leave();
      }
    }
    SyncStatus same = shutdown.isResponsible() ? once(now) : now;
    shutdown.endCheck();
    if (!shutdown.asked()) {
      runAfterCheck();
    }
    return same;
  }

  private void runAfterCheck() throws InterruptedException {
    String failed = null;
    try {
      afterCheck.execute();
    } catch (GitException | RuntimeException refused) {
      failed = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
    }
    if (failed != null && !failed.equals(trouble)) {
      report(
          SyncStatus.of(
              SyncStatus.State.WAITS,
              "Open pull requests can't be planned: " + failed,
              time.now()));
    }
    trouble = failed;
  }

  /** Reports a status unless it is the same as the previously reported status. */
  private SyncStatus once(SyncStatus now) {
    SyncStatus before = lastReported;
    SyncStatus same = before == null ? now : now.after(before);
    if (!same.equals(before)) {
      lastReported = report(same) ? same : null;
    }
    return same;
  }

  /**
   * If the status can't be reported, for example because the disk is full, the agent tries again
   * after the next check.
   */
  private boolean report(SyncStatus status) {
    try {
      statusListener.accept(status);
      return true;
    } catch (RuntimeException failure) {
      return false;
    }
  }

  private SyncStatus failed(SyncStatus.State state, RuntimeException refused) {
    Throwable cause = refused.getCause();
    String why =
        refused instanceof UncheckedIOException
                && cause != null
                && !(refused instanceof StoreUnavailable)
            ? refused.getMessage() + ": " + cause.getMessage()
            : String.valueOf(refused.getMessage());
    return SyncStatus.of(state, why.lines().findFirst().orElse("") + " Trying again.", time.now());
  }
}
