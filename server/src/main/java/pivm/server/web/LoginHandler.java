package pivm.server.web;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.TimeSource;
import pivm.server.page.PageFrame;
import pivm.server.page.Pages;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.ClusterSummary;
import pivm.server.service.LoggedInUser;
import pivm.server.service.LoginOptions;
import pivm.server.service.LoginOptions.Realm;
import pivm.server.service.LoginResult;
import pivm.server.service.PageHeader;
import pivm.server.service.RequestResult;
import pivm.server.service.ServiceUnavailable;
import pivm.server.socket.Asker;
import pivm.server.web.LoginSessions.Session;

/** Handles logins with Proxmox accounts, and recognises logged-in users. */
final class LoginHandler {
  /** The address that starts a login with an OpenID provider. */
  static final String SIGN_ON = "/openid/begin";

  /**
   * The address to which the provider returns the browser; it has to be registered with the
   * provider.
   */
  static final String SIGNED_ON = "/openid";

  /**
   * The cookie of Proxmox's own web interface, which browsers send with requests to any port on the
   * node.
   */
  private static final String PROXMOX = "PVEAuthCookie";

  private final ClusterService service;
  private final LoginSessions sessions;
  private final LoginLimit limit;
  private final UnsentAnswers unsent;
  private final String base;
  private final OtherClusterLogins otherLogins;

  /**
   * @param base prefix of the cluster's pages; empty if there is only one cluster
   */
  LoginHandler(
      ClusterService service, TimeSource time, String base, OtherClusterLogins otherLogins) {
    this.base = base;
    this.otherLogins = otherLogins;
    this.service = service;
    this.sessions = new LoginSessions(service, time);
    this.limit = new LoginLimit(time);
    this.unsent = new UnsentAnswers(time);
  }

  /**
   * The reply to a login request.
   *
   * @param path the next page; empty if the reply is a page itself
   */
  record Reply(int status, String path, String page) {
    private static Reply to(String path) {
      return new Reply(HttpStatus.SEE_OTHER_303, path, "");
    }
  }

  /**
   * Returns the user's session, or starts a session if the user is already logged in to Proxmox's
   * own web interface.
   */
  Session session(Request request, Response response) {
    Session session = sender(request);
    if (session != null) {
      return session;
    }
    // With several clusters, PIVM can't tell which cluster issued the cookie, and must not risk
    // sending it to the wrong cluster.
    String ticket = base.isEmpty() ? cookie(request, PROXMOX) : null;
    String decoded = ticket == null ? "" : FormData.of("t=" + ticket).text("t");
    String[] parts = decoded.split(":", 3);
    if (parts.length < 3 || !parts[0].equals("PVE")) {
      throw new AccessRefused(true, "Your session has ended, or PIVM was restarted. Log in again.");
    }
    var visitor = new LoggedInUser(parts[1], decoded);
    new Asker(service, visitor).ask(PageHeader.class);
    return begin(visitor, request, response);
  }

  /**
   * Returns the sender's session on this cluster or on another cluster with the same users; null if
   * the sender has no session.
   */
  @Nullable Session sender(Request request) {
    Session session = own(request);
    return session != null
        ? session
        : otherLogins.find(request).stream()
            .filter(one -> isKnown(one.visitor()))
            .findFirst()
            .orElse(null);
  }

  /** Returns the session on this cluster. */
  @Nullable Session own(Request request) {
    // Automatic updates of a page don't extend the session.
    boolean byItself = LiveUpdates.isUpdate(request);
    String sent = cookie(request, name(request));
    if (sent != null) {
      sessions.lookUp(sent, !byItself);
    }
    String id = sessionId(request);
    return byItself ? sessions.peek(id) : sessions.find(id);
  }

  /**
   * A cluster's pages and cookie are renamed when a second cluster comes or goes; logins outlast
   * that.
   */
  private @Nullable String sessionId(Request request) {
    String own = cookie(request, name(request));
    if (sessions.peek(own) == null) {
      for (HttpCookie other : Request.getCookies(request)) {
        String id = other.getValue();
        if (other.getName().startsWith(cookiePrefix(request))
            && (sessions.peek(id) != null || sessions.adopt(otherLogins.former(id)))) {
          return id;
        }
      }
    }
    return own;
  }

