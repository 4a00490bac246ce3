package pivm.engine.model.inside;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * The troubles inside guests that a person has chosen to ignore.
 *
 * @param words each is {@code GUEST:NAME}, where either half may be {@code *}
 */
public record AcceptedTroubles(List<String> words) {
  public static final AcceptedTroubles NONE = new AcceptedTroubles(List.of());

  /**
   * @param setting such as {@code wiki:backup.service, *:/boot: both are known}. Other words are
   *     the reason
   */
  public static AcceptedTroubles of(@Nullable String setting) {
    return setting == null
        ? NONE
        : new AcceptedTroubles(
            Stream.of(setting.split("[\\s,;]+"))
                .map(word -> word.replace("\"", "").replaceFirst("(\\.service)?:?$", ""))
                .filter(word -> word.contains(":"))
                .toList());
  }

  boolean has(ObservedGuest guest, InsideTrouble trouble) {
    String name = trouble.name().replaceFirst("\\.service$", "");
    return Stream.of(guest.name(), Integer.toString(guest.vmid()), "*")
        .anyMatch(who -> words.contains(who + ":" + name) || words.contains(who + ":*"));
  }
}
