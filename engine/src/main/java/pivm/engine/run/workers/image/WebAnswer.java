package pivm.engine.run.workers.image;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.WebAddresses;

/**
 * An HTTP response whose body has not been read yet.
 *
 * @param from offset of the body's first byte in the file
 */
record WebAnswer(WebClient.Head head, long from, InputStream body, HttpURLConnection connection)
    implements AutoCloseable {
  private static final Pattern PART = Pattern.compile("bytes (\\d+)-\\d+/(\\d+|\\*)");

  /** Interprets the status and headers of a response. */
  static WebAnswer of(URI at, int status, HttpURLConnection connection, long asked)
      throws IOException {
    String mark = mark(connection);
    if (status == HttpURLConnection.HTTP_PARTIAL) {
      Matcher part = PART.matcher(String.valueOf(connection.getHeaderField("Content-Range")));
      if (!part.matches() || Long.parseLong(part.group(1)) != asked) {
        throw new WebException(shown(at) + " returned the wrong part of the file", false, null);
      }
      Long total = part.group(2).equals("*") ? null : Long.valueOf(part.group(2));
      var head = new WebClient.Head(at, total, mark, type(connection));
      return new WebAnswer(head, asked, connection.getInputStream(), connection);
    }
    if (status != HttpURLConnection.HTTP_OK) {
      String words = connection.getResponseMessage();
      throw new WebException(
          shown(at) + " answered " + status + (words == null ? "" : " " + words),
          status >= 400 && status < 500 && status != 408 && status != 429,
          null);
    }
    long length = connection.getContentLengthLong();
    var head = new WebClient.Head(at, length < 0 ? null : (Long) length, mark, type(connection));
    return new WebAnswer(head, 0, connection.getInputStream(), connection);
  }

  private static String shown(URI at) {
    return WebAddresses.shown(at.toString());
  }

  /** A weak ETag doesn't guarantee identical bytes (RFC 9110, 13.1.5). */
  private static @Nullable String mark(HttpURLConnection connection) {
    String tag = connection.getHeaderField("ETag");
    return tag != null && !tag.startsWith("W/") ? tag : connection.getHeaderField("Last-Modified");
  }

  private static String type(HttpURLConnection connection) {
    String type = connection.getContentType();
    return type == null ? "" : type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
  }

  /** Closes the connection, even during a transfer. */
  @Override
  public void close() {
    connection.disconnect();
  }
}
