package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;

/** Builds and reads small guest manifests for tests. */
abstract class ManifestScene {
  static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBmM+/Ywxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx a@b";

  static Map.Entry<String, Setting> setting(String key, String text) {
    return Map.entry(key, Setting.of(text));
  }

  static String vm(String members) {
    return "[{\"type\": \"vm\", \"vmid\": 100, \"hostname\": \"a\", " + members + "}]";
  }

  static String vmEntry(int vmid, String name) {
    return "{\"type\": \"vm\", \"vmid\": " + vmid + ", \"hostname\": \"" + name + "\"}";
  }

  static String container(String members) {
    return "[{\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"a\","
        + " \"template\": \"local:vztmpl/a.tar.zst\", "
        + members
        + "}]";
  }

  static ReadManifest<DesiredState> read(String text) {
    return ManifestReader.read("guests.json", text);
  }

  static DesiredGuest one(String text) {
    var result = read(text);
    assertThat(result.findings()).isEmpty();
    assertThat(result.value().guests()).hasSize(1);
    return result.value().guests().getFirst();
  }
}
