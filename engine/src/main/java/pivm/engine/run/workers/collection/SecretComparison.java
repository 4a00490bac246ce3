package pivm.engine.run.workers.collection;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.SecretField;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.proxmox.json.Json;

/**
 * Compares declared secrets with what Proxmox shows of them, or with the versions that were sent,
 * so that planners never see a secret.
 *
 * @param warnings is told about each secret that can't be compared or sent
 */
public record SecretComparison(
    ClusterCollection row, SecretReader secrets, Consumer<String> warnings) {

  /** Returns the secrets that existing objects must be sent, by id. */
  Map<String, Set<String>> due(DesiredObjects declared, ObjectReader reader) {
    var due = new TreeMap<String, Set<String>>();
    if (!row.secrets().isEmpty()) {
      reader
          .objects(row)
          .objects()
          .forEach((id, seen) -> {
            DesiredObject entry = declared.entry(row, id);
            if (entry != null && !entry.absent()) {
              due.put(id, due(id, entry.settings(), seen, reader));
            }
          });
    }
    return due;
  }

  /** Returns the secrets that an object lacks, or that are known to differ. */
  Set<String> due(String id, Map<String, Setting> settings, Json.Obj seen, ObjectReader reader) {
    var due = new TreeSet<String>();
    settings.forEach((name, setting) -> {
      if (setting instanceof Setting.Secret(SecretReference reference)
          && isDue(row.secretOf(id, name), reference, seen, reader)) {
        due.add(name);
      }
    });
    SecretField.hiddenRemovals(row, settings).stream()
        .filter(name -> mayBeSet(row.secretOf(id, name), seen, reader))
        .forEach(due::add);
    return due;
  }

  private boolean mayBeSet(ObjectSecret secret, Json.Obj seen, ObjectReader reader) {
    boolean used = row.secret(secret.field()).used().test(seen);
    if (used && !SecretVersions.isReadable(reader)) {
      warnings.accept(
          "warning: %s: whether %s was removed is unknown: that requires Pool.Audit on /pool/%s"
              .formatted(row.subject(secret.id()), secret.field(), Cluster.SECRETS_POOL));
      return false;
    }
    return used ? !SecretVersions.isRemoved(secret, reader) : SecretVersions.hasAny(secret, reader);
  }

  private boolean isDue(
      ObjectSecret secret, SecretReference reference, Json.Obj seen, ObjectReader reader) {
    String name = secret.field();
    SecretForm form = row.secret(name).form();
    if (form.shows() != SecretForm.Shown.NOTHING
        && !row.secret(name).settings(SecretField.of(name), seen).contains(name)) {
      return true;
    }
    if (form.isComparable()) {
      return differs(secret, reference, seen.text(name, ""));
    }
    if (!form.isRecorded(reference) && SecretVersions.hasAny(secret, reader)) {
      // Proxmox has another version. An imported entry may name a secret that is missing here.
      return problem(secret, reference) == null;
    }
    if (!form.isRecorded(reference)) {
      return form.shows() == SecretForm.Shown.NOTHING
          && row.secret(name).isRemovable()
          && SecretVersions.isRemoved(secret, reader)
          && canBeSentAgain(secret, reference);
    }
    if (SecretVersions.isSent(secret, reference, reader)) {
      return false;
    }
    if (SecretVersions.isReadable(reader)) {
      return true;
    }
    warn(secret, "reading its version requires Pool.Audit on /pool/" + Cluster.SECRETS_POOL);
    return false;
  }

  /** An import names a variable for every secret that an object may have, also a removed one. */
  private boolean canBeSentAgain(ObjectSecret secret, SecretReference reference) {
    String problem = problem(secret, reference);
    if (problem != null) {
      warnings.accept(
          "warning: %s: %s was removed, and stays so: %s"
              .formatted(row.subject(secret.id()), secret.field(), problem));
    }
    return problem == null;
  }

  /** True if a secret is known to differ from what Proxmox shows. */
  public boolean differs(ObjectSecret secret, SecretReference reference, String shown) {
    try {
      SecretForm.Comparison result =
          row.secret(secret.field()).form().compare(secrets.read(reference, secret), shown);
      if (result == SecretForm.Comparison.UNKNOWN) {
        warn(secret, "one of the two keys has no fingerprint");
      }
      return result == SecretForm.Comparison.DIFFERENT;
    } catch (SecretUnavailable missing) {
      warn(secret, String.valueOf(missing.getMessage()));
      return false;
    }
  }

  /** Warns of each secret that a run on this machine couldn't send. Another machine may have it. */
  public void warnOfUnusable(String id, Map<String, Setting> written) {
    written.forEach((name, setting) -> {
      String problem =
          setting instanceof Setting.Secret(SecretReference reference)
              ? problem(row.secretOf(id, name), reference)
              : null;
      if (problem != null) {
        warnings.accept(
            "warning: %s: %s can't be sent from here: %s"
                .formatted(row.subject(id), name, problem));
      }
    });
  }

  private @Nullable String problem(ObjectSecret secret, SecretReference reference) {
    try {
      String problem = row.secret(secret.field()).form().problem(secrets.read(reference, secret));
      return problem == null ? null : "it " + problem;
    } catch (SecretUnavailable missing) {
      return missing.getMessage();
    }
  }

  private void warn(ObjectSecret secret, String reason) {
    warnings.accept(
        "warning: %s: %s is set, but wasn't compared with the declared one: %s"
            .formatted(row.subject(secret.id()), secret.field(), reason));
  }
}
