package pivm.server.web;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** The fields of a submitted form or of a URL's query string. */
record FormData(Map<String, List<String>> fields) {
  static final int LARGEST = 256 << 10;

  /** The limit is small, so that a flood of unauthenticated requests can't exhaust memory. */
  static final int LARGEST_LOGIN = 8 << 10;

  /** The size of the largest webhook requests that forges send. */
  private static final int LARGEST_UNREAD = 32 << 20;

  static FormData of(@Nullable String text) {
    Map<String, List<String>> fields = new HashMap<>();
    for (String pair : text == null ? new String[0] : text.split("&")) {
      String[] parts = pair.split("=", 2);
      if (!parts[0].isEmpty()) {
        fields
            .computeIfAbsent(decoded(parts[0]), _ -> new ArrayList<>())
            .add(parts.length == 1 ? "" : decoded(parts[1]));
      }
    }
    return new FormData(fields);
  }

  /** Returns null if the form is too large; a part of it could ask for something else. */
  static @Nullable FormData sent(Request request, int largest) throws IOException {
    try (InputStream body = Content.Source.asInputStream(request)) {
      byte[] bytes = body.readNBytes(largest + 1);
      if (bytes.length > largest) {
        body.skip(LARGEST_UNREAD);
        return null;
      }
      return of(new String(bytes, StandardCharsets.UTF_8));
    }
  }

  /**
   * Reads and discards the rest of a request's body. Otherwise the connection would be closed while
   * the sender is still writing, and the sender would never receive the answer.
   */
  static void skipRest(Request request) throws IOException {
    InputStream body = Content.Source.asInputStream(request);
    body.skip(LARGEST_UNREAD);
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  String text(String name) {
    List<String> all = all(name);
    return all.isEmpty() ? "" : all.getFirst();
  }

  List<String> all(String name) {
    return fields.getOrDefault(name, List.of());
  }
}
