package pivm.gitops.forge;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import pivm.engine.http.OutgoingHttp;
import pivm.gitops.git.GitException;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Calls a forge's API. Redirects are not followed, since another server would receive the token.
 */
final class ForgeApi {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int LARGEST = 32 << 20;
  private static final int MOST_PAGES = 20;
  private static final DateTimeFormatter CLOCK = DateTimeFormatter.ofPattern("HH:mm");

  /**
   * The time at which each server's rate limit ends, keyed by address. Forges ban clients that
   * ignore the limit.
   */
  private static final Map<String, Instant> PAUSES = new ConcurrentHashMap<>();

  private static final Duration UNKNOWN_PAUSE = Duration.ofMinutes(1);
  private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

  private final URI base;
  private final Map<String, String> headers;

  /** All forges share one HTTP client, because each client starts threads. */
  private static final class SharedClient {
    static final OutgoingHttp HTTP = OutgoingHttp.direct(Duration.ofSeconds(10), TIMEOUT);
    static final HttpClient CLIENT = HTTP.client().version(HttpClient.Version.HTTP_1_1).build();
  }

  /**
   * The response of a forge.
   *
   * @param body {@link Json.Null#NULL} if it is not JSON
   * @param link the link to further pages, from the header; empty if there are none
   */
  record Response(int status, Json body, String link) {
    boolean done() {
      return status / 100 == 2;
    }

    /** Returns the error message. */
    String message() {
      String message = body.asObject().text("message");
      return message == null || message.isBlank() ? "answer " + status : message;
    }
  }

  /**
   * @param base the base URL, without a trailing slash
   * @param headers including the token
   */
  ForgeApi(URI base, Map<String, String> headers) {
    this.base = base;
    this.headers = new TreeMap<>(headers);
  }

  Response get(String path) throws GitException, InterruptedException {
    return call("GET", path, null);
  }

  /**
   * Reads an object.
   *
   * @param otherwise the error message if the forge refuses
   */
  Json.Obj object(String path, String otherwise) throws GitException, InterruptedException {
    return done(get(path), otherwise).asObject();
  }

  /** Sends an object and returns the response. */
  Json.Obj send(String method, String path, Json body, String otherwise)
      throws GitException, InterruptedException {
    return done(call(method, path, body), otherwise).asObject();
  }

  /** Asks for a merge. Forges refuse that for a moment while they check a new pull request. */
  void merge(String method, String path, Json body) throws GitException, InterruptedException {
    Response answer = call(method, path, body);
    for (int left = 10;
        left > 0 && answer.message().matches("(?i).*(try .*again|405 Method Not Allowed).*");
        left--) {
      Thread.sleep(Duration.ofSeconds(1));
      answer = call(method, path, body);
    }
    done(answer, "the forge refuses the merge");
  }

  /**
   * Reads all objects from every page of a paginated list.
   *
   * @param path a path with or without a query: {@code /pulls?state=open}
   */
  List<Json.Obj> list(String path, String otherwise) throws GitException, InterruptedException {
    var all = new ArrayList<Json.Obj>();
    for (int page = 1; page <= MOST_PAGES; page++) {
      String next = page == 1 ? "" : (path.contains("?") ? "&" : "?") + "page=" + page;
      Response answer = get(path + next);
      all.addAll(done(answer, otherwise).objects());
      if (!answer.link().contains("rel=\"next\"")) {
        break;
      }
    }
    return all;
  }

  private static Json done(Response answer, String otherwise) throws GitException {
    if (!answer.done()) {
      throw refused(answer, otherwise);
    }
    return answer.body();
  }

