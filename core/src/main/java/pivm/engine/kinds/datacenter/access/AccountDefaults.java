package pivm.engine.kinds.datacenter.access;

import java.util.Map;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.manifest.Setting;

/** Proxmox can't unset these fields of users and tokens, so it is sent their defaults. */
final class AccountDefaults {
  private static final Map<String, String> VALUES =
      Map.of(Expiry.FIELD, Expiry.NEVER, "enable", "1", "privsep", "1");

  private AccountDefaults() {}

  static ObjectDifference written(ObjectDifference change) {
    var fields = new TreeMap<>(change.written());
    VALUES.forEach((name, value) -> fields.replace(name, new Setting.Unset(), Setting.of(value)));
    return change.writing(fields);
  }
}
