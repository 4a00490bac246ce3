package pivm.cli.plan;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.terminal.CleanStream;
import pivm.cli.terminal.CommandEnvironment;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.WrappedText;
import pivm.engine.run.display.RunProgress;
import pivm.engine.run.display.RunProgress.Running;
import pivm.engine.run.display.RunProgress.Status;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.TimeSource;

/**
 * Shows progress on a terminal as a block of at most six lines, which is redrawn in place and
 * finally replaced by the result. A question for the person follows it, whole and in bold.
 */
final class LiveBlock implements RunProgressView {
  private static final Duration REDRAW = Duration.ofMillis(250);
  private static final int MOST = 4;
  private static final int WIDEST = 100;

  private final CommandEnvironment shell;
  private final ScreenStyle style;
  private final RunProgress run;
  private final Thread ticker;
  private int drawn;
  private boolean stopping;
  private volatile boolean open = true;

  LiveBlock(CommandEnvironment shell, RunProgress run) {
    this.shell = shell;
    this.style = new ScreenStyle(shell.terminal().colour(), shell.terminal().unicode());
    this.run = run;
    this.ticker = Thread.ofVirtual().start(this::tick);
  }

  private void tick() {
    try {
      while (open) {
        Thread.sleep(REDRAW);
        synchronized (this) {
          redraw();
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void on(RunEvent event) {
    run.on(event);
    if (event instanceof RunEvent.RunEnded) {
      open = false;
      redraw();
    }
  }

  @Override
  public synchronized void stopping() {
    stopping = true;
    redraw();
  }

  private void redraw() {
    Status status = run.at(TimeSource.system().now());
    List<String> lines = open ? lines(status) : List.of();
    var text = new StringBuilder();
    if (drawn > 0 && drawn == lines.size() && status.running().stream().anyMatch(LiveBlock::asks)) {
      // What the person is typing stays, and the cursor returns to its end.
      text.append("\u001b7\r\u001b[").append(drawn).append('A');
      lines.forEach(line -> text.append("\u001b[K").append(line).append('\n'));
      text.append("\u001b8");
    } else {
      if (drawn > 0) {
        text.append("\u001b[").append(drawn).append("A\u001b[J");
      }
      lines.forEach(line -> text.append(line).append('\n'));
    }
    drawn = lines.size();
    if (!text.isEmpty() && shell.err() instanceof CleanStream screen) {
      screen.draw(text.toString());
    }
  }

  private List<String> lines(Status status) {
    int width = Math.min(shell.terminal().width() - 1, WIDEST);
    List<String> lines = new ArrayList<>();
    if (!status.answer().isEmpty()) {
      String passed = SpelledTime.passed(status.passed());
      int gap = Math.max(2, width - status.answer().length() - passed.length());
      lines.add("");
      lines.add(style.strong(status.answer()) + " ".repeat(gap) + passed);
    }
    List<Running> working = status.running().stream().filter(one -> !asks(one)).toList();
    List<Running> shown = working.size() > MOST ? working.subList(0, MOST - 1) : working;
    lines.addAll(rows(shown, width));
    if (working.size() > MOST) {
      lines.add("  and " + (working.size() - shown.size()) + " more");
    }
    if (!status.answer().isEmpty()) {
      lines.add(style.faint(lastLine(status.running().size())));
    }
    status.running().stream()
        .filter(LiveBlock::asks)
        .forEach(one -> lines.addAll(question(one, width)));
    return lines;
  }

  private static boolean asks(Running one) {
    return one.doing().contains(NetworkConfirmation.TO_KEEP);
  }

  private List<String> question(Running one, int width) {
    String text =
        "\nThe new network of "
            + one.name()
            + " is active, but will revert;\n"
            + one.doing().substring(one.doing().indexOf(NetworkConfirmation.TO_KEEP));
    // A line that the terminal wraps would upset the count of lines.
    return WrappedText.fit(text, width)
        .lines()
        .flatMap(line -> Stream.of(line.split("(?<=\\G.{" + width + "})", -1)))
        .map(style::strong)
        .toList();
  }

  private String lastLine(int running) {
    String these = running == 1 ? "this one" : "these " + running;
    if (stopping) {
      return (running == 0 ? "Stopping." : "Stopping after " + these + ".")
          + " Ctrl-C again: don't wait";
    }
    return running == 0
        ? "Ctrl-C: nothing new starts"
        : "Ctrl-C: " + these + (running == 1 ? " finishes" : " finish") + ", nothing new starts";
  }

  private List<String> rows(List<Running> running, int width) {
    int names = running.stream().mapToInt(one -> one.name().length()).max().orElse(0);
    int doings = running.stream().mapToInt(one -> one.doing().length()).max().orElse(0);
    boolean percents = running.stream().anyMatch(one -> one.percent() != null);
    return running.stream()
        .map(one -> {
          String percent = one.percent() == null ? "" : one.percent() + " %";
          String rest =
              one.amount().isEmpty()
                  ? SpelledTime.passed(Duration.between(one.since(), TimeSource.system().now()))
                  : one.amount();
          String line =
              "  "
                  + padded(one.name(), names)
                  + "  "
                  + padded(one.doing(), doings)
                  + (percents ? "  " + " ".repeat(5 - percent.length()) + percent : "")
                  + "  "
                  + rest;
          return line.length() > width ? line.substring(0, width - 1) + "…" : line;
        })
        .toList();
  }

  private static String padded(String text, int width) {
    return text + " ".repeat(width - text.length());
  }

  @Override
  public void close() {
    open = false;
    ticker.interrupt();
    synchronized (this) {
      redraw();
    }
  }
}
