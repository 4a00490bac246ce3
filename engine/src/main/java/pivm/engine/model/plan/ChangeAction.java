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
   * The change is pending in Proxmox until a restart, which the manifest doesn't allow. Nothing can
   * be done yet.
   */
  PENDING("pending", "…"),
  /** The object exists but isn't declared, so it is only reported. */
  REPORT("report", "?"),
  /**
   * The guest is declared but no longer exists. Its entry can't restore its data, so a user has to
   * decide what to do.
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

  /** Returns the action with the given name. Unknown words mean a change. */
  public static ChangeAction of(String word) {
    return Stream.of(values())
        .filter(action -> action.word.equals(word))
        .findFirst()
        .orElse(CHANGE);
  }

  /** Returns the sign shown in front of the change. */
  public String sign() {
    return sign;
  }
}
