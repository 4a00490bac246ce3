package pivm.server.service;

import org.jspecify.annotations.Nullable;

/** Lets a login work on all managers. Only a session's id leads to it, so they can't be listed. */
public interface SessionService {

  /**
   * @param ticketAge in seconds, since the managers' clocks may differ
   */
  record SharedSession(LoggedInUser visitor, String token, long ticketAge) {}

  /** Stores a session with a new ticket; returns false if it only works on this manager. */
  boolean keep(String id, LoggedInUser visitor, String token);

  /**
   * Returns null if the session has ended, or was never shared.
   *
   * @param used true to extend it
   * @throws ServiceUnavailable if that can't be known now
   */
  @Nullable SharedSession find(String id, boolean used);

  void end(String id);

  /** False if there are no other managers. */
  boolean isShared();
}
