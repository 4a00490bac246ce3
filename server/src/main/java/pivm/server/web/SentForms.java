package pivm.server.web;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageRequest;

/**
 * Keeps the latest previewed forms, so that Back, a reload and a refused Apply show them again to
 * their user.
 */
final class SentForms {
  private static final int MOST = 100;

  private final SequencedMap<List<String>, Sent> all = new LinkedHashMap<>();

  /**
   * @param form without typed secrets
   * @param request what its preview offered to apply; null if nothing
   */
  record Sent(String id, String path, FormData form, @Nullable PageRequest request) {}

  /** Returns the form's id. */
  synchronized String keep(
      LoggedInUser user, String path, FormData form, @Nullable PageRequest request) {
    String id = UUID.randomUUID().toString();
    all.put(List.of(user.user(), id), new Sent(id, path, form, request));
    if (all.size() > MOST) {
      all.pollFirstEntry();
    }
    return id;
  }

  synchronized @Nullable Sent find(LoggedInUser user, String id) {
    return all.get(List.of(user.user(), id));
  }

  /** Returns the user's last form whose preview offered this request. */
  synchronized @Nullable Sent behind(LoggedInUser user, PageRequest request) {
    return all.reversed().values().stream()
        .filter(one -> request.equals(one.request()) && find(user, one.id()) != null)
        .findFirst()
        .orElse(null);
  }
}
