package pivm.cli.serve;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.gitops.fleet.HeapTrim;
import pivm.server.service.AssistantService;
import pivm.server.service.ClusterList;
import pivm.server.service.ClusterService;
import pivm.server.socket.SocketCaller;
import pivm.server.web.PageServer;
import pivm.server.web.PemKeys;

/**
 * The main class of the process that serves the web page. Its arguments are the manager's socket,
 * the address to listen on, and the accepted host names. The process receives the TLS key on
 * standard input, because it isn't allowed to read the key file. Renewed certificates arrive the
 * same way. When the manager stops, standard input is closed and the process exits.
 */
final class PageProcess {
  /** The manager's socket. */
  static final String MANAGER = "manager";

  /** The manager's socket for AI assistants. */
  static final String ASSISTANTS = "assistants";

  /** Marks the end of each certificate and key. */
  static final int END = 0;

  /** In MiB. */
  private static final int MOST_GARBAGE = 12;

  public static void main(String[] args) throws Exception {
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ = timer.scheduleWithFixedDelay(new HeapTrim(MOST_GARBAGE), 1, 1, TimeUnit.SECONDS);
      run(System.in, System.out, args);
    }
  }

  /**
   * Serves the web page until the input stream is closed.
   *
   * @param out receives the port, or the reason why the process can't listen
   */
  static void run(InputStream in, PrintStream out, String... args) throws Exception {
    int colon = args[1].lastIndexOf(':');
    var address =
        new InetSocketAddress(
            args[1].substring(0, colon), Integer.parseInt(args[1].substring(colon + 1)));
    String pem = next(in);
    KeyStore keys = pem == null || pem.isBlank() ? null : PemKeys.read(pem);
    Path socket = Path.of(args[0]);
    Path tools = socket.resolveSibling(ASSISTANTS);
    Function<String, AssistantService> assistants =
        name -> SocketCaller.of(tools, AssistantService.class, name);
    Set<String> names = Set.copyOf(List.of(args).subList(2, args.length));
    PageServer started;
    try {
      started = PageServer.start(address, keys, names, clusters(socket), assistants);
    } catch (IOException | UncheckedIOException refused) {
      // The manager prints this reason.
      out.println(reason(refused));
      return;
    }
    try (PageServer server = started) {
      out.println(server.port());
      for (String renewed = next(in); renewed != null; renewed = next(in)) {
        server.renew(PemKeys.read(renewed));
      }
    }
  }

  private static String reason(Throwable refused) {
    Throwable cause = refused;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof BindException taken
            && String.valueOf(taken.getMessage()).contains("in use")
        ? "another program is listening there"
        : String.valueOf(cause.getMessage());
  }

  private static ClusterList clusters(Path socket) {
    return new ClusterList() {
      @Override
      public List<String> names() {
        return SocketCaller.names(socket);
      }

      @Override
      public ClusterService of(String name) {
        return SocketCaller.of(socket, ClusterService.class, name);
      }
    };
  }

  /** Reads the next certificate and key; returns null at the end. */
  private static @Nullable String next(InputStream in) throws IOException {
    var text = new ByteArrayOutputStream();
    for (int one = in.read(); one != END; one = in.read()) {
      if (one < 0) {
        return null;
      }
      text.write(one);
    }
    return text.toString(StandardCharsets.US_ASCII);
  }

  private PageProcess() {}
}
