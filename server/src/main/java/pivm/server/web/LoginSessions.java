package pivm.server.web;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.TimeSource;
import pivm.server.service.AccessRefused;
import pivm.server.service.ClusterService;
import pivm.server.service.LoggedInUser;
import pivm.server.service.SessionService;

/**
 * The sessions of logged-in users. Tickets are only kept in memory, or in the database of several
 * managers, and are renewed while they are in use.
 */
final class LoginSessions {
  private static final Duration IDLE = Duration.ofHours(2);
  private static final Duration RENEW = Duration.ofHours(1);

  /** The longest time until a logout on another manager takes effect here. */
  private static final Duration TRUSTED = Duration.ofSeconds(5);

  private static final int MOST = 10_000;

  /** The limit applies to each user, so that one user can't displace the sessions of others. */
  private static final int MOST_OF_ONE = 50;

  private static final int BYTES = 32;

  private final Map<String, Session> all = new ConcurrentHashMap<>();

  /**
   * The sessions that other managers know too, each with the time at which it was last looked up.
   */
  private final Map<String, Instant> shared = new ConcurrentHashMap<>();

  private final SecureRandom random = new SecureRandom();
  private final ClusterService service;
  private final TimeSource time;

  /**
   * A login.
   *
   * @param token the token that this session's forms must contain
   * @param since time at which Proxmox issued the ticket
   * @param place see {@link ClusterService#loginPlace}
   */
  record Session(
      String id, LoggedInUser visitor, String token, Instant since, Instant used, String place) {

    /** Returns a copy of this login for use on another cluster. */
    Session as(LoggedInUser other) {
      return new Session(id, other, token, since, used, place);
    }
  }

  LoginSessions(ClusterService service, TimeSource time) {
    this.service = service;
    this.time = time;
  }

  Session begin(LoggedInUser visitor) {
    Instant now = time.now();
    all.values().removeIf(old -> old.used().plus(IDLE).isBefore(now));
    List<Session> theirs =
        all.values().stream()
            .filter(one -> one.visitor().user().equals(visitor.user()))
            .sorted(Comparator.comparing(Session::used))
            .toList();
    if (theirs.size() >= MOST_OF_ONE) {
      end(theirs.getFirst().id());
    }
    if (all.size() >= MOST) {
      all.clear();
    }
    var session = new Session(secret(), visitor, secret(), now, now, service.loginPlace());
    all.put(session.id(), session);
    shared.keySet().retainAll(all.keySet());
    share(session);
    return session;
  }

  private void share(Session session) {
    if (service.sessions().isShared()
        && service.sessions().keep(session.id(), session.visitor(), session.token())) {
      shared.put(session.id(), time.now());
    }
  }

  /** Learns whether another manager has begun, renewed or ended a session. */
  void lookUp(String id, boolean used) {
    Instant now = time.now();
    Instant asked = shared.get(id);
    if (asked == null ? all.containsKey(id) : asked.plus(TRUSTED).isAfter(now)) {
      return;
    }
    try {
      SessionService.SharedSession found = service.sessions().find(id, used);
      if (found == null) {
        all.remove(id);
        shared.remove(id);
      } else {
        shared.put(id, now);
        all.put(
            id,
            new Session(
                id,
                found.visitor(),
                found.token(),
                now.minusSeconds(found.ticketAge()),
                now,
                service.loginPlace()));
      }
    } catch (AccessRefused | IllegalStateException away) {
      // What this manager knows stays valid.
    }
  }

  private String secret() {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Returns a session without extending it; null if there is none. */
  @Nullable Session peek(@Nullable String id) {
    Session session = id == null ? null : all.get(id);
    return session == null || session.used().plus(IDLE).isBefore(time.now()) ? null : session;
  }

  /** Returns a session and extends it; null if there is none. */
  @Nullable Session find(@Nullable String id) {
    Session session = peek(id);
    Instant now = time.now();
    if (session == null) {
      return null;
    }
    Session used = session.since().plus(RENEW).isBefore(now) ? renewed(session, now) : session;
    var after =
        new Session(used.id(), used.visitor(), used.token(), used.since(), now, used.place());
    all.replace(session.id(), after);
    if (!used.equals(session)) {
      share(after);
    }
    return after;
  }

  /** Proxmox accepts a valid ticket in place of the password. */
  private Session renewed(Session session, Instant now) {
    LoggedInUser old = session.visitor();
    LoggedInUser fresh = service.login(old.user(), old.ticket(), "").visitor();
    return fresh == null
        ? session
        : new Session(session.id(), fresh, session.token(), now, session.used(), session.place());
  }

  /** Continues a session from other pages, provided that this cluster issued its ticket. */
  boolean adopt(@Nullable Session session) {
    if (session == null || !session.place().equals(service.loginPlace())) {
      return false;
    }
    all.putIfAbsent(session.id(), session);
    return true;
  }

  void end(String id) {
    // If this fails, the user must not believe that they are logged out.
    if (shared.containsKey(id)) {
      service.sessions().end(id);
      shared.remove(id);
    }
    all.remove(id);
  }
}
