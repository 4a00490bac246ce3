package pivm.engine.secret;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Encodes age keys in Bech32 (BIP 173, without its length limit). */
final class Bech32 {
  private static final String LETTERS = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
  private static final int[] GENERATOR = {
    0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3
  };
  private static final int CHECKSUM = 6;

  private Bech32() {}

  static String encode(String prefix, byte[] data) {
    byte[] groups = regroup(data, 8, 5, true);
    byte[] padded = Arrays.copyOf(groups, groups.length + CHECKSUM);
    int sum = checksum(prefix, padded) ^ 1;
    var text = new StringBuilder(prefix).append('1');
    for (byte group : groups) {
      text.append(LETTERS.charAt(group));
    }
    for (int at = 0; at < CHECKSUM; at++) {
      text.append(LETTERS.charAt((sum >> (5 * (CHECKSUM - 1 - at))) & 31));
    }
    return text.toString();
  }

  /** Decodes a text with the given prefix; returns null if it is invalid or contains a typo. */
  static byte @Nullable [] decode(String prefix, String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    boolean mixed = !text.equals(lower) && !text.equals(text.toUpperCase(Locale.ROOT));
    if (mixed || !lower.startsWith(prefix + "1")) {
      return null;
    }
    String rest = lower.substring(prefix.length() + 1);
    var groups = new byte[rest.length()];
    for (int at = 0; at < groups.length; at++) {
      groups[at] = (byte) LETTERS.indexOf(rest.charAt(at));
      if (groups[at] < 0) {
        return null;
      }
    }
    return groups.length < CHECKSUM || checksum(prefix, groups) != 1
        ? null
        : regroup(Arrays.copyOf(groups, groups.length - CHECKSUM), 5, 8, false);
  }

  private static int checksum(String prefix, byte[] groups) {
    int sum = 1;
    for (int at = 0; at < prefix.length(); at++) {
      sum = step(sum, prefix.charAt(at) >> 5);
    }
    sum = step(sum, 0);
    for (int at = 0; at < prefix.length(); at++) {
      sum = step(sum, prefix.charAt(at) & 31);
    }
    for (byte group : groups) {
      sum = step(sum, group);
    }
    return sum;
  }

  private static int step(int sum, int value) {
    int top = sum >>> 25;
    int next = ((sum & 0x1ffffff) << 5) ^ value;
    for (int at = 0; at < GENERATOR.length; at++) {
      next ^= ((top >> at) & 1) == 0 ? 0 : GENERATOR[at];
    }
    return next;
  }

  private static byte[] regroup(byte[] data, int from, int to, boolean pad) {
    var out = new ByteArrayOutputStream();
    int held = 0;
    int bits = 0;
    for (byte one : data) {
      held = (held << from) | (one & ((1 << from) - 1));
      bits += from;
      while (bits >= to) {
        bits -= to;
        out.write((held >> bits) & ((1 << to) - 1));
      }
      held &= (1 << bits) - 1;
    }
    if (pad && bits > 0) {
      out.write((held << (to - bits)) & ((1 << to) - 1));
    }
    return out.toByteArray();
  }
}
