package pivm.server.service;

/**
 * Thrown when the cluster or the manager doesn't answer. The message is a sentence for the user.
 */
public final class ServiceUnavailable extends IllegalStateException {

  public ServiceUnavailable(String sentence) {
    super(sentence);
  }

  public ServiceUnavailable(String sentence, Throwable cause) {
    super(sentence, cause);
  }

  public String sentence() {
    return String.valueOf(getMessage());
  }
}