  /**
   * @throws GitException if the server doesn't respond; an HTTP error status is returned normally
   */
  private Response call(String method, String path, @Nullable Json body)
      throws GitException, InterruptedException {
    Instant until = PAUSES.get(base.getAuthority());
    if (until != null && Instant.now().isBefore(until)) {
      throw paused(until);
    }
    HttpRequest.Builder request =
        SharedClient.HTTP
            .request(URI.create(base + path))
            .header("Accept", "application/json")
            .header("User-Agent", "pivm");
    headers.forEach(request::header);
    if (body == null) {
      request.method(method, BodyPublishers.noBody());
    } else {
      request.header("Content-Type", "application/json");
      request.method(method, BodyPublishers.ofString(JsonText.write(body)));
    }
    try {
      HttpResponse<InputStream> response =
          SharedClient.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      return answer(response);
    } catch (IOException | UnresolvedAddressException away) {
      throw new GitException(
          GitException.Kind.UNREACHABLE, base.getHost() + " can't be reached: " + why(away));
    }
  }

  private Response answer(HttpResponse<InputStream> response) throws IOException, GitException {
    byte[] text;
    try (InputStream body = response.body()) {
      text = body.readNBytes(LARGEST + 1);
    }
    if (text.length > LARGEST) {
      throw new GitException(
          GitException.Kind.UNUSABLE, "the forge's answer is larger than 32 MiB");
    }
    if (response.statusCode() / 100 == 3) {
      throw new GitException(
          GitException.Kind.MISSING,
          "the repository has moved to "
              + response.headers().firstValue("Location").orElse("another address")
              + "; point the cluster at the new address");
    }
    Instant until = pause(response);
    if (until != null) {
      PAUSES.put(base.getAuthority(), until);
      throw paused(until);
    }
    Json json;
    try {
      json = text.length == 0 ? Json.Null.NULL : JsonText.read(text);
    } catch (JsonText.Malformed noJson) {
      json = Json.Null.NULL;
    }
    return new Response(
        response.statusCode(), json, response.headers().firstValue("Link").orElse(""));
  }

  private GitException paused(Instant until) {
    return new GitException(
        GitException.Kind.UNREACHABLE,
        base.getHost()
            + " has received too many requests; PIVM will retry at "
            + CLOCK.format(until.atZone(ZoneId.systemDefault())));
  }

  /** Returns the time at which the rate limit ends; null if the response reports no rate limit. */
  private static @Nullable Instant pause(HttpResponse<?> response) {
    int status = response.statusCode();
    HttpHeaders headers = response.headers();
    String after = headers.firstValue("Retry-After").orElse("");
    boolean spent = headers.firstValue("X-RateLimit-Remaining").orElse("").equals("0");
    if (status != 429 && (status != 403 || (after.isEmpty() && !spent))) {
      return null;
    }
    Instant now = Instant.now();
    String reset = headers.firstValue("X-RateLimit-Reset").orElse("");
    Instant until =
        after.matches("\\d{1,9}")
            ? now.plusSeconds(Long.parseLong(after))
            : reset.matches("\\d{1,12}")
                ? Instant.ofEpochSecond(Long.parseLong(reset))
                : now.plus(UNKNOWN_PAUSE);
    Instant latest = now.plus(LONGEST_PAUSE);
    return until.isAfter(latest) ? latest : until;
  }

  private static String why(Exception away) {
    return switch (away) {
      case HttpTimeoutException _ -> "it did not respond in time";
      case SSLException tls -> "its certificate is not trusted (" + tls.getMessage() + ")";
      case ConnectException _ -> "no connection";
      case UnresolvedAddressException _ -> "no such host";
      default -> String.valueOf(away.getMessage());
    };
  }

  /** Converts an error response to an exception. */
  private static GitException refused(Response answer, String context) {
    GitException.Kind kind =
        switch (answer.status()) {
          case 401, 403 -> GitException.Kind.REFUSED;
          case 404 -> GitException.Kind.MISSING;
          case 429, 500, 502, 503, 504 -> GitException.Kind.UNREACHABLE;
          default -> GitException.Kind.FAILED;
        };
    return new GitException(kind, context + ": " + answer.message());
  }
}
