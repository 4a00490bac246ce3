package pivm.simulator.mirror;

/** The way in which the server responds to requests for a file. */
public sealed interface Behaviour {

  /** Serves the file correctly and supports range requests. */
  record Honest() implements Behaviour {}

  /** Serves the file correctly, but doesn't support range requests. */
  record WithoutParts() implements Behaviour {}

  /**
   * The connection breaks early.
   *
   * @param bytes number of bytes before the failure
   * @param times number of failures; later requests succeed
   */
  record BrokenOff(long bytes, int times) implements Behaviour {}

  /** HEAD requests fail. */
  record WithoutHead() implements Behaviour {}

  /** Sends the content in pieces with a pause after each. */
  record Slow(int piece, int pauseMillis) implements Behaviour {}

  /** Reports a wrong length. */
  record WrongLength(long length) implements Behaviour {}

  /** Sends an endless stream of data without reporting a length. */
  record Endless() implements Behaviour {}

  /** Never answers. */
  record Silent() implements Behaviour {}

  /** Redirects to another address. */
  record Elsewhere(int status, String location) implements Behaviour {}

  /** Returns an error with an HTML page. */
  record Refused(int status) implements Behaviour {}

  /** Returns an HTML page instead of the file, but still reports success. */
  record LoginPage() implements Behaviour {}

  /** Sends no content length; the server closes the connection to mark the end of the file. */
  record WithoutLength() implements Behaviour {}
}
