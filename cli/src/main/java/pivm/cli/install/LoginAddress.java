package pivm.cli.install;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import pivm.engine.model.settings.SettingType;

/** Reads the address that a person has typed, or pasted from the browser. */
final class LoginAddress {
  private LoginAddress() {}

  /** Returns the endpoints that it may mean, the likeliest first; none if it is no address. */
  static List<String> candidates(String typed) {
    String text = typed.strip().toLowerCase(Locale.ROOT);
    String host = text.replaceFirst("^https?://", "").replaceFirst("[/#?].*", "");
    // A browser omits port 443, and people omit 8006 when they name a node.
    List<String> ports =
        host.matches(".*:\\d+")
            ? List.of("")
            : host.equals(text) ? List.of(":8006", ":443") : List.of(":443", ":8006");
    return ports.stream()
        .map(port -> "https://" + host + port)
        .filter(LoginAddress::isValid)
        .toList();
  }

  private static boolean isValid(String address) {
    try {
      var parsed = new URI(address);
      return new SettingType.Endpoint().fault(address) == null
          && parsed.getHost() != null
          && parsed.getPort() <= 65535;
    } catch (URISyntaxException malformed) {
      return false;
    }
  }
}
