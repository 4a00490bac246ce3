package pivm.engine.observe.backupserver;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import pivm.engine.http.OutgoingHttp;
import pivm.engine.model.backupserver.Datastore;
import pivm.engine.model.backupserver.ServerBackup;
import pivm.engine.model.inventory.Storage;
import pivm.engine.report.PrintableText;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.TlsConnector;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Sends read requests to a storage's backup server. */
record ServerApi(Storage storage, Datastore place, Credentials.ApiToken token) {
  private static final Duration CONNECT = Duration.ofSeconds(2);

  /** The server takes three seconds to refuse a token. */
  private static final Duration ANSWER = Duration.ofSeconds(6);

  /** The server reads a file for each backup that it lists. */
  private static final Duration LISTING = Duration.ofSeconds(40);

  private static final int LARGEST_ANSWER = 64 << 20;
  private static final int LONGEST_TEXT = 160;

  /** The message says why, and what to do. */
  static final class NotRead extends Exception {
    private static final long serialVersionUID = 1;

    NotRead(String reason, @Nullable Throwable cause) {
      super(reason, cause);
    }

    String reason() {
      return String.valueOf(getMessage());
    }

    boolean tookLong() {
      return getCause() instanceof SocketTimeoutException;
    }
  }

  /**
   * @param parameters names and values in turn; those with empty values are left out
   */
  Json get(String path, String... parameters) throws NotRead {
    var query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (int i = 0; i < parameters.length; i += 2) {
      if (!parameters[i + 1].isEmpty()) {
        query.add(
            parameters[i] + "=" + URLEncoder.encode(parameters[i + 1], StandardCharsets.UTF_8));
      }
    }
    try {
      HttpURLConnection connection =
          http(path.endsWith("/snapshots") ? LISTING : ANSWER)
              .open(URI.create("https://" + place.server() + "/api2/json" + path + query));
      connection.setRequestProperty(
          "Authorization", "PBSAPIToken=" + token.id() + ":" + token.secret());
      try {
        return answer(connection);
      } finally {
        connection.disconnect();
      }
    } catch (JsonText.Malformed other) {
      throw new NotRead(place.server() + " answers, but not as a backup server", other);
    } catch (IOException | IllegalArgumentException failed) {
      throw new NotRead(
          failed.getCause() instanceof CertificateException
              ? "the certificate of "
                  + place.server()
                  + (storage.fields().containsKey("fingerprint")
                      ? " has changed"
                      : " isn't trusted")
                  + "; give the storage the fingerprint that proxmox-backup-manager cert info shows there"
              : place.server()
                  + " doesn't answer ("
                  + (failed instanceof UnknownHostException
                      ? "unknown host name"
                      : failed.getMessage())
                  + ")",
          failed);
    }
  }

  private OutgoingHttp http(Duration answer) {
    OutgoingHttp http = OutgoingHttp.direct(CONNECT, answer);
    String fingerprint = storage.fields().get("fingerprint");
    return fingerprint == null
        ? http
        : http.trusting(TlsConnector.context(Set.of(CertificateFingerprint.parse(fingerprint))));
  }

  private Json answer(HttpURLConnection connection) throws IOException, NotRead {
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw new NotRead(
          "it refuses the token "
              + token.id()
              + "; to give another: pivm backup-server login "
              + storage.id(),
          null);
    }
    boolean ok = status == HttpURLConnection.HTTP_OK;
    try (InputStream body = ok ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] content = body == null ? new byte[0] : body.readNBytes(LARGEST_ANSWER);
      Json data = ok ? JsonText.read(content).asObject().get("data") : Json.Null.NULL;
      if (data.isNull()) {
        throw new NotRead(
            "it answers "
                + connection.getURL().getPath()
                + " with "
                + status
                + " "
                + brief(new String(content, StandardCharsets.UTF_8)),
            null);
      }
      return data;
    }
  }

  /** Makes the server's words fit into one line of a message. */
  String brief(String text) {
    String line =
        PrintableText.line(text.replace(token.secret(), "***").strip().replaceAll("\\s+", " "));
    return line.length() > LONGEST_TEXT ? line.substring(0, LONGEST_TEXT) + "…" : line;
  }

  /** A privilege's value only says whether it propagates (proxmox-backup, src/api2/access). */
  boolean has(String privilege, String path) throws NotRead {
    return get("/access/permissions", "path", path).asObject().get(path).asObject().has(privilege);
  }

  /**
   * @param group {@code vm/100}; empty for all
   */
  List<ServerBackup> backups(Datastore from, String group) throws NotRead {
    return ServerBackup.allOf(
        get(
            "/admin/datastore/" + from.name() + "/snapshots",
            "ns",
            from.namespace(),
            "backup-type",
            group.replaceFirst("/.*", ""),
            "backup-id",
            group.replaceFirst(".*/", "")));
  }

  /** Returns the datastore's latest tasks whose type contains a word, the newest first. */
  List<Json.Obj> tasks(String type, Instant since) throws NotRead {
    return get(
            "/nodes/localhost/tasks",
            "store",
            place.name(),
            "typefilter",
            type,
            "since",
            Long.toString(since.getEpochSecond()))
        .objects();
  }
}
