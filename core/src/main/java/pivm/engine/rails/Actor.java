package pivm.engine.rails;

import java.util.List;
import java.util.stream.Stream;

/** The user or program that performs an action. */
public sealed interface Actor {

  record Human(String user) implements Actor {}

  record Timer(String unit) implements Actor {}

  /**
   * A commit of the repository that a cluster follows. Merging the commit counts as approval of any
   * permissions that its manifests grant.
   *
   * @param id abbreviated
   * @param requested the actors who requested its changes: {@code human:mara@pam}
   */
  record Commit(String id, List<String> requested) implements Actor {
    public Commit {
      requested = List.copyOf(requested);
    }

    /** A commit without known requesters. */
    public Commit(String id) {
      this(id, List.of());
    }
  }

  /**
   * An AI assistant, which can't approve anything.
   *
   * @param client the client's name, such as {@code gemini-cli}
   */
  record Assistant(String client) implements Actor {}

  /**
   * Parses the result of {@link #label}. A label without a type prefix is treated as a user's name.
   */
  static Actor parse(String label) {
    int colon = label.indexOf(':');
    String detail = label.substring(colon + 1);
    return switch (colon < 0 ? "" : label.substring(0, colon)) {
      case "human" -> new Human(detail);
      case "timer" -> new Timer(detail);
      case "assistant" -> new Assistant(detail);
      case "commit" -> {
        int end = detail.indexOf(" for ");
        yield end < 0
            ? new Commit(detail)
            : new Commit(detail.substring(0, end), List.of(detail.substring(end + 5).split(", ")));
      }
      default -> new Human(label);
    };
  }

  /**
   * Returns the name that is shown to users: {@code mara@pam}, {@code timer pivm-guests}, {@code
   * mara@pam, commit 9c41e7a}.
   */
  default String displayName() {
    return String.join(", ", people());
  }

  /** Returns the display names of all users and programs that took part. */
  default List<String> people() {
    return switch (this) {
      case Human(String user) -> List.of(user);
      case Timer(String unit) -> List.of(unit.equals("timer") ? unit : "timer " + unit);
      case Assistant(String client) -> List.of("assistant " + client);
      case Commit(String id, var requested) ->
          Stream.concat(
                  requested.stream().flatMap(by -> parse(by).people().stream()),
                  Stream.of("commit " + id))
              .toList();
    };
  }

  /** Replaces the {@linkplain #label labels} of people in stored text with their user names. */
  static String withUserNames(String text) {
    return text.replace(new Human("").label(), "");
  }

  /** Returns the name that is used in records and JSON: {@code human:root}. */
  default String label() {
    return switch (this) {
      case Human(String user) -> "human:" + user;
      case Timer(String unit) -> "timer:" + unit;
      case Commit(String id, var requested) ->
          "commit:" + id + (requested.isEmpty() ? "" : " for " + String.join(", ", requested));
      case Assistant(String client) -> "assistant:" + client;
    };
  }
}
