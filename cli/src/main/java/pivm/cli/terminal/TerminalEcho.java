package pivm.cli.terminal;

import java.io.IOException;

/**
 * Switches off the terminal's echo until this object is closed. Java's own console requires
 * standard output to be a terminal too, which isn't the case if the output is redirected to a file.
 */
public final class TerminalEcho implements AutoCloseable {
  private final Thread atExit = new Thread(() -> stty("echo"));

  private TerminalEcho() {}

  public static TerminalEcho off() {
    var echo = new TerminalEcho();
    Runtime.getRuntime().addShutdownHook(echo.atExit);
    stty("-echo");
    return echo;
  }

  @Override
  public void close() {
    stty("echo");
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException shuttingDown) {
      return; // the hook runs
    }
  }

  private static void stty(String setting) {
    try {
      new ProcessBuilder("stty", setting)
          .redirectInput(ProcessBuilder.Redirect.INHERIT)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    } catch (IOException missing) {
      return; // the input stays visible then
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
