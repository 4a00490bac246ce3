package pivm.server.web;

import java.util.List;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;
import pivm.server.web.LoginSessions.Session;

/**
 * Gives access to logins on other clusters. Each cluster's manager decides which of those logins it
 * accepts.
 */
interface OtherClusterLogins {

  /** Returns the sender's sessions. */
  List<Session> find(Request request);

  /** Returns true if the session is still open. */
  boolean isOpen(String id);

  /** Returns a session of pages that are no longer served; null if there is none. */
  @Nullable Session former(String id);

  void end(String id);
}
