package pivm.simulator.api.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.User;

/** {@code /access}: login, permissions, roles and the access control list. */
public final class AccessApi {
  private static final Map<String, Pattern> CAPABILITIES =
      Map.of(
          "vms", Pattern.compile("VM\\..*|Permissions\\.Modify"),
          "access", Pattern.compile("(User|Group)\\..*|Permissions\\.Modify"),
          "storage", Pattern.compile("Datastore\\..*|Permissions\\.Modify"),
          "nodes", Pattern.compile("Sys\\..*|Permissions\\.Modify"),
          "sdn", Pattern.compile("SDN\\..*|Permissions\\.Modify"),
          "dc", Pattern.compile("Sys\\.Audit|Sys\\.Modify|SDN\\..*"),
          "mapping", Pattern.compile("Mapping\\..*|Permissions\\.Modify"));

  private AccessApi() {}

  public static void register(Router router) {
    router.get("/access/ticket", c -> null);
    router.post("/access/ticket", AccessApi::login);
    router.put("/access/password", AccessApi::password);
    router.get("/access/permissions", AccessApi::permissions);
    router.get("/access/roles", AccessApi::roles);
    router.post("/access/roles", AccessApi::createRole);
    router.get("/access/roles/{roleid}", AccessApi::role);
    router.put("/access/roles/{roleid}", AccessApi::updateRole);
    router.delete("/access/roles/{roleid}", AccessApi::deleteRole);
    AclApi.register(router);
    router.post("/access/domains/{realm}/sync", RealmSync::start);
    OpenIdApi.register(router);
    UserApi.register(router);
    TokenApi.register(router);
    TfaApi.register(router);
  }

  private static Doc login(Call call) {
    String name = call.need("username");
    String id = call.has("realm") ? name + "@" + call.need("realm") : name;
    String password = call.need("password");
    var access = call.cluster().access();
    boolean answers = call.has("tfa-challenge");
    User user =
        answers
            ? access.answer(id, call.need("tfa-challenge"), password)
            : access.login(id, password);
    if (user == null) {
      throw ApiError.of(401, "authentication failure");
    }
    if (!answers && !user.factors().isEmpty() && !access.isTicket(id, password)) {
      return new Doc()
          .put("username", user.id())
          .put("ticket", access.newChallenge(user))
          .put("CSRFPreventionToken", access.newCsrfToken(user))
          .put("NeedTFA", 1);
    }
    return loginResponse(call, user);
  }

  /** Returns the answer to a successful login. */
  static Doc loginResponse(Call call, User user) {
    return new Doc()
        .put("username", user.id())
        .put("ticket", call.cluster().access().newTicket(user))
        .put("CSRFPreventionToken", call.cluster().access().newCsrfToken(user))
        .put("cap", capabilities(call, user.id()))
        .putIfPresent(
            "clustername", call.cluster().nodes().size() > 1 ? call.cluster().name() : null);
  }

  private static Doc capabilities(Call call, String authId) {
    Map<String, Doc> areas = new LinkedHashMap<>();
    CAPABILITIES.keySet().forEach(area -> areas.put(area, new Doc()));
    var paths = new TreeSet<>(call.cluster().access().listedPaths());
    paths.add("/mapping");
    for (String path : paths) {
      String area = path.equals("/") ? "dc" : path.substring(1).split("/")[0];
      var pattern = CAPABILITIES.get(area);
      var doc = areas.get(area);
      if (pattern != null && doc != null) {
        for (String privilege : call.cluster().access().permissions(authId, path).keySet()) {
          if (pattern.matcher(privilege).matches()) {
            doc.put(privilege, 1);
          }
        }
      }
    }
    var all = new Doc();
    areas.forEach(all::put);
    return all;
  }

  private static @Nullable Void password(Call call) {
    var user = call.cluster().access().users().get(call.need("userid"));
    if (user == null) {
      throw ApiError.die("no such user ('" + call.need("userid") + "')");
    }
    user.password(call.need("password"));
    return null;
  }

  private static Doc permissions(Call call) {
    var access = call.cluster().access();
    String authId = call.get("userid", call.authId());
    boolean own = authId.equals(call.authId()) || authId.startsWith(call.authId() + "!");
    if (!own) {
      call.permissions().check("/access", "Sys.Audit");
    }
    var paths = call.has("path") ? Set.of(call.need("path")) : access.listedPaths();
    var doc = new Doc();
    for (String path : paths) {
      var held = new Doc();
      access.permissions(authId, path).forEach((privilege, on) -> held.put(privilege, on ? 1 : 0));
      if (!held.isEmpty() || call.has("path")) {
        doc.put(path, held);
      }
    }
    return doc;
  }

  private static List<Doc> roles(Call call) {
    List<Doc> found = new ArrayList<>();
    call.cluster()
        .access()
        .roles()
        .forEach((name, privileges) ->
            found.add(
                new Doc()
                    .put("roleid", name)
                    .put("privs", String.join(",", privileges))
                    .put("special", isBuiltIn(name) ? 1 : 0)));
    return found;
  }

  private static boolean isBuiltIn(String role) {
    return pivm.simulator.schema.Privileges.ROLES.containsKey(role);
  }

  private static @Nullable Void createRole(Call call) {
    String name = call.need("roleid");
    if (name.regionMatches(true, 0, "PVE", 0, 3)) {
      throw ApiError.parameter(
          "roleid", "cannot use role ID starting with the (case-insensitive) 'PVE' namespace");
    }
    var roles = call.cluster().access().roles();
    if (roles.containsKey(name)) {
      throw ApiError.die("create role failed: role '" + name + "' already exists");
    }
    call.cluster().checkWritable("create role failed: ", "user_cfg");
    roles.put(name, new TreeSet<>(Call.list(call.get("privs"))));
    call.cluster().changed();
    return null;
  }

  private static Set<String> existingRole(Call call, String failed) {
    var role = call.cluster().access().roles().get(call.need("roleid"));
    if (role == null) {
      throw ApiError.die(failed + "role '" + call.need("roleid") + "' does not exist");
    }
    return role;
  }

  private static Doc role(Call call) {
    var doc = new Doc();
    existingRole(call, "").forEach(privilege -> doc.put(privilege, 1));
    return doc;
  }

  private static @Nullable Void updateRole(Call call) {
    String name = call.need("roleid");
    if (isBuiltIn(name)) {
      throw ApiError.die("auto-generated role '" + name + "' cannot be modified");
    }
    call.cluster().checkWritable("update role failed: ", "user_cfg");
    var role = existingRole(call, "update role failed: ");
    if (!call.flag("append")) {
      role.clear();
    }
    role.addAll(Call.list(call.get("privs")));
    call.cluster().changed();
    return null;
  }

  private static @Nullable Void deleteRole(Call call) {
    String name = call.need("roleid");
    if (isBuiltIn(name)) {
      throw ApiError.die("auto-generated role '" + name + "' cannot be deleted");
    }
    call.cluster().checkWritable("delete role failed: ", "user_cfg");
    existingRole(call, "delete role failed: ");
    var access = call.cluster().access();
    access.entries().stream().filter(one -> one.role().equals(name)).forEach(access::revoke);
    call.cluster().access().roles().remove(name);
    call.cluster().changed();
    return null;
  }
}
