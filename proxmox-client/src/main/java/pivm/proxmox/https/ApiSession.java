package pivm.proxmox.https;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.hc.core5.http.HttpRequest;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.TimeSource;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.json.Json;

/** Adds authentication to each request. */
sealed interface ApiSession {

  void sign(HttpRequest request, ApiCall call);

  /** Discards credentials that the server refused; returns true if a retry makes sense. */
  boolean refused();

  static ApiSession of(Credentials credentials, TimeSource time, Function<ApiCall, Json> login) {
    return credentials instanceof Credentials.Login user
        ? new Ticket(user, time, login)
        : new Token((Credentials.ApiToken) credentials);
  }

  /** An API token: sends the same header with every request. */
  final class Token implements ApiSession {
    private final String header;

    Token(Credentials.ApiToken token) {
      header = "PVEAPIToken=" + token.id() + "=" + token.secret();
    }

    @Override
    public void sign(HttpRequest request, ApiCall call) {
      request.addHeader("Authorization", header);
    }

    @Override
    public boolean refused() {
      return false;
    }
  }

  /**
   * A login ticket. It is valid for two hours. After one hour, the client renews it by logging in
   * with the ticket as the password (pve-access-control, src/PVE/API2/AccessControl.pm).
   */
  final class Ticket implements ApiSession {
    private static final Duration RENEW_AFTER = Duration.ofHours(1);
    private static final Duration LIFETIME = Duration.ofMinutes(115);
    private static final String PATH = "/access/ticket";

    /** Calls that Proxmox answers without a login. */
    private static final Set<String> PUBLIC_PATHS =
        Set.of(PATH, "/access/openid/auth-url", "/access/openid/login");

    private record CachedTicket(String ticket, String csrf, Instant since) {}

    private final Credentials.Login login;
    private final TimeSource time;
    private final Function<ApiCall, Json> caller;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable CachedTicket cachedTicket;

    Ticket(Credentials.Login login, TimeSource time, Function<ApiCall, Json> caller) {
      this.login = login;
      this.time = time;
      this.caller = caller;
    }

    @Override
    public void sign(HttpRequest request, ApiCall call) {
      if (PUBLIC_PATHS.contains(call.path())
          || (call.isRead() && call.path().equals("/access/domains"))) {
        return;
      }
      CachedTicket current = current();
      request.addHeader("Cookie", "PVEAuthCookie=" + PercentEscapes.url(current.ticket()));
      if (!call.isRead()) {
        request.addHeader("CSRFPreventionToken", current.csrf());
      }
    }

    private CachedTicket current() {
      lock.lock();
      try {
        CachedTicket known = cachedTicket;
        Duration age = known == null ? LIFETIME : Duration.between(known.since(), time.now());
        if (known == null || age.compareTo(RENEW_AFTER) >= 0) {
          boolean alive = known != null && age.compareTo(LIFETIME) < 0;
          known = logIn(known != null && alive ? known.ticket() : login.password());
          cachedTicket = known;
        }
        return known;
      } finally {
        lock.unlock();
      }
    }

    private CachedTicket logIn(String password) {
      ApiCall call = ApiCall.post(PATH).with("username", login.user()).with("password", password);
      Json.Obj answer = caller.apply(call).asObject();
      return new CachedTicket(
          answer.text("ticket", ""), answer.text("CSRFPreventionToken", ""), time.now());
    }

    @Override
    public boolean refused() {
      lock.lock();
      try {
        boolean worthAnother = cachedTicket != null;
        cachedTicket = null;
        return worthAnother;
      } finally {
        lock.unlock();
      }
    }
  }
}
