package pivm.simulator.command;

import java.util.Map;
import java.util.function.Function;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Cluster;

/**
 * Sends API calls as root on a node, and prints each task's output while waiting for the task to
 * end.
 */
public abstract class Caller {
  private static final String UPID = "UPID:";

  private final String node;

  public Caller(String node) {
    this.node = node;
  }

  /** The node on which the commands run. */
  String node() {
    return node;
  }

  /** Sends a request to the cluster. */
  protected abstract SimResponse handle(SimRequest request);

  /** Reads or changes the cluster's state while holding the lock. */
  protected abstract <T> T with(Function<Cluster, T> action);

  /** Returns a caller on another node. */
  protected abstract Caller on(String other);

  /** Waits until the cluster's state may have changed. */
  protected abstract void pause();

  SimResponse ask(String method, String path, Map<String, ?> parameters) {
    return handle(SimRequest.of(method, path).with(parameters).root().to(node));
  }

  static boolean isTask(SimResponse answer) {
    return answer.isOk() && answer.data() instanceof String text && text.startsWith(UPID);
  }

  /**
   * Waits for a task and prints its log.
   *
   * @return the exit status
   */
  String follow(String upid, Terminal terminal) {
    String path = "/nodes/" + upid.split(":")[1] + "/tasks/" + upid;
    int shown = 0;
    while (true) {
      var status = ask("GET", path + "/status", Map.of());
      if (!status.isOk()) {
        return status.reason();
      }
      shown = lines(path, shown, terminal);
      if (status.data() instanceof Doc doc && "stopped".equals(doc.text("status"))) {
        var exit = doc.text("exitstatus");
        return exit == null ? "unexpected status" : exit;
      }
      pause();
    }
  }

  private int lines(String path, int from, Terminal terminal) {
    var log = ask("GET", path + "/log", Map.of("start", from, "limit", 0));
    int shown = from;
    if (log.data() instanceof Iterable<?> lines) {
      for (var line : lines) {
        String text = line instanceof Doc doc ? String.valueOf(doc.get("t")) : "";
        if (!text.startsWith("TASK ")) {
          terminal.out(text + "\n");
        }
        shown++;
      }
    }
    return shown;
  }
}
