package pivm.engine.store.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.secret.ThisUser;

/**
 * A PostgreSQL server on loopback, from Debian's package. It ends with this process, even if that
 * is killed.
 */
public final class TestServer implements AutoCloseable {
  static final String PASSWORD = "pa55 w@rd/+";
  private final Path folder;
  private final int port = freePort();
  private @Nullable Process watcher;

  public TestServer() {
    try {
      folder = Files.createTempDirectory(Path.of("/tmp"), "pivm-postgres");
      Files.writeString(folder.resolve("password"), PASSWORD);
      if (ThisUser.isRoot()) {
        finish(new ProcessBuilder("chown", "-R", "postgres", folder.toString()).start());
      }
      finish(
          shell(
              "initdb -D data -U pivm -A password --pwfile password -E UTF8 --no-locale --no-sync"));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    watcher =
        shell("read -r _; pg_ctl -D data -m immediate stop >/dev/null 2>&1; rm -rf " + folder);
    start();
  }

  public int port() {
    return port;
  }

  Path folder() {
    return folder;
  }

  public void start() {
    finish(
        shell(
            "pg_ctl -D data -l log -w -o \"-p "
                + port
                + " -h 127.0.0.1 -k '' -F -N 300 -B 32MB -c dynamic_shared_memory_type=mmap\" start || ! cat log"));
  }

  /** Stops the server like a crash. */
  public void stop() {
    finish(shell("pg_ctl -D data -m immediate -w stop"));
  }

  /** Starts a script in the server's folder. PostgreSQL refuses to run as root. */
  Process shell(String script) {
    List<String> words =
        new ArrayList<>(
            ThisUser.isRoot()
                ? List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
                : List.of());
    words.addAll(
        List.of(
            "sh",
            "-c",
            "for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH:/usr/sbin; done; " + script));
    try {
      return new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true).start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  static String finish(Process process) {
    try {
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException(
            "PostgreSQL failed; is the package postgresql installed? " + output);
      }
      return output;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  static int freePort() {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  void execute(String database, String statements) {
    try (Connection connection =
            java.sql.DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/" + database, "pivm", PASSWORD);
        var statement = connection.createStatement()) {
      statement.execute(statements);
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  @Override
  public void close() {
    if (watcher != null) {
      finish(watcher);
      watcher = null;
    }
  }
}
