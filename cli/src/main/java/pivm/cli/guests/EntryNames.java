package pivm.cli.guests;

import java.util.List;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;

/** For commands that are about an entry, whichever guest has its VMID now. */
final class EntryNames {
  private EntryNames() {}

  /** Replaces each name that just one entry has with that entry's VMID. */
  static List<String> resolve(List<String> words, DesiredState entries) {
    return words.stream()
        .map(word -> {
          List<DesiredGuest> named =
              entries.guests().stream()
                  .filter(one -> word.equalsIgnoreCase(one.hostname()))
                  .toList();
          return named.size() == 1 && !GuestChoice.isPlain(List.of(word))
              ? Integer.toString(named.getFirst().vmid())
              : word;
        })
        .toList();
  }
}
