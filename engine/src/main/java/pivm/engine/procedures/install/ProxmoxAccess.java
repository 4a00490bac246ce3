package pivm.engine.procedures.install;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.access.PermissionId;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Reads and changes single users, roles, tokens and permissions through their rows, without a plan.
 */
public final class ProxmoxAccess {

  /** An entry of the access control list. */
  public record Grant(String path, String type, String principal, String role) {}

  private final Proxmox proxmox;

  public ProxmoxAccess(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** Returns the privileges of a role; null if it doesn't exist. */
  public @Nullable List<String> role(String name) {
    Json.Obj role = reader().object(AccessRows.ROLES, name);
    return role == null ? null : List.copyOf(CollectionField.words(role.text("privs")));
  }

  /** Returns the comment of a user; null if the user doesn't exist. */
  @Nullable String user(String id) {
    Json.Obj user = reader().object(AccessRows.USERS, id);
    return user == null ? null : user.text("comment", "");
  }

  /** Returns the names of a user's tokens; empty if the user doesn't exist. */
  List<String> tokens(String user) {
    return reader().objects(AccessRows.TOKENS, "").keySet().stream()
        .filter(id -> AccessHolder.account(id).user().equals(user))
        .map(id -> id.substring(user.length() + 1))
        .toList();
  }

  public List<Grant> grants() {
    List<Grant> grants = new ArrayList<>();
    reader()
        .objects(PermissionRows.PERMISSIONS, "")
        .forEach((key, entry) -> {
          PermissionId id = PermissionId.of(key);
          CollectionField.words(entry.text("roles"))
              .forEach(role ->
                  grants.add(
                      new Grant(id.target(), id.holders().kind().noun(), id.holder(), role)));
        });
    return grants;
  }

  void create(ClusterCollection row, String id, String field, String value) {
    proxmox.call(row.call(ApiCall.Method.POST, id).with(field, value));
  }

  void remove(ClusterCollection row, String id) {
    proxmox.call(row.call(ApiCall.Method.DELETE, id));
  }

  /** Creates a role, or adds privileges to it. */
  void extendRole(String name, List<String> privileges) {
    String all = String.join(",", privileges);
    if (role(name) == null) {
      create(AccessRows.ROLES, name, "privs", all);
    } else {
      proxmox.call(
          AccessRows.ROLES.call(ApiCall.Method.PUT, name).with("privs", all).with("append", true));
    }
  }

  /** Adds roles to those that a holder has on a path. */
  void grant(String holder, String path, String roles) {
    create(PermissionRows.PERMISSIONS, new PermissionId(holder, path).toString(), "roles", roles);
  }

  void revoke(String holder, String path, String role) {
    proxmox.call(
        PermissionRows.PERMISSIONS
            .call(ApiCall.Method.DELETE, new PermissionId(holder, path).toString())
            .with("roles", role));
  }

  public boolean hasToken(String id) {
    return reader().object(AccessRows.TOKENS, id) != null;
  }

  TokenPolicy policy() {
    return TokenPolicy.of(proxmox);
  }

  /**
   * Replaces a token, and returns {@code ID=SECRET}. The policy is read first, so that the old
   * token doesn't go for one that is refused.
   *
   * @param separated true for one without permissions, even if the policy doesn't demand that
   * @param comment may be empty
   */
  String newToken(String id, boolean separated, String comment) {
    TokenPolicy policy = policy();
    Instant end = policy.end();
    ApiCall call =
        AccessRows.TOKENS
            .call(ApiCall.Method.POST, id)
            .with("privsep", separated || policy.separates());
    call = end == null ? call : call.with("expire", end.getEpochSecond());
    removeToken(id);
    return credentials(id, proxmox.call(comment.isEmpty() ? call : call.with("comment", comment)));
  }

  /** Replaces only a token's secret, and returns {@code ID=SECRET}. */
  public String newSecret(String id) {
    return credentials(
        id, proxmox.call(AccessRows.TOKENS.call(ApiCall.Method.PUT, id).with("regenerate", true)));
  }

  public void removeToken(String id) {
    if (hasToken(id)) {
      remove(AccessRows.TOKENS, id);
      dropStalePermissions(AccessHolder.account(id).user());
    }
  }

  /**
   * Proxmox leaves a removed token's permissions in {@code user.cfg}, and its commands warn of them
   * until that file is written again. An update without fields writes it.
   */
  private void dropStalePermissions(String user) {
    try {
      proxmox.call(AccessRows.USERS.call(ApiCall.Method.PUT, user));
    } catch (ProxmoxException _) {
      // The token is gone, and Proxmox ignores its permissions.
    }
  }

  private static String credentials(String id, Json answer) {
    String secret = answer.asObject().text("value");
    if (secret == null) {
      throw new IllegalStateException("Proxmox returned no secret for the token " + id);
    }
    return id + "=" + secret;
  }

  private ObjectReader reader() {
    return new CollectionReading(proxmox);
  }

  /** Runs a call and converts a refusal to an IOException. */
  static void attempt(String action, Runnable call) throws java.io.IOException {
    try {
      call.run();
    } catch (ProxmoxException refused) {
      throw new java.io.IOException(action + ": " + refused.getMessage(), refused);
    }
  }
}
