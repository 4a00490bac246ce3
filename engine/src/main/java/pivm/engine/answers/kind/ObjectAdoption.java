package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.EntryAliases;
import pivm.engine.kinds.collection.EveryNode;
import pivm.engine.kinds.collection.Family.Trait;
import pivm.engine.kinds.collection.FoundObjects;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.ha.AffinityMembers;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.plan.ClusterSession;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.engine.run.workers.collection.SecretComparison;
import pivm.engine.store.secret.ClusterKey;
import pivm.engine.store.secret.SealedSecret;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * The manifest changes that import existing objects, such as storages and pools.
 *
 * @param unread the collections that could not be read completely
 * @param leftOut the objects and fields that were read, but that a manifest can't declare
 */
public record ObjectAdoption(
    List<ManifestChange.DeclareObjects> changes,
    List<UnreadPart> unread,
    List<UnreadPart> leftOut,
    ObjectReader reader) {

  /**
   * Reads the objects that aren't declared in the manifests yet.
   *
   * @throws pivm.engine.PivmException if a manifest has errors
   */
  public static ObjectAdoption of(ClusterSession manager, Collection<ClusterCollection> rows) {
    return of(
        manager, manager.connection().observer().outline(), rows, List.of(), _ -> true, false);
  }

  /**
   * @param updated the collections whose declared objects are imported again too
   * @param withAbsent true to import the objects too whose entries remove them
   */
  public static ObjectAdoption of(
      ClusterSession manager,
      Inventory inventory,
      Collection<ClusterCollection> rows,
      Collection<ClusterCollection> updated,
      Predicate<String> ids,
      boolean withAbsent) {
    List<ManifestChange.DeclareObjects> changes = new ArrayList<>();
    List<UnreadPart> unread = new ArrayList<>();
    List<UnreadPart> leftOut = new ArrayList<>();
    var reading =
        new CollectionReading(manager.connection().proxmox(), inventory)
            .with(manager.declared().systems(manager.connection().shell()).surveying(rows));
    AccessRights rights = reading.inventory().rights();
    for (ClusterCollection row : rows) {
      if (!manager.connection().hasApi()) {
        unread.add(
            new UnreadPart(
                row.kind().plural(),
                "they are read through the API, which --pmxcfs alone doesn't reach; add --endpoint"));
        continue;
      }
      RequiredPrivileges toSee = row.toSee();
      // No token can read every kind, so that only fails an import that names the kind.
      boolean optional = !updated.contains(row) && !row.family().is(Trait.REQUIRED_IN_IMPORT);
      if (!toSee.holds(rights)) {
        if (optional) {
          leftOut.add(row.hidden());
          continue;
        }
        unread.add(row.hidden());
      }
      SortedMap<String, Json.Obj> seen = new TreeMap<>();
      try {
        FoundObjects found = reading.objects(row);
        seen.putAll(found.objects());
        unread.addAll(found.unread().values());
        for (var alone : found.unmanaged(row).entrySet()) {
          seen.remove(alone.getKey());
          if (ids.test(alone.getKey())) {
            leftOut.add(new UnreadPart(row.asSubject(alone.getKey()), alone.getValue()));
          }
        }
        leftOut.addAll(row.rules().withoutManifest(reading));
      } catch (ProxmoxException refused) {
        String reason = ObjectReader.reason(refused);
        if (refused instanceof ProxmoxException.Refused unknown && unknown.status() == 501) {
          (updated.contains(row) ? unread : leftOut)
              .add(new UnreadPart(row.asSubject(), "this version of Proxmox has no API for them"));
        } else if (toSee.holds(rights)) {
          (optional && refused instanceof ProxmoxException.Forbidden ? leftOut : unread)
              .add(new UnreadPart(row.asSubject(), reason));
        }
      }
      DesiredObjects declared =
          manager.declared().of(ResourceKinds.of(row)).besides(manager.declared().elsewhere(row));
      seen =
          new EntryAliases(
                  row, declared, manager.declared()::guests, reading.inventory().guests().values())
              .written(seen);
      seen.keySet().removeIf(id -> declared.isElsewhere(row, id) || !ids.test(id));
      seen.keySet()
          .removeIf(id -> {
            DesiredObject entry = declared.entry(row, id);
            return entry != null && ((entry.absent() && !withAbsent) || !updated.contains(row));
          });
      List<Json.Obj> entries =
          CollectionImport.entries(
              row,
              seen,
              manager.declared().guests(),
              (secret, value) -> encrypted(manager, row, secret, value),
              leftOut::add);
      entries = new EveryNode(row, declared, reading.inventory().nodes().keySet()).entries(entries);
      if (!entries.isEmpty()) {
        changes.add(new ManifestChange.DeclareObjects(row.word(), entries, updated.contains(row)));
      }
    }
    return new ObjectAdoption(changes, unread, leftOut, reading);
  }

  /** Leaves out the notes that seem to hold passwords, since manifests end up in git. */
  public ObjectAdoption withoutPasswords() {
    List<UnreadPart> secret = new ArrayList<>(leftOut);
    List<ManifestChange.DeclareObjects> rest = new ArrayList<>();
    for (ManifestChange.DeclareObjects change : changes) {
      List<Json.Obj> entries = new ArrayList<>();
      for (Json.Obj entry : change.entries()) {
        var members = new LinkedHashMap<>(entry.members());
        for (var field : members.entrySet()) {
          if (Notes.seemToHoldPassword(field.getKey(), field.getValue().asText())) {
            field.setValue(Json.Null.NULL);
            secret.add(
                new UnreadPart(
                    ClusterCollections.get(change.collection()).asSubject(entry.text("id", "")),
                    "its " + field.getKey() + ", which seems to hold a password"));
          }
        }
        entries.add(new Json.Obj(members));
      }
      rest.add(new ManifestChange.DeclareObjects(change.collection(), entries, change.update()));
    }
    return new ObjectAdoption(rest, unread, secret, reader);
  }

  /** Omits the values that the new entries of the imported guests already declare. */
  public ObjectAdoption besides(List<ObservedGuest> imported) {
    List<ManifestChange.DeclareObjects> rest = new ArrayList<>();
    for (ManifestChange.DeclareObjects change : changes) {
      rest.add(
          !change.collection().equals(HaRows.RULES.word())
              ? change
              : new ManifestChange.DeclareObjects(
                  change.collection(),
                  change.entries().stream()
                      .map(entry -> AffinityMembers.besides(entry, imported))
                      .toList(),
                  change.update()));
    }
    return new ObjectAdoption(rest, unread, leftOut, reader);
  }

  /**
   * Encrypts for the cluster's own keys, because anyone who can commit could add a key to the list
   * in the repository. An entry keeps a value that is still right.
   */
  private static @Nullable SecretReference encrypted(
      ClusterSession manager, ClusterCollection row, ObjectSecret secret, String value) {
    ClusterKey key = ClusterKey.read(manager.context().store());
    if (key == null) {
      return null;
    }
    DesiredObject entry = manager.declared().of(ResourceKinds.of(row)).entry(row, secret.id());
    return entry != null
            && entry.settings().get(secret.field()) instanceof Setting.Secret(SecretReference old)
            && !new SecretComparison(row, manager.context().services().secrets(), _ -> {})
                .differs(secret, old, value)
        ? old
        : new SealedSecret(secret, value).seal(key.recipients());
  }
}
