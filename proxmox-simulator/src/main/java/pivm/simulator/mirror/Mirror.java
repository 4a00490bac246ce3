package pivm.simulator.mirror;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * A download mirror on the loopback address. Folder listings are generated; the files are added by
 * the caller.
 */
public final class Mirror implements AutoCloseable {

  /** The web server whose folder listings are imitated. */
  public enum ListingStyle {
    APACHE,
    NGINX
  }

  /** A served file. */
  static final class File {
    private final byte[] content;
    private final String type;
    private final MirrorBehaviour mirrorBehaviour;
    private final String tag;

    File(byte[] content, String type, MirrorBehaviour mirrorBehaviour, String tag) {
      this.content = content;
      this.type = type;
      this.mirrorBehaviour = mirrorBehaviour;
      this.tag = tag;
    }

    byte[] content() {
      return content;
    }

    String type() {
      return type;
    }

    MirrorBehaviour behaviour() {
      return mirrorBehaviour;
    }

    String tag() {
      return tag;
    }

    File withBehaviour(MirrorBehaviour other) {
      return new File(content, type, other, tag);
    }
  }

  private final ServerSocket server;
  private final ListingStyle style;
  private final Map<String, File> files = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();
  private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();

  private Mirror(ServerSocket server, ListingStyle style) {
    this.server = server;
    this.style = style;
  }

  /** Starts a mirror on a free port. */
  public static Mirror start(ListingStyle style) {
    try {
      var mirror = new Mirror(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), style);
      Thread.ofVirtual().name("mirror").start(mirror::accept);
      return mirror;
    } catch (IOException noPort) {
      throw new UncheckedIOException("no port is free for a mirror", noPort);
    }
  }

  /** Starts a TLS mirror that presents the certificate from the given socket factory. */
  public static Mirror startEncrypted(ListingStyle style, ServerSocketFactory sockets) {
    try {
      ServerSocket server = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
      var mirror = new Mirror(server, style);
      Thread.ofVirtual().name("mirror").start(mirror::accept);
      return mirror;
    } catch (IOException noPort) {
      throw new UncheckedIOException("no port is free for a mirror", noPort);
    }
  }

  /** Returns the URL of a path. */
  public String url(String path) {
    return (server instanceof SSLServerSocket ? "https" : "http")
        + "://127.0.0.1:"
        + server.getLocalPort()
        + path;
  }

  /** Adds or replaces a file. */
  public Mirror put(String path, byte[] content) {
    return put(path, content, new MirrorBehaviour.Honest());
  }

  public Mirror put(String path, byte[] content, MirrorBehaviour mirrorBehaviour) {
    String type =
        path.endsWith("/") || path.endsWith(".html")
            ? "text/html; charset=utf-8"
            : path.endsWith(".json") ? "application/json" : "application/octet-stream";
    files.put(
        path,
        new File(content, type, mirrorBehaviour, '"' + sha256(content).substring(0, 16) + '"'));
    return this;
  }

  public Mirror put(String path, String text) {
    return put(path, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Changes how the mirror responds to requests for a file. */
  public Mirror behave(String path, MirrorBehaviour mirrorBehaviour) {
    failures.remove(path);
    files.computeIfPresent(path, (_, file) -> file.withBehaviour(mirrorBehaviour));
    if (!files.containsKey(path)) {
      put(path, new byte[0], mirrorBehaviour);
    }
    return this;
  }

  /** Adds a checksum file that covers all files in a folder, using the format of GNU coreutils. */
  public Mirror withChecksums(String folder) {
    var sums = new StringBuilder();
    files.forEach((path, file) -> {
      if (path.startsWith(folder) && path.indexOf('/', folder.length()) < 0) {
        sums.append(sha256(file.content()))
            .append("  ")
            .append(path.substring(folder.length()))
            .append('\n');
      }
    });
    return put(folder + "SHA256SUMS", sums.toString());
  }

  public Mirror remove(String path) {
    files.remove(path);
    return this;
  }

  /** The received requests, as {@code GET /path} followed by the requested range, if any. */
  public List<String> requests() {
    return List.copyOf(requests);
  }

  @Nullable File find(String path) {
    File file = files.get(path);
    return file == null && path.endsWith("/") ? folder(path) : file;
  }

  void asked(String request) {
    requests.add(request);
  }

  /** Returns true if the next request for the file must fail. */
  boolean failsAgain(String path, int times) {
    return failures.merge(path, 1, Integer::sum) <= times;
  }

  private @Nullable File folder(String path) {
    List<String> names =
        files.keySet().stream()
            .filter(file -> file.startsWith(path) && file.length() > path.length())
            .map(file -> file.substring(path.length()))
            .map(rest -> rest.contains("/") ? rest.substring(0, rest.indexOf('/') + 1) : rest)
            .distinct()
            .toList();
    if (names.isEmpty()) {
      return null;
    }
    String page =
        style == ListingStyle.APACHE ? Pages.apache(path, names) : Pages.nginx(path, names);
    byte[] content = page.getBytes(StandardCharsets.UTF_8);
    return new File(
        content, "text/html;charset=UTF-8", new MirrorBehaviour.Honest(), "\"listing\"");
  }

  /** Returns the SHA-256 digest in hexadecimal. */
  public static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException absent) {
      throw new IllegalStateException("every Java has SHA-256", absent);
    }
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        open.add(socket);
        Thread.ofVirtual().start(() -> serve(socket));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      new MirrorConnection(this, socket).serve();
    } catch (IOException gone) {
      // The client disconnected; continue with other connections.
    } finally {
      open.remove(socket);
    }
  }

  @Override
  public void close() {
    try {
      server.close();
      for (Socket socket : open) {
        socket.close();
      }
    } catch (IOException cannotClose) {
      throw new UncheckedIOException(cannotClose);
    }
  }
}
