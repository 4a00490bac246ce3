package pivm.engine.procedures.kit;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.RealmEntry;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/**
 * Creates the users, groups and sync jobs of LDAP, AD and OpenID realms. Manifests leave them to
 * the directory, which may be in a lost guest, and knows nothing of permissions and second factors.
 */
public final class DirectoryRestore {
  static final String GROUPS = "/access/groups";
  static final String JOBS = "/cluster/jobs/realm-sync";
  private static final String USERS = "/access/users";

  /** Each user takes a second or two, while the guests wait. */
  private static final int MANY_USERS = 200;

  private final Kit kit;
  private final RestoreCalls calls;
  private final Set<String> realms;

  public DirectoryRestore(Kit kit, Proxmox proxmox) {
    this.kit = kit;
    calls = new RestoreCalls(proxmox);
    realms =
        RealmEntry.read(proxmox).stream()
            .map(RealmEntry::name)
            .filter(realm -> !AccessState.isBuiltInRealm(realm))
            .collect(Collectors.toSet());
  }

  /**
   * Returns the problems.
   *
   * @param undeclared false to leave out the sync jobs, and the users without an entry
   */
  public List<String> run(DesiredObjects users, boolean undeclared) {
    if (!realms.isEmpty()) {
      groups();
      users(id ->
          Optional.ofNullable(users.objects().get(id))
              .map(entry -> !entry.absent())
              .orElse(undeclared));
      if (undeclared) {
        jobs();
      }
    }
    return calls.problems();
  }

  private boolean isSynced(String group) {
    return realms.stream().anyMatch(realm -> AccessState.isSyncedGroup(group, realm));
  }

  private void groups() {
    for (Json.Obj group : kit.missingIn(calls.proxmox(), GROUPS, "groupid")) {
      if (isSynced(group.text("groupid", ""))) {
        calls.send(
            "group " + group.text("groupid"), ApiCall.post(GROUPS), group, "groupid", "comment");
      }
    }
  }

  private void users(Predicate<String> wanted) {
    List<Json.Obj> missing =
        kit.missingIn(calls.proxmox(), USERS, "userid").stream()
            .filter(one ->
                wanted.test(id(one)) && realms.contains(AccessHolder.account(id(one)).realm()))
            .toList();
    if (missing.size() > MANY_USERS) {
      Set<String> named = withPermissionsOrFactors();
      missing =
          missing.stream()
              .filter(one ->
                  !one.flag("enable") || one.integer("expire", 0) > 0 || named.contains(id(one)))
              .toList();
    }
    for (Json.Obj user : missing) {
      String groups =
          WordList.split(user.text("groups")).stream()
              .filter(this::isSynced)
              .collect(Collectors.joining(","));
      calls.send(
          "user " + id(user),
          ApiCall.post(USERS),
          user.with("groups", Json.of(groups)),
          "userid",
          "enable",
          "expire",
          "firstname",
          "lastname",
          "email",
          "comment",
          "groups");
    }
  }

  private static String id(Json.Obj user) {
    return user.text("userid", "");
  }

  private Set<String> withPermissionsOrFactors() {
    return Stream.of("user.cfg", "priv/tfa.cfg")
        .flatMap(file -> kit.files().text(KitFiles.PVE + file).lines())
        .filter(line -> !line.startsWith("user:") && !line.startsWith("group:"))
        .flatMap(Pattern.compile("[:,!\"]")::splitAsStream)
        .collect(Collectors.toSet());
  }

  private void jobs() {
    for (Json.Obj job : kit.missingIn(calls.proxmox(), JOBS, "id")) {
      if (realms.contains(job.text("realm", ""))) {
        calls.send(
            "sync job " + job.text("id"),
            ApiCall.post(JOBS + "/" + job.text("id")),
            job,
            "realm",
            "schedule",
            "enabled",
            "scope",
            "enable-new",
            "remove-vanished",
            "comment");
      }
    }
  }
}
