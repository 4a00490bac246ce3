package pivm.engine.text;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value with its position in the text: from {@code start}, inclusive, to {@code end},
 * exclusive. Comments, commas and white space lie in the gaps between the values.
 */
public sealed interface JsonTree {

  int start();

  int end();

  record Obj(int start, int end, List<Member> members) implements JsonTree {
    public Obj {
      members = List.copyOf(members);
    }

    /** Returns the first member with this name; null if there is none. */
    public @Nullable Member find(String name) {
      for (Member member : members) {
        if (member.name().equals(name)) {
          return member;
        }
      }
      return null;
    }
  }

  /**
   * A name and its value.
   *
   * @param start position of the name's opening quote
   * @param nameEnd position after the name's closing quote
   */
  record Member(int start, int nameEnd, String name, JsonTree value) {
    public int end() {
      return value.end();
    }

    /** Returns a copy with the value replaced. */
    public Member with(JsonTree other) {
      return new Member(start, nameEnd, name, other);
    }

    /** Returns true if the member is a comment: its name starts with two slashes. */
    public boolean comment() {
      return name.startsWith("//");
    }
  }

  record Arr(int start, int end, List<JsonTree> elements) implements JsonTree {
    public Arr {
      elements = List.copyOf(elements);
    }
  }

  record Text(int start, int end, String value) implements JsonTree {
    @Override
    public String scalar() {
      return value;
    }
  }

  /**
   * A number.
   *
   * @param literal the original text
   */
  record Num(int start, int end, String literal) implements JsonTree {
    @Override
    public String scalar() {
      return literal;
    }
  }

  record Flag(int start, int end, boolean value) implements JsonTree {}

  record Null(int start, int end) implements JsonTree {}

  /** Returns the text of a string or number; null for other values. */
  default @Nullable String scalar() {
    return null;
  }

  /** Returns the value as an integer, even if it is written as a string; null if it isn't one. */
  default @Nullable Long wholeNumber() {
    return WholeNumber.of(this);
  }

  /** Returns the value's type, for messages. */
  default String describe() {
    return switch (this) {
      case Obj _ -> "an object";
      case Arr _ -> "a list";
      case Text text -> "'" + text.value() + "'";
      case Num num -> num.literal();
      case Flag flag -> Boolean.toString(flag.value());
      case Null _ -> "null";
    };
  }
}
