package pivm.server.manager;

import pivm.engine.manifests.Workspace;
import pivm.server.service.AssistantService;

/**
 * Handles requests from AI assistants inside the process that serves the web page. It is loaded as
 * a service, so that it is only started in that process.
 */
public interface AssistantProvider {

  /**
   * Begins to answer.
   *
   * @param version the PIVM version to record
   */
  Session open(Workspace workspace, String version);

  /** Runs until the server stops. */
  interface Session extends AssistantService, AutoCloseable {
    @Override
    void close();
  }
}
