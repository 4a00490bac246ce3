package pivm.cli.serve;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;

/**
 * The process that serves the web page. This process has no privileges: it runs as {@code nobody}
 * if the manager runs as root, and it can access the cluster only with the ticket of a logged-in
 * user.
 */
final class PageListener implements AutoCloseable {
  private final Process process;
  private final int port;

  private PageListener(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /**
   * Starts the process, and waits until it is listening.
   *
   * @param pem certificate and key; empty for plain HTTP
   */
  static PageListener start(ServeFolder place, String address, String pem, List<String> names)
      throws IOException {
    List<String> command = new ArrayList<>(place.lowering());
    command.add(ServeFolder.java().toString());
    command.addAll(
        List.of(
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            // The process only fills in templates, so a small heap and the first-tier JIT compiler
            // are enough.
            "-XX:TieredStopAtLevel=1",
            "-XX:TrimNativeHeapInterval=30000",
            "-Xms16m",
            "-Xmx192m",
            "-Xmn6m",
            "-Dslf4j.internal.verbosity=ERROR",
            // It doesn't inherit TZ.
            "-Duser.timezone=" + ZoneId.systemDefault().getId(),
            "-cp",
            place.readable(classPath())));
    command.addAll(
        List.of(
            "pivm.cli.serve.PageProcess", place.socket(PageProcess.MANAGER).toString(), address));
    command.addAll(names);
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    // The process must not inherit tokens or other environment variables.
    builder.environment().clear();
    builder.environment().put("MALLOC_ARENA_MAX", "2");
    Process process = builder.start();
    give(process, pem);
    var reader =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    String port = reader.readLine();
    if (port == null || !port.matches("\\d+")) {
      process.destroy();
      throw new PivmException(
          ExitCode.FAILED,
          "The page can't be served on "
              + address
              + (port == null ? "; see above for the reason." : ": " + port + "."),
          "To use another address: --listen HOST:PORT");
    }
    return new PageListener(process, Integer.parseInt(port));
  }

  private static void give(Process process, String pem) throws IOException {
    OutputStream keys = process.getOutputStream();
    keys.write(pem.getBytes(StandardCharsets.US_ASCII));
    keys.write(PageProcess.END);
    keys.flush();
  }

  /** Replaces the certificate. */
  void renew(String pem) throws IOException {
    give(process, pem);
  }

  /**
   * Returns this process's class path, plus the neighbouring folders of classes that only the web
   * page needs.
   */
  private static String classPath() {
    String own = System.getProperty("java.class.path", "");
    try {
      Path here =
          Path.of(PageListener.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return own
          + ":"
          + here.resolveSibling("pages")
          + "/*:"
          + here.resolveSibling("assistant")
          + "/*";
    } catch (URISyntaxException odd) {
      return own;
    }
  }

  int port() {
    return port;
  }

  Process process() {
    return process;
  }

  @Override
  public void close() {
    process.destroy();
  }
}
