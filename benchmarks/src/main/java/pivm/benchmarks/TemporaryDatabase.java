package pivm.benchmarks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** A PostgreSQL server from Debian's package, which is removed when it is closed. */
final class TemporaryDatabase implements AutoCloseable {
  static final String KEY = "the key of a database that only benchmarks use";
  private final Process server;
  private final String url;

  TemporaryDatabase() throws IOException {
    server =
        new ProcessBuilder(
                "pg_virtualenv",
                "-t",
                "sh",
                "-c",
                "echo postgres://$PGUSER:$PGPASSWORD@127.0.0.1:$PGPORT/postgres; cat")
            .redirectErrorStream(true)
            .start();
    url =
        server
            .inputReader(StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith("postgres://"))
            .findFirst()
            .orElseThrow(
                () -> new IOException("pg_virtualenv failed; install the package postgresql"));
  }

  String url() {
    return url;
  }

  @Override
  public void close() throws IOException {
    server.getOutputStream().close();
    server.onExit().join();
  }
}
