package pivm.engine.manager.rebuild;

import java.io.IOException;
import java.util.List;
import pivm.engine.manager.ApplyClient;
import pivm.engine.manager.ClusterManager;
import pivm.engine.request.Request;

/** Shows a rebuild to the person who has confirmed it. */
public interface RebuildClient {
  void stage(String title);

  /**
   * Returns the client that follows one request's run, and provides the person's login. It isn't
   * asked to decide.
   */
  ApplyClient following(ClusterManager manager, Request request);

  /** Sets up PIVM's own timers and agent; returns what the person has to know or do about them. */
  List<String> startServices(RebuildRecord record) throws IOException, InterruptedException;
}
