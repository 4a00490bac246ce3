package pivm.engine.model.manifest.read;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;
import pivm.engine.text.JsonTree;

/**
 * The values of config keys that were read without a finding, for one type of guest. Guests share
 * most of their values, so each is checked only once.
 */
final class ValidValues {
  private final Map<String, Map<String, Setting>> strings = new HashMap<>();

  /** The number {@code 1.0} is read as 1, but the string {@code "1.0"} isn't. */
  private final Map<String, Map<String, Setting>> numbers = new HashMap<>();

  /** Returns null if the value still has to be checked. */
  @Nullable Setting find(String key, JsonTree value) {
    String text = value.scalar();
    return text == null ? null : like(key, value).get(text);
  }

  void add(String key, JsonTree value, Setting setting) {
    String text = value.scalar();
    if (text != null) {
      like(key, value).put(text, setting);
    }
  }

  private Map<String, Setting> like(String key, JsonTree value) {
    return (value instanceof JsonTree.Num ? numbers : strings)
        .computeIfAbsent(key, _ -> new HashMap<>());
  }
}
