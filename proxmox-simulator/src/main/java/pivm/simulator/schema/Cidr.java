package pivm.simulator.schema;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** An address of 32 or 128 bits with the length of its network's prefix. */
public record Cidr(BigInteger address, int bits, int prefix) {
  private static final Pattern FORM =
      Pattern.compile(
          "("
              + Formats.IPV4
              + "|[\\p{XDigit}:]*:(?:\\p{XDigit}{0,4}|"
              + Formats.IPV4
              + "))(?:/(\\d{1,3}))?");

  /** Reads an address or a network, or throws a {@link FormatException}. */
  public static Cidr parse(String text) {
    var parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw invalid();
    }
    int bits = text.contains(":") ? 128 : 32;
    return new Cidr(
        number(parts.group(1)),
        bits,
        parts.group(2) == null ? bits : Integer.parseInt(parts.group(2)));
  }

  private static BigInteger number(String text) {
    try {
      byte[] bytes = InetAddress.ofLiteral(text).getAddress();
      boolean mapped = bytes.length == 4 && text.contains(":");
      return new BigInteger(1, bytes).or(BigInteger.valueOf(mapped ? 0xffffL << 32 : 0));
    } catch (IllegalArgumentException e) {
      throw invalid();
    }
  }

  private static FormatException invalid() {
    return new FormatException("value does not look like a valid IP address or CIDR network\n");
  }

  /** Drops the prefix of a single address, and keeps the spelling. */
  public static String shortened(String text) {
    return text.replaceFirst("/" + parse(text).bits + "$", "");
  }

  /** Clears a network's host bits and spells it the shortest way. Plain addresses stay. */
  public static String normalised(String text) {
    var cidr = parse(text);
    return text.contains("/") ? shortened(cidr.networkText() + "/" + cidr.prefix) : text;
  }

  public int version() {
    return bits == 32 ? 4 : 6;
  }

  void checkPrefix() {
    if (prefix > bits) {
      throw new FormatException("Invalid prefix length /" + prefix + "\n");
    }
  }

  BigInteger network() {
    return address.shiftRight(bits - prefix).shiftLeft(bits - prefix);
  }

  private String networkText() {
    int width = bits == 32 ? 8 : 16;
    List<String> parts = new ArrayList<>();
    for (int shift = bits - width; shift >= 0; shift -= width) {
      parts.add(
          Integer.toString(
              network().shiftRight(shift).intValue() & ((1 << width) - 1), bits == 32 ? 10 : 16));
    }
    return bits == 32 ? String.join(".", parts) : compressed(String.join(":", parts));
  }

  private static String compressed(String full) {
    for (int zeros = 8; zeros > 1; zeros--) {
      String text = full.replaceFirst("(^|:)0" + ":0".repeat(zeros - 1) + "(:|$)", "::");
      if (!text.equals(full)) {
        return text;
      }
    }
    return full;
  }
}
