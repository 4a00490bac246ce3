package pivm.simulator.api.node;

import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Certificate;
import pivm.simulator.state.Node;
import pivm.simulator.state.Task;

/**
 * {@code /nodes/{node}/certificates}: the default or custom certificate of a node's web interface
 * (pve-manager, PVE/API2/Certificates.pm and ACME.pm). The simulated ACME authority accepts every
 * domain outside {@code .invalid}.
 */
final class CertificateApi {
  private static final String CERTIFICATES = "/nodes/{node}/certificates";
  private static final String CUSTOM = CERTIFICATES + "/custom";
  private static final String ORDERED = CERTIFICATES + "/acme/certificate";
  private static final Duration VALIDATION = Duration.ofSeconds(5);

  private CertificateApi() {}

  static void register(Router router) {
    router.get(CERTIFICATES + "/info", CertificateApi::info);
    router.post(CUSTOM, CertificateApi::upload);
    router.delete(CUSTOM, CertificateApi::remove);
    router.post(ORDERED, CertificateApi::order);
    router.put(ORDERED, CertificateApi::renew);
    router.delete(ORDERED, CertificateApi::revoke);
  }

  /** The name {@code localhost} also refers to the node. */
  private static Node node(Call call) {
    var named = call.cluster().findNode(call.node());
    return named == null ? call.cluster().node(call.entryNode()) : named;
  }

  private static List<Doc> info(Call call) {
    var node = node(call);
    var authority = "/CN=Proxmox Virtual Environment/O=PVE Cluster Manager CA";
    var name = "/OU=PVE Cluster Node/O=Proxmox Virtual Environment/CN=" + node.name();
    long createdAt = call.cluster().createdSeconds();
    List<Doc> found = new ArrayList<>();
    found.add(
        own(authority, createdAt, Duration.ofDays(3650))
            .put("filename", "pve-root-ca.pem")
            .put("fingerprint", call.cluster().authority().fingerprint())
            .put("subject", authority)
            .put("public-key-bits", 4096)
            .put("san", List.of()));
    // Proxmox looks in the folder of that name, and so finds none of the node's own.
    if (call.need("node").equals("localhost")) {
      return found;
    }
    found.add(
        own(authority, createdAt, Duration.ofDays(730))
            .put("filename", "pve-ssl.pem")
            .put("fingerprint", node.fingerprint())
            .put("subject", name)
            .put("public-key-bits", 2048)
            .put("san", List.of("127.0.0.1", "localhost", node.name())));
    var custom = node.certificate();
    if (custom != null) {
      found.add(shown(custom));
    }
    return found;
  }

  /**
   * A certificate signed by the cluster's own authority (pve-cluster, src/PVE/Cluster/Setup.pm).
   */
  private static Doc own(String authority, long createdAt, Duration valid) {
    return new Doc()
        .put("issuer", authority)
        .put("notbefore", createdAt)
        .put("notafter", createdAt + valid.toSeconds())
        .put("public-key-type", "rsaEncryption");
  }

  private static Doc shown(Certificate certificate) {
    return new Doc()
        .put("filename", "pveproxy-ssl.pem")
        .put("fingerprint", certificate.fingerprint())
        .put("subject", certificate.subject())
        .put("issuer", certificate.issuer())
        .put("notbefore", certificate.notBefore())
        .put("notafter", certificate.notAfter())
        .put("san", certificate.names())
        .put("pem", certificate.pem())
        .put("public-key-type", certificate.keyType())
        .put("public-key-bits", certificate.keyBits());
  }

  private static Doc upload(Call call) {
    var node = node(call);
    if (!call.has("key") && node.certificate() == null) {
      throw ApiError.parameter(
          "key", "Attempted to upload custom certificate without (existing) key.");
    }
    if (!call.flag("force") && node.certificate() != null) {
      throw ApiError.die("Custom certificate file exists but force flag is not set.");
    }
    try {
      var certificate = Certificate.read(call.need("certificates"));
      node.certificate(certificate);
      return shown(certificate);
    } catch (GeneralSecurityException e) {
      throw ApiError.die("could not load certificate (chain) (" + e.getMessage() + ")");
    }
  }

  private static @Nullable Void remove(Call call) {
    node(call).certificate(null);
    return null;
  }

  private static String order(Call call) {
    if (!call.flag("force") && node(call).certificate() != null) {
      throw ApiError.parameter("force", "Custom certificate exists but 'force' is not set.");
    }
    return ordering(call, "acmenewcert", false);
  }

