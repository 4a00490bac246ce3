package pivm.engine.run.follow;

import java.time.Duration;

/**
 * The limits of a run's concurrency, retries and waits. The pause between attempts doubles from
 * {@code retryPause} up to 15 seconds.
 *
 * @param perNode concurrent steps on one node
 * @param total concurrent steps in the cluster
 * @param tries maximum number of attempts, if earlier ones had no effect
 * @param retryPause delay before the second attempt
 * @param lockPoll interval between checks of a guest that is locked or handled by HA
 * @param haWait time limit for HA to carry out a request
 * @param quiet how long Proxmox may still be processing a request whose answer was lost; during
 *     this time, the absence of an effect proves nothing
 * @param settleWait time limit for a required node to become reachable
 */
public record WaitLimits(
    int perNode,
    int total,
    int tries,
    Duration retryPause,
    Duration lockPoll,
    Duration haWait,
    Duration quiet,
    Duration settleWait) {

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

  public WaitLimits {
    if (perNode < 1 || total < 1 || tries < 1) {
      throw new IllegalArgumentException(
          "the limits must allow at least one concurrent step and one attempt");
    }
  }

  public static WaitLimits defaults() {
    return new WaitLimits(
        4,
        32,
        6,
        Duration.ofSeconds(1),
        Duration.ofSeconds(3),
        Duration.ofMinutes(10),
        Duration.ofSeconds(30),
        Duration.ofMinutes(2));
  }

  public WaitLimits withParallelism(int stepsPerNode, int stepsInTotal) {
    return new WaitLimits(
        stepsPerNode, stepsInTotal, tries, retryPause, lockPoll, haWait, quiet, settleWait);
  }

  /**
   * @param tries attempts so far
   */
  public Duration pauseAfter(int tries) {
    Duration pause = retryPause.multipliedBy(1L << Math.min(tries - 1, 10));
    return pause.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause;
  }

  /** Returns limits under which a call is sent once, and a lost answer is only looked for once. */
  public WaitLimits hurried(Duration forHa) {
    return new WaitLimits(
        perNode, total, 1, retryPause, lockPoll, forHa, Duration.ZERO, Duration.ZERO);
  }
}
