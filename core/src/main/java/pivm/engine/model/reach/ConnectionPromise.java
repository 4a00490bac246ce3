package pivm.engine.model.reach;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.Services;
import pivm.engine.model.manifest.PromiseResult;

/**
 * A connection that must always or never be open.
 *
 * @param text as it is written, without its comment
 * @param from names a {@link Party}, as {@code to} does
 */
public record ConnectionPromise(
    String text, boolean always, String from, String to, NumberSet services) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?i)(always|never)\\s+(\\S+?)\\s*(?:-+>|=>|→|\\sto\\s)\\s*(\\S+)(?:\\s+on\\b)?(?:\\s+ports?\\b)?(.*?)(?:\\s(?:except|but)\\s(.*))?");
  private static final int LONGEST = 500;
  private static final int MOST_BREACHES = 3;

  /**
   * @throws IllegalArgumentException if it isn't a promise; the message says why
   */
  public static ConnectionPromise parse(String line) {
    String text = line.split("#", 2)[0].strip();
    if (text.length() > LONGEST) {
      throw new IllegalArgumentException("a promise has at most " + LONGEST + " characters");
    }
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "a promise looks like \"always tag:web -> db-1 5432\" or \"never internet -> web-1 except 443\"");
    }
    boolean always = parts.group(1).equalsIgnoreCase("always");
    if (always && parts.group(4).isBlank()) {
      throw new IllegalArgumentException(
          "a promise with \"always\" ends with its ports, such as 5432 or all");
    }
    NumberSet services =
        (parts.group(4).isBlank() ? Services.CONNECTIONS : Services.parse(parts.group(4)))
            .minus(parts.group(5) == null ? NumberSet.NONE : Services.parse(parts.group(5)));
    if (services.isEmpty()) {
      throw new IllegalArgumentException("the exception leaves nothing of the promise");
    }
    return new ConnectionPromise(text, always, end(parts.group(2)), end(parts.group(3)), services);
  }

  /** Checks the promise against one state. */
  public PromiseResult check(ClusterNetwork network) {
    List<String> empty = BrokenConnections.whyEmpty(this, network);
    if (!empty.isEmpty()) {
      return PromiseResult.unbroken(PromiseResult.Kind.CONNECTION, text, empty);
    }
    List<BrokenConnections.Breach> breaches = BrokenConnections.of(this, null, network);
    if (breaches.isEmpty()) {
      return network.inventory().rights().seesAllGuests()
          ? result(PromiseResult.Status.KEPT, "")
          : result(PromiseResult.Status.UNKNOWN, "PIVM may not see all guests");
    }
    var words = new ConnectionWords(network);
    String finding =
        breaches.stream()
            .limit(MOST_BREACHES)
            .map(one ->
                words.of(one.from(), one.to())
                    + (one.certain() ? " is " : " may be ")
                    + (always ? "closed" : "open")
                    + " for "
                    + Services.text(one.services()))
            .collect(Collectors.joining("; "));
    return result(
        breaches.getFirst().certain() ? PromiseResult.Status.BROKEN : PromiseResult.Status.UNKNOWN,
        finding
            + (breaches.size() > MOST_BREACHES ? "; and more" : "")
            + (network.state().isOff()
                ? "; the cluster's firewall is off"
                : "; see pivm reach " + from + " " + to));
  }

  private PromiseResult result(PromiseResult.Status status, String finding) {
    return new PromiseResult(PromiseResult.Kind.CONNECTION, text, status, finding);
  }

  private static String end(String word) {
    if (word.matches("(?!(tag|pool|node|name):)[^:]+:\\d+")) {
      throw new IllegalArgumentException("put a space before the port in " + word);
    }
    if (word.matches("\\d+\\.[\\d.,/-]+") && Addresses.parse(word).isEmpty()) {
      throw new IllegalArgumentException(word + " has no address");
    }
    return word;
  }
}
