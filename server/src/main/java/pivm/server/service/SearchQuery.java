package pivm.server.service;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.GuestState;
import pivm.engine.text.Worded;

/**
 * A search for guests.
 *
 * @param words search terms, all of which must match: parts of a name, the start of a VMID or an
 *     address, a tag, a node, or {@code node:NAME} and {@code tag:NAME}; empty for everything
 * @param state the state that the guests must have; null for all
 * @param page starts at 1
 */
public record SearchQuery(String words, @Nullable GuestState state, int page, Order order) {
  /** The order of the list. Amounts begin with the largest. */
  public enum Order implements Worded {
    ATTENTION,
    VMID,
    NAME,
    NODE,
    POWER,
    MEMORY,
    LOAD;

    public static Order of(String word) {
      return Stream.of(values())
          .filter(one -> one.word().equals(word))
          .findFirst()
          .orElse(ATTENTION);
    }
  }
}
