package pivm.server.service;

import java.util.stream.Stream;
import pivm.engine.text.Worded;

/** What a form can add to a guest. */
public enum Hardware implements Worded {
  DISK,
  MOUNT,
  DEVICE,
  CARD;

  /**
   * @throws AccessRefused if there is no such {@link #word}
   */
  public static Hardware of(String word) {
    return Stream.of(values())
        .filter(one -> one.word().equals(word))
        .findFirst()
        .orElseThrow(AccessRefused::noPage);
  }

  public String noun() {
    return this == CARD ? "network card" : word();
  }
}
