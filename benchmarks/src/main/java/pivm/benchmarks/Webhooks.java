package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Measures the time from the arrival of a webhook until the new commit is applied. Also measures
 * the lower bound, which is the time to fetch the commit and compute one plan.
 *
 * @param seconds the time from the webhook until the first change to a guest
 * @param fetch duration of git fetch
 * @param plan duration of a plan in a running process
 */
record Webhooks(double seconds, double fetch, double plan) {

  /** Commits a change to one guest, and then sends the webhook. */
  static Webhooks measure(
      Processes processes, ServedPage page, WarmPlans plans, Path copy, int round)
      throws IOException, InterruptedException {
    String vmid = Integer.toString(100 + round);
    processes.run(
        page.folder(), page.environment(), "guest", "set", vmid, "options.tags=round-" + round);
    ServedPage.git(page.folder(), "commit", "-q", "-a", "-m", "Tag guest " + vmid);
    double plan = plans.plan();
    long began = System.nanoTime();
    ServedPage.git(copy, "fetch", "-q");
    double fetch = (System.nanoTime() - began) / 1e9;
    return new Webhooks(page.reacted(), fetch, plan);
  }

  double ratio() {
    return seconds / (fetch + plan + 1);
  }
}
