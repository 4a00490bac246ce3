package pivm.proxmox.https;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.OpenConnections;
import pivm.proxmox.Proxmox.Response;
import pivm.proxmox.ProxmoxErrors;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Sends one request over a connection and reads the response. */
final class HttpExchange {
  private static final Timeout EARLY_ANSWER = Timeout.ofSeconds(2);

  static ClassicHttpRequest request(Endpoint endpoint, ApiCall call) {
    String path = "/api2/json" + UrlEncoding.path(call.path());
    String form = UrlEncoding.form(call);
    // DELETE has no body: its parameters are sent in the query, as for GET.
    boolean body = call.method() == ApiCall.Method.POST || call.method() == ApiCall.Method.PUT;
    String target = body || form.isEmpty() ? path : path + "?" + form;
    // With a null scheme and host, the target isn't parsed again.
    var request = new BasicClassicHttpRequest(call.method().name(), null, null, target);
    request.addHeader("Host", endpoint.hostHeader());
    request.addHeader("Accept", "application/json");
    if (body) {
      var entity = new StringEntity(form, ContentType.APPLICATION_FORM_URLENCODED);
      request.setEntity(entity);
      request.addHeader("Content-Type", "application/x-www-form-urlencoded");
      request.addHeader("Content-Length", Long.toString(entity.getContentLength()));
    }
    return request;
  }

  static ClassicHttpRequest request(Endpoint endpoint, ApiCall call, MultipartEntity body) {
    var request = new BasicClassicHttpRequest("POST", "/api2/json" + UrlEncoding.path(call.path()));
    request.addHeader("Host", endpoint.hostHeader());
    request.addHeader("Accept", "application/json");
    request.addHeader("Content-Type", body.getContentType());
    request.addHeader("Content-Length", Long.toString(body.getContentLength()));
    request.setEntity(body);
    return request;
  }

  /**
   * Sends the request and reads the whole answer. The connection is returned to the pool if it can
   * be reused. After an I/O or HTTP exception, the caller must close the connection.
   *
   * @throws ProxmoxException if the answer is an error
   */
  static Response of(
      ConnectionPool endpoint,
      ConnectionPool.Connection connection,
      ClassicHttpRequest request,
      ApiCall call)
      throws IOException, HttpException {
    connection.http.sendRequestHeader(request);
    send(connection, request);
    ClassicHttpResponse response = connection.http.receiveResponseHeader();
    connection.http.receiveResponseEntity(response);
    int status = response.getCode();
    byte[] content = content(response.getEntity(), endpoint.largestAnswer());
    boolean success = status >= 200 && status < 300;
    if (success && call.isRead() && !isObject(content)) {
      throw new ProxmoxException.NotProxmox(
          call, endpoint.endpoint() + " responds, but is not a Proxmox VE API");
    }
    Json.Obj json = success ? JsonText.read(content).asObject() : Json.object().build();
    finish(endpoint, connection, response, call.isRead() || OpenConnections.arePreferred());
    if (success) {
      return new Response(json);
    }
    throw refusal(endpoint.endpoint(), call, response, content);
  }

  /** Sends the request, and passes the answer's body on. The caller closes the connection. */
  static void download(
      Endpoint endpoint,
      ConnectionPool.Connection connection,
      ClassicHttpRequest request,
      ApiCall call,
      OutputStream to)
      throws IOException, HttpException {
    connection.http.sendRequestHeader(request);
    send(connection, request);
    ClassicHttpResponse response = connection.http.receiveResponseHeader();
    connection.http.receiveResponseEntity(response);
    HttpEntity entity = response.getEntity();
    if (response.getCode() != 200 || entity == null) {
      throw refusal(endpoint, call, response, content(entity, 1 << 20));
    }
    // Closing this stream would first read the rest of a file that is no longer wanted.
    entity.getContent().transferTo(to);
  }

  /**
   * If the server refuses an upload, it answers before it has received the whole file; the answer
   * contains the reason.
   */
  private static void send(ConnectionPool.Connection connection, ClassicHttpRequest request)
      throws IOException, HttpException {
    try {
      if (request.getEntity() != null) {
        connection.http.sendRequestEntity(request);
      }
      connection.http.flush();
    } catch (IOException broken) {
      boolean answered =
          request.getEntity() instanceof MultipartEntity
              && connection.http.isDataAvailable(EARLY_ANSWER);
      if (!answered) {
        throw broken;
      }
    }
  }

  private static byte[] content(@Nullable HttpEntity entity, int largest) throws IOException {
    if (entity == null) {
      return new byte[0];
    }
    try (InputStream stream = entity.getContent()) {
      // Without the announced length, each small answer would get a buffer of 16 KiB.
      long length = entity.getContentLength();
      byte[] read =
          stream.readNBytes(length >= 0 && length <= largest ? (int) length : largest + 1);
      if (read.length > largest) {
        throw new IOException("the response is larger than " + (largest >> 20) + " MiB");
      }
      return read;
    }
  }

  /**
   * If pveproxy has passed a call on, its own header follows the other server's {@code close}.
   *
   * @param pooled false for a call that always opens a connection, so that keeping those would pile
   *     them up
   */
  private static void finish(
      ConnectionPool endpoint,
      ConnectionPool.Connection connection,
      ClassicHttpResponse response,
      boolean pooled) {
    Header header =
        pooled ? response.getLastHeader("Connection") : response.getFirstHeader("Connection");
    if (header != null && header.getValue().equalsIgnoreCase("keep-alive")) {
      endpoint.giveBack(connection);
    } else {
      connection.close();
    }
  }

  private static ProxmoxException refusal(
      Endpoint endpoint, ApiCall call, ClassicHttpResponse response, byte[] content) {
    int status = response.getCode();
    if (status < 400 || (status == 404 && !isObject(content))) {
      Header location = response.getFirstHeader("Location");
      return new ProxmoxException.NotProxmox(
          call,
          endpoint
              + " returned "
              + status
              + (location == null ? "" : " and redirects to " + location.getValue())
              + ", so it is not a Proxmox VE API");
    }
    Json.Obj body = body(content);
    var errors = new TreeMap<String, String>();
    body.get("errors")
        .asObject()
        .members()
        .forEach((name, text) -> errors.put(name, String.valueOf(text.asText())));
    return ProxmoxErrors.of(call, status, message(response, body, content), Map.copyOf(errors));
  }

  /**
   * Proxmox has its message in the body, and the first line of it in the reason phrase, which
   * reverse proxies replace. Errors of pveproxy itself have no JSON around them (pve-http-server,
   * src/PVE/APIServer/AnyEvent.pm {@code error}).
   */
  private static String message(ClassicHttpResponse response, Json.Obj body, byte[] content) {
    String text =
        isObject(content) ? body.text("message", "") : new String(content, StandardCharsets.UTF_8);
    // A page of HTML is a proxy's own.
    return Stream.of(text.strip().startsWith("<") ? "" : text, response.getReasonPhrase())
        .filter(Objects::nonNull)
        .flatMap(String::lines)
        .filter(line -> !line.isBlank())
        .findFirst()
        .orElse("HTTP status " + response.getCode());
  }

  private static boolean isObject(byte[] content) {
    return content.length > 0 && content[0] == '{';
  }

  private static Json.Obj body(byte[] content) {
    try {
      return (isObject(content) ? JsonText.read(content) : Json.Null.NULL).asObject();
    } catch (JsonText.Malformed notJson) {
      return Json.object().put("message", new String(content, StandardCharsets.UTF_8)).build();
    }
  }

  private HttpExchange() {}
}
