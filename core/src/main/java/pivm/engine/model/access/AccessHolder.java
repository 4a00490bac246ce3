package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.text.Worded;

/** A user, token or group. In an answer, a group stands for a user who is only in that group. */
public record AccessHolder(Type type, String id) {
  private static final int MOST_NAMES = 8;

  /** The kinds of holders. */
  public enum Type implements Worded {
    USER,
    TOKEN,
    GROUP
  }

  /**
   * @param id {@code USER@REALM} or {@code USER@REALM!TOKEN}
   */
  public static AccessHolder account(String id) {
    return new AccessHolder(id.lastIndexOf('!') > id.lastIndexOf('@') ? Type.TOKEN : Type.USER, id);
  }

  public static AccessHolder group(String name) {
    return new AccessHolder(Type.GROUP, name);
  }

  /** Reads the result of {@link #word}. */
  public static AccessHolder parse(String word) {
    String id = word.replaceFirst("(?i)^(group:|user:|token:|@)", "");
    return word.matches("(?is)(group:|@).*") ? group(id) : account(id);
  }

  public boolean isGroup() {
    return type == Type.GROUP;
  }

  public boolean isRoot() {
    return id.equals(AccessState.ROOT);
  }

  /** Returns the user, or a token's user; empty for a group. */
  public String user() {
    return switch (type) {
      case USER -> id;
      case TOKEN -> id.substring(0, id.lastIndexOf('!'));
      case GROUP -> "";
    };
  }

  public String realm() {
    return user().substring(user().lastIndexOf('@') + 1);
  }

  /** Returns the holder as users type it: {@code anna@pve}, {@code group:ops}. */
  public String word() {
    return isGroup() ? "group:" + id : id;
  }

  /** Returns the holder's name in answers. */
  public String text() {
    return isGroup() ? "future members of " + id : id;
  }

  /** Names the first few accounts, and all groups. */
  public static String text(List<AccessHolder> holders) {
    List<String> accounts =
        holders.stream().filter(one -> !one.isGroup()).map(AccessHolder::id).toList();
    List<String> parts =
        new ArrayList<>(accounts.subList(0, Math.min(MOST_NAMES, accounts.size())));
    if (accounts.size() > MOST_NAMES) {
      parts.add((accounts.size() - MOST_NAMES) + " more");
    }
    holders.stream().filter(AccessHolder::isGroup).forEach(group -> parts.add(group.text()));
    return String.join(", ", parts);
  }
}
