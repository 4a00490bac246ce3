package pivm.server.web;

import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;

/**
 * Serves the monitoring endpoints. The health checks don't require a login. Metrics need a Proxmox
 * token, because behind a proxy all requests seem to come from this machine.
 */
record MonitoringRoutes(ClusterService service, LoginLimit limit) {
  private static final String LIVE = "/livez";
  private static final String READY = "/readyz";
  private static final String METRICS = "/metrics";
  private static final String BEARER = "Bearer ";

  /** Plain text. */
  record TextResponse(int status, String text) {}

  /** Returns null if the path is not for monitoring. */
  @Nullable TextResponse answer(String path, Request request, Response response) {
    return switch (path) {
      case LIVE -> new TextResponse(HttpStatus.OK_200, "ok\n");
      case READY ->
          isReady()
              ? new TextResponse(HttpStatus.OK_200, "ok\n")
              : new TextResponse(HttpStatus.SERVICE_UNAVAILABLE_503, "Proxmox doesn't answer\n");
      case METRICS -> metrics(request, response);
      default -> null;
    };
  }

  private boolean isReady() {
    try {
      return service.ready();
    } catch (IllegalStateException away) {
      return false;
    }
  }

  private TextResponse metrics(Request request, Response response) {
    String header = request.getHeaders().get("Authorization");
    String from = Request.getRemoteAddr(request);
    if (header == null || !header.startsWith(BEARER)) {
      response.getHeaders().put("WWW-Authenticate", "Bearer");
      return new TextResponse(
          HttpStatus.UNAUTHORIZED_401,
          "This requires a Proxmox API token: Authorization: Bearer USER@REALM!NAME=SECRET\n");
    }
    String token = header.substring(BEARER.length()).strip();
    // Behind a proxy all clients have the same address, so failed attempts with one token must not
    // block clients that use other tokens.
    String name = METRICS + " " + token.replaceFirst("=.*", "");
    if (limit.begin(name, from).isPositive()) {
      return new TextResponse(
          HttpStatus.TOO_MANY_REQUESTS_429, "Too many invalid tokens. Try again later.\n");
    }
    try {
      String text = service.metrics(token);
      limit.succeeded(name, from);
      return new TextResponse(HttpStatus.OK_200, text);
    } catch (AccessRefused refused) {
      return new TextResponse(
          refused.unknown() ? HttpStatus.UNAUTHORIZED_401 : HttpStatus.FORBIDDEN_403,
          refused.sentence() + "\n");
    }
  }
}
