package pivm.simulator.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.EndpointDetails;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.HttpRequestHandler;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;

/** Converts HTTP requests to API requests, and converts the API's answers to HTTP responses. */
final class HttpApiHandler implements HttpRequestHandler {
  private static final Set<String> METHODS = Set.of("GET", "POST", "PUT", "DELETE");

  /** This value must match Proxmox's exactly, because clients compare it as a string. */
  private static final String JSON = "application/json;charset=UTF-8";

  private static final ContentType SCRIPT =
      ContentType.create("application/javascript", StandardCharsets.UTF_8);
  private static final int LARGEST_BODY = 64 << 20;
  private static final int MAX_REQUESTS_PER_CONNECTION = 100;

  private final SimulatorServer.Site site;
  private final Duration refusalDelay;

  HttpApiHandler(SimulatorServer.Site site, Duration refusalDelay) {
    this.site = site;
    this.refusalDelay = refusalDelay;
  }

  @Override
  public void handle(ClassicHttpRequest request, ClassicHttpResponse response, HttpContext context)
      throws HttpException, IOException {
    String target = request.getRequestUri();
    int question = target.indexOf('?');
    String path = question < 0 ? target : target.substring(0, question);
    Map<String, Object> parameters = new LinkedHashMap<>();
    if (question >= 0) {
      Bodies.form(target.substring(question + 1), parameters);
    }
    String body = body(request);
    response.setHeader("Server", "pve-api-daemon/3.0");
    if (!METHODS.contains(request.getMethod())) {
      status(response, 501, "method '" + request.getMethod() + "' not available");
      return;
    }
    boolean takesBody = request.getMethod().startsWith("P");
    if (!takesBody && !body.isEmpty()) {
      plain(response, 501, "Unexpected content for method '" + request.getMethod() + "'");
      return;
    }
    Supplier<String> script = site.files().get(path);
    if (script != null && request.getMethod().equals("GET")) {
      status(response, 200, "OK");
      response.setEntity(new StringEntity(script.get(), SCRIPT));
      return;
    }
    var extraHandler = extraHandler(path);
    if (extraHandler != null) {
      if (read(request, body, parameters, response)) {
        var asked =
            new SimRequest(
                request.getMethod(), decodePath(path), parameters, headers(request), false, null);
        answer(extraHandler.apply(asked), false, response);
      }
      return;
    }
    if (!path.startsWith("/api2/")) {
      plain(response, 500, "no such file '" + path + "'");
      return;
    }
    String rest = path.substring("/api2/".length());
    int slash = rest.indexOf('/');
    String format = slash < 0 ? rest : rest.substring(0, slash);
    String below = slash < 0 ? "/" : decodePath(rest.substring(slash));
    if (!format.equals("json") && !format.equals("extjs")) {
      plain(response, 501, "no formatter for uri " + below + ", " + format);
      return;
    }
    if (!read(request, body, parameters, response)) {
      return;
    }
    var asked =
        new SimRequest(request.getMethod(), below, parameters, headers(request), false, null);
    answer(site.api().apply(asked), format.equals("extjs"), response);
    keepOrClose(response, context);
  }

  private @Nullable Function<SimRequest, SimResponse> extraHandler(String path) {
    for (var call : site.extraHandlers().entrySet()) {
      if (path.equals(call.getKey()) || path.startsWith(call.getKey() + "/")) {
        return call.getValue();
      }
    }
    return null;
  }

  private static String body(ClassicHttpRequest request) throws IOException, HttpException {
    var entity = request.getEntity();
    if (entity == null) {
      return "";
    }
    var charset =
        contentType(request).startsWith("multipart/")
            ? StandardCharsets.ISO_8859_1
            : StandardCharsets.UTF_8;
    byte[] bytes = EntityUtils.toByteArray(entity, LARGEST_BODY);
    return bytes == null ? "" : new String(bytes, charset);
  }

  private static String contentType(ClassicHttpRequest request) {
    var header = request.getFirstHeader("Content-Type");
    return header == null ? "" : header.getValue();
  }

