package pivm.engine.workers.collection;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.ShownSecret;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.secret.SecretUnavailable;
import pivm.proxmox.json.Json;

/**
 * Compares declared secrets with what Proxmox shows of them, so that planners never see a secret.
 *
 * @param warnings is told about each secret that is set, but couldn't be compared
 */
public record SecretComparison(
    ClusterCollection row, SecretReader secrets, Consumer<String> warnings) {

  /** Returns the entries without the {@link ShownSecret}s that need not be sent. */
  DesiredObjects withoutMet(DesiredObjects declared, Map<String, Json.Obj> objects) {
    var entries = new TreeMap<>(declared.objects());
    entries.replaceAll((id, entry) -> {
      Json.Obj seen = objects.get(id);
      var settings = new TreeMap<>(entry.settings());
      settings
          .entrySet()
          .removeIf(one -> seen != null && isMet(id, one.getKey(), one.getValue(), seen));
      return new DesiredObject(entry.place(), id, entry.absent(), settings);
    });
    return new DesiredObjects(entries, declared.others());
  }

  /** True for a {@link ShownSecret} that is set and isn't known to differ. */
  boolean isMet(String id, String field, Setting setting, Json.Obj seen) {
    ShownSecret kind = ShownSecret.of(field);
    String shown = seen.text(field, "");
    if (kind == null
        || shown.isEmpty()
        || !(setting instanceof Setting.Secret(SecretReference reference))) {
      return false;
    } else if (!kind.isComparable()) {
      return true;
    }
    String unknown;
    try {
      ShownSecret.Comparison result = kind.compare(secrets.read(reference), shown);
      if (result != ShownSecret.Comparison.UNKNOWN) {
        return result == ShownSecret.Comparison.SAME;
      }
      unknown = "one of the two keys has no fingerprint";
    } catch (SecretUnavailable missing) {
      unknown = missing.getMessage();
    }
    warnings.accept(
        "warning: %s: %s is set, but wasn't compared with the declared one: %s"
            .formatted(row.subject(id), field, unknown));
    return true;
  }
}
