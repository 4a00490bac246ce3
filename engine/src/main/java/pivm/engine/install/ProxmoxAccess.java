package pivm.engine.install;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Reads and changes users, roles, tokens and access control lists, as root. Proxmox returns only a
 * generic error for a missing object, so this class checks whether an object exists by listing all
 * objects of its type.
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
    for (Json role : list("/access/roles")) {
      if (name.equals(role.asObject().text("roleid"))) {
        String text = role.asObject().text("privs", "");
        return text.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(List.of(text.split(","))));
      }
    }
    return null;
  }

  /** Returns the comment of a user; null if the user doesn't exist. */
  @Nullable String user(String id) {
    for (Json user : list("/access/users")) {
      if (id.equals(user.asObject().text("userid"))) {
        return user.asObject().text("comment", "");
      }
    }
    return null;
  }

  /** Returns the names of a user's tokens; empty if the user doesn't exist. */
  List<String> tokens(String user) {
    if (user(user) == null) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    list("/access/users/" + user + "/token")
        .forEach(token -> names.add(token.asObject().text("tokenid", "")));
    return names;
  }

  public List<Grant> grants() {
    List<Grant> grants = new ArrayList<>();
    for (Json entry : list("/access/acl")) {
      Json.Obj grant = entry.asObject();
      grants.add(
          new Grant(
              grant.text("path", ""),
              grant.text("type", ""),
              grant.text("ugid", ""),
              grant.text("roleid", "")));
    }
    return grants;
  }

  private List<Json> list(String path) {
    return proxmox.call(ApiCall.get(path)).elements();
  }

  Json call(ApiCall call) {
    return proxmox.call(call);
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
