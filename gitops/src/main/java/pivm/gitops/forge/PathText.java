package pivm.gitops.forge;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Encodes names for use in a URL path. */
final class PathText {

  /** Encodes a single path segment, escaping any slashes in it. */
  static String part(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private PathText() {}
}
