package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/**
 * A restored guest has the cards of its backup, but those that its entry filters get {@code
 * firewall=1} before it can start.
 */
record RestoredCards(GuestConfig saved, @Nullable DesiredGuest entry) {
  private Stream<String> unfiltered() {
    return NetworkCard.of(saved).stream().filter(card -> !card.firewall()).map(NetworkCard::key);
  }

  Map<String, Setting> parameters() {
    var cards = new TreeMap<String, Setting>();
    if (entry != null) {
      var declared = new TreeMap<>(entry.settings());
      unfiltered()
          .forEach(key ->
              declared.putIfAbsent(key, entry.firewall().filtering(key, Setting.of(text(key)))));
      for (NetworkCard card : NetworkCard.of(saved.type(), Setting.values(declared))) {
        if (card.firewall()
            && !entry.ignored().contains(card.key())
            && unfiltered().anyMatch(card.key()::equals)) {
          cards.put(
              card.key(),
              Setting.of(text(card.key()).replaceFirst(",firewall=[^,]*", "") + ",firewall=1"));
        }
      }
    }
    return cards;
  }

  private String text(String card) {
    return Objects.requireNonNull(saved.value(card));
  }

  List<String> notes() {
    List<String> switched = List.copyOf(parameters().keySet());
    List<String> open = unfiltered().filter(key -> !switched.contains(key)).toList();
    List<String> notes = new ArrayList<>();
    if (!switched.isEmpty()) {
      notes.add(
          "it gets firewall=1 on " + SpelledNumbers.list(switched) + ", which the backup lacks");
    }
    if (entry != null && !entry.firewall().isEmpty() && !open.isEmpty()) {
      notes.add(
          "its rules won't filter "
              + SpelledNumbers.list(open)
              + ", for which the backup lacks firewall=1");
    }
    return notes;
  }
}
