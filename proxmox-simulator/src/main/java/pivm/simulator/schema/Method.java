package pivm.simulator.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An API call with its permissions and parameters. */
public final class Method {
  private static final Pattern NUMBERED = Pattern.compile("(.*?[a-z])(\\d+)");

  private final String verb;
  private final String path;
  private final String permissions;
  private final String flags;
  private final Map<String, Parameter> parameters = new LinkedHashMap<>();

  Method(String verb, String path, String permissions, String flags) {
    this.verb = verb;
    this.path = path;
    this.permissions = permissions;
    this.flags = flags;
  }

  void add(Parameter parameter) {
    parameters.put(parameter.name(), parameter);
  }

  public String verb() {
    return verb;
  }

  public String path() {
    return path;
  }

  /** {@code all}, {@code world}, empty (root@pam only), or a check as JSON. */
  public String permissions() {
    return permissions;
  }

  /** Returns true if the call is forwarded to the node named in its path. */
  public boolean runsOnNode() {
    return flags.indexOf('n') >= 0;
  }

  /** Returns true if the call exists on a real node but isn't simulated. */
  public boolean isMissingHere() {
    return flags.indexOf('u') >= 0;
  }

  /** Returns true if the answer is a list. */
  public boolean returnsList() {
    return flags.indexOf('l') >= 0;
  }

  /** Returns true if the answer is an object. */
  public boolean returnsObject() {
    return flags.indexOf('o') >= 0;
  }

  /** Returns true if the call can't be made with an API token. */
  public boolean needsTicket() {
    return flags.indexOf('x') >= 0;
  }

  /** Returns true if the call accepts additional parameters. */
  boolean isOpen() {
    return flags.indexOf('a') >= 0;
  }

  Map<String, Parameter> parameters() {
    return parameters;
  }

  /** The parameter names; {@code net[n]} for numbered ones. */
  public Set<String> names() {
    return parameters.keySet();
  }

  /**
   * Returns true if the call accepts this parameter, which may be a numbered one such as {@code
   * net3}.
   */
  public boolean knows(String name) {
    return find(name) != null;
  }

  /**
   * Converts a value as if it were read from a config file: numeric and boolean values become JSON
   * numbers (pve-common, src/PVE/SectionConfig.pm, check_value).
   */
  public Object typed(String name, Object value) {
    var parameter = find(name);
    return switch (parameter == null ? "string" : parameter.type()) {
      case "boolean", "integer" -> Long.valueOf(Checker.text(value));
      case "number" -> Double.valueOf(Checker.text(value));
      case "array" -> value;
      default -> Checker.text(value);
    };
  }

  /** Returns true if the parameter is required. */
  public boolean needs(String name) {
    var parameter = parameters.get(name);
    return parameter != null
        && !parameter.optional()
        && parameter.index() == null
        && parameter.variants().isEmpty();
  }

  public boolean isBoolean(String name) {
    var parameter = find(name);
    return parameter != null && parameter.type().equals("boolean");
  }

  @Nullable Parameter find(String name) {
    return find(parameters, name);
  }

  static @Nullable Parameter find(Map<String, Parameter> parameters, String name) {
    var exact = parameters.get(name);
    if (exact != null) {
      return name.endsWith("[n]") ? null : exact;
    }
    var numbered = NUMBERED.matcher(name);
    if (!numbered.matches() || numbered.group(2).length() > 3) {
      return null;
    }
    String digits = numbered.group(2);
    if (digits.length() > 1 && digits.startsWith("0")) {
      return null;
    }
    var family = parameters.get(numbered.group(1) + "[n]");
    return family != null && family.covers(Integer.parseInt(digits)) ? family : null;
  }
}
