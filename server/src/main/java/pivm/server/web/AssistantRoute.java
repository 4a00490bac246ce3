package pivm.server.web;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import pivm.server.service.AccessRefused;
import pivm.server.service.AssistantService;

/** The endpoint for AI clients. Cross-site browser requests are rejected, as they are for pages. */
final class AssistantRoute {
  static final String PATH = "/mcp";
  private static final String BEARER = "Bearer ";

  /** The query parameter that programs use to request structured answers as well as text. */
  private static final String STRUCTURED = "structured";

  private static final int LARGEST = 1 << 20;

  private final @Nullable AssistantService service;
  private final @Nullable McpEndpoint endpoint =
      ServiceLoader.load(McpEndpoint.class).findFirst().orElse(null);

  /**
   * @param service null if AI assistants are disabled
   */
  AssistantRoute(@Nullable AssistantService service) {
    this.service = service;
  }

  void answer(Request request, Response response, Callback callback) throws IOException {
    AssistantService manager = service;
    McpEndpoint known = endpoint;
    if (manager == null || known == null) {
      write(response, callback, HttpStatus.NOT_FOUND_404, "");
    } else if (!CrossSiteGuard.ownForm(request)) {
      FormData.skipRest(request);
      write(response, callback, HttpStatus.FORBIDDEN_403, "");
    } else if (!request.getMethod().equals("POST")) {
      // The endpoint supports neither event streams nor sessions.
      response.getHeaders().put("Allow", "POST");
      write(response, callback, HttpStatus.METHOD_NOT_ALLOWED_405, "");
    } else if (request.getLength() > LARGEST) {
      write(response, callback, HttpStatus.PAYLOAD_TOO_LARGE_413, "");
    } else {
      answer(manager, known, request, response, callback);
    }
  }

  private static void answer(
      AssistantService manager,
      McpEndpoint endpoint,
      Request request,
      Response response,
      Callback callback)
      throws IOException {
    var headers = new TreeMap<String, String>();
    for (HttpField one : request.getHeaders()) {
      headers.put(one.getName().toLowerCase(Locale.ROOT), String.valueOf(one.getValue()));
    }
    String given = headers.getOrDefault("authorization", "");
    String token = given.startsWith(BEARER) ? given.substring(BEARER.length()).strip() : "";
    try {
      // The token is checked before the message is read, because a message can be large.
      manager.client(token);
      byte[] body;
      try (var in = Content.Source.asInputStream(request)) {
        body = in.readNBytes(LARGEST + 1);
      }
      if (body.length > LARGEST) {
        write(response, callback, HttpStatus.PAYLOAD_TOO_LARGE_413, "");
        return;
      }
      HttpURI uri = request.getHttpURI();
      var clientRequest =
          new McpEndpoint.ClientRequest(
              token,
              headers,
              new String(body, StandardCharsets.UTF_8),
              uri.getScheme() + "://" + uri.getAuthority(),
              FormData.of(uri.getQuery()).text(STRUCTURED).equals("1"));
      var events = new EventReply(response);
      boolean hears = headers.getOrDefault("accept", "").contains("text/event-stream");
      McpEndpoint.Reply reply = endpoint.answer(manager, clientRequest, hears ? events : null);
      if (events.end(reply.json())) {
        callback.succeeded();
      } else {
        write(response, callback, reply.status(), reply.json());
      }
    } catch (AccessRefused refused) {
      response.getHeaders().put("WWW-Authenticate", "Bearer");
      // The reply is sent before the rest of the request is read, to make sure that the client
      // receives it.
      var drainCallback = Callback.from(() -> hearOut(request, callback), callback::failed);
      write(response, drainCallback, HttpStatus.UNAUTHORIZED_401, "");
    } catch (IllegalStateException away) {
      if (response.isCommitted()) {
        throw away;
      }
      // The manager is restarting, or its cluster is unreachable.
      write(response, callback, HttpStatus.SERVICE_UNAVAILABLE_503, "");
    }
  }

  private static void hearOut(Request request, Callback callback) {
    try {
      FormData.skipRest(request);
      callback.succeeded();
    } catch (IOException gone) {
      callback.failed(gone);
    }
  }

  private static void write(Response response, Callback callback, int status, String json) {
    response.setStatus(status);
    if (!json.isEmpty()) {
      response.getHeaders().put("Content-Type", "application/json");
    }
    response.write(true, ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)), callback);
  }
}
