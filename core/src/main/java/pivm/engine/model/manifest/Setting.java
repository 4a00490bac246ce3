package pivm.engine.model.manifest;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The declared value of a config key. There is no {@code Setting} for an undeclared key. */
public sealed interface Setting {

  /** The value of the key, in Proxmox's format. */
  record Value(String text) implements Setting {}

  /** The value is a secret, which is written but never compared. */
  record Secret(SecretReference reference) implements Setting {}

  /** The key must not be set. */
  record Unset() implements Setting {}

  /** Returns the values by key, omitting secrets and keys that must not be set. */
  static SortedMap<String, String> values(Map<String, Setting> settings) {
    var values = new TreeMap<String, String>();
    settings.forEach((key, setting) -> {
      if (setting instanceof Value(String text)) {
        values.put(key, text);
      }
    });
    return values;
  }

  /** Returns the secrets by key, in the order given. */
  static Map<String, SecretReference> secrets(Map<String, Setting> settings) {
    var secrets = new LinkedHashMap<String, SecretReference>();
    settings.forEach((key, setting) -> {
      if (setting instanceof Secret(SecretReference reference)) {
        secrets.put(key, reference);
      }
    });
    return secrets;
  }

  static Setting of(String text) {
    return new Value(text);
  }

  /** Returns the settings whose values are plain text. */
  static SortedMap<String, String> texts(Map<String, Setting> settings) {
    var texts = new TreeMap<String, String>();
    settings.forEach((key, setting) -> {
      if (setting instanceof Value(String text)) {
        texts.put(key, text);
      }
    });
    return texts;
  }
}