  /**
   * Parses the body into parameters. If that fails, it sends an error response and returns false.
   */
  private static boolean read(
      ClassicHttpRequest request,
      String body,
      Map<String, Object> parameters,
      ClassicHttpResponse response) {
    String type = contentType(request);
    if (body.isEmpty()) {
      return true;
    }
    if (type.startsWith("application/json")) {
      try {
        Bodies.json(body, parameters);
      } catch (IllegalArgumentException e) {
        plain(
            response,
            500,
            "malformed JSON string, neither tag, array, object, number, string or atom, at"
                + " character offset "
                + body.length()
                + " (before \"(end of string)\") at"
                + " /usr/share/perl5/PVE/APIServer/AnyEvent.pm line 934.");
        return false;
      }
    } else if (type.startsWith("multipart/form-data")) {
      int at = type.indexOf("boundary=");
      parameters.putAll(Bodies.multipart(body, type.substring(at + 9).replace("\"", "")));
    } else if (type.isEmpty() || type.startsWith("application/x-www-form-urlencoded")) {
      Bodies.form(body, parameters);
    } else {
      status(response, 506, "upload 'Content-Type '" + type + "' not implemented");
      response.setEntity(untyped("upload 'Content-Type '" + type + "' not implemented"));
      return false;
    }
    return true;
  }

  private static Map<String, String> headers(ClassicHttpRequest request) {
    Map<String, String> headers = new LinkedHashMap<>();
    for (Header header : request.getHeaders()) {
      headers.put(header.getName().toLowerCase(Locale.ROOT), header.getValue());
    }
    return headers;
  }

  private void answer(SimResponse answer, boolean extjs, ClassicHttpResponse response)
      throws IOException {
    if (answer.outcome() != SimResponse.Outcome.ANSWERED) {
      throw new ConnectionClosedException("dropped on purpose");
    }
    if (answer.status() == 401) {
      pause();
    }
    if (answer.data() instanceof byte[] file) {
      response.setEntity(new ByteArrayEntity(file, null));
      response.setHeader("Content-Type", "application/octet-stream");
    } else if (extjs && answer.body() != null) {
      json(response, 200, "OK", extjs(answer, answer.body()));
    } else if (answer.body() == null) {
      status(response, answer.status(), answer.reason());
    } else {
      json(response, answer.status(), answer.reason(), answer.bodyText());
    }
  }

  /**
   * Closes a connection after a maximum number of requests, or after an error (pve-http-server,
   * src/PVE/APIServer/AnyEvent.pm).
   */
  private static void keepOrClose(ClassicHttpResponse response, HttpContext context) {
    EndpointDetails connection = HttpCoreContext.cast(context).getEndpointDetails();
    boolean last =
        connection == null || connection.getRequestCount() >= MAX_REQUESTS_PER_CONNECTION;
    boolean keep = response.getCode() < 400 && !last;
    response.setHeader("Connection", keep ? "Keep-Alive" : "close");
  }

  private static String extjs(SimResponse answer, Doc body) {
    if (answer.isOk()) {
      return body.put("success", 1).toString();
    }
    return body.put("success", 0).put("status", answer.status()).toString();
  }

  private void pause() {
    try {
      Thread.sleep(refusalDelay);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void json(ClassicHttpResponse response, int status, String reason, String text) {
    status(response, status, reason);
    response.setEntity(new StringEntity(text, StandardCharsets.UTF_8));
    response.setHeader("Content-Type", JSON);
  }

  private static void plain(ClassicHttpResponse response, int status, String reason) {
    status(response, status, reason);
    response.setEntity(untyped(reason + "\n"));
    response.setHeader("Connection", "close");
  }

  /**
   * Errors from the HTTP server itself have no content type (pve-http-server,
   * src/PVE/APIServer/AnyEvent.pm).
   */
  private static ByteArrayEntity untyped(String text) {
    return new ByteArrayEntity(text.getBytes(StandardCharsets.UTF_8), null);
  }

  private static void status(ClassicHttpResponse response, int status, String reason) {
    response.setCode(status);
    response.setReasonPhrase(reason.replace('\n', ' '));
  }

  /** Decodes each path segment, leaving plus signs unchanged. */
  private static String decodePath(String path) {
    return Bodies.decode(path.replace("+", "%2B"));
  }
}
