package pivm.engine.report;

import java.util.List;

/** The state of a guest compared with its manifest. Each guest is in exactly one state. */
public enum GuestState {
  SYNC("in sync"),
  /** The guest will change at its next restart, which somebody has to start. */
  PENDING("waits for restart"),
  /** The git agent will change the guest in the next maintenance window, or is changing it. */
  SCHEDULED("scheduled"),
  APPROVAL("needs approval"),
  DECLINED("declined"),
  BLOCKED("blocked"),
  HELD("held"),
  DIFFERS("differs from git"),
  /** The guest could not be compared, for example because its node is offline. */
  UNKNOWN("not checked"),
  FOREIGN("not in git");

  public static final List<GuestState> URGENT_FIRST =
      List.of(
          APPROVAL, BLOCKED, DIFFERS, DECLINED, UNKNOWN, PENDING, SCHEDULED, HELD, SYNC, FOREIGN);

  private final String text;

  GuestState(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }

  /** The text after a number of guests: 1 {@code differs from git}, 2 {@code differ from git}. */
  public String text(int guests) {
    boolean plural = guests != 1;
    return switch (this) {
      case PENDING -> plural ? "wait for restart" : text;
      case APPROVAL -> plural ? "need approval" : text;
      case DIFFERS -> plural ? "differ from git" : text;
      case SYNC, SCHEDULED, DECLINED, BLOCKED, HELD, UNKNOWN, FOREIGN -> text;
    };
  }
}
