package pivm.engine.rebuild;

import java.io.IOException;
import java.util.List;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.request.Request;

/** Shows a rebuild to the person who has confirmed it. */
public interface RebuildClient {
  void stage(String title);

  /**
   * Returns the client that follows one request's run, and provides the person's login. It isn't
   * asked to decide.
   */
  ApplyClient following(Manager manager, Request request);

  /** Sets up PIVM's own timers and agent; returns what the person has to know or do about them. */
  List<String> startServices(RebuildRecord record) throws IOException, InterruptedException;
}
