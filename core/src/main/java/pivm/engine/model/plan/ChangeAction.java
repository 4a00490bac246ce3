package pivm.engine.model.plan;

import java.util.stream.Stream;

/** The type of a change. */
public enum ChangeAction {
  CREATE("create", "+"),
  CHANGE("change", "~"),
  DESTROY("destroy", "-"),
  START("start", ">"),
  STOP("stop", "."),
  RESTART("restart", "!"),
  MIGRATE("migrate", "→"),
  TEMPLATE("template", "#"),
  /**
   * The change is pending in Proxmox and needs a restart, but the manifest doesn't allow restarts.
   * For now, PIVM can't make the change take effect.
   */
  PENDING("pending", "…"),
  /** The object exists but isn't declared, so it is only reported. */
  REPORT("report", "?"),
  /**
   * The guest is declared but no longer exists. Re-creating the guest from its entry wouldn't
   * restore its data, so a user has to decide what to do.
   */
  GONE("gone", "x");

  private final String word;
  private final String sign;

  ChangeAction(String word, String sign) {
    this.word = word;
    this.sign = sign;
  }

  /** Returns the word in JSON. */
  public String word() {
    return word;
  }

  /** Returns the action with the given name. An unknown name is treated as an ordinary change. */
  public static ChangeAction of(String word) {
    return Stream.of(values())
        .filter(action -> action.word.equals(word))
        .findFirst()
        .orElse(CHANGE);
  }

  /** Returns the symbol that precedes the change in a plan. */
  public String sign() {
    return sign;
  }
}
