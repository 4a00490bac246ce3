package pivm.server.manager;

import pivm.engine.workspace.Workspace;
import pivm.server.service.AssistantService;

/**
 * Answers AI assistants in the process of the web page. It is loaded as a service, so that only the
 * server starts it.
 */
public interface AssistantProvider {

  /**
   * Begins to answer.
   *
   * @param version the PIVM version to record
   */
  Open open(Workspace site, String version);

  /** Runs until the server stops. */
  interface Open extends AssistantService, AutoCloseable {
    @Override
    void close();
  }
}
