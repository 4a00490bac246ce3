package pivm.simulator.state;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The cluster's clock with its scheduled events. The clock is either advanced manually or driven by
 * the system clock, optionally at a higher speed. Callers must hold the cluster's lock to change
 * it.
 */
public final class SimulatedTime {
  private static final long MINUTE = 60_000;

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<Runnable> minutely = new ArrayList<>();
  private final double speed;
  private long startedMillis;
  private long startedNanos;
  private volatile long now;
  private long order;
  private long roundMillis = Long.MAX_VALUE;
  private long lastRound;
  private long lastMinute;
  private Runnable round = () -> {};

  private SimulatedTime(Instant start, double speed) {
    this.now = start.toEpochMilli();
    this.startedMillis = now;
    this.startedNanos = System.nanoTime();
    this.speed = speed;
  }

  /** Returns a clock that moves only when {@link #advance} is called. */
  public static SimulatedTime manual(Instant start) {
    return new SimulatedTime(start, 0);
  }

  /**
   * Returns a clock that follows the system clock.
   *
   * @param speed simulated seconds per second; greater than zero
   */
  public static SimulatedTime following(Instant start, double speed) {
    if (!(speed > 0)) {
      throw new IllegalArgumentException("speed is not above zero: " + speed);
    }
    return new SimulatedTime(start, speed);
  }

  /** Returns true if the clock follows the system clock. */
  public boolean follows() {
    return speed > 0;
  }

  /**
   * Converts a client's time limit, so that a fast clock doesn't leave the client less real time.
   */
  public Duration forClient(long seconds) {
    return Duration.ofSeconds((long) (seconds * Math.max(1, speed)));
  }

  /** How many of a client's seconds are left until this second of the simulated time. */
  public long clientSecondsUntil(long second) {
    return (long) (Math.max(0, second - seconds()) / Math.max(1, speed));
  }

  public Instant now() {
    return Instant.ofEpochMilli(millis());
  }

  /** Milliseconds since 1970. */
  public long millis() {
    return now;
  }

  public long seconds() {
    return now / 1000;
  }

  /** Schedules an action after a delay. */
  public void after(Duration delay, Runnable action) {
    events.add(new Event(now + Math.max(0, delay.toMillis()), order++, action));
  }

  /**
   * Runs an action whenever the clock reaches a multiple of the period. The action doesn't count as
   * a scheduled event; otherwise, waiting for the next event could go on forever. If several
   * periods pass without an event, the action runs only once, because each run would have the same
   * result.
   */
  void every(Duration period, Runnable action) {
    roundMillis = period.toMillis();
    lastRound = now / roundMillis;
    round = action;
  }

  /**
   * Runs an action at each full minute, as Proxmox's scheduler does. Like a round, the action
   * doesn't count as a scheduled event.
   */
  public void eachMinute(Runnable action) {
    lastMinute = minutely.isEmpty() ? now / MINUTE : lastMinute;
    minutely.add(action);
  }

  /** Advances the clock, as {@link #skipTo} does. */
  public void advance(Duration duration) {
    skipTo(now().plus(duration));
  }

  /**
   * Advances to a later time and runs all due events, each at its scheduled time. A clock that
   * follows the system clock goes on from there.
   */
  public void skipTo(Instant time) {
    startedMillis = Math.max(now, time.toEpochMilli());
    startedNanos = System.nanoTime();
    runUntil(startedMillis);
  }

  /**
   * Advances the clock to the system time. If the clock is manual, this method only runs the events
   * that are due.
   */
  public void catchUp() {
    long target = now;
    if (speed > 0) {
      target = startedMillis + (long) ((System.nanoTime() - startedNanos) / 1e6 * speed);
    }
    runUntil(Math.max(now, target));
  }

  /**
   * Advances to the next event and runs it.
   *
   * @return false if there are no events
   */
  public boolean step() {
    var next = events.peek();
    if (next == null) {
      return false;
    }
    runUntil(Math.max(now, next.at));
    return true;
  }

  private void runUntil(long target) {
    while (true) {
      var next = events.peek();
      long minute = minutely.isEmpty() ? Long.MAX_VALUE : (lastMinute + 1) * MINUTE;
      if (next != null && next.at <= Math.min(target, minute)) {
        goRound(next.at);
        events.poll();
        now = Math.max(now, next.at);
        next.action.run();
      } else if (minute <= target) {
        goRound(minute);
        lastMinute++;
        now = Math.max(now, minute);
        List.copyOf(minutely).forEach(Runnable::run);
      } else {
        break;
      }
    }
    goRound(target);
    now = target;
  }

  private void goRound(long until) {
    long latest = until / roundMillis;
    if (latest > lastRound) {
      lastRound = latest;
      now = Math.max(now, latest * roundMillis);
      round.run();
    }
  }
}
