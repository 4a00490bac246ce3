package pivm.engine.model.manifest;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health check of a guest. The guest is healthy only if every declared check succeeds.
 *
 * @param tcp a port that must accept connections; null for none
 * @param http a page that must be served, {@code :8080/status}; null for none
 * @param agent true if a VM's guest agent must answer
 * @param command a command to run in the guest, which passes if it exits with 0; null for none
 * @param within the time within which the guest must pass after a change
 */
public record GuestHealth(
    @Nullable Integer tcp,
    @Nullable String http,
    boolean agent,
    @Nullable String command,
    Duration within) {

  /** Returns the plan's note about the guest's automatic rollback. */
  public String promise(boolean restartsVm) {
    return "it is reverted if it breaks the health check ("
        + words()
        + ")"
        + (restartsVm ? ", with a power-off if it no longer shuts down" : "");
  }

  /** {@code port 80 answers}. */
  public String words() {
    if (tcp != null) {
      return "port " + tcp + " answers";
    }
    if (http != null) {
      return "it serves " + http;
    }
    if (command != null) {
      return "'" + command + "' succeeds in it";
    }
    return agent ? "its guest agent answers" : "the guest is running";
  }

  /** Returns the TCP ports that the check connects to. */
  public List<Integer> ports() {
    return Stream.concat(Stream.ofNullable(tcp), Stream.ofNullable(http).map(GuestHealth::port))
        .distinct()
        .toList();
  }

  /** Returns the port of a page such as {@code :8080/status}. */
  public static int port(String page) {
    int slash = page.indexOf('/');
    return slash == 0 ? 80 : Integer.parseInt(page.substring(1, slash));
  }
}
