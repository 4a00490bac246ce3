package pivm.gitops.fleet;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * Keeps the sessions of a cluster's web page in the managers' database.
 *
 * @param place the addresses that issue the tickets, which must not be sent anywhere else
 */
public record SharedSessions(Workspace settings, String place, TimeSource time) {
  private static final Duration IDLE = Duration.ofHours(2);

  /** Using a session is only recorded this often. */
  private static final Duration PRECISION = Duration.ofMinutes(5);

  private static final int MOST_OF_ONE = 50;

  public record Entry(
      String digest, String user, String ticket, String token, Instant since, Instant used) {}

  public void keep(String id, String user, String ticket, String token) {
    change(all -> {
      all.removeIf(one -> one.digest().equals(digest(id)));
      all.removeAll(
          all.reversed().stream()
              .filter(one -> one.user().equals(user))
              .skip(MOST_OF_ONE - 1)
              .toList());
      all.add(new Entry(digest(id), user, ticket, token, time.now(), time.now()));
    });
  }

  /** Returns null if there is no such session, or it was idle for too long. */
  public @Nullable Entry find(String id, boolean used) {
    String digest = digest(id);
    Entry found =
        open(Stores.installation(settings).read(document())).stream()
            .filter(one -> one.digest().equals(digest))
            .findFirst()
            .orElse(null);
    Instant now = time.now();
    if (found != null && used && found.used().plus(PRECISION).isBefore(now)) {
      change(all ->
          Collections.replaceAll(
              all,
              found,
              new Entry(digest, found.user(), found.ticket(), found.token(), found.since(), now)));
    }
    return found;
  }

  public void end(String id) {
    change(all -> all.removeIf(one -> one.digest().equals(digest(id))));
  }

  private void change(Consumer<List<Entry>> change) {
    Stores.installation(settings)
        .change(document(), RecordCodec.COMMON.editing(this::open, change));
  }

  private List<Entry> open(Json document) {
    var all = new ArrayList<>(RecordCodec.COMMON.list(Entry.class, document));
    all.removeIf(one -> one.used().plus(IDLE).isBefore(time.now()));
    return all;
  }

  private String document() {
    return "sessions/" + TextDigest.of(place, 16);
  }

  private static String digest(String id) {
    return TextDigest.of(id, 32);
  }
}
