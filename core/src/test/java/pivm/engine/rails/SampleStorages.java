package pivm.engine.rails;

import java.util.Map;
import java.util.TreeMap;
import pivm.engine.model.inventory.Storage;

/** Changes the storages of a {@link World}. */
final class SampleStorages {
  static Storage only(Storage one, String... on) {
    return new Storage(
        one.id(),
        one.type(),
        one.content(),
        one.shared(),
        one.enabled(),
        World.set(on),
        one.use(),
        one.volumes(),
        new TreeMap<>(),
        null);
  }

  static Storage served(Storage one, String server) {
    return new Storage(
        one.id(),
        one.type(),
        one.content(),
        one.shared(),
        one.enabled(),
        one.nodes(),
        one.use(),
        one.volumes(),
        new TreeMap<>(Map.of("server", server)),
        null);
  }

  private SampleStorages() {}
}
