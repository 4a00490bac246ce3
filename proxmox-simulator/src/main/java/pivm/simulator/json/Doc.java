package pivm.simulator.json;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A mutable JSON object; preserves the order of its members. */
public final class Doc {
  private final Map<String, @Nullable Object> members = new LinkedHashMap<>();

  public static Doc of(String name, @Nullable Object value) {
    return new Doc().put(name, value);
  }

  /**
   * Sets a member.
   *
   * @param value null, text, a number, a boolean, a {@link Doc} or an {@link Iterable} of these
   */
  public Doc put(String name, @Nullable Object value) {
    members.put(name, value);
    return this;
  }

  /**
   * Sets a member unless the value is null, because Proxmox omits optional members that have no
   * value.
   */
  public Doc putIfPresent(String name, @Nullable Object value) {
    return value == null ? this : put(name, value);
  }

  /** Copies all members of another object. */
  public Doc putAll(Doc other) {
    members.putAll(other.members);
    return this;
  }

  public @Nullable Object get(String name) {
    return members.get(name);
  }

  /** Returns a member as text; null if it is missing or null. */
  public @Nullable String text(String name) {
    var value = members.get(name);
    return value == null ? null : value.toString();
  }

  public boolean has(String name) {
    return members.containsKey(name);
  }

  public Doc remove(String name) {
    members.remove(name);
    return this;
  }

  public Set<String> names() {
    return members.keySet();
  }

  public Set<Map.Entry<String, @Nullable Object>> entries() {
    return members.entrySet();
  }

  public boolean isEmpty() {
    return members.isEmpty();
  }

  @Override
  public String toString() {
    return JsonOut.write(this);
  }
}