  private boolean isKnown(LoggedInUser visitor) {
    try {
      new Asker(service, visitor).ask(ClusterSummary.class);
      return true;
    } catch (AccessRefused refused) {
      return false;
    }
  }

  boolean knows(Session session) {
    return otherLogins.isOpen(session.id());
  }

  /** Returns the answers that were submitted after the session had expired. */
  UnsentAnswers unsent() {
    return unsent;
  }

  LoginSessions sessions() {
    return sessions;
  }

  /** Logs a user out on all clusters. */
  void leave(Session session) {
    otherLogins.end(session.id());
  }

  /** Ends the session of a request. Returns true if there was one. */
  boolean end(Request request) {
    String id = sessionId(request);
    if (id != null) {
      otherLogins.end(id);
    }
    return id != null;
  }

  private Session begin(LoggedInUser visitor, Request request, Response response) {
    Session session = sessions.begin(visitor);
    keep(name(request), session.id(), request, response);
    return session;
  }

  private static void keep(String name, String value, Request request, Response response) {
    Response.addCookie(
        response,
        HttpCookie.build(name, value)
            .path("/")
            .httpOnly(true)
            .secure(request.isSecure())
            .sameSite(HttpCookie.SameSite.LAX)
            .build());
  }

  /** Empty if there is only one cluster. */
  private String cluster() {
    return base.substring(base.lastIndexOf('/') + 1);
  }

  private String name(Request request) {
    return cookiePrefix(request) + (base.isEmpty() ? "" : "-" + cluster());
  }

  /** Cookies are not separated by port, and another PIVM may run on this host. */
  private static String cookiePrefix(Request request) {
    return (request.isSecure() ? "__Host-pivm-" : "pivm-") + Request.getServerPort(request);
  }

  static @Nullable String cookie(Request request, String name) {
    return Request.getCookies(request).stream()
        .filter(one -> one.getName().equals(name))
        .map(HttpCookie::getValue)
        .findFirst()
        .orElse(null);
  }

  /** Logs in with the name and password from a form. */
  Reply login(FormData form, Request request, Response response) {
    String typed = form.text("user").strip();
    String user = qualifiedUser(typed, form.text("realm"));
    String from = Request.getRemoteAddr(request);
    Duration wait = limit.begin(user, from);
    if (wait.isPositive()) {
      return tooMany(typed, form.text("to"), wait, response);
    }
    LoginResult opening = service.login(user, form.text("password"), form.text("code"));
    if (opening.visitor() != null) {
      limit.succeeded(user, from);
      begin(opening.visitor(), request, response);
      return Reply.to(own(form.text("to")));
    }
    if (!opening.wrong()) {
      limit.undecided(user, from);
    }
    String why =
        opening.refusal().isEmpty()
            ? "Your account uses two-factor authentication: enter the code too."
            : opening.refusal();
    return new Reply(
        HttpStatus.UNAUTHORIZED_401, "", page(typed, opening.needsCode(), why, form.text("to")));
  }

  /**
   * Returns the page that the user requested before logging in, provided that the page is on this
   * server.
   */
  static String own(String path) {
    return path.matches("/(?!login\\b)[\\w.-]+(/[\\w.-]+)*(\\?[\\w.=&%+:-]*)?") ? path : "/";
  }

  /**
   * User names from a directory service may contain an @, so the text after the @ is only treated
   * as a realm if it matches a known realm.
   */
  private String qualifiedUser(String typed, String realm) {
    boolean named =
        realm.isEmpty()
            || loginOptions().realms().stream().anyMatch(one -> typed.endsWith("@" + one.name()));
    return named ? typed : typed + "@" + realm;
  }

