package pivm.server.web;

import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests that originate from other websites, whether through forms, frames or foreign
 * host names that resolve to this server.
 *
 * @param hosts accepted host names in lower case; IP addresses and {@code localhost} are always
 *     accepted
 */
record CrossSiteGuard(Supplier<Set<String>> hosts) {
  static final String OTHER_NAME = "This server doesn't accept that host name.";

  private static final Pattern IP_ADDRESS =
      Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[?[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*]?");

  private static final String POLICY =
      "default-src 'none'; style-src 'self'; font-src 'self'; img-src 'self'; script-src 'self';"
          + " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

  static void protect(Response response) {
    response
        .getHeaders()
        .put("Content-Security-Policy", POLICY)
        .put("X-Content-Type-Options", "nosniff")
        .put("Referrer-Policy", "same-origin")
        .put("Cross-Origin-Opener-Policy", "same-origin")
        .put("Cache-Control", "no-store");
  }

  /**
   * Returns true if the request uses a known name of this server. Any other name could belong to an
   * attacker.
   */
  boolean knows(Request request) {
    String host = Request.getServerName(request);
    return host != null
        && (host.equals("localhost")
            || IP_ADDRESS.matcher(host).matches()
            || hosts.get().contains(host.toLowerCase(Locale.ROOT)));
  }

  /** Returns true if a form was sent from a page of this server. */
  static boolean ownForm(Request request) {
    HttpFields headers = request.getHeaders();
    @Nullable String site = headers.get("Sec-Fetch-Site");
    @Nullable String origin = headers.get(HttpHeader.ORIGIN);
    String own = request.getHttpURI().getScheme() + "://" + request.getHttpURI().getAuthority();
    return (site == null || site.equals("same-origin") || site.equals("none"))
        && (origin == null || origin.equals(own));
  }
}
