package pivm.simulator.state;

import java.util.List;

/**
 * The effect of the nodes' timers that restore a firewall's file. The first node decides for all.
 */
public final class FirewallRollbackTimer {
  private final FirewallFiles files;
  private String state = "none";
  private String id = "";
  private String path = "";
  private String saved = "";
  private int starts;

  FirewallRollbackTimer(FirewallFiles files) {
    this.files = files;
  }

  public boolean isArmed() {
    return state.equals("armed");
  }

  /** Runs a subcommand of the script, and returns the state as NAME=VALUE lines. */
  public String run(SimulatedTime time, List<String> words) {
    switch (words.getFirst()) {
      case "arm" -> {
        if (isArmed() && !id.equals(words.get(2))) {
          throw ApiError.die("another firewall change waits here to be confirmed");
        }
        state = "armed";
        id = words.get(2);
        path = words.get(3);
        saved = files.read(path);
        start(time, words.get(1));
      }
      case "extend" -> {
        checkInTime(words.get(2));
        start(time, words.get(1));
      }
      case "confirm" -> {
        checkInTime(words.get(1));
        state = "confirmed";
      }
      case "now" -> revert();
      default -> {}
    }
    return "state=" + state + "\nid=" + id + "\n";
  }

  private void checkInTime(String change) {
    if (!id.equals(change) || state.equals("reverted")) {
      throw ApiError.die("the time is over: the firewall configuration was put back");
    }
  }

  private void start(SimulatedTime time, String seconds) {
    int start = ++starts;
    time.after(
        time.forClient(Long.parseLong(seconds)),
        () -> {
          if (start == starts) {
            revert();
          }
        });
  }

  private void revert() {
    if (isArmed()) {
      state = "reverted";
      files.write(path, saved);
    }
  }
}
