package pivm.engine.store.postgres;

import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.store.StoreUnavailable;

/** Explains the errors of PostgreSQL and its driver. */
final class DatabaseErrors {
  private static final String UNREADABLE_KEY =
      "needs a client key, but sslkey can't be used (%s); only its owner may have access, and it must be in the format PKCS #8: openssl pkey -in OLD -out NEW";

  static StoreUnavailable explain(DatabaseAddress address, SQLException error) {
    SQLException cause = error.getCause() instanceof SQLException inner ? inner : error;
    String state = Objects.requireNonNullElse(cause.getSQLState(), "08");
    String said =
        String.valueOf(cause.getMessage())
            .lines()
            .findFirst()
            .orElse("")
            .replaceFirst("\\.( Check that .*)?$", "");
    if (cause.getCause() instanceof java.net.UnknownHostException) {
      said = "unknown host";
    }
    // Poolers report a refused login as a violation of the protocol.
    String known =
        said.matches(".*(private key|SSL key file).*")
            ? UNREADABLE_KEY
            : problem(said.contains("authentication") ? "28000" : state);
    boolean away = known == null && state.matches("08.*|57P.*|25P0[34]|55000");
    String problem =
        known != null
            ? known
            : away
                ? "can't be reached (%s); check store.url, and that PostgreSQL is running"
                : "reports an error (%s); see PostgreSQL's log";
    return new StoreUnavailable(
        "the database "
            + address
            + " "
            + problem.replace("%s", said)
            + (away && address.servers().size() > 1
                ? ". That is the last host's error; one must be the primary and accept the login (store.password, pg_hba.conf)"
                : ""),
        away,
        error);
  }

  private static @Nullable String problem(String state) {
    return switch (state) {
      case "28000", "28P01" ->
          "refuses the login (%s); check the user in store.url, store.password and pg_hba.conf";
      case "3D000" -> "doesn't exist; create it on its server: createdb --owner USER NAME";
      case "3F000" ->
          "has no schema that PIVM may use; create the one that store.url names (CREATE SCHEMA NAME AUTHORIZATION USER), or correct currentSchema";
      case "42501" ->
          "denies access (%s); make the user in store.url its owner, or name a schema of theirs with currentSchema";
      case "25006" -> "is read-only; name the primary server in store.url, or allow writes again";
      case "53100" -> "is full (%s); free some space on its server";
      case "53300" -> "has too many connections; raise max_connections, or use a pooler";
      case "55P03", "57014", "40P01" -> "is too busy (%s); try again";
      case "42P10" -> "lacks its indexes; wait until its restore has ended";
      case "42P01" -> "has lost PIVM's tables; restore it from a backup";
      default -> null;
    };
  }

  private DatabaseErrors() {}
}
