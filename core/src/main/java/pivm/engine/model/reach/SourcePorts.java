package pivm.engine.model.reach;

import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleService;
import pivm.engine.model.firewall.Services;

/** Which source ports a sender is assumed to use. */
public enum SourcePorts {
  /** Those that its operating system picks. */
  USUAL,
  /** Whichever gets it through, as an intruder would. */
  CHOSEN;

  /** DHCP's built-in rules let anybody reach its ports from the right source port. */
  private static final NumberSet WITHOUT_DHCP =
      Services.CONNECTIONS.minus(Services.of("udp", "67,68,546,547"));

  /** Returns the choices that can make a difference in some states. */
  static List<SourcePorts> in(FirewallState... states) {
    return Stream.of(states)
            .flatMap(state -> state.configs().values().stream())
            .flatMap(config ->
                Stream.concat(
                    config.rules().stream(),
                    config.groups().values().stream().flatMap(group -> group.rules().stream())))
            .anyMatch(RuleService::hasSourcePorts)
        ? List.of(values())
        : List.of(USUAL);
  }

  /** Returns the services that are worth reporting. */
  public NumberSet services() {
    return this == USUAL ? Services.CONNECTIONS : WITHOUT_DHCP;
  }
}
