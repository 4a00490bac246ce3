package pivm.cli.terminal;

/** Ends PIVM with the exit code of a command that it has run in a guest. */
public final class GuestExit extends RuntimeException {
  private final int code;

  public GuestExit(int code) {
    super("exit code " + code, null, false, false);
    this.code = code;
  }

  public int code() {
    return code;
  }
}
