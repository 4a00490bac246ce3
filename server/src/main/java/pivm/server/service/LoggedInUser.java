package pivm.server.service;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.lockout.Approver;

/**
 * A user who is logged in to Proxmox.
 *
 * @param user {@code USER@REALM}
 * @param ticket the user's Proxmox ticket
 * @param home the cluster that issued it; empty for this cluster
 * @param browser the connection that a form came through; null if it is unknown
 */
public record LoggedInUser(String user, String ticket, String home, @Nullable Approver browser) {
  public LoggedInUser(String user, String ticket, String home) {
    this(user, ticket, home, null);
  }

  public LoggedInUser(String user, String ticket) {
    this(user, ticket, "");
  }

  public LoggedInUser through(@Nullable Approver connection) {
    return new LoggedInUser(user, ticket, home, connection);
  }

  @Override
  public String toString() {
    return user;
  }
}