  private static String renew(Call call) {
    var old = node(call).certificate();
    if (old == null) {
      throw ApiError.die("No current (custom) certificate found, please order a new certificate!");
    }
    long left = old.notAfter() - call.cluster().time().seconds();
    if (!call.flag("force") && left > Duration.ofDays(30).toSeconds()) {
      throw ApiError.parameter(
          "force", "Certificate does not expire within the next 30 days, and 'force' is not set.");
    }
    return ordering(call, "acmerenew", true);
  }

  private static String ordering(Call call, String type, boolean again) {
    var domains = domains(call);
    return task(
        call,
        type,
        task -> {
          task.log("Placing ACME order");
          domains.forEach((domain, plugin) -> {
            task.log("The validation for " + domain + " is pending!");
            if (!call.cluster().settings().rows("/cluster/acme/plugins").containsKey(plugin)) {
              throw ApiError.die("plugin '" + plugin + "' for domain '" + domain + "' not found!");
            }
            task.log("Triggering validation");
            if (domain.endsWith(".invalid")) {
              throw ApiError.die(
                  "validating challenge 'https://acme.example/authz/1' failed - status: invalid");
            }
          });
          task.after(VALIDATION, later -> receive(call, later, domains, again));
        });
  }

  private static void receive(Call call, Task task, Map<String, String> domains, boolean again) {
    domains.keySet().forEach(one -> task.log("Status is 'valid', domain '" + one + "' OK!"));
    task.log("All domains validated!");
    task.log("Downloading certificate");
    try {
      node(call).certificate(Certificate.issued(List.copyOf(domains.keySet())));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java can sign", e);
    }
    task.log("Setting pveproxy certificate and key");
    task.log("Restarting pveproxy");
    if (again) {
      task.log("Revoking old certificate");
    }
  }

  private static String revoke(Call call) {
    domains(call);
    if (node(call).certificate() == null) {
      throw ApiError.die(
          "can't open '/etc/pve/nodes/"
              + node(call).name()
              + "/pveproxy-ssl.pem' - No such file or directory");
    }
    return task(
        call,
        "acmerevoke",
        task -> {
          task.log("Revoking old certificate");
          task.log("Deleting certificate files");
          node(call).certificate(null);
          task.log("Restarting pveproxy to revert to self-signed certificates");
        });
  }

  /**
   * Starts a task that first loads the ACME account, which may have been deleted in the meantime.
   */
  private static String task(Call call, String type, Task.Work work) {
    String account = parts(config(call).text("acme")).getOrDefault("account", "default");
    return call.task(
        node(call).name(),
        type,
        "",
        task -> {
          if (!call.cluster().settings().rows("/cluster/acme/account").containsKey(account)) {
            throw ApiError.die("ACME account config file '" + account + "' does not exist.");
          }
          task.log("Loading ACME account details");
          work.run(task);
        });
  }

  private static Doc config(Call call) {
    var row = call.cluster().settings().rows("/nodes/" + call.node() + "/config").get("");
    return row == null ? new Doc() : row;
  }

  /** Returns the node's domains, each with the plugin that is used to prove ownership of it. */
  private static Map<String, String> domains(Call call) {
    var config = config(call);
    Map<String, String> domains = new LinkedHashMap<>();
    for (String domain : parts(config.text("acme")).getOrDefault("domains", "").split(";")) {
      if (!domain.isEmpty()) {
        domains.put(domain.toLowerCase(Locale.ROOT), "standalone");
      }
    }
    for (int i = 0; i < 6; i++) {
      var one = parts(config.text("acmedomain" + i));
      if (!one.isEmpty()) {
        domains.put(
            one.getOrDefault("domain", "").toLowerCase(Locale.ROOT),
            one.getOrDefault("plugin", "standalone"));
      }
    }
    if (domains.isEmpty()) {
      throw ApiError.of(400, "ACME domain list in node configuration is missing!");
    }
    return domains;
  }

  /** Returns the parts of a property string; a part that has no name is treated as the domain. */
  private static Map<String, String> parts(@Nullable String text) {
    Map<String, String> parts = new LinkedHashMap<>();
    for (String part : text == null ? new String[0] : text.split(",")) {
      int equals = part.indexOf('=');
      parts.put(equals < 0 ? "domain" : part.substring(0, equals), part.substring(equals + 1));
    }
    return parts;
  }
}
