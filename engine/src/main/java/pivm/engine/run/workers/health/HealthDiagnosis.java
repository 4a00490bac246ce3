package pivm.engine.run.workers.health;

import pivm.engine.model.manifest.GuestHealth;

/**
 * The result of a health check.
 *
 * @param reason why the check failed or couldn't run; empty if it passed
 */
public record HealthDiagnosis(State state, String reason) {
  static final HealthDiagnosis GOOD = new HealthDiagnosis(State.WORKS, "");

  /** The state of a guest. */
  public enum State {
    WORKS,
    FAILS,
    /**
     * The check couldn't run because a node or service is unreachable. The guest may be healthy.
     */
    UNKNOWN
  }

  /** Says how a check has failed, without the reason itself, which may quote the guest. */
  public String failure(GuestHealth health) {
    if (reason.contains("exits with") || reason.contains("the command")) {
      return "its command doesn't succeed";
    }
    if (health.agent() && reason.contains("agent")) {
      return "its guest agent doesn't answer";
    }
    if (health.http() != null && reason.matches(".* answers with \\d{3}")) {
      return "its web page" + reason.substring(reason.lastIndexOf(" answers with"));
    }
    if (health.ports().isEmpty()) {
      return "it doesn't answer";
    }
    int port = reason.startsWith("port ") ? health.ports().getFirst() : health.ports().getLast();
    return "port " + port + (reason.contains("refused") ? " is closed" : " doesn't answer");
  }

  public boolean fails() {
    return state == State.FAILS;
  }

  public boolean works() {
    return state == State.WORKS;
  }
}
