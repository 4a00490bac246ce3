package pivm.cli.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NodeAccess;
import pivm.engine.manifests.SafeFile;
import pivm.server.web.PemKeys;

/**
 * The certificate and key of the web page. The files are read repeatedly, because the certificate
 * may be renewed.
 */
final class ShownCertificate {
  /**
   * The certificates of a node's own web interface. A custom certificate takes precedence over the
   * one issued by the cluster.
   */
  private static final List<String> OF_NODE = List.of("local/pveproxy-ssl", "local/pve-ssl");

  private final @Nullable Path folder;
  private final @Nullable Path certificate;
  private final @Nullable Path key;
  private String shown = "";

  private ShownCertificate(@Nullable Path folder, @Nullable Path certificate, @Nullable Path key) {
    this.folder = folder;
    this.certificate = certificate;
    this.key = key;
  }

  static ShownCertificate of(CommandCall call) {
    String certificate = call.parsed().given("--cert");
    String key = call.parsed().given("--key");
    if ((certificate == null) != (key == null)) {
      throw call.parsed().usage("--cert and --key must be given together");
    }
    if (!call.parsed().has("--node-cert")) {
      return new ShownCertificate(null, path(call, certificate), path(call, key));
    }
    NodeAccess node = NodeAccess.here();
    if (node == null || certificate != null) {
      throw call.parsed()
          .usage(
              "--node-cert requires root on a Proxmox VE node, and can't be combined with"
                  + " another certificate");
    }
    return new ShownCertificate(node.pmxcfs(), null, null);
  }

  private static @Nullable Path path(CommandCall call, @Nullable String name) {
    return name == null ? null : call.shell().directory().resolve(name);
  }

  boolean isSecure() {
    return folder != null || certificate != null;
  }

  /**
   * Returns the initial certificate; empty for plain HTTP.
   *
   * @throws PivmException if it can't be used
   */
  String first() throws IOException {
    shown = text();
    try {
      if (!shown.isEmpty()) {
        PemKeys.read(shown);
      }
      return shown;
    } catch (GeneralSecurityException wrong) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          wrong,
          "The certificate can't be used: " + wrong.getMessage() + ".");
    }
  }

  /**
   * Returns the certificate if it has changed since the last call; null if it has not, or its
   * renewal is incomplete.
   */
  @Nullable String renewed() {
    try {
      String now = text();
      if (now.equals(shown)) {
        return null;
      }
      PemKeys.read(now);
      shown = now;
      return now;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException halfWritten) {
      return null;
    }
  }

  private String text() throws IOException {
    if (folder != null) {
      for (String name : OF_NODE) {
        if (Files.exists(folder.resolve(name + ".key"))) {
          return joined(folder.resolve(name + ".pem"), folder.resolve(name + ".key"));
        }
      }
      throw new IOException("there is no certificate in " + folder.resolve("local"));
    }
    return certificate == null || key == null ? "" : joined(certificate, key);
  }

  private static String joined(Path certificate, Path key) throws IOException {
    return SafeFile.readWithoutMark(certificate) + "\n" + SafeFile.readWithoutMark(key);
  }
}
