package pivm.simulator.api.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Access;
import pivm.simulator.state.ApiError;

/** {@code /access/acl}. */
final class AclApi {
  private AclApi() {}

  static void register(Router router) {
    router.get("/access/acl", AclApi::acl);
    router.put("/access/acl", AclApi::updateAcl);
  }

  private static List<Doc> acl(Call call) {
    boolean audits =
        call.cluster().access().permissions(call.authId(), "/access").containsKey("Sys.Audit");
    List<Doc> found = new ArrayList<>();
    for (var entry : call.cluster().access().entries()) {
      if (audits || call.permissions().mayModifyPermissions(entry.path())) {
        found.add(
            new Doc()
                .put("path", entry.path())
                .put("type", entry.type())
                .put("ugid", entry.who())
                .put("roleid", entry.role())
                .put("propagate", entry.propagate() ? 1 : 0));
      }
    }
    return found;
  }

  private static @Nullable Void updateAcl(Call call) {
    var path =
        call.flag("delete") ? Access.clean(call.need("path")) : Access.normalize(call.need("path"));
    if (path == null) {
      throw ApiError.parameter("path", "invalid ACL path '" + call.need("path") + "'");
    }
    if (!call.has("users") && !call.has("groups") && !call.has("tokens")) {
      String reason = "either 'users', 'groups' or 'tokens' is required.";
      throw ApiError.parameters(Map.of("users", reason, "groups", reason, "tokens", reason));
    }
    call.cluster().checkWritable("ACL update failed: ", "user_cfg");
    List<Access.Entry> entries = new ArrayList<>();
    for (String role : Call.list(call.need("roles"))) {
      if (!call.cluster().access().roles().containsKey(role)) {
        throw ApiError.die("ACL update failed: role '" + role + "' does not exist");
      }
      checkDelegation(call, path, role);
      for (String type : List.of("group", "user", "token")) {
        Call.list(call.get(type + "s"))
            .forEach(id -> entries.add(entry(call, path, type, id, role)));
      }
    }
    var access = call.cluster().access();
    entries.removeIf(entry -> entry.who().equals("root@pam"));
    entries.forEach(call.flag("delete") ? access::revoke : access::grant);
    call.cluster().changed();
    return null;
  }

  private static Access.Entry entry(
      Call call, String path, String type, String authId, String role) {
    var access = call.cluster().access();
    boolean known =
        switch (type) {
          case "user" -> access.users().containsKey(authId);
          case "group" -> access.groups().containsKey(authId);
          default -> TokenApi.exists(access, authId);
        };
    if (!known) {
      throw ApiError.die("ACL update failed: " + type + " '" + authId + "' does not exist");
    }
    return new Access.Entry(path, type, authId, role, !"0".equals(call.get("propagate")));
  }

  /** Without Permissions.Modify, callers can only pass on what they have themselves. */
  private static void checkDelegation(Call call, String path, String role) {
    var access = call.cluster().access();
    var held = access.permissions(call.authId(), path);
    boolean below = !call.flag("delete") && !"0".equals(call.get("propagate"));
    boolean covered =
        !role.equals("NoAccess")
            && access.roles().getOrDefault(role, Set.of()).stream()
                .allMatch(one -> below ? held.getOrDefault(one, false) : held.containsKey(one));
    if (!covered && !held.containsKey("Permissions.Modify")) {
      throw ApiError.die(
          "ACL update failed: 400 Parameter verification failed.\nrole: '"
              + role
              + "' requires 'Permissions.Modify'");
    }
  }
}
