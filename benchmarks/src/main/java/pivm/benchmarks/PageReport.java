package pivm.benchmarks;

import static pivm.benchmarks.Rows.MIB;
import static pivm.benchmarks.Rows.milliseconds;
import static pivm.benchmarks.Rows.row;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Locale;

/** Measures the web page and the git agent. */
record PageReport(Processes processes, Path launcher, Path work, int rounds) {
  /** Measures the load times of the web pages for a large cluster. */
  void large() throws IOException, InterruptedException {
    try (var large = new ServedPage(processes, launcher, work, 10_000, false)) {
      row(
          "web page with 10,000 guests: 95th percentile of lists, and of searches",
          String.format(
              Locale.ROOT,
              "%.0f ms, %.0f ms",
              large.slowest("/guests", "/guests?page=40", "/guests?state=foreign"),
              large.slowest("/guests?q=ct1", "/guests?q=node:pve-3", "/guests?q=vm+42")),
          "100 ms",
          "30 ms");
      row("its map right after a change", large.afterChange("/").text(), "1 s", "");
      row("its list right after a change", large.afterChange("/guests").text(), "1 s", "");
      row("a search right after a change", large.afterChange("/guests?q=ct1").text(), "1 s", "");
      row(
          "its page of outages right after a change",
          large.afterChange("/outages").text(),
          "1 s",
          "");
      large.open();
      row(
          "200 open web pages while nothing changes",
          ServedPage.share(large.cost(60).cores()),
          "10 %",
          "");
    }
  }

  /**
   * Measures the web page and the agent while they are idle, and then measures their reaction to a
   * webhook.
   */
  void idle() throws IOException, InterruptedException {
    try (var usual = new ServedPage(processes, launcher, work, 1000, true)) {
      usual.cost(120);
      ServedPage.Cost idle = usual.cost(240);
      row(
          "idle web page and agent for 1,000 guests: memory of both processes",
          idle.bytes() / MIB + " MiB",
          "260 MiB",
          "180 MiB");
      row("their CPU time", ServedPage.share(idle.cores()), "2 %", "0.5 %");
      row(
          "their calls to the Proxmox API between two full checks of the cluster",
          String.format(Locale.ROOT, "%.1f a minute", idle.calls()),
          "10 a minute",
          "");
      reaction(usual);
    }
  }

  private void reaction(ServedPage page) throws IOException, InterruptedException {
    Path copy = Files.createDirectories(work.resolve("copy"));
    ServedPage.git(copy, "clone", "-q", page.folder().toString(), ".");
    var plans = new WarmPlans(page.folder(), page.environment());
    var all = new ArrayList<Webhooks>();
    for (int i = 0; i < rounds; i++) {
      // The agent increases its delay if webhooks arrive in quick succession.
      Thread.sleep(i == 0 ? 0 : 70_000);
      all.add(Webhooks.measure(processes, page, plans, copy, i));
    }
    all.sort(Comparator.comparingDouble(Webhooks::ratio));
    Webhooks usual = all.get(all.size() / 2);
    row(
        "from a webhook to the first change to a guest, relative to `git fetch`, a plan and 1 s",
        String.format(
            Locale.ROOT,
            "%.2f × (%s vs. %s, %s and 1 s)",
            usual.ratio(),
            milliseconds(usual.seconds()),
            milliseconds(usual.fetch()),
            milliseconds(usual.plan())),
        "1 ×",
        "");
  }
}
