package pivm.engine.model.manifest;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Subnet;

/**
 * Selects guests by their network: an IP address, a network such as {@code 10.0.20.0/24}, a MAC
 * address, {@code vlan:20} or {@code bridge:vmbr1}.
 */
public sealed interface NetworkQuery {
  Pattern VLAN = Pattern.compile("vlan[ :=]\\s*0*(\\d{1,4})");
  Pattern MAC =
      Pattern.compile(
          "(?:\\p{XDigit}{2}[:-]){5}\\p{XDigit}{2}|(?:\\p{XDigit}{4}\\.){2}\\p{XDigit}{4}");

  /** A single address is treated as a network with the longest possible prefix. */
  record Addresses(Subnet network) implements NetworkQuery {}

  /**
   * @param digits the address's digits in lower case, without separators
   */
  record Mac(String digits) implements NetworkQuery {}

  record Vlan(String tag) implements NetworkQuery {}

  record Bridge(String name) implements NetworkQuery {}

  /** Parses a word; returns null if it isn't a network query. */
  static @Nullable NetworkQuery of(String typed) {
    String word = typed.strip().toLowerCase(Locale.ROOT).replaceFirst("^(ip|mac):\\s*", "");
    Matcher vlan = VLAN.matcher(word);
    if (vlan.matches()) {
      return new Vlan(vlan.group(1));
    }
    if (word.startsWith("bridge:")) {
      return new Bridge(word.substring("bridge:".length()).strip());
    }
    if (MAC.matcher(word).matches()) {
      return new Mac(digits(word));
    }
    String single = word + (word.contains(":") ? "/128" : "/32");
    Subnet network = Subnet.parse(word.contains("/") ? word : single);
    return network == null ? null : new Addresses(network);
  }

  private static String digits(String mac) {
    return mac.replaceAll("[:.-]", "");
  }

  /**
   * True if the query matches the guest.
   *
   * @param reported the addresses that the running guest reports
   */
  default boolean selects(List<NetworkCard> cards, List<String> reported) {
    return switch (this) {
      case Addresses(Subnet network) ->
          reported.stream().anyMatch(network::holds)
              || cards.stream()
                  .flatMap(card -> card.networks().stream())
                  .anyMatch(own -> network.holds(own.address()));
      case Mac(String digits) ->
          cards.stream().anyMatch(card -> card.mac() != null && digits.equals(digits(card.mac())));
      case Vlan(String tag) -> cards.stream().anyMatch(card -> tag.equals(card.vlan()));
      case Bridge(String name) ->
          cards.stream().anyMatch(card -> name.equalsIgnoreCase(card.bridge()));
    };
  }
}
