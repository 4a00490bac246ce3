package pivm.engine.run.workers.oci;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A server's request for a bearer token. */
record BearerChallenge(Map<String, String> parameters) {
  /** A scheme, or a parameter with a quoted or plain value. */
  private static final Pattern PART =
      Pattern.compile("([^\\s,=]++)(?:\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s,]*+)))?");

  /**
   * Returns null if there is none. A server may offer several schemes, in one header or in several.
   */
  static @Nullable BearerChallenge in(Map<String, List<String>> headers) {
    return headers.entrySet().stream()
        .filter(header -> "WWW-Authenticate".equalsIgnoreCase(header.getKey()))
        .flatMap(header -> header.getValue().stream())
        .map(BearerChallenge::parse)
        .filter(challenge -> !challenge.parameter("realm").isEmpty())
        .findFirst()
        .orElse(null);
  }

  private static BearerChallenge parse(String header) {
    var parameters = new HashMap<String, String>();
    String scheme = "";
    Matcher part = PART.matcher(header);
    while (part.find()) {
      String name = Objects.requireNonNull(part.group(1)).toLowerCase(Locale.ROOT);
      String value = part.group(2) == null ? part.group(3) : part.group(2);
      if (value == null) {
        scheme = name;
      } else if (scheme.equals("bearer")) {
        parameters.putIfAbsent(name, value.replaceAll("\\\\(.)", "$1"));
      }
    }
    return new BearerChallenge(parameters);
  }

  /** Returns an empty text for a missing parameter. */
  String parameter(String name) {
    return parameters.getOrDefault(name, "");
  }
}
