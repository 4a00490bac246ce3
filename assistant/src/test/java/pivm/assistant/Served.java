package pivm.assistant;

import java.nio.file.Path;
import java.util.Map;
import pivm.assistant.mcp.StdioServer;
import pivm.engine.manifests.Workspace;

/** A process that a client starts, as {@code pivm mcp} is. */
final class Served {

  public static void main(String[] args) throws InterruptedException {
    Path folder = Path.of(args[0]);
    var site = new Workspace(folder, folder, folder, System.getenv(), Map.of(), _ -> {});
    new StdioServer().serve(site, "test", false, System.in, System.out);
  }

  private Served() {}
}
