package pivm.simulator.mirror;

/** The way in which the server responds to requests for a file. */
public sealed interface MirrorBehaviour {

  /** Serves the file correctly and supports range requests. */
  record Honest() implements MirrorBehaviour {}

  /** Serves the file correctly, but doesn't support range requests. */
  record WithoutParts() implements MirrorBehaviour {}

  /**
   * The connection breaks early.
   *
   * @param bytes number of bytes before the failure
   * @param times number of failures; later requests succeed
   */
  record BrokenOff(long bytes, int times) implements MirrorBehaviour {}

  /** HEAD requests fail. */
  record WithoutHead() implements MirrorBehaviour {}

  /** Sends the content in pieces with a pause after each. */
  record Slow(int piece, int pauseMillis) implements MirrorBehaviour {}

  /** Reports a wrong length. */
  record WrongLength(long length) implements MirrorBehaviour {}

  /** Sends an endless stream of data without reporting a length. */
  record Endless() implements MirrorBehaviour {}

  /** Never answers. */
  record Silent() implements MirrorBehaviour {}

  /** Redirects to another address. */
  record Redirect(int status, String location) implements MirrorBehaviour {}

  /** Returns an error with an HTML page. */
  record Refused(int status) implements MirrorBehaviour {}

  /** Returns an HTML page instead of the file, but still reports success. */
  record LoginPage() implements MirrorBehaviour {}

  /** Sends no content length; the server closes the connection to mark the end of the file. */
  record WithoutLength() implements MirrorBehaviour {}
}
