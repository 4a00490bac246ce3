package pivm.engine.kinds.datacenter.access;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.json.Json;

/** Protects the built-in realms, and says who loses their login with another one. */
final class RealmRules implements CollectionRules {
  private static final String DEFAULT = "default";

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return AccessState.isBuiltInRealm(id) && !seen.has("tfa") && !seen.flag(DEFAULT);
  }

  @Override
  public boolean isSpared(String id, ObjectReader reader) {
    return AccessState.isBuiltInRealm(id)
        || AccessHolder.account(reader.identity()).realm().equals(id);
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    String sync = entry.value(RealmShape.SYNC);
    if (sync != null && !RealmShape.withoutOldOptions(sync).equals(sync)) {
      return List.of(
          "Proxmox no longer stores full and purge; write remove-vanished, with entry;properties for full and acl for purge");
    }
    String type = entry.value("type");
    if (type != null && AccessState.isBuiltInRealm(type) && !type.equals(entry.id())) {
      return List.of("only the built-in realm has the type " + type + "; use ldap, ad or openid");
    }
    return entry.absent() && AccessState.isBuiltInRealm(entry.id())
        ? List.of("Proxmox never removes this built-in realm; delete the entry")
        : List.of();
  }

  /** Two default realms would take the flag from each other in every run. */
  static List<Finding> furtherDefaults(DesiredObjects realms) {
    List<DesiredObject> all =
        realms.objects().values().stream().filter(one -> "1".equals(one.value(DEFAULT))).toList();
    return all.stream()
        .skip(1)
        .map(one ->
            Finding.error(
                one.place(),
                AccessRows.REALMS.subject(one.id()),
                "realm " + all.getFirst().id() + " is the default too; choose one"))
        .toList();
  }

  @Override
  public boolean makesRoom(ObjectDifference change) {
    return change.changes(DEFAULT) && !"1".equals(change.after().get(DEFAULT));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {

      review.risk("leave {} without a login", "its users");
    }
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    if (change.removes()) {
      return List.of("its users, their tokens and their permissions stay");
    }
    List<String> warnings = new ArrayList<>();
    if (change.changes("tfa") && change.after().containsKey("tfa")) {
      warnings.add("its users who haven't set up this second factor can no longer log in");
    }
    then.objects().entrySet().stream()
        .filter(one ->
            Setting.of("1").equals(change.written().get(DEFAULT))
                && !one.getKey().equals(change.id())
                && "1".equals(one.getValue().get(DEFAULT)))
        .map(one -> "realm " + one.getKey() + " is then no longer the default, even after an undo")
        .forEach(warnings::add);
    return List.copyOf(warnings);
  }
}
