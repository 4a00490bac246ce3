package pivm.engine.model.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.proxmox.config.PercentEscapes;

/**
 * The address of a PostgreSQL database.
 *
 * @param servers the primary and its standbys, in any order
 * @param parameters by the JDBC driver's names, including {@code user} and {@code password}
 */
public record DatabaseAddress(List<Server> servers, String name, Map<String, String> parameters) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?i)(?:jdbc:)?postgres(?:ql)?://(?:([^:/?]*)(?::([^/?]*))?@)?([^/?@]+)(?:/([^/?@]*))?(?:\\?(.*))?");
  private static final Pattern SERVER =
      Pattern.compile("([\\w.-]+|\\[[0-9A-Fa-f:.]+])(?::(\\d{1,5}))?");
  private static final List<String> PASSED_ON =
      List.of(
          "user",
          "password",
          "ssl",
          "sslmode",
          "sslrootcert",
          "sslcert",
          "sslkey",
          "sslpassword",
          "sslNegotiation",
          "channelBinding",
          "currentSchema",
          "ApplicationName");

  /** PIVM always uses the primary, with timeouts of its own. */
  private static final Set<String> IGNORED =
      Set.of(
          "targetsessionattrs",
          "targetservertype",
          "connecttimeout",
          "sockettimeout",
          "preparethreshold",
          "pgbouncer");

  private static final List<String> SSL_MODES =
      List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

  /**
   * @param host a name or an IP address, without brackets
   */
  public record Server(String host, int port) {
    @Override
    public String toString() {
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
  }

  /**
   * Parses a URL in the form of libpq or JDBC.
   *
   * @throws IllegalArgumentException with a message that repeats no part of the text
   */
  public static DatabaseAddress parse(String text) {
    Matcher url = FORM.matcher(text.strip());
    if (!url.matches()) {
      throw malformed();
    }
    var parameters = new HashMap<String, String>();
    if (url.group(1) != null) {
      parameters.put("user", PercentEscapes.decode(url.group(1)));
    }
    if (url.group(2) != null) {
      parameters.put("password", PercentEscapes.decode(url.group(2)));
    }
    for (String pair : Objects.requireNonNullElse(url.group(5), "").split("&", -1)) {
      if (!pair.isEmpty()) {
        add(pair, parameters);
      }
    }
    parameters.computeIfPresent("sslmode", (_, mode) -> mode.toLowerCase(Locale.ROOT));
    if (!SSL_MODES.contains(parameters.getOrDefault("sslmode", "prefer"))) {
      throw new IllegalArgumentException(
          "its sslmode must be one of " + String.join(", ", SSL_MODES));
    }
    String user = parameters.computeIfAbsent("user", _ -> "pivm");
    String name = PercentEscapes.decode(Objects.requireNonNullElse(url.group(4), ""));
    return new DatabaseAddress(
        Stream.of(url.group(3).split(",", -1)).map(DatabaseAddress::server).toList(),
        name.isEmpty() ? user : name,
        Map.copyOf(parameters));
  }

  private static void add(String pair, Map<String, String> parameters) {
    String[] parts = pair.split("=", 2);
    String name = parts[0].replace("_", "").toLowerCase(Locale.ROOT);
    if (parts.length < 2) {
      throw malformed();
    }
    if (!IGNORED.contains(name)) {
      parameters.put(
          PASSED_ON.stream()
              .filter(name::equalsIgnoreCase)
              .findFirst()
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "it can only have the parameters " + String.join(", ", PASSED_ON))),
          PercentEscapes.decode(parts[1]));
    }
  }

  private static Server server(String text) {
    Matcher server = SERVER.matcher(text.strip());
    if (!server.matches()) {
      throw malformed();
    }
    int port = server.group(2) == null ? 5432 : Integer.parseInt(server.group(2));
    if (port < 1 || port > 65535) {
      throw malformed();
    }
    return new Server(server.group(1).replaceAll("[\\[\\]]", ""), port);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "it must be an address such as postgres://pivm@db-1:5432,db-2/pivm?sslmode=require");
  }

  boolean hasPassword() {
    return parameters.containsKey("password") || parameters.containsKey("sslpassword");
  }

  public DatabaseAddress withPassword(String password) {
    var all = new HashMap<>(parameters);
    all.put("password", password);
    return new DatabaseAddress(servers, name, Map.copyOf(all));
  }

  /** Returns the servers, separated by commas. */
  public String hosts() {
    return servers.stream().map(Server::toString).collect(Collectors.joining(","));
  }

  /** Omits the user and the password. */
  @Override
  public String toString() {
    return hosts() + "/" + name;
  }
}
