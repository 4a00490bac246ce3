package pivm.engine.store.postgres;

import java.io.FileInputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.sql.DataSource;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.https.MachineTrust;

/**
 * Connections from pgjdbc and HikariCP. Their jars are in {@code lib/database} and not on the class
 * path, where every start would open them, so they are loaded here and called by name.
 */
final class DatabasePool {
  private static final ClassLoader LIBRARIES = libraries();
  static final int SIZE = 8;
  private static final int CONNECT_SECONDS = 3;
  private static final int ANSWER_SECONDS = 12;
  private final DataSource driver;
  private final DataSource pool;

  /**
   * Until a connection succeeds, the pool is bypassed: it would only report an error after its
   * timeout.
   */
  private volatile boolean doubtful = true;

  DatabasePool(DatabaseAddress address) {
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    try {
      Class<?> source = LIBRARIES.loadClass("org.postgresql.ds.PGSimpleDataSource");
      driver = (DataSource) source.getConstructor().newInstance();
      source.getMethod("setUrl", String.class).invoke(driver, url(address));
      Class<?> configType = LIBRARIES.loadClass("com.zaxxer.hikari.HikariConfig");
      Object config = configType.getConstructor(Properties.class).newInstance(poolSettings());
      configType.getMethod("setDataSource", DataSource.class).invoke(config, driver);
      pool =
          (DataSource)
              LIBRARIES
                  .loadClass("com.zaxxer.hikari.HikariDataSource")
                  .getConstructor(configType)
                  .newInstance(config);
      // HikariCP has just set its own timeout, which is too short to try several servers.
      driver.setLoginTimeout(CONNECT_SECONDS * address.servers().size() + 5);
    } catch (ReflectiveOperationException | SQLException missing) {
      throw unloadable(missing);
    }
  }

  private static String url(DatabaseAddress address) {
    int servers = address.servers().size();
    var all = new TreeMap<String, Object>(address.parameters());
    all.putIfAbsent("ApplicationName", "pivm");
    if (all.remove("sslrootcert", "system")) {
      // The driver takes no context, only the name of a class. This one uses the default.
      SSLContext.setDefault(MachineTrust.ofProcess().context());
      all.put("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
      all.put("sslmode", "verify-full");
    }
    if (all.containsKey("sslrootcert")) {
      // That is what the URL means to libpq; the driver would ignore the certificate.
      all.replace("sslmode", "require", "verify-ca");
    }
    if (all.get("sslcert") instanceof String certificate) {
      all.put("pemKeyAlgorithm", keyAlgorithm(certificate));
    }
    all.put("targetServerType", servers > 1 ? "primary" : "any");
    all.put("connectTimeout", CONNECT_SECONDS);

    // This only limits the login, so that a server that hangs doesn't hide the next one.
    all.put("socketTimeout", servers > 1 ? CONNECT_SECONDS + 1 : ANSWER_SECONDS);
    all.put("tcpKeepAlive", true);
    // Named statements belong to a session, which a pooler doesn't keep.
    all.put("prepareThreshold", 0);
    return "jdbc:postgresql://"
        + address.hosts()
        + "/"
        + encode(address.name())
        + all.entrySet().stream()
            .map(one -> one.getKey() + "=" + encode(one.getValue()))
            .collect(Collectors.joining("&", "?", ""));
  }

  /** Unlike libpq, the driver takes every client key for an RSA key unless it is told otherwise. */
  private static String keyAlgorithm(String certificate) {
    try (var file = new FileInputStream(certificate)) {
      return CertificateFactory.getInstance("X.509")
          .generateCertificate(file)
          .getPublicKey()
          .getAlgorithm();
    } catch (IOException | CertificateException unreadable) {
      // The driver reports this if the server asks for a certificate.
      return "RSA";
    }
  }

  private static String encode(Object value) {
    return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
  }

  private static Properties poolSettings() {
    var settings = new Properties();
    Map.of(
            "poolName",
            "pivm-store",
            "autoCommit",
            false,
            "maximumPoolSize",
            SIZE,
            "minimumIdle",
            0,
            "idleTimeout",
            60_000,
            "connectionTimeout",
            7000,
            "validationTimeout",
            1000,
            "initializationFailTimeout",
            -1)
        .forEach((name, value) -> settings.setProperty(name, value.toString()));
    return settings;
  }

  private static ClassLoader libraries() {
    ClassLoader own = DatabasePool.class.getClassLoader();
    try {
      Path folder =
          Path.of(DatabasePool.class.getProtectionDomain().getCodeSource().getLocation().toURI())
              .resolveSibling("database");
      if (!Files.isDirectory(folder)) {
        return own;
      }
      List<URL> jars = new ArrayList<>();
      try (var files = Files.newDirectoryStream(folder, "*.jar")) {
        for (Path jar : files) {
          jars.add(jar.toUri().toURL());
        }
      }
      return new URLClassLoader(jars.toArray(URL[]::new), own);
    } catch (IOException | URISyntaxException unreadable) {
      // The constructor reports that the classes are missing.
      return own;
    }
  }

  private static StoreUnavailable unloadable(Exception cause) {
    return new StoreUnavailable(
        "the driver for PostgreSQL can't be loaded from lib/database ("
            + cause
            + "); install PIVM again");
  }

  Connection take() throws SQLException {
    Connection connection = connect();
    connection.setNetworkTimeout(Runnable::run, ANSWER_SECONDS * 1000);
    return connection;
  }

  private Connection connect() throws SQLException {
    if (!doubtful) {
      return pool.getConnection();
    }
    Connection direct = driver.getConnection();
    direct.setAutoCommit(false);
    doubtful = false;
    return direct;
  }

  /** Drops the connections, because their server is gone or is no longer the primary. */
  void reset() {
    doubtful = true;
    call(call(pool, "getHikariPoolMXBean"), "softEvictConnections");
  }

  void close() {
    call(pool, "close");
  }

  private static Object call(Object target, String method) {
    try {
      return target.getClass().getMethod(method).invoke(target);
    } catch (ReflectiveOperationException missing) {
      throw unloadable(missing);
    }
  }
}
