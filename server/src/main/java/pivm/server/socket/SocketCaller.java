package pivm.server.socket;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.service.AccessRefused;
import pivm.server.service.ServiceUnavailable;

/** The client for {@link ServiceSocket}. */
public final class SocketCaller implements InvocationHandler {
  private final Path path;
  private final String name;

  /**
   * The prefix for method names: empty for the service itself, or a value such as {@code plans.}
   * for one of its parts.
   */
  private final String part;

  private SocketCaller(Path path, String name, String part) {
    this.path = path;
    this.name = name;
    this.part = part;
  }

  private <T> T as(Class<T> api) {
    return api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] {api}, this));
  }

  /** Returns a proxy that implements the interface by forwarding each call to another process. */
  public static <T> T of(Path path, Class<T> api) {
    return of(path, api, "");
  }

  /**
   * Returns a proxy for the service with the given name.
   *
   * @param name one of {@link #names}
   */
  public static <T> T of(Path path, Class<T> api, String name) {
    return new SocketCaller(path, name, "").as(api);
  }

  /** Returns the names of the available services. */
  public static List<String> names(Path path) {
    Json.Obj asked = Json.object().put("call", WireFormat.NAMES).build();
    return new SocketCaller(path, "", "")
        .ask(asked).get("answer").elements().stream()
            .map(one -> String.valueOf(one.asText()))
            .toList();
  }

  @Override
  public @Nullable Object invoke(
      Object proxy, Method method, @Nullable Object @Nullable [] arguments) {
    if (method.getDeclaringClass() == Object.class) {
      return method.getName().equals("toString") ? "calls over " + path : null;
    }
    if (WireFormat.isPart(method)) {
      return new SocketCaller(path, name, part + method.getName() + ".").as(method.getReturnType());
    }
    List<Json> given = new ArrayList<>();
    if (arguments != null) {
      for (Object one : arguments) {
        given.add(WireFormat.CODEC.json(one));
      }
    }
    Json.Obj answer =
        ask(
            Json.object()
                .put("call", part + method.getName())
                .put("of", name)
                .put("with", Json.array(given))
                .build());
    if (answer.has("refused")) {
      throw new AccessRefused(answer.flag("unknown"), answer.text("refused", ""));
    }
    if (answer.has("away")) {
      throw new ServiceUnavailable(answer.text("away", ""));
    }
    if (answer.has("failed")) {
      throw new IllegalStateException(answer.text("failed", ""));
    }
    return WireFormat.CODEC.value(method.getGenericReturnType(), answer.get("answer"));
  }

  private Json.Obj ask(Json asked) {
    try {
      return JsonText.read(SocketConnections.to(path).exchange(asked)).asObject();
    } catch (IOException away) {
      throw new ServiceUnavailable(
          "PIVM's manager isn't responding. On its node, run: systemctl status pivm-serve", away);
    }
  }
}
