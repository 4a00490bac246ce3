package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * The operations of the web page on one cluster. Each call needs the user's own Proxmox ticket and
 * has that user's permissions.
 *
 * <p>Questions about the cluster all go through {@link #answer}. Other operations are grouped in
 * separate interfaces, each returned by a method without parameters. Calls to those interfaces are
 * forwarded to the manager, just like calls to this one.
 */
public interface ClusterService {

  /** The content of the login page. */
  LoginOptions loginOptions();

  /**
   * Returns the addresses that handle logins. Unlike the cluster's name, they don't depend on other
   * clusters.
   */
  String loginPlace();

  /**
   * Returns the start of the cluster's outage; null if none is known. Needs no login, and doesn't
   * wait.
   */
  @Nullable Instant awaySince();

  /**
   * Logs a user in to Proxmox.
   *
   * @param user {@code USER@REALM}
   * @param code the second-factor code; empty if not requested yet
   */
  LoginResult login(String user, String password, String code);

  /**
   * Starts a login with an OpenID provider.
   *
   * @param redirect the address to which the provider returns the browser
   * @return the address to open in the browser, or the reason for a failure
   */
  RequestResult signOn(String realm, String redirect);

  /**
   * Completes a login with an OpenID provider.
   *
   * @param state the state that the browser returned
   * @param code the code that the browser returned
   */
  LoginResult signedOn(String state, String code, String redirect);

  /**
   * Answers a question with what the user may see. Pages call this through an {@code Asker}.
   *
   * @param answer the name of the answer's record
   */
  Json answer(LoggedInUser visitor, String answer, Json about);

  /** Returns null unless several managers can share the cluster. */
  @Nullable ManagersView managers(LoggedInUser visitor);

  /**
   * False if this manager has so many clusters that it only reads this one when its pages are
   * opened.
   */
  boolean isAtHand();

  SessionService sessions();

  PlanService plans();

  RunService runs();

  /**
   * Stops all AI assistants in an emergency, or lets them continue. Any user may stop the
   * assistants, but resuming them requires additional permissions.
   *
   * @param stopped true to prevent any further assistant plans from starting
   */
  RequestResult stopAssistants(LoggedInUser visitor, boolean stopped);

  /** Returns a plan of an AI assistant. */
  AssistantPlan assistantPlan(LoggedInUser visitor, String id);

  /**
   * Approves or declines an AI assistant's plan. An approval only covers the plan as it was shown.
   * Only a person can approve or decline a plan.
   *
   * @param seen {@link AssistantPlan.Effect#seen}; empty to decline the plan
   * @param typed names of guests whose data is lost
   * @param backup true to back up these guests first
   */
  RequestResult answerAssistant(
      LoggedInUser visitor, String id, String seen, List<String> typed, boolean backup);

  GuestService guests();

  MaintenanceService maintenance();

  ProposalService proposals();

  /**
   * Keeps or reverts a network configuration that is active but not yet confirmed.
   *
   * @param keep true to keep it, false to revert it now
   */
  RequestResult settleNetwork(LoggedInUser visitor, String node, boolean keep);

  /**
   * Returns true if pages can be shown, which means that Proxmox is responding. No login is
   * required.
   */
  boolean ready();

  /**
   * Returns the metrics for Prometheus. They contain only numbers.
   *
   * @param token a Proxmox token, as {@code USER@REALM!NAME=SECRET}
   */
  String metrics(String token);

  /**
   * Signals that the repository may have changed, so that the agent checks it soon. Needs no login.
   */
  void pushed();

  /**
   * Waits up to half a minute for the next change.
   *
   * @param seen the result of an earlier call
   * @param watched true if a page is open; the cluster's state is then reread from time to time
   */
  long changed(long seen, boolean watched);
}
