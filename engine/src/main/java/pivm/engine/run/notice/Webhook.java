package pivm.engine.run.notice;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.http.OutgoingHttp;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Calls a webhook.
 *
 * @param token the token for the {@code Authorization} header; null if there is none
 * @param template the body's template, with {@code {title}}, {@code {text}}, {@code {event}},
 *     {@code {cluster}}, {@code {next}} and {@code {link}}; null for JSON with all of them, {@code
 *     ntfy} for the format of ntfy
 */
record Webhook(URI address, @Nullable String token, @Nullable String template)
    implements NoticeChannel {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String NTFY = "ntfy";

  /** ntfy turns longer messages into attachments or rejects them (server/config.go). */
  private static final int MOST_OF_NTFY = 4096;

  /** The HTTP status codes "Request Timeout", "Too Early" and "Too Many Requests". */
  private static final Set<Integer> LATER = Set.of(408, 425, 429);

  @Override
  public String name() {
    return "webhook at " + address.getHost();
  }

  @Override
  public void send(Notice notice, String cluster) throws IOException {
    HttpURLConnection call = OutgoingHttp.direct(TIMEOUT, TIMEOUT).open(address);
    call.setRequestMethod("POST");
    call.setDoOutput(true);
    if (token != null) {
      call.setRequestProperty("Authorization", "Bearer " + token);
    }
    boolean ntfy = NTFY.equals(template);
    String body = ntfy ? notice.text(MOST_OF_NTFY) : body(notice, cluster);
    if (ntfy) {
      call.setRequestProperty("Title", header("[" + cluster + "] " + notice.title()));
      call.setRequestProperty("Tags", notice.event().word());
      if (!notice.link().isEmpty()) {
        call.setRequestProperty("Click", notice.link());
      }
    }
    boolean json = !ntfy && body.strip().startsWith("{");
    call.setRequestProperty(
        "Content-Type", json ? "application/json" : "text/plain; charset=utf-8");
    try {
      try (var out = call.getOutputStream()) {
        out.write(body.getBytes(StandardCharsets.UTF_8));
      }
      int status = call.getResponseCode();
      if (status >= 300) {
        String why = address.getHost() + " answers with " + status;
        throw status >= 500 || LATER.contains(status)
            ? new IOException(why)
            : new NoticeRefused(why);
      }
    } finally {
      call.disconnect();
    }
  }

  /** Encodes headers that aren't ASCII in the way that ntfy decodes them (RFC 2047). */
  private static String header(String text) {
    return "=?utf-8?B?"
        + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))
        + "?=";
  }

  private String body(Notice notice, String cluster) {
    if (template == null) {
      return JsonText.write(
          Json.object()
              .put("event", notice.event().word())
              .put("cluster", cluster)
              .put("title", notice.title())
              .put("details", Json.texts(notice.details()))
              .put("next", notice.next())
              .put("link", notice.link())
              .build());
    }
    boolean json = template.strip().startsWith("{");
    return template
        .replace("{event}", notice.event().word())
        .replace("{cluster}", within(cluster, json))
        .replace("{next}", within(notice.next(), json))
        .replace("{link}", within(notice.link(), json))
        .replace("{title}", within(notice.title(), json))
        .replace("{text}", within(notice.text(), json));
  }

  /** In a JSON template, the placeholder is already enclosed in quotes. */
  private static String within(String text, boolean json) {
    String quoted = JsonText.write(Json.of(text));
    return json ? quoted.substring(1, quoted.length() - 1) : text;
  }
}
