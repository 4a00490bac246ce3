package pivm.proxmox.https;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** A call without an answer. */
final class CallFailure extends Exception {
  private static final long serialVersionUID = 1;

  /** True if the request may have reached the server. */
  final boolean sent;

  private final Exception why;

  CallFailure(Exception why, boolean sent) {
    super(why.getMessage(), why);
    this.why = why;
    this.sent = sent;
  }

  /**
   * Variant for uploads. The server acts on an upload only after it has received the whole file.
   */
  CallFailure ofUpload(boolean bodySent) {
    return new CallFailure(why, bodySent);
  }

  /** Returns true if the server's certificate isn't trusted. */
  boolean untrusted() {
    return TlsConnector.refusal(getCause()) != null;
  }

  /** Returns true if there is no point in retrying the same endpoint. */
  boolean hopeless() {
    return untrusted()
        || getCause() instanceof UnknownHostException
        || (!sent && getCause() instanceof SSLException);
  }

  ProxmoxException asException(ApiCall call, Endpoint endpoint) {
    TlsConnector.NotTrusted refused = TlsConnector.refusal(getCause());
    if (refused != null) {
      return new ProxmoxException.Untrusted(
          call,
          endpoint.toString(),
          String.valueOf(refused.getMessage()),
          refused.certificate,
          getCause());
    }
    boolean effect = sent && !call.isRead();
    return new ProxmoxException.Unreachable(
        call, endpoint + " " + why(call) + (effect ? lost(call) : ""), effect, getCause());
  }

  private String why(ApiCall call) {
    return switch (getCause()) {
      case UnknownHostException _ -> "cannot be reached: unknown host name";
      case ConnectException refused -> "cannot be reached: " + refused.getMessage();
      case SocketTimeoutException _ when !sent -> "cannot be reached: connection timed out";
      case SocketTimeoutException _ ->
          "did not answer " + call.method() + " " + call.path() + " in time";
      case null, default ->
          sent
              ? "closed the connection while answering "
                  + call.method()
                  + " "
                  + call.path()
                  + ": "
                  + text()
              : "cannot be reached: " + text();
    };
  }

  private static String lost(ApiCall call) {
    return "; the call may have taken effect, so check " + call.path();
  }

  private String text() {
    String message = getMessage();
    return message == null ? String.valueOf(getCause()) : message;
  }
}
