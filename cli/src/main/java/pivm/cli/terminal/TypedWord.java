package pivm.cli.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.Actor;
import pivm.engine.workers.network.NetworkConfirmation;

/** Lets the user at the terminal confirm or revert a network change by typing a word. */
final class TypedWord implements NetworkConfirmation {
  private final CommandEnvironment shell;
  private final ConcurrentLinkedQueue<String> typed = new ConcurrentLinkedQueue<>();
  private boolean listening;

  private TypedWord(CommandEnvironment shell) {
    this.shell = shell;
  }

  /**
   * If there is no terminal, or the caller is a timer or an assistant, returns an implementation
   * that never prompts.
   */
  static NetworkConfirmation of(CommandCall call) {
    Terminal terminal = call.shell().terminal();
    boolean person = Actors.of(call.shell()) instanceof Actor.Human;
    return person && terminal.in() && terminal.err() && !call.output().json()
        ? new TypedWord(call.shell())
        : NOBODY;
  }

  @Override
  public String offer(String node) {
    return "type " + node + " here (or 'back' to revert now), or run ";
  }

  @Override
  public synchronized @Nullable Decision decision(String node) {
    if (!listening) {
      listening = true;
      // Discards input that was typed before the question.
      Thread.ofPlatform().daemon().name("terminal").start(this::listen);
    }
    for (String line = typed.poll(); line != null; line = typed.poll()) {
      if (line.equals(node)) {
        return Decision.KEEP;
      }
      if (line.equals("back")) {
        return Decision.TAKE_BACK;
      }
    }
    return null;
  }

  private void listen() {
    var reader = new BufferedReader(new InputStreamReader(shell.in(), StandardCharsets.UTF_8));
    try {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        typed.add(line.strip());
      }
    } catch (IOException closed) {
      // The terminal has been closed, but the user can still answer in other ways.
    }
  }
}
