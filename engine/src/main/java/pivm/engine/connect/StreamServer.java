package pivm.engine.connect;

import java.io.InputStream;
import java.io.OutputStream;
import pivm.engine.manifests.Workspace;

/**
 * An interface that other programs use over standard input and output. It is loaded as a service,
 * so that its libraries are only needed by the command that starts it.
 */
public interface StreamServer {

  /**
   * Answers requests until the input ends.
   *
   * @param version PIVM's version, which is recorded in the journal
   * @param structured true if the client also wants structured answers
   */
  void serve(
      Workspace workspace, String version, boolean structured, InputStream in, OutputStream out)
      throws InterruptedException;
}
