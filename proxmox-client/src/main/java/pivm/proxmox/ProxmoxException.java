package pivm.proxmox;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if Proxmox refused a call, failed or could not be reached. The message contains Proxmox's
 * own error text, without the call's secrets.
 *
 * <p>The subclass identifies the kind of failure, and {@link #remedy} says how to resolve it.
 */
public abstract sealed class ProxmoxException extends RuntimeException {

  /** The possible remedies for a failed call. */
  public enum Remedy {
    /** A person has to change something: the manifest, a privilege or a certificate. */
    PERSON,
    /** Another operation has to finish first. */
    WAIT,
    /** Retrying the call may succeed. */
    RETRY,
    /** PIVM sent an invalid request. */
    BUG
  }

  private final @Nullable ApiCall call;
  private final Remedy remedy;

  private ProxmoxException(
      @Nullable ApiCall call, String message, Remedy remedy, @Nullable Throwable cause) {
    super(call == null ? message : call.redacted(message), cause);
    this.call = call;
    this.remedy = remedy;
  }

  /** The failed call, if known. */
  public @Nullable ApiCall call() {
    return call;
  }

  public Remedy remedy() {
    return remedy;
  }

  /** Returns true if the connection to Proxmox failed, so that every other call would fail too. */
  public boolean concernsAllCalls() {
    return this instanceof Unreachable
        || this instanceof NotProxmox
        || this instanceof Untrusted
        || this instanceof Unauthenticated;
  }

  /**
   * Lets a caller go on after a failure of this call alone.
   *
   * @throws ProxmoxException this one, if every other call would fail too
   */
  public void rethrowIfGeneral() {
    if (concernsAllCalls()) {
      throw this;
    }
  }

  /** Returns the message, followed by the call if that matters. */
  public String withCall() {
    ApiCall refused = call();
    String message = String.valueOf(getMessage()).strip();
    return refused == null || concernsAllCalls()
        ? message
        : message + " (" + refused.method() + " " + refused.path() + ")";
  }

  /** The connection could not be established, or it broke. */
  public static final class Unreachable extends ProxmoxException {
    private final boolean mayHaveTakenEffect;

    /**
     * @param mayHaveTakenEffect true if the request may have reached Proxmox: the answer was lost,
     *     but the call may have been executed
     */
    public Unreachable(
        @Nullable ApiCall call,
        String message,
        boolean mayHaveTakenEffect,
        @Nullable Throwable cause) {
      super(call, message, Remedy.RETRY, cause);
      this.mayHaveTakenEffect = mayHaveTakenEffect;
    }

    public boolean mayHaveTakenEffect() {
      return mayHaveTakenEffect;
    }
  }

  /** The server at this address isn't a Proxmox VE API; nothing was changed. */
  public static final class NotProxmox extends ProxmoxException {
    public NotProxmox(ApiCall call, String message) {
      super(call, message, Remedy.PERSON, null);
    }
  }

  /** The server's certificate is neither trusted nor pinned. */
  public static final class Untrusted extends ProxmoxException {
    private final String endpoint;
    private final Certificate certificate;

    public Untrusted(
        @Nullable ApiCall call,
        String endpoint,
        String reason,
        Certificate certificate,
        @Nullable Throwable cause) {
      super(call, endpoint + " is not trusted: " + reason, Remedy.PERSON, cause);
      this.endpoint = endpoint;
      this.certificate = certificate;
    }

    public String endpoint() {
      return endpoint;
    }

    public Certificate certificate() {
      return certificate;
    }
  }

  /**
   * A certificate that isn't trusted.
   *
   * @param shown the certificate's SHA-256 fingerprint
   * @param expected the trusted fingerprints; empty if none are configured
   * @param names its host names, if an authority that this machine trusts vouches for them
   * @param remedy how to accept it; null if it has to be pinned
   */
  public record Certificate(
      String shown, List<String> expected, List<String> names, @Nullable String remedy)
      implements Serializable {
    public Certificate {
      expected = List.copyOf(expected);
      names = List.copyOf(names);
    }
  }

  /** 401: the token or ticket is missing, wrong or expired. */
  public static final class Unauthenticated extends ProxmoxException {
    public Unauthenticated(ApiCall call, String message) {
      super(call, message, Remedy.PERSON, null);
    }
  }

  /** Thrown for HTTP status 403, or for a setting that only {@code root@pam} may change. */
  public static final class Forbidden extends ProxmoxException {
    private final boolean rootOnly;

    public Forbidden(ApiCall call, String message, boolean rootOnly) {
      super(call, message, Remedy.PERSON, null);
      this.rootOnly = rootOnly;
    }

    /** Returns true if only {@code root@pam} may do this, whatever roles a user or token has. */
    public boolean rootOnly() {
      return rootOnly;
    }
  }

  /** 400: Proxmox rejected parameters. */
  public static final class InvalidParameters extends ProxmoxException {
    private final Map<String, String> errors;

    public InvalidParameters(ApiCall call, String message, Map<String, String> errors) {
      super(call, message, Remedy.PERSON, null);
      this.errors = new TreeMap<>(errors);
      this.errors.replaceAll((_, reason) -> call.redacted(reason));
    }

    /** Reasons by parameter name. */
    public Map<String, String> errors() {
      return errors;
    }
  }

  /** The object doesn't exist, or isn't on that node (Proxmox uses the same message for both). */
  public static final class NotFound extends ProxmoxException {
    public NotFound(ApiCall call, String message) {
      super(call, message, Remedy.PERSON, null);
    }
  }

  /** The call tried to create an object that already exists. */
  public static final class AlreadyExists extends ProxmoxException {
    public AlreadyExists(ApiCall call, String message) {
      super(call, message, Remedy.PERSON, null);
    }
  }

  /** The object was changed by another user or program since it was read. */
  public static final class DigestMismatch extends ProxmoxException {
    public DigestMismatch(ApiCall call, String message) {
      super(call, message, Remedy.RETRY, null);
    }
  }

  /** The guest is locked, or a lock file could not be acquired in time. */
  public static final class Locked extends ProxmoxException {
    public Locked(ApiCall call, String message) {
      super(call, message, Remedy.WAIT, null);
    }
  }

  /** The cluster, or this node's partition of it, has no quorum: nothing can be written. */
  public static final class NoQuorum extends ProxmoxException {
    public NoQuorum(ApiCall call, String message) {
      super(call, message, Remedy.WAIT, null);
    }
  }

  /** 595, 596, 599: the node that received the call could not reach the target node. */
  public static final class NodeUnreachable extends ProxmoxException {
    private final boolean mayHaveTakenEffect;

    public NodeUnreachable(ApiCall call, String message, boolean mayHaveTakenEffect) {
      super(call, message, Remedy.RETRY, null);
      this.mayHaveTakenEffect = mayHaveTakenEffect;
    }

    public boolean mayHaveTakenEffect() {
      return mayHaveTakenEffect;
    }
  }

  /** A task ended with an error. */
  public static final class TaskFailed extends ProxmoxException {
    private final @Nullable Upid upid;

    public TaskFailed(@Nullable Upid upid, String exitStatus, Remedy remedy) {
      super(null, exitStatus, remedy, null);
      this.upid = upid;
    }

    public @Nullable Upid upid() {
      return upid;
    }
  }

  /** Any other error answer, with its HTTP status. */
  public static final class Refused extends ProxmoxException {
    private final int status;

    public Refused(ApiCall call, int status, String message) {
      this(call, status, message, status == 501 ? Remedy.BUG : Remedy.PERSON);
    }

    public Refused(ApiCall call, int status, String message, Remedy remedy) {
      super(call, message, remedy, null);
      this.status = status;
    }

    public int status() {
      return status;
    }
  }
}
