package pivm.engine.kinds.datacenter.sdn;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.model.manifest.AddressRange;
import pivm.proxmox.config.Subnet;

/** The formats of SDN's fields. */
final class SdnValues {
  /** Gives the IPv6 addresses in any text their shortest spelling. */
  static final FieldFormat SPELLED = FieldFormat.ANY.normalized(SdnValues::spelled);

  static final FieldFormat ADDRESS = FieldFormat.named("ip").normalized(SdnValues::spelled);
  static final FieldFormat PEERS =
      FieldFormat.named("ip-list")
          .normalized(text -> CollectionField.set(CollectionField.words(spelled(text))));

  /** A list that is sent element by element, but may be written with commas. */
  static final FieldFormat NAMES =
      FieldFormat.ANY.normalized(text -> String.join("\n", CollectionField.words(text)));

  static final FieldFormat MAC =
      FieldFormat.matching(".[02468ACE].*", "a unicast address")
          .normalized(text -> text.toUpperCase(Locale.ROOT));

  /** Proxmox accepts lower case, but then never finds it equal to the server's. */
  static final FieldFormat FINGERPRINT =
      FieldFormat.ANY.normalized(text -> text.toUpperCase(Locale.ROOT));

  static final FieldFormat MTU =
      FieldFormat.of(
          text -> Long.parseLong(text) >= 68 && Long.parseLong(text) <= 65535,
          "a number from 68 to 65535");
  static final FieldFormat URL =
      FieldFormat.matching("https?://\\S+", "an address that begins with https:// or http://");
  static final FieldFormat DOMAIN =
      FieldFormat.matching(
          "(?!.*(\\.\\.|\\.-|-\\.))\\p{Alnum}([\\p{Alnum}.-]*\\p{Alnum})?",
          "a domain name without a final dot");
  static final FieldFormat AREA =
      FieldFormat.of(
          text -> isUnsigned(text) || (!text.contains(":") && Subnet.address(text) != null),
          "a number or an IPv4 address");
  static final FieldFormat ROUTE_TARGETS =
      FieldFormat.of(
              text ->
                  text.contains(":")
                      && Stream.of(text.split(":", 2)).allMatch(SdnValues::isUnsigned),
              "a route target such as 65000:100")
          .each();

  /** Proxmox accepts other letters, but then drops the alias. */
  static final FieldFormat ALIAS =
      FieldFormat.matching(
          "[(-_a-z \t]{1,256}", "up to 256 ASCII letters, digits, spaces or ()*+,-./:;<=>?@[]^_");

  static final FieldFormat RANGES =
      new FieldFormat("\"start-address=10.0.0.100,end-address=10.0.0.200\"", _ -> null)
          .normalized(text ->
              spelled(
                  text.replaceAll(
                      "(?m)^=([^\\s,-]+) *- *([^\\s,-]+)$", "end-address=$2,start-address=$1")))
          .unordered();

  private SdnValues() {}

  static FieldFormat prefix(boolean v6) {
    return FieldFormat.of(
            text -> {
              Subnet network = Subnet.parse(text);
              return network != null && network.isV6() == v6 && !hasHostBits(network);
            },
            "a network without host bits, such as " + (v6 ? "fd00:9::/64" : "10.9.0.0/24"))
        .normalized(SdnValues::spelled);
  }

  private static boolean isUnsigned(String text) {
    return text.matches("0|[1-9]\\d{0,9}") && Long.parseLong(text) < 1L << 32;
  }

  static boolean hasHostBits(Subnet network) {
    return !AddressRange.base(network).equals(Subnet.shortened(network.address()));
  }

  static boolean holds(@Nullable String network, String address) {
    Subnet parsed = network == null ? null : Subnet.parse(network);
    return parsed != null && parsed.holds(address);
  }

  static String spelled(String text) {
    return text.indexOf(':') < 0
        ? text
        : Stream.of(text.splitWithDelimiters("[,=/\n]", -1))
            .map(Subnet::shortened)
            .collect(Collectors.joining());
  }
}
