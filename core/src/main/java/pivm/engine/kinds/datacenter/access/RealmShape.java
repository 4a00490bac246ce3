package pivm.engine.kinds.datacenter.access;

import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.proxmox.json.Json;

/** A realm's {@code tfa} may contain Yubico's API key, which must not reach plans and journals. */
final class RealmShape extends KeyedShape {
  RealmShape() {
    super("realm", Addressing.PATH, true);
  }

  @Override
  public Json.Obj complete(String path, String key, Json.Obj listed, ObjectReader reader) {
    Json.Obj realm = super.complete(path, key, listed, reader);
    return realm.has("tfa")
        ? realm.with("tfa", Json.of(realm.text("tfa", "").replaceAll("key=[^,]*", "key=hidden")))
        : realm;
  }
}
