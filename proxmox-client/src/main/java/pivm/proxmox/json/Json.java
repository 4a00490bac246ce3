package pivm.proxmox.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A JSON value. Objects preserve the order of their members. */
public sealed interface Json {

  record Obj(SequencedMap<String, Json> members) implements Json {
    public Obj {
      members = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(members));
    }

    /** Returns a member's value; {@link Null#NULL} if it doesn't exist. */
    public Json get(String name) {
      return members.getOrDefault(name, Null.NULL);
    }

    public boolean has(String name) {
      return members.containsKey(name);
    }

    /** Returns a copy with a member added or replaced. */
    public Obj with(String name, Json value) {
      return toBuilder().put(name, value).build();
    }

    /** Returns a copy with only the given members. */
    public Obj only(Collection<String> names) {
      Builder selected = Json.object();
      names.stream().filter(this::has).forEach(name -> selected.put(name, get(name)));
      return selected.build();
    }

    /**
     * Returns a builder that starts with these members, so that members can be added or replaced.
     */
    public Builder toBuilder() {
      var builder = new Builder();
      builder.members.putAll(members);
      return builder;
    }

    /** Returns a copy without a member. */
    public Obj without(String name) {
      var changed = new LinkedHashMap<>(members);
      changed.remove(name);
      return new Obj(changed);
    }

    /**
     * Returns a member as text; numbers and booleans are spelled as in JSON. Returns null if the
     * member is missing or null.
     */
    public @Nullable String text(String name) {
      return get(name).asText();
    }

    /** Returns a member as text, or a default value if the member is absent. */
    public String text(String name, String otherwise) {
      String text = text(name);
      return text == null ? otherwise : text;
    }

    /** Returns a member as an integer, even if Proxmox sent it as a string; null if absent. */
    public @Nullable Long integer(String name) {
      String text = text(name);
      if (text == null || text.isEmpty()) {
        return null;
      }
      try {
        return Long.parseLong(text);
      } catch (NumberFormatException notInteger) {
        try {
          return (long) Double.parseDouble(text);
        } catch (NumberFormatException notANumber) {
          return null;
        }
      }
    }

    public long integer(String name, long otherwise) {
      Long value = integer(name);
      return value == null ? otherwise : value;
    }

    /** Returns a member as a number; null if it is absent or not a number. */
    public @Nullable Double decimal(String name) {
      String text = text(name);
      try {
        return text == null ? null : Double.valueOf(text);
      } catch (NumberFormatException notANumber) {
        return null;
      }
    }

    /** Returns true if the member is true in one of Proxmox's spellings (1, "1", true). */
    public boolean flag(String name) {
      String text = text(name);
      return "1".equals(text) || "true".equals(text);
    }

    /** Returns the elements of an array member; empty if it isn't an array. */
    public List<Json> list(String name) {
      return get(name).elements();
    }
  }

  record Arr(List<Json> values) implements Json {
    public Arr {
      values = List.copyOf(values);
    }
  }

  record Str(String value) implements Json {
    @Override
    public String asText() {
      return value;
    }
  }

  /**
   * A number.
   *
   * @param literal the original text, which preserves the precision
   */
  record Num(String literal) implements Json {
    @Override
    public String asText() {
      return literal;
    }
  }

  record Bool(boolean value) implements Json {
    @Override
    public String asText() {
      return Boolean.toString(value);
    }
  }

  /** The null value, also used for missing members. */
  enum Null implements Json {
    NULL
  }

  static Json of(@Nullable String text) {
    return text == null ? Null.NULL : new Str(text);
  }

  static Json of(long number) {
    return new Num(Long.toString(number));
  }

  static Json of(boolean value) {
    return new Bool(value);
  }

  static Arr array(List<? extends Json> values) {
    return new Arr(List.copyOf(values));
  }

  static <T> Arr array(Collection<T> values, Function<? super T, ? extends Json> form) {
    return array(values.stream().map(form).toList());
  }

  static Arr texts(Collection<String> texts) {
    return array(texts, Json::of);
  }

  static Builder object() {
    return new Builder();
  }

  /** Returns strings, numbers and booleans as text; null for other values. */
  default @Nullable String asText() {
    return null;
  }

  /** Returns the elements of an array; empty for other values. */
  default List<Json> elements() {
    return this instanceof Arr(List<Json> values) ? values : List.of();
  }

  /** Returns the elements that are objects, in order. */
  default List<Obj> objects() {
    List<Obj> objects = new ArrayList<>();
    for (Json element : elements()) {
      if (element instanceof Obj object) {
        objects.add(object);
      }
    }
    return Collections.unmodifiableList(objects);
  }

  /** Returns this value if it is an object, else an empty object. */
  default Obj asObject() {
    return this instanceof Obj object ? object : new Obj(new LinkedHashMap<>());
  }

  default boolean isNull() {
    return this instanceof Null;
  }

  /** Builds an object and preserves the order of its members. */
  final class Builder {
    private final SequencedMap<String, Json> members = new LinkedHashMap<>();

    public Builder put(String name, Json value) {
      members.put(name, value);
      return this;
    }

    public Builder put(String name, @Nullable String value) {
      return put(name, Json.of(value));
    }

    public Builder put(String name, long value) {
      return put(name, Json.of(value));
    }

    public Builder put(String name, boolean value) {
      return put(name, Json.of(value));
    }

    /**
     * Adds the member unless the value is null, because Proxmox omits members instead of sending
     * null.
     */
    public Builder putIfPresent(String name, @Nullable String value) {
      return value == null ? this : put(name, value);
    }

    public Obj build() {
      return new Obj(members);
    }
  }
}
