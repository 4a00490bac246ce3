package pivm.assistant;

import pivm.proxmox.json.Json;

/**
 * Handles tool calls from assistants. The calls run either in this process or in a server's manager
 * process.
 */
@FunctionalInterface
public interface ToolCalls {

  /**
   * The caller.
   *
   * @param client the assistant's own name, or its token
   * @param server the address of the page; empty if none is served
   */
  record CallOrigin(String client, String server) {}

  /**
   * Calls a tool.
   *
   * @param progress receives the progress of a run
   */
  ToolAnswer call(CallOrigin origin, String tool, Json.Obj arguments, Progress progress)
      throws InterruptedException;

  /** Variant without progress reports or a web page. */
  default ToolAnswer call(String client, String tool, Json.Obj arguments)
      throws InterruptedException {
    return call(new CallOrigin(client, ""), tool, arguments, Progress.none());
  }

  /** Receives the number of finished steps. */
  @FunctionalInterface
  interface Progress {
    void done(int steps);

    /** Returns true if anyone is listening for progress reports. */
    default boolean hasListener() {
      return true;
    }

    static Progress none() {
      return NoProgress.LISTENS;
    }

    /** Ignores progress. */
    enum NoProgress implements Progress {
      LISTENS;

      @Override
      public void done(int steps) {
        // Ignored.
      }

      @Override
      public boolean hasListener() {
        return false;
      }
    }
  }
}
