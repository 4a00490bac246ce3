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
  record From(String client, String server) {}

  /**
   * Calls a tool.
   *
   * @param progress receives the progress of a run
   */
  ToolAnswer call(From from, String tool, Json.Obj arguments, Progress progress)
      throws InterruptedException;

  /** Variant without progress reports or a web page. */
  default ToolAnswer call(String client, String tool, Json.Obj arguments)
      throws InterruptedException {
    return call(new From(client, ""), tool, arguments, Progress.unheard());
  }

  /** Receives the number of finished steps. */
  @FunctionalInterface
  interface Progress {
    void done(int steps);

    /** Returns true if anyone is listening for progress reports. */
    default boolean isHeard() {
      return true;
    }

    static Progress unheard() {
      return Nobody.LISTENS;
    }

    /** Ignores progress. */
    enum Nobody implements Progress {
      LISTENS;

      @Override
      public void done(int steps) {
        // Ignored.
      }

      @Override
      public boolean isHeard() {
        return false;
      }
    }
  }
}
