package pivm.gitops.cluster;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.JsonText;

/**
 * A cluster's settings in a form that means the same on every machine.
 *
 * @param values by {@code section.name}
 * @param contents the secrets and files that settings refer to, in Base64, by {@code section.name};
 *     a keyring's files are named {@code section.name/FILE}
 */
record PortableSettings(Map<String, String> values, Map<String, String> contents) {
  static final PortableSettings NONE = new PortableSettings(Map.of(), Map.of());

  PortableSettings {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
    contents = Collections.unmodifiableMap(new TreeMap<>(contents));
  }

  Map<String, String> contentsOf(SettingKey key) {
    var own = new TreeMap<>(contents);
    own.keySet().removeIf(name -> !name.equals(key.path()) && !name.startsWith(key.path() + "/"));
    return own;
  }

  String digest() {
    return TextDigest.of(JsonText.write(RecordCodec.COMMON.write(this)), 16);
  }

  boolean connectsLike(PortableSettings other) {
    return Stream.of(SettingKeys.ENDPOINT, SettingKeys.FINGERPRINT)
        .allMatch(key -> Objects.equals(values.get(key.path()), other.values.get(key.path())));
  }
}
