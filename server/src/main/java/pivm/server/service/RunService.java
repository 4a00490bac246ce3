package pivm.server.service;

/** Shows a cluster's runs and lets users stop them. */
public interface RunService {

  /**
   * Returns a run.
   *
   * @param id empty for the current or last run
   */
  RunView run(LoggedInUser visitor, String id);

  /**
   * Stops the current run after the steps in progress have finished, and cancels what waits for it.
   */
  RequestResult stop(LoggedInUser visitor);

  /** Cancels an action that waits for its turn. */
  RequestResult cancel(LoggedInUser visitor, String id);
}
