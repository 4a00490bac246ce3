package pivm.engine.text;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses integers in all JSON notations. */
final class WholeNumber {
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

  static @Nullable Long of(JsonTree value) {
    String text = value.scalar();
    if (text == null) {
      return null;
    }
    if (value instanceof JsonTree.Num && !NUMBER.matcher(text).matches()) {
      var number = new BigDecimal(text);
      // A number such as 1e99999999 would exhaust the memory.
      if (Math.abs((long) number.precision() - number.scale()) > 18 || number.scale() > 18) {
        return null;
      }
      text = number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
    }
    return NUMBER.matcher(text).matches() ? (Long) Long.parseLong(text) : null;
  }

  private WholeNumber() {}
}
