package pivm.proxmox;

import java.util.Set;
import pivm.proxmox.json.Json;

/** The effective privileges of a user or token, by path. */
public record Permissions(Json.Obj byPath) {
  /** Asks for the caller's own, unless the parameter {@code userid} is added. */
  public static final ApiCall CALL = ApiCall.get("/access/permissions");

  public static Permissions read(Proxmox proxmox, ApiCall call) {
    return new Permissions(proxmox.call(call).asObject());
  }

  /** Returns the caller's privileges on a path, including inherited ones. */
  public static Set<String> on(Proxmox proxmox, String path) {
    return read(proxmox, CALL.with("path", path)).on(path);
  }

  public Set<String> on(String path) {
    return byPath.get(path).asObject().members().keySet();
  }

  public Set<String> paths() {
    return byPath.members().keySet();
  }

  public boolean propagates(String path, String privilege) {
    return byPath.get(path).asObject().flag(privilege);
  }
}
