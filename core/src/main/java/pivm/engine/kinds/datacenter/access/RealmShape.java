package pivm.engine.kinds.datacenter.access;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.json.Json;

/** A realm's {@code tfa} may contain Yubico's API key, which must not reach plans and journals. */
final class RealmShape extends KeyedShape {
  static final String SYNC = "sync-defaults-options";

  RealmShape() {
    super("realm", Addressing.PATH, true);
  }

  @Override
  public Json.Obj complete(String path, String key, Json.Obj listed, ObjectReader reader) {
    Json.Obj realm = super.complete(path, key, listed, reader);
    String sync = realm.text(SYNC, "");
    if (!withoutOldOptions(sync).equals(sync)) {
      realm = realm.with(SYNC, Json.of(withoutOldOptions(sync)));
    }
    return realm.has("tfa")
        ? realm.with("tfa", Json.of(realm.text("tfa", "").replaceAll("key=[^,]*", "key=hidden")))
        : realm;
  }

  /**
   * Proxmox shows full and purge beside the remove-vanished that they mean, but never writes them.
   */
  static String withoutOldOptions(String sync) {
    return Stream.of(sync.split(",", -1))
        .filter(one -> !one.startsWith("full=") && !one.startsWith("purge="))
        .collect(Collectors.joining(","));
  }
}
