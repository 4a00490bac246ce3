package pivm.server.socket;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.service.AccessRefused;
import pivm.server.service.ServiceUnavailable;

/**
 * Serves an interface on a Unix socket. Each call and each answer is one line of JSON, and a
 * connection carries one call at a time.
 */
public final class ServiceSocket implements AutoCloseable {
  private static final int MOST_CALLS = 512;
  private static final long PAUSE_NANOS = 10_000_000;

  private final ServerSocketChannel channel;
  private final Supplier<? extends Map<String, ?>> services;
  private final Class<?> api;
  private final Semaphore room = new Semaphore(MOST_CALLS);
  private final Set<SocketChannel> callers = ConcurrentHashMap.newKeySet();
  private final Map<Class<?>, List<Method>> methods = new ConcurrentHashMap<>();

  private ServiceSocket(
      ServerSocketChannel channel, Supplier<? extends Map<String, ?>> services, Class<?> api) {
    this.channel = channel;
    this.services = services;
    this.api = api;
  }

  /**
   * Starts serving.
   *
   * @param path the socket's path; a leftover socket of a killed process is replaced
   * @param permissions the socket's permissions, which determine who can call it: {@code rw-rw----}
   */
  public static <T> ServiceSocket serve(Path path, String permissions, Class<T> api, T service)
      throws IOException {
    return serveAll(path, permissions, api, () -> Map.of("", service));
  }

  /**
   * Serves several services, which may change over time.
   *
   * @param services the services, by the names that callers use
   */
  public static <T> ServiceSocket serveAll(
      Path path, String permissions, Class<T> api, Supplier<Map<String, T>> services)
      throws IOException {
    Files.deleteIfExists(path);
    var channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    channel.bind(UnixDomainSocketAddress.of(path));
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    var socket = new ServiceSocket(channel, services, api);
    Thread.ofPlatform().daemon().name("service-socket").start(socket::accept);
    return socket;
  }

  private void accept() {
    while (channel.isOpen()) {
      try {
        SocketChannel caller = channel.accept();
        room.acquireUninterruptibly();
        // A virtual thread would take two more wake-ups for each call.
        Thread.ofPlatform()
            .daemon()
            .name("service-call")
            .start(() -> {
              try (caller) {
                callers.add(caller);
                while (channel.isOpen()) {
                  answer(caller);
                }
              } catch (IOException gone) {
                // The caller has closed the connection.
              } finally {
                callers.remove(caller);
                room.release();
              }
            });
      } catch (ClosedChannelException ended) {
        return;
      } catch (IOException tooMany) {
        // There are too many open connections; wait until some of them have closed.
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private void answer(SocketChannel caller) throws IOException {
    byte[] line = WireFormat.line(caller);
    Json answer;
    try {
      answer = Json.object().put("answer", call(JsonText.read(line).asObject())).build();
    } catch (AccessRefused refused) {
      answer =
          Json.object()
              .put("refused", refused.sentence())
              .put("unknown", refused.unknown())
              .build();
    } catch (ServiceUnavailable away) {
      answer = Json.object().put("away", away.sentence()).build();
    } catch (ProxmoxException refused) {
      answer = Json.object().put("away", words(refused)).build();
    } catch (RuntimeException failed) {
      answer = Json.object().put("failed", String.valueOf(failed.getMessage())).build();
    }
    WireFormat.send(answer, caller);
  }

  private static String words(ProxmoxException refused) {
    return (refused.concernsAllCalls() ? "The cluster can't be reached: " : "Proxmox refused: ")
        + String.valueOf(refused.getMessage()).replaceFirst("\\.$", "")
        + ".";
  }

  private Json call(Json.Obj asked) {
    String name = asked.text("call", "");
    Map<String, ?> all = services.get();
    if (name.equals(WireFormat.NAMES)) {
      return Json.texts(all.keySet());
    }
    Object service = all.get(asked.text("of", ""));
    if (service == null) {
      throw new AccessRefused(false, "This cluster no longer exists.");
    }
    return call(
        service,
        api,
        name,
        asked.list("with"),
        service instanceof ErrorFilter own ? own : (error, _) -> error);
  }

  private Json call(
      Object service, Class<?> type, String name, List<Json> given, ErrorFilter errors) {
    for (Method method : methods.computeIfAbsent(type, _ -> List.of(type.getMethods()))) {
      if (WireFormat.isPart(method)) {
        String prefix = method.getName() + ".";
        if (name.startsWith(prefix)) {
          Object part = Objects.requireNonNull(invoke(service, method, List.of(), errors));
          return call(part, method.getReturnType(), name.substring(prefix.length()), given, errors);
        }
      } else if (method.getName().equals(name) && method.getParameterCount() == given.size()) {
        return WireFormat.CODEC.json(invoke(service, method, given, errors));
      }
    }
    throw new IllegalArgumentException("there is no call " + name);
  }

  private @Nullable Object invoke(
      Object service, Method method, List<Json> given, ErrorFilter errors) {
    @Nullable Object[] arguments = new Object[given.size()];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = WireFormat.CODEC.value(method.getGenericParameterTypes()[i], given.get(i));
    }
    try {
      return method.invoke(service, arguments);
    } catch (ReflectiveOperationException failed) {
      throw failed.getCause() instanceof RuntimeException known
          ? errors.filtered(known, Arrays.asList(arguments))
          : new IllegalStateException(Objects.requireNonNullElse(failed.getCause(), failed));
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
    for (SocketChannel caller : callers) {
      try {
        // A call in progress still gets its answer.
        caller.shutdownInput();
      } catch (IOException gone) {
        // The caller has closed the connection.
      }
    }
  }
}
