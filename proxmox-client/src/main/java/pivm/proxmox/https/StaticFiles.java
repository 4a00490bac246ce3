package pivm.proxmox.https;

import java.io.IOException;
import java.io.InputStream;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

/**
 * Reads the files that a node serves without a login (pve-manager, {@code
 * PVE/Service/pveproxy.pm}).
 */
public final class StaticFiles {
  private static final int LARGEST = 64 << 20;

  /**
   * Reads a file from the first endpoint, with the same certificate check as API calls but without
   * credentials.
   *
   * @param path such as {@code /pve-docs/api-viewer/apidoc.js}
   * @throws IOException if the file can't be read
   */
  public static byte[] read(HttpsSettings settings, String path) throws IOException {
    Endpoint endpoint = settings.endpoints().getFirst();
    try (var connections = new ConnectionPool(endpoint, new TlsConnector(endpoint), settings)) {
      ConnectionPool.Connection connection = connections.open();
      connection.until(Deadline.in(settings.callTimeout()));
      try {
        return read(connection, endpoint, path);
      } catch (HttpException broken) {
        throw new IOException(endpoint + path + ": " + broken.getMessage(), broken);
      } finally {
        connection.close();
      }
    }
  }

  private static byte[] read(ConnectionPool.Connection connection, Endpoint endpoint, String path)
      throws IOException, HttpException {
    var request = new BasicClassicHttpRequest("GET", UrlEncoding.path(path));
    request.addHeader("Host", endpoint.address().getAuthority());
    request.addHeader("Connection", "close");
    connection.http.sendRequestHeader(request);
    connection.http.flush();
    ClassicHttpResponse response = connection.http.receiveResponseHeader();
    connection.http.receiveResponseEntity(response);
    if (response.getCode() != 200 || response.getEntity() == null) {
      throw new IOException(
          endpoint + path + ": " + response.getCode() + " " + response.getReasonPhrase());
    }
    try (InputStream content = response.getEntity().getContent()) {
      byte[] read = content.readNBytes(LARGEST + 1);
      if (read.length > LARGEST) {
        throw new IOException(endpoint + path + " is larger than " + LARGEST + " bytes");
      }
      return read;
    }
  }

  private StaticFiles() {}
}
