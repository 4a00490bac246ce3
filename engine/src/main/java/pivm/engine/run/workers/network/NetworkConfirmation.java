package pivm.engine.run.workers.network;

import org.jspecify.annotations.Nullable;

/**
 * Lets the user at the terminal confirm or revert a network change that is waiting for
 * confirmation.
 */
public interface NetworkConfirmation {
  /** The user's answer. */
  enum Decision {
    KEEP,
    TAKE_BACK
  }

  /** Begins the reason of a step that waits for its confirmation. */
  String TO_KEEP = "to keep it: ";

  /** Used when no user is at the terminal. */
  NetworkConfirmation NOBODY =
      new NetworkConfirmation() {
        @Override
        public String offer(String node) {
          return "";
        }

        @Override
        public @Nullable Decision decision(String node) {
          return null;
        }
      };

  /**
   * Returns the instructions for answering at the terminal, which are shown before the equivalent
   * commands; empty if there is no terminal.
   */
  String offer(String node);

  /** The user's answer for a node; null if not answered yet. Doesn't wait. */
  @Nullable Decision decision(String node);
}