  private Reply tooMany(String typed, String to, Duration wait, Response response) {
    response.getHeaders().put("Retry-After", wait.toSeconds() + 1);
    return new Reply(
        HttpStatus.TOO_MANY_REQUESTS_429,
        "",
        page(
            typed,
            false,
            "Too many failed logins from your address. Try again in "
                + SpelledTime.passed(Duration.ofSeconds(wait.toSeconds() + 1))
                + ".",
            to));
  }

  /** Returns the reason why nobody can log in now; empty if none is known. */
  private String outage(String cluster) {
    try {
      Instant since = service.awaySince();
      return since == null ? "" : Pages.unreachable(cluster, since) + " Logins need the cluster.";
    } catch (ServiceUnavailable away) {
      return away.sentence();
    }
  }

  /** The login page is shown even if the cluster is unreachable. */
  private LoginOptions loginOptions() {
    try {
      return service.loginOptions();
    } catch (AccessRefused | IllegalStateException away) {
      return new LoginOptions(base.isEmpty() ? "Proxmox VE" : cluster(), "", List.of(), "");
    }
  }

  /**
   * The login page.
   *
   * @param to the page to open after the login
   */
  String page(String user, boolean code, String refusal, String to) {
    LoginOptions loginOptions = loginOptions();
    String reasons = (outage(loginOptions.cluster()) + " " + refusal).strip();
    return new PageFrame(new PageHeader(loginOptions.cluster()))
        .page("", "Log in", Pages.login(loginOptions, user, code, reasons, own(to)));
  }

  /** Redirects the browser to an external provider's login page. */
  Reply signOn(FormData query, Request request, Response response) {
    String realm = query.text("realm");
    boolean offered =
        loginOptions().realms().stream()
            .filter(Realm::openId)
            .anyMatch(one -> one.name().equals(realm));
    if (!offered) {
      throw new AccessRefused(false, "This login method doesn't exist.");
    }
    Duration wait = limit.begin("@" + realm, Request.getRemoteAddr(request));
    if (wait.isPositive()) {
      return tooMany("", "", wait, response);
    }
    RequestResult begun = service.signOn(realm, redirect(request));
    if (!begun.begun() || !begun.sentence().matches("https?://\\S+")) {
      return new Reply(HttpStatus.BAD_GATEWAY_502, "", page("", false, begun.sentence(), ""));
    }
    // Starting a login doesn't count as a failed attempt, because any site can make a browser start
    // one.
    limit.undecided("@" + realm, Request.getRemoteAddr(request));
    // Only the browser that started a login can complete it. This stops an attacker from logging a
    // user in to somebody else's account.
    String state = FormData.of(begun.sentence().replaceFirst("^[^?]*\\?", "")).text("state");
    keep(name(request) + "-openid", encoded(state), request, response);
    return Reply.to(begun.sentence());
  }

  /** Completes the login after the provider has redirected the browser back. */
  Reply signedOn(FormData query, Request request, Response response) {
    String state = query.text("state");
    if (state.isEmpty() || !encoded(state).equals(cookie(request, name(request) + "-openid"))) {
      return refused("This login was not started in this browser. Log in again from this page.");
    }
    if (query.text("code").isEmpty()) {
      String why = query.text("error_description");
      return refused("Your provider rejected the login" + (why.isEmpty() ? "." : ": " + why));
    }
    LoginResult opening = service.signedOn(state, query.text("code"), redirect(request));
    if (opening.visitor() == null) {
      return refused(opening.refusal());
    }
    String user = opening.visitor().user();
    limit.succeeded(user.substring(user.lastIndexOf('@')), Request.getRemoteAddr(request));
    begin(opening.visitor(), request, response);
    return Reply.to("/");
  }

  private Reply refused(String why) {
    return new Reply(HttpStatus.UNAUTHORIZED_401, "", page("", false, why, ""));
  }

  private String redirect(Request request) {
    return request.getHttpURI().getScheme()
        + "://"
        + request.getHttpURI().getAuthority()
        + base
        + SIGNED_ON;
  }

  private static String encoded(String state) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(state.getBytes(StandardCharsets.UTF_8));
  }
}
