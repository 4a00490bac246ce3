package pivm.cli.terminal;

import org.jspecify.annotations.Nullable;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;

/** Lets the user at the terminal confirm or revert a network change by typing a word. */
final class TypedWord implements NetworkConfirmation {
  private final TypedLines input;

  private TypedWord(TypedLines input) {
    this.input = input;
  }

  /**
   * If there is no terminal, or the caller is a timer or an assistant, returns an implementation
   * that never prompts.
   */
  static NetworkConfirmation of(CommandCall call) {
    Terminal terminal = call.shell().terminal();
    boolean person = Actors.of(call.shell()) instanceof Actor.Human;
    return person && terminal.in() && terminal.err() && !call.output().json()
        ? new TypedWord(call.typedLines())
        : NOBODY;
  }

  @Override
  public String offer(String node) {
    return "type " + node + " here (or 'back' to revert now), or run ";
  }

  @Override
  public @Nullable Decision decision(String node) {
    for (String line = input.poll(); line != null; line = input.poll()) {
      if (line.strip().equals(node)) {
        return Decision.KEEP;
      }
      if (line.strip().equals("back")) {
        return Decision.TAKE_BACK;
      }
    }
    return null;
  }
}
