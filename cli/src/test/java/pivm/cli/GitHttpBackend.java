package pivm.cli;

import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Serves the repositories in a folder with {@code git http-backend}. */
record GitHttpBackend(Path root) {
  static @Nullable String login(@Nullable String basic) {
    if (basic == null) {
      return null;
    }
    String[] parts =
        new String(
                Base64.getDecoder().decode(basic.replaceFirst("^Basic ", "")),
                StandardCharsets.UTF_8)
            .split(":", 2);
    return parts[1];
  }

  void serve(HttpExchange exchange, String who) throws IOException {
    var builder = new ProcessBuilder("git", "http-backend");
    Map<String, String> cgi = builder.environment();
    String query = exchange.getRequestURI().getRawQuery();
    cgi.put("GIT_PROJECT_ROOT", root.toString());
    cgi.put("GIT_HTTP_EXPORT_ALL", "1");
    cgi.put("REMOTE_USER", who);
    cgi.put("REQUEST_METHOD", exchange.getRequestMethod());
    cgi.put("PATH_INFO", exchange.getRequestURI().getPath());
    cgi.put("QUERY_STRING", query == null ? "" : query);
    for (String header : List.of("Content-Type", "Content-Encoding")) {
      String value = exchange.getRequestHeaders().getFirst(header);
      String name = header.replace("Content-", "").toUpperCase(Locale.ROOT);
      cgi.put(
          name.equals("TYPE") ? "CONTENT_TYPE" : "HTTP_CONTENT_ENCODING",
          value == null ? "" : value);
    }
    Process process = builder.start();
    try (var input = process.getOutputStream()) {
      exchange.getRequestBody().transferTo(input);
    }
    InputStream output = process.getInputStream();
    int status = 200;
    for (String line = line(output); !line.isEmpty(); line = line(output)) {
      String[] header = line.split(": ", 2);
      if (header[0].equals("Status")) {
        status = Integer.parseInt(header[1].substring(0, 3));
      } else {
        exchange.getResponseHeaders().set(header[0], header[1]);
      }
    }
    exchange.sendResponseHeaders(status, 0);
    output.transferTo(exchange.getResponseBody());
  }

  private static String line(InputStream stream) throws IOException {
    var line = new ByteArrayOutputStream();
    for (int one = stream.read(); one >= 0 && one != '\n'; one = stream.read()) {
      line.write(one);
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }
}
