package pivm.engine.model.firewall;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import pivm.engine.model.manifest.AddressRange;
import pivm.proxmox.config.Subnet;

/**
 * IP addresses as numbers. Those of IPv6 come after those of IPv4, so that one set can hold both.
 */
public final class Addresses {
  private static final BigInteger FIRST_V6 = BigInteger.ONE.shiftLeft(128);

  public static final NumberSet V4 = parse("0.0.0.0/0");
  public static final NumberSet V6 = parse("::/0");
  public static final NumberSet MULTICAST = parse("224.0.0.0/4,ff00::/8");

  /** The addresses that a machine can have on a network. */
  public static final NumberSet UNICAST =
      V4.minus(parse("0.0.0.0/8,127.0.0.0/8,224.0.0.0/3")).or(parse("2000::/3,fc00::/7"));

  public static final NumberSet PUBLIC =
      UNICAST.minus(
          parse("10.0.0.0/8,100.64.0.0/10,169.254.0.0/16,172.16.0.0/12,192.168.0.0/16,fc00::/7"));

  private Addresses() {}

  public static NumberSet family(boolean v6) {
    return v6 ? V6 : V4;
  }

  /**
   * Parses addresses, networks and ranges, separated by commas.
   *
   * @throws IllegalArgumentException if one of them is invalid
   */
  public static NumberSet parse(String text) {
    List<NumberSet> parts = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      parts.add(part(part));
    }
    return NumberSet.union(parts);
  }

  private static NumberSet part(String text) {
    Subnet network = Subnet.parse(text);
    if (network != null) {
      return of(network);
    }
    int dash = text.indexOf('-');
    AddressRange range =
        AddressRange.of(dash < 0 ? text : text.substring(0, dash), text.substring(dash + 1));
    if (range == null) {
      throw new IllegalArgumentException("'" + text + "' isn't an address, a network or a range");
    }
    BigInteger offset = range.v6() ? FIRST_V6 : BigInteger.ZERO;
    return NumberSet.of(range.first().add(offset), range.last().add(offset));
  }

  public static NumberSet of(Subnet network) {
    BigInteger hosts =
        BigInteger.ONE
            .shiftLeft((network.isV6() ? 128 : 32) - network.prefix())
            .subtract(BigInteger.ONE);
    BigInteger own = number(network.address());
    return NumberSet.of(own.andNot(hosts), own.or(hosts));
  }

  public static BigInteger number(String address) {
    return AddressRange.number(address).add(address.contains(":") ? FIRST_V6 : BigInteger.ZERO);
  }

  public static String text(BigInteger number) {
    return AddressRange.text(number, V6.has(number));
  }

  /** Returns each range as an address, as a network, or with its two ends. */
  public static List<String> texts(NumberSet addresses) {
    return addresses.and(V4.or(V6)).ranges().stream().map(Addresses::rangeText).toList();
  }

  private static String rangeText(NumberSet.Range range) {
    BigInteger size = range.size();
    boolean network = size.bitCount() == 1 && range.first().mod(size).signum() == 0;
    return text(range.first())
        + (size.equals(BigInteger.ONE)
            ? ""
            : network
                ? "/" + ((V6.has(range.first()) ? 128 : 32) - size.getLowestSetBit())
                : "-" + text(range.last()));
  }

  /**
   * True if the addresses stand for the internet, and not for an office or a provider that somebody
   * has named: they have as many public addresses as a /8, or a /16 of IPv6.
   */
  public static boolean isInternet(NumberSet addresses) {
    NumberSet open = addresses.and(PUBLIC);
    return open.and(V4).size().bitLength() > 24 || open.and(V6).size().bitLength() > 112;
  }

  /** Picks an address that is typical of a set, from the middle of its largest range. */
  public static NumberSet typical(NumberSet addresses) {
    NumberSet.Range largest =
        Collections.max(addresses.ranges(), Comparator.comparing(NumberSet.Range::size));
    return NumberSet.of(largest.first().add(largest.size().shiftRight(1)));
  }
}
