package pivm.server.web;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import pivm.server.service.LoggedInUser;

/** Keeps the latest previewed forms, so that Back and a reload show them again to their user. */
final class SentForms {
  private static final int MOST = 100;

  private final SequencedMap<List<String>, FormData> all = new LinkedHashMap<>();

  /**
   * @param form without typed secrets
   * @return its id
   */
  synchronized String keep(LoggedInUser user, FormData form) {
    String id = UUID.randomUUID().toString();
    all.put(List.of(user.user(), id), form);
    if (all.size() > MOST) {
      all.pollFirstEntry();
    }
    return id;
  }

  synchronized @Nullable FormData find(LoggedInUser user, String id) {
    return all.get(List.of(user.user(), id));
  }
}
