package pivm.server.service;

import java.util.SortedSet;

/** Takes nodes out of service, and brings them back. */
public interface MaintenanceService {
  /**
   * @param returns true for bringing the node back
   */
  MaintenanceView forecast(LoggedInUser visitor, String node, boolean returns);

  /**
   * Approves the request and starts its run, or schedules the run for the maintenance window.
   *
   * @param moving the guests that were shown as moving; if any other guest would have to move,
   *     nothing is done
   */
  RequestResult begin(LoggedInUser visitor, PageRequest request, SortedSet<Integer> moving);

  /** Cancels the maintenance that is scheduled for a node. */
  RequestResult cancel(LoggedInUser visitor, String node);
}
