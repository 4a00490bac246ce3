package pivm.engine.model.manifest;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Subnet;

/** The IP addresses from the first to the last, as numbers. */
public record AddressRange(BigInteger first, BigInteger last, boolean v6) {
  /** Returns null unless both are addresses of one family, in order. */
  public static @Nullable AddressRange of(String from, String to) {
    String first = Subnet.address(from);
    String last = Subnet.address(to);
    return first == null
            || last == null
            || first.contains(":") != last.contains(":")
            || number(first).compareTo(number(last)) > 0
        ? null
        : new AddressRange(number(first), number(last), first.contains(":"));
  }

  /** Returns a network's addresses, without its own and the broadcast address. */
  public static AddressRange hosts(Subnet network) {
    int bits = (network.isV6() ? 128 : 32) - network.prefix();
    BigInteger base = number(network.address()).shiftRight(bits).shiftLeft(bits);
    return new AddressRange(
        base.add(BigInteger.ONE),
        base.add(BigInteger.ONE.shiftLeft(bits)).subtract(BigInteger.TWO),
        network.isV6());
  }

  /** Returns a network's own address, which has no host bits. */
  public static String base(Subnet network) {
    AddressRange hosts = hosts(network);
    return hosts.text(hosts.first.subtract(BigInteger.ONE));
  }

  /** Returns the addresses that are also in another range. */
  public AddressRange within(AddressRange other) {
    return new AddressRange(first.max(other.first), last.min(other.last), v6);
  }

  /** Returns the lowest free address; null if all are taken. */
  public @Nullable String lowest(Collection<AddressRange> taken) {
    BigInteger next = first;
    for (AddressRange one :
        taken.stream()
            .filter(any -> any.v6 == v6)
            .sorted(Comparator.comparing(AddressRange::first))
            .toList()) {
      if (one.first.compareTo(next) <= 0) {
        next = next.max(one.last.add(BigInteger.ONE));
      }
    }
    return next.compareTo(last) > 0 ? null : text(next);
  }

  public static BigInteger number(String address) {
    return new BigInteger(1, InetAddress.ofLiteral(address).getAddress());
  }

  private String text(BigInteger number) {
    return text(number, v6);
  }

  public static String text(BigInteger number, boolean v6) {
    List<String> groups = new ArrayList<>();
    for (int shift = v6 ? 112 : 24; shift >= 0; shift -= v6 ? 16 : 8) {
      int group = number.shiftRight(shift).intValue();
      groups.add(v6 ? Integer.toHexString(group & 0xffff) : Integer.toString(group & 0xff));
    }
    return Subnet.shortened(String.join(v6 ? ":" : ".", groups));
  }
}
