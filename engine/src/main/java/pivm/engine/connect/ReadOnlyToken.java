package pivm.engine.connect;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Uses a read-only token for all read requests. The token that can make changes is only loaded when
 * something is to be changed.
 */
final class ReadOnlyToken implements Proxmox {
  private static final String PERMISSIONS = "/access/permissions";
  private static final String WHOSE = "userid";

  /** Without these privileges, Proxmox returns incomplete lists. */
  private static final List<String> AUDIT_PRIVILEGES =
      List.of("VM.Audit", "Datastore.Audit", "Pool.Audit");

  private final Proxmox readOnlyApi;
  private final String changer;
  private final Supplier<Proxmox> loading;
  private @Nullable Proxmox changing;

  /**
   * @param changer the name of the other token, whose permissions are used to review plans
   * @param loading connects with that token
   */
  ReadOnlyToken(Proxmox readOnlyApi, String changer, Supplier<Proxmox> loading) {
    this.readOnlyApi = readOnlyApi;
    this.changer = changer;
    this.loading = loading;
  }

  @Override
  public Response answer(ApiCall call) {
    if (call.method() != ApiCall.Method.GET) {
      return changing().answer(call);
    }
    if (call.path().equals(PERMISSIONS) && !call.parameters().containsKey(WHOSE)) {
      return permissions(call);
    }
    try {
      return readOnlyApi.answer(call);
    } catch (ProxmoxException.Forbidden beyondIt) {
      Proxmox loaded = loaded();
      if (loaded == null) {
        throw beyondIt;
      }
      return loaded.answer(call);
    }
  }

  /**
   * Reads the permissions of the token that can make changes. Proxmox omits objects that a token
   * isn't allowed to see, so a guest visible only to the other token would appear to be missing.
   */
  private Response permissions(ApiCall call) {
    Response response;
    try {
      response = readOnlyApi.answer(call.with(WHOSE, changer));
    } catch (ProxmoxException.Forbidden notItsBusiness) {
      response = changing().answer(call);
    }
    Json.Obj own = readOnlyApi.answer(call).data().asObject();
    for (Map.Entry<String, Json> path : response.data().asObject().members().entrySet()) {
      Json.Obj seen = own.get(path.getKey()).asObject();
      for (String privilege : AUDIT_PRIVILEGES) {
        if (path.getValue().asObject().has(privilege) && !seen.has(privilege)) {
          throw new ProxmoxException.Forbidden(
              call,
              "the token in proxmox.lookToken has fewer read permissions than "
                  + changer
                  + ": it lacks "
                  + privilege
                  + " on "
                  + path.getKey()
                  + ". Give it the role PVEAuditor on /",
              false);
        }
      }
    }
    return response;
  }

  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    return call.method() == ApiCall.Method.GET ? answer(call) : changing().answer(call, lines);
  }

  @Override
  public void download(ApiCall call, OutputStream to) throws IOException {
    changing().download(call, to);
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    return changing().upload(call, file);
  }

  private synchronized @Nullable Proxmox loaded() {
    return changing;
  }

  private synchronized Proxmox changing() {
    Proxmox known = changing;
    if (known == null) {
      known = loading.get();
      changing = known;
    }
    return known;
  }

  @Override
  public void close() {
    readOnlyApi.close();
    Proxmox loaded = loaded();
    if (loaded != null) {
      loaded.close();
    }
  }
}
