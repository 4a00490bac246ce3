package pivm.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.RefusalAdvice;
import pivm.proxmox.ProxmoxException;

/**
 * Explains Proxmox's errors to the user by naming the affected object, the reason and the next
 * step.
 */
public final class ProxmoxFailure {

  private static final int HEX = 11;

  public static PivmException of(ProxmoxException refusal) {
    return new PivmException(exit(refusal), lines(refusal), refusal);
  }

  /**
   * Fingerprints are shown on separate lines, because they are hard to compare within a sentence.
   */
  private static List<String> untrusted(ProxmoxException.Untrusted refusal) {
    ProxmoxException.Certificate certificate = refusal.certificate();
    String place = refusal.endpoint();
    if (certificate.remedy() != null) {
      return List.of(
          place + " presented a different certificate from the one you trust. Not connected.",
          "  Its fingerprint: " + certificate.shown(),
          "  " + certificate.remedy());
    }
    if (certificate.expected().isEmpty()) {
      return List.of(
          place + " presented a certificate that this machine doesn't trust. Not connected.",
          "  Its fingerprint: " + certificate.shown(),
          "  Check it on the node itself: pvenode cert info",
          "  If it matches, pass it as PIVM_FINGERPRINT or --fingerprint.");
    }
    var lines = new ArrayList<String>();
    lines.add(place + " presented a different certificate from the one you trust. Not connected.");
    certificate.expected().forEach(one -> lines.add("  trusted  " + ends(one)));
    lines.add("  shown    " + ends(certificate.shown()));
    lines.add("  Was it renewed? Check on the node itself: pvenode cert info");
    lines.add(
        "  If its fingerprint matches \"shown\", put that in PIVM_FINGERPRINT. If not, this is a different"
            + " machine.");
    return List.copyOf(lines);
  }

  private static String ends(String fingerprint) {
    return fingerprint.substring(0, HEX)
        + " ... "
        + fingerprint.substring(fingerprint.length() - HEX);
  }

  public static ExitCode exit(ProxmoxException refusal) {
    return switch (refusal) {
      case ProxmoxException.Unreachable _,
          ProxmoxException.Untrusted _,
          ProxmoxException.NotProxmox _,
          ProxmoxException.NodeUnreachable _,
          ProxmoxException.NoQuorum _ ->
          ExitCode.UNREACHABLE;
      case ProxmoxException.Unauthenticated _, ProxmoxException.Forbidden _ ->
          ExitCode.NOT_PERMITTED;
      default -> ExitCode.FAILED;
    };
  }

  public static List<String> lines(ProxmoxException refusal) {
    return refusal instanceof ProxmoxException.Untrusted untrusted
        ? untrusted(untrusted)
        : List.of(refusal.withCall(), RefusalAdvice.on(refusal));
  }

  private ProxmoxFailure() {}
}
