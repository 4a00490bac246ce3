package pivm.server.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.Stores;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.server.manager.cache.LastKnownStore;
import pivm.server.service.LoggedInUser;
import pivm.server.service.ServiceUnavailable;
import pivm.server.service.SessionService;

/**
 * Keeps a cluster's sessions in the managers' database.
 *
 * @param shared null if there are no other managers
 * @param place the addresses that issue the tickets, which must not be sent anywhere else
 */
public record SessionApi(
    @Nullable SharedCluster shared, UserLookup visitors, String place, TimeSource time)
    implements SessionService {
  private static final Duration IDLE = Duration.ofHours(2);

  /** Using a session is only recorded this often. */
  private static final Duration PRECISION = Duration.ofMinutes(5);

  private static final int MOST_OF_ONE = 50;

  private record Entry(
      String digest, String user, String ticket, String token, Instant since, Instant used) {}

  @Override
  public boolean isShared() {
    return shared != null;
  }

  @Override
  public boolean keep(String id, LoggedInUser visitor, String token) {
    try {
      visitors.rights(visitor);
      if (shared == null) {
        return false;
      }
      change(all -> {
        all.removeIf(one -> one.digest().equals(digest(id)));
        all.removeAll(
            all.reversed().stream()
                .filter(one -> one.user().equals(visitor.user()))
                .skip(MOST_OF_ONE - 1)
                .toList());
        all.add(
            new Entry(digest(id), visitor.user(), visitor.ticket(), token, time.now(), time.now()));
      });
      return true;
    } catch (StoreUnavailable | ServiceUnavailable away) {
      return false;
    }
  }

  @Override
  public @Nullable SharedSession find(String id, boolean used) {
    String digest = digest(id);
    Entry found =
        shared == null
            ? null
            : open(store().read(document())).stream()
                .filter(one -> one.digest().equals(digest))
                .findFirst()
                .orElse(null);
    if (found == null) {
      return null;
    }
    Instant now = time.now();
    if (used && found.used().plus(PRECISION).isBefore(now)) {
      change(all ->
          Collections.replaceAll(
              all,
              found,
              new Entry(digest, found.user(), found.ticket(), found.token(), found.since(), now)));
    }
    return new SharedSession(
        new LoggedInUser(found.user(), found.ticket()),
        found.token(),
        Duration.between(found.since(), now).toSeconds());
  }

  @Override
  public void end(String id) {
    change(all -> all.removeIf(one -> one.digest().equals(digest(id))));
  }

  private void change(Consumer<List<Entry>> change) {
    store()
        .change(
            document(),
            before -> {
              List<Entry> all = open(before);
              change.accept(all);
              return RecordCodec.COMMON.json(all);
            });
  }

  private List<Entry> open(Json document) {
    var all = new ArrayList<>(RecordCodec.COMMON.list(Entry.class, document));
    all.removeIf(one -> one.used().plus(IDLE).isBefore(time.now()));
    return all;
  }

  private Store store() {
    if (shared == null || shared.fleet().awaySince() != null) {
      throw LastKnownStore.unavailable();
    }
    return Stores.installation(shared.cluster().settings());
  }

  private String document() {
    return "sessions/" + TextDigest.of(place, 16);
  }

  private static String digest(String id) {
    return TextDigest.of(id, 32);
  }
}
