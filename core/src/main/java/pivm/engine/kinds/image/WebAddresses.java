package pivm.engine.kinds.image;

import java.net.URI;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;

/** Parses URLs and removes secrets from them for display. */
public final class WebAddresses {
  private static final Pattern USER = Pattern.compile("(?i)^(https?://)[^/?#]*@");

  /**
   * Removes the user name, password and query string from a URL, since they may contain secrets.
   */
  public static String shown(String address) {
    String shown = USER.matcher(address).replaceFirst("$1");
    int query = shown.indexOf('?');
    return query < 0 ? shown : shown.substring(0, query) + "?…";
  }

  /**
   * The URL without secrets. A short hash distinguishes URLs that would otherwise look the same.
   */
  public static String label(String address) {
    return secret(address) ? shown(address) + "#" + TextDigest.of(address, 3) : shown(address);
  }

  /**
   * True if the URL may contain a secret. Such a URL is never passed to a node, because it would
   * appear in the task log.
   */
  public static boolean secret(String address) {
    return USER.matcher(address).find() || address.indexOf('?') >= 0;
  }

  /**
   * True for a redirect from HTTPS to an unencrypted URL, where the content could be modified in
   * transit.
   */
  public static boolean losesEncryption(URI from, URI to) {
    return "https".equalsIgnoreCase(from.getScheme()) && "http".equalsIgnoreCase(to.getScheme());
  }

  /** Parses a URL; returns null if it isn't a valid web address. */
  public static @Nullable URI parse(String address) {
    try {
      URI uri = URI.create(address.replace(" ", "%20").replace("|", "%7C"));
      boolean web =
          "http".equalsIgnoreCase(uri.getScheme()) || "https".equalsIgnoreCase(uri.getScheme());
      return web && uri.getHost() != null ? uri : null;
    } catch (IllegalArgumentException noAddress) {
      return null;
    }
  }

  private WebAddresses() {}
}
