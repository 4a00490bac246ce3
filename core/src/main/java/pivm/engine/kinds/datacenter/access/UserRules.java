package pivm.engine.kinds.datacenter.access;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.datacenter.notification.MailRecipients;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GroupEntry;
import pivm.proxmox.json.Json;

/** Protects root@pam, and leaves to a directory what its sync or login rewrites. */
final class UserRules extends HolderRules {
  private static final String GROUPS = "groups";

  private static boolean isSynced(String id) {
    return !AccessState.isBuiltInRealm(AccessHolder.account(id).realm());
  }

  private static List<String> groups(String id, @Nullable String all, boolean synced) {
    return CollectionField.words(all).stream()
        .filter(
            group -> AccessState.isSyncedGroup(group, AccessHolder.account(id).realm()) == synced)
        .toList();
  }

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return super.isBuiltIn(id, seen)
        || id.equals(AccessState.ROOT)
        || (isSynced(id) && groups(id, seen.text(GROUPS), false).isEmpty());
  }

  @Override
  public boolean isSpared(String id, ObjectReader reader) {
    return super.isSpared(id, reader) || isSynced(id);
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    if (entry.absent() && entry.id().equals(AccessState.ROOT)) {
      return List.of(
          "it can't be removed: Proxmox would only delete its tokens and second factors");
    }
    return entry.settings().containsKey("password") && !entry.id().endsWith("@pve")
        ? List.of("only the realm pve stores passwords; leave password out")
        : List.of();
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values) {
    values.remove("enable", "1");
    values.compute(GROUPS, (_, all) -> String.join(",", groups(id, all, false)));
    values.remove(GROUPS, "");
  }

  /** Even no groups are declared, so that joining one by hand shows as drift. */
  @Override
  public Json.Obj imported(Json.Obj entry) {
    Json.Obj own = isSynced(entry.text("id", "")) ? entry.only(List.of("id", GROUPS)) : entry;
    return own.has(GROUPS) ? own : own.with(GROUPS, Json.array(List.of()));
  }

  /** Proxmox replaces all of a user's groups, so those from its directory have to be sent too. */
  @Override
  public DesiredObject complete(DesiredObject entry, ObjectFacts facts) {
    String id = entry.id();
    SortedSet<String> groups = CollectionField.words(entry.value(GROUPS));
    Map<String, String> seen = facts.objects().get(id);
    return seen != null
            && entry.settings().containsKey(GROUPS)
            && groups.addAll(groups(id, seen.get(GROUPS), true))
        ? entry.with(GROUPS, Setting.of(CollectionField.set(groups)))
        : entry;
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      review.risk(
          "delete {}",
          change.id().endsWith("@pve") ? "its password and second factors" : "its second factors");

    } else if (change.action() == ChangeAction.CHANGE
        && isFromSetup(change.before()) != isFromSetup(change.after())) {
      review.block(
          "PIVM recognizes its own users by the comment \""
              + AccessNames.SETUP_COMMENT
              + "\"; leave comment out");
    }
    if (change.action() == ChangeAction.CREATE) {
      leftOverGroups(change, facts, review);
    }
    new MailRecipients(facts).review(change, review);
  }

  /**
   * A group that was edited by hand can list a user that doesn't exist, who then joins it unasked.
   */
  private static void leftOverGroups(
      ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    for (GroupEntry group : GroupEntry.of(facts.answer(GroupEntry.CALL, "the groups", review))) {
      String name = group.name();
      if (group.users().contains(change.id())
          && !CollectionField.words(change.after().get(GROUPS)).contains(name)) {
        review.block(
            "group "
                + name
                + " already lists this name, so the user would join it; add "
                + name
                + " to its groups, or take the name out of that group's line in /etc/pve/user.cfg");
      }
    }
  }

  private static boolean isFromSetup(Map<String, String> fields) {
    return fields.getOrDefault("comment", "").startsWith(AccessNames.SETUP_COMMENT);
  }

  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return change.action() == ChangeAction.CHANGE
        ? List.of()
        : List.of(
            RequiredPrivileges.on(
                "/access/realm/" + AccessHolder.account(change.id()).realm(),
                "add and remove users",
                "Realm.AllocateUser"));
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    String id = change.id();
    if (change.removes() && isSynced(id)) {
      return List.of(
          "a sync or login may create it again, enabled and without its second factors and tokens; to keep it out, declare \"enable\": false");
    }
    if (change.removes()) {
      return List.of(
          "an undo can't restore its password, second factors and tokens; to disable it instead, declare \"enable\": false");
    }
    if (change.action() == ChangeAction.CREATE
        && id.endsWith("@pve")
        && !change.written().containsKey("password")) {
      return List.of(
          "it can't log in until it gets a password in Proxmox, under Datacenter > Permissions > Users");
    }
    return groups(id, change.after().get(GROUPS), true).stream()
        .filter(group -> !CollectionField.words(change.before().get(GROUPS)).contains(group))
        .map(group ->
            "group "
                + group
                + " belongs to its directory: a sync may take it out again, but PIVM never does")
        .toList();
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.lostIfRemoved(
        "its password, its second factors, and any of its tokens and permissions that this plan doesn't list aren't restored",
        "set them up again under Datacenter > Permissions");
  }
}
