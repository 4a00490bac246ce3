package pivm.proxmox;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ProxmoxException.Remedy;

/**
 * Maps error answers to exceptions. The HTTP status alone isn't enough: Proxmox answers most errors
 * with 500, even for missing objects. The exception is therefore chosen based on the message, and
 * contains that message unchanged.
 */
public final class ProxmoxErrors {

  private ProxmoxErrors() {}

  /**
   * Returns the exception for an error answer.
   *
   * @param status the HTTP status; 500 for a failed command
   * @param text Proxmox's message
   * @param errors reasons by parameter; empty if Proxmox names no parameters
   */
  public static ProxmoxException of(
      ApiCall call, int status, String text, Map<String, String> errors) {
    String words = text.strip();
    // Status 506 comes from Proxmox itself; the other statuses come from a reverse proxy in front
    // of it.
    if (status >= 502 && status < 595 && status != 506) {
      return new ProxmoxException.Unreachable(
          call, "Proxmox VE cannot be reached: " + status + " " + words, !call.isRead(), null);
    }
    return switch (status) {
      case 401 -> new ProxmoxException.Unauthenticated(call, words);
      case 400 -> parameters(call, words, stripped(errors));
      // Status 595 means that no connection was established; with the other statuses, the request
      // may have been sent.
      case 595 -> new ProxmoxException.NodeUnreachable(call, unreachable(call, words), false);
      case 596, 597, 598, 599 ->
          new ProxmoxException.NodeUnreachable(
              call, unreachable(call, words), !call.isRead() && !isUnknownCertificate(words));
      case 403 -> forbidden(call, words);
      default -> byWords(call, status, withErrors(words, stripped(errors)));
    };
  }

  /** True if a node didn't pass a call on, because it doesn't know the other node's certificate. */
  public static boolean isUnknownCertificate(String message) {
    return message.contains("certificate verify failed");
  }

  private static ProxmoxException forbidden(ApiCall call, String words) {
    ProxmoxMessages refusal = ProxmoxMessages.ofForbidden(words);
    return refusal == ProxmoxMessages.MISSING
        ? new ProxmoxException.NotFound(call, words)
        : new ProxmoxException.Forbidden(call, words, refusal == ProxmoxMessages.ROOT_ONLY);
  }

  private static String unreachable(ApiCall call, String words) {
    String[] segments = call.path().split("/");
    boolean node = segments.length > 2 && segments[1].equals("nodes");
    return (node ? "node " + segments[2] : "another node") + " cannot be reached: " + words;
  }

  private static ProxmoxException parameters(
      ApiCall call, String words, Map<String, String> errors) {
    String message = withErrors(words, errors);
    if (errors.size() == 1) {
      ProxmoxMessages only = ProxmoxMessages.ofParameter(errors.values().iterator().next());
      if (only == ProxmoxMessages.MISSING) {
        return new ProxmoxException.NotFound(call, message);
      }
      if (only == ProxmoxMessages.EXISTS) {
        return new ProxmoxException.AlreadyExists(call, message);
      }
      if (only == ProxmoxMessages.ROOT_ONLY) {
        return new ProxmoxException.Forbidden(call, message, true);
      }
    }
    return errors.isEmpty()
        ? byWords(call, 400, words)
        : new ProxmoxException.InvalidParameters(call, message, errors);
  }

  private static ProxmoxException byWords(ApiCall call, int status, String words) {
    ProxmoxMessages refusal = ProxmoxMessages.of(words);
    return switch (refusal) {
      case ROOT_ONLY -> new ProxmoxException.Forbidden(call, words, true);
      case CHANGED -> new ProxmoxException.DigestMismatch(call, words);
      case NO_QUORUM -> new ProxmoxException.NoQuorum(call, words);
      case LOCKED -> new ProxmoxException.Locked(call, words);
      case EXISTS -> new ProxmoxException.AlreadyExists(call, words);
      case MISSING ->
          status < 501
              ? new ProxmoxException.NotFound(call, words)
              : new ProxmoxException.Refused(call, status, words, remedy(status, refusal));
      case NOT_LIVE, OWN_MISTAKE, TRANSIENT, OTHER ->
          new ProxmoxException.Refused(call, status, words, remedy(status, refusal));
    };
  }

  private static Remedy remedy(int status, ProxmoxMessages refusal) {
    if (status == 501 || status == 506) {
      return Remedy.BUG;
    }
    return refusal == ProxmoxMessages.TRANSIENT ? Remedy.RETRY : Remedy.PERSON;
  }

  /**
   * Returns the exception for a failed task, that is, a task whose exit status is neither OK nor
   * WARNINGS.
   *
   * @param exitStatus the task's exit status
   */
  public static ProxmoxException.TaskFailed taskFailed(@Nullable Upid upid, String exitStatus) {
    String words = exitStatus.strip();
    Remedy remedy =
        switch (ProxmoxMessages.of(words)) {
          case NO_QUORUM, LOCKED -> Remedy.WAIT;
          case CHANGED, TRANSIENT -> Remedy.RETRY;
          case ROOT_ONLY, NOT_LIVE, OWN_MISTAKE, EXISTS, MISSING, OTHER -> Remedy.PERSON;
        };
    return new ProxmoxException.TaskFailed(upid, words, remedy);
  }

  private static Map<String, String> stripped(Map<String, String> errors) {
    var stripped = new TreeMap<String, String>();
    errors.forEach((name, text) -> stripped.put(name, text.strip()));
    return stripped;
  }

  private static String withErrors(String words, Map<String, String> errors) {
    var text = new StringBuilder(words);
    errors.forEach((name, reason) -> text.append(' ').append(name).append(": ").append(reason));
    return text.toString();
  }
}
