package pivm.server.web;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.TimeSource;

/**
 * Stores answers that came with an expired session, or beside a decline, so that the plan can show
 * them again. The answers are only returned to the browser that sent them, so that nobody can
 * prefill a form for someone else.
 */
final class UnsentAnswers {
  private static final String COOKIE = "pivm-unsent";
  private static final Duration VALID = Duration.ofMinutes(30);
  private static final int MOST = 200;
  private static final int BYTES = 16;

  private record SavedForm(FormData form, Instant at) {}

  private final Map<String, SavedForm> all = new ConcurrentHashMap<>();
  private final SecureRandom random = new SecureRandom();
  private final TimeSource time;

  UnsentAnswers(TimeSource time) {
    this.time = time;
  }

  void keep(FormData form, Request request, Response response) {
    Instant now = time.now();
    all.values().removeIf(one -> one.at().plus(VALID).isBefore(now));
    if (all.size() < MOST) {
      byte[] bytes = new byte[BYTES];
      random.nextBytes(bytes);
      String id = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
      all.put(id, new SavedForm(form, now));
      cookie(id, VALID.toSeconds(), request, response);
    }
  }

  /**
   * Removes and returns the answers that the browser submitted after its session expired; null if
   * there are none.
   */
  @Nullable FormData take(Request request, Response response) {
    String id = LoginHandler.cookie(request, COOKIE);
    if (id == null) {
      return null;
    }
    SavedForm saved = all.remove(id);
    cookie("", 0, request, response);
    return saved == null || saved.at().plus(VALID).isBefore(time.now()) ? null : saved.form();
  }

  private static void cookie(String value, long seconds, Request request, Response response) {
    Response.addCookie(
        response,
        HttpCookie.build(COOKIE, value)
            .path("/")
            .maxAge(seconds)
            .httpOnly(true)
            .secure(request.isSecure())
            .sameSite(HttpCookie.SameSite.STRICT)
            .build());
  }
}
