package pivm.engine.model.reach;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;

/**
 * Asks whether one {@link Party} reaches another.
 *
 * @param to null for everything that reaches {@code from}, or is reached by it
 * @param services null for whatever is open
 * @param sourcePort 0 for those that operating systems choose
 * @param addresses {@code GUEST=ADDRESS} or {@code GUEST:CARD=ADDRESS}, for cards without a static
 *     address
 * @param askGuests true to believe the addresses that guests report for such cards
 */
public record ReachQuestion(
    String from,
    @Nullable String to,
    @Nullable NumberSet services,
    int sourcePort,
    List<String> addresses,
    boolean askGuests) {
  /**
   * @param to empty for everybody, in both directions
   * @param port empty for whatever is open
   * @throws PivmException if the port is invalid
   */
  public static ReachQuestion of(String from, String to, String port) {
    try {
      return new ReachQuestion(
          from.strip(),
          to.isBlank() ? null : to.strip(),
          port.isBlank() ? null : Services.parse(port),
          0,
          List.of(),
          false);
    } catch (IllegalArgumentException invalid) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          invalid,
          "Invalid port: " + invalid.getMessage(),
          "Examples: 443, 53/udp, 8000-8080, ssh, ping");
    }
  }

  public ReachQuestion withSourcePort(int port) {
    return new ReachQuestion(from, to, services, port, addresses, askGuests);
  }

  public ReachQuestion withAddresses(List<String> given, boolean ask) {
    return new ReachQuestion(from, to, services, sourcePort, given, ask);
  }

  /** Returns the one or two parties' names. */
  public List<String> ends() {
    return to == null ? List.of(from) : List.of(from, to);
  }

  NumberSet asked() {
    return services == null ? Services.CONNECTIONS : services;
  }

  NumberSet sourcePorts() {
    return sourcePort == 0 ? Services.USUAL_SOURCE_PORTS : NumberSet.of(sourcePort, sourcePort);
  }
}
