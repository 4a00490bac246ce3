package pivm.engine.store.postgres;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.settings.DatabaseAddress;

class ClientCertificateTest {
  private static final String CERTIFICATES =
      """
      set -e
      umask 077
      new() { name=$1; shift; openssl req -x509 -nodes -subj "/O=$name/CN=pivm" -keyout $name.key -out $name.crt -newkey "$@"; }
      new rsa rsa:2048
      new ec ec -pkeyopt ec_paramgen_curve:P-256
      new ed ed25519
      openssl ec -in ec.key -out traditional.key
      cp ec.crt traditional.crt
      cat rsa.crt ec.crt ed.crt > data/clients.crt
      cp rsa.key data/server.key
      cp rsa.crt data/server.crt
      printf "ssl = on\\nssl_ca_file = 'clients.crt'\\n" >> data/postgresql.conf
      echo 'hostssl all all 127.0.0.1/32 cert' > data/pg_hba.conf
      """;

  private static void logIn(TestDatabase database, String name) {
    Path files = database.server().folder().resolve(name);
    String url =
        database.url(database.server().port())
            + "?sslmode=require&sslcert=%s.crt&sslkey=%<s.key".formatted(files);
    database.open(DatabaseAddress.parse(url), TestDatabase.KEY).requireWritable();
  }

  @Test
  void keysOfEachAlgorithmLogInAndAnOldFormatIsExplained() {
    try (var server = new TestServer();
        var database = new TestDatabase(server)) {
      server.stop();
      TestServer.finish(server.shell(CERTIFICATES));
      server.start();
      List.of("rsa", "ec", "ed").forEach(name -> logIn(database, name));
      assertThatThrownBy(() -> logIn(database, "traditional")).hasMessageContaining("openssl pkey");
    }
  }
}
