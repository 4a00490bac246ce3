package pivm.simulator.settings;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.simulator.schema.Checker;
import pivm.simulator.state.ApiError;

/**
 * An error in the format of the text files: {@code 500 no such thing '{name}'}, or {@code 400 name:
 * no such thing} for an invalid parameter.
 */
record Refusal(int status, String text) {
  private static final Pattern PLACE = Pattern.compile("\\{([\\w-]+)}");

  static Refusal read(String line) {
    return new Refusal(Integer.parseInt(line.substring(0, 3)), line.substring(4));
  }

  ApiError with(Map<String, ?> values) {
    String message = fill(text, values);
    int colon = message.indexOf(": ");
    return status == 400 && colon > 0
        ? ApiError.parameter(message.substring(0, colon), message.substring(colon + 2))
        : ApiError.of(status, message);
  }

  /** Replaces names in braces with their values. */
  static String fill(String template, Map<String, ?> values) {
    return PLACE
        .matcher(template)
        .replaceAll(place -> {
          var value = values.get(place.group(1));
          return Matcher.quoteReplacement(value == null ? "" : Checker.text(value));
        });
  }
}
