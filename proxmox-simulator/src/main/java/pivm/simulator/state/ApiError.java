package pivm.simulator.state;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An API error, with Proxmox's HTTP status and message. */
public final class ApiError extends RuntimeException {
  private final int status;
  private final Map<String, String> errors;

  private ApiError(int status, String message, Map<String, String> errors) {
    super(message, null, false, false);
    this.status = status;
    this.errors = errors;
  }

  /** Returns a 500 error, as Proxmox does when its Perl code calls {@code die}. */
  public static ApiError die(String message) {
    return new ApiError(500, message, Map.of());
  }

  /**
   * Returns a 500 error that gives a reason for each parameter, as Proxmox does for an uncaught
   * format error.
   */
  public static ApiError format(Map<String, String> errors) {
    return new ApiError(500, "format error", new LinkedHashMap<>(errors));
  }

  /** Returns an error with another status. */
  public static ApiError of(int status, String message) {
    return new ApiError(status, message, Map.of());
  }

  /** Returns a 400 error for one parameter. */
  public static ApiError parameter(String name, String reason) {
    return parameters(Map.of(name, reason));
  }

  /** Returns a 400 error with the reason for each parameter. */
  public static ApiError parameters(Map<String, String> errors) {
    return new ApiError(400, "Parameter verification failed.", new LinkedHashMap<>(errors));
  }

  /** Returns a 403 error; the message contains the failed check in parentheses. */
  public static ApiError denied(@Nullable String check) {
    String text = "Permission check failed";
    return new ApiError(403, check == null ? text : text + " (" + check + ")", Map.of());
  }

  public int status() {
    return status;
  }

  /** Returns the message without its trailing newline. */
  public String text() {
    var message = getMessage();
    return message == null ? "" : message;
  }

  public Map<String, String> errors() {
    return errors;
  }

  /**
   * Returns the exit status of a task that fails with this error. The status includes any parameter
   * errors.
   */
  public String asExitStatus() {
    if (errors.isEmpty()) {
      return text();
    }
    var out = new StringBuilder(status + " " + text() + "\n");
    errors.forEach((name, reason) -> out.append(name + ": " + reason + "\n"));
    return out.toString().strip();
  }
}
