package pivm.engine.store.postgres;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import pivm.engine.store.secret.ThisUser;

/** A PostgreSQL server on loopback. It ends with this process, even if that is killed. */
public final class TestServer implements AutoCloseable {
  static final String PASSWORD = "pa55 w@rd/+";
  private static final String SEARCH =
      "for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH:/usr/sbin; done; ";
  private final Path folder;
  private final int port = freePort();
  private @Nullable Process watcher;

  public TestServer() {
    require("initdb", "PostgreSQL");
    try {
      folder = Files.createTempDirectory(Path.of("/tmp"), "pivm-postgres");
      Files.writeString(folder.resolve("password"), PASSWORD);
      if (ThisUser.isRoot()) {
        finish(new ProcessBuilder("chown", "-R", "nobody", folder.toString()).start());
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

  /** Skips the test unless the program is there. */
  static void require(String program, String name) {
    try {
      Process search = new ProcessBuilder("sh", "-c", SEARCH + "command -v " + program).start();
      assumeTrue(search.onExit().join().exitValue() == 0, name + " isn't installed");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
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
                ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups")
                : List.of());
    words.addAll(List.of("sh", "-c", SEARCH + script));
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
        throw new IllegalStateException("PostgreSQL failed: " + output);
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

  Connection connect(String database) throws SQLException {
    return java.sql.DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + port + "/" + database, "pivm", PASSWORD);
  }

  void execute(String database, String statements) {
    try (Connection connection = connect(database);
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
