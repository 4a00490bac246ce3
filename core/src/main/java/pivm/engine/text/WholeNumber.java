package pivm.engine.text;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Digits;

/** Parses integers in all JSON notations. */
final class WholeNumber {

  static @Nullable Long of(JsonTree value) {
    String text = value.scalar();
    if (text == null) {
      return null;
    }
    if (value instanceof JsonTree.Num && !isPlain(text)) {
      var number = new BigDecimal(text);
      // A number such as 1e99999999 would exhaust the memory.
      if (Math.abs((long) number.precision() - number.scale()) > 18 || number.scale() > 18) {
        return null;
      }
      text = number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
    }
    return isPlain(text) ? (Long) Long.parseLong(text) : null;
  }

  private static boolean isPlain(String text) {
    return Digits.only(text.startsWith("-") ? text.substring(1) : text, Digits.OF_LONG);
  }

  private WholeNumber() {}
}
