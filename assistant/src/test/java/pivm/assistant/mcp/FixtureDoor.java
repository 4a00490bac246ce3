package pivm.assistant.mcp;

import io.modelcontextprotocol.common.McpTransportContext;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.server.service.AssistantService;
import pivm.server.web.McpEndpoint;

/** The door of PIVM's server, with other things behind it. */
public final class FixtureDoor implements McpEndpoint {
  private final Clients clients = new Clients();
  private final HttpEndpoint door =
      new HttpEndpoint((_, _) -> new McpProtocol(new Fixtures(clients), "test"));

  @Override
  public Reply answer(
      AssistantService service, ClientRequest sent, @Nullable Consumer<String> notices) {
    ClientMessage message = ClientMessage.of(sent.body());
    if (message != null && message.method().isEmpty()) {
      clients.hear(message);
    }
    return door.answer(service, sent, notices);
  }

  /** Asks clients within the stream that answers them; what they say comes as a message. */
  static final class Clients {
    private static final int PATIENCE_SECONDS = 20;
    private final Map<String, CompletableFuture<Json>> asked = new ConcurrentHashMap<>();

    private void hear(ClientMessage answer) {
      CompletableFuture<Json> one = asked.remove(answer.id());
      if (one != null) {
        one.complete(answer.form().get("result"));
      }
    }

    void tell(McpTransportContext context, String method, Json.Builder params) {
      send(context, Json.object().put("method", method).put("params", params.build()));
    }

    private static void send(McpTransportContext context, Json.Builder message) {
      McpProtocol.notify(context, JsonText.write(message.put("jsonrpc", "2.0").build()));
    }

    /**
     * @param request its method and parameters
     */
    Json ask(McpTransportContext context, Json.Obj request) {
      Json id = Json.of(UUID.randomUUID().toString());
      var answer = new CompletableFuture<Json>();
      asked.put(JsonText.write(id), answer);
      Json.Builder message = Json.object().put("id", id);
      request.members().forEach(message::put);
      send(context, message);
      try {
        return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException ended) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(ended);
      } catch (ExecutionException | TimeoutException silent) {
        throw new IllegalStateException("the client doesn't answer", silent);
      }
    }
  }

  /** Has a server that is started within find this door. */
  public interface Started<T> {
    T start() throws Exception;
  }

  /**
   * Starts a server with this door.
   *
   * @param folder for the file that names it
   */
  public static <T> T behind(Path folder, Started<T> server) throws Exception {
    URL named =
        Files.writeString(folder.resolve("door"), FixtureDoor.class.getName()).toUri().toURL();
    ClassLoader usual = Thread.currentThread().getContextClassLoader();
    var own =
        new ClassLoader(usual) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals("META-INF/services/" + McpEndpoint.class.getName())
                ? Collections.enumeration(List.of(named))
                : super.getResources(name);
          }
        };
    Thread.currentThread().setContextClassLoader(own);
    try {
      return server.start();
    } finally {
      Thread.currentThread().setContextClassLoader(usual);
    }
  }
}
