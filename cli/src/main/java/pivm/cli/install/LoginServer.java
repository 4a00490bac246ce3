package pivm.cli.install;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.LoginTrust;
import pivm.engine.manifests.SavedLogin;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.NodeCertificates;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.https.Renewals;

/**
 * The server that answers at a login's address.
 *
 * @param fingerprint that of its certificate
 * @param vouched true if an authority that this machine trusts vouches for it at this address
 * @param names the other names for which such an authority vouches
 */
record LoginServer(String address, String fingerprint, boolean vouched, List<String> names) {
  private static final Renewals NOTHING = new Renewals(null, null, Set.of(), null);

  /**
   * Finds the first address at which Proxmox answers. No secret is sent.
   *
   * @param given the only fingerprint that counts; null for any
   */
  static LoginServer find(
      List<String> addresses, @Nullable String given, Map<String, String> environment) {
    List<ProxmoxException> failures = new ArrayList<>();
    for (String address : addresses) {
      try {
        ProxmoxException.Certificate unknown =
            refusal(new LoginTrust(null, null, List.of(), false).endpoint(address, environment));
        String shown =
            (unknown != null
                    ? unknown
                    : Objects.requireNonNull(
                        refusal(new Endpoint(URI.create(address), Set.of(), null, NOTHING))))
                .shown();
        if (given != null && !given.equals(shown)) {
          greet(pinned(address, given));
          return new LoginServer(address, given, false, List.of());
        }
        greet(pinned(address, shown));
        return new LoginServer(
            address,
            shown,
            unknown == null && given == null,
            unknown == null ? List.of() : unknown.names());
      } catch (ProxmoxException failed) {
        failures.add(failed);
      }
    }
    ProxmoxException first = failures.getFirst();
    if (failures.size() == 1) {
      throw first;
    }
    throw new PivmException(
        ExitCode.UNREACHABLE,
        Stream.concat(
                failures.stream().map(one -> String.valueOf(one.getMessage())),
                Stream.of("Use the URL at which your browser shows Proxmox."))
            .toList(),
        first);
  }

  private static Endpoint pinned(String address, String fingerprint) {
    return new Endpoint(URI.create(address), Set.of(CertificateFingerprint.parse(fingerprint)));
  }

  private static void greet(Endpoint node) {
    try (var api =
        new HttpsProxmox(HttpsSettings.of(List.of(node), new Credentials.Login("root@pam", "")))) {
      // Anybody may read this path, so no login is sent.
      api.call(ApiCall.get("/access/ticket"));
    }
  }

  /** Returns null if the certificate is accepted. */
  private static ProxmoxException.@Nullable Certificate refusal(Endpoint node) {
    try {
      greet(node);
      return null;
    } catch (ProxmoxException.Untrusted unknown) {
      return unknown.certificate();
    }
  }

  /**
   * Returns what to trust, after asking about a certificate that nothing vouches for. A certificate
   * is only pinned if a person has confirmed it.
   *
   * @param given true if the command line names this certificate
   * @throws PivmException if the person doesn't confirm it
   */
  LoginTrust confirm(CommandCall call, @Nullable SavedLogin before, boolean given) {
    if (vouched) {
      return new LoginTrust(null, null, List.of(), false);
    }
    var trust = new LoginTrust(fingerprint, null, names, false);
    if (given || (before != null && fingerprint.equals(before.trust().fingerprint()))) {
      return trust;
    }
    if (before != null && refusal(before.node(call.workspace())) == null) {
      return before.trust();
    }
    call.shell()
        .err()
        .println(
            "The certificate of "
                + address
                + (before == null
                    ? " has this fingerprint:\n"
                    : " has changed. Its fingerprint is now:\n")
                + fingerprint);
    if (!new Prompt(call)
        .yes(
            address.endsWith(":443") || (before != null && before.trust().proxy())
                ? "Is that the one of your reverse proxy?"
                : "Is that the one under System > Certificates in Proxmox?")) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "No password was sent. Compare the fingerprint, then pass it with --fingerprint.");
    }
    return trust;
  }

  /**
   * Adds what the cluster says about its later certificates. It doesn't send its authority in the
   * handshake, but every user may read it (pve-manager, PVE/API2/Certificates.pm).
   *
   * @param proxmox a connection with the confirmed trust
   */
  LoginTrust complete(LoginTrust confirmed, Proxmox proxmox) {
    boolean own =
        NodeEntry.read(proxmox).stream()
            .anyMatch(one -> fingerprint.equalsIgnoreCase(one.fingerprint()));
    var known = new TreeSet<>(confirmed.names());
    known.addAll(acmeNames(proxmox));
    return new LoginTrust(
        own && confirmed.fingerprint() != null ? fingerprint : confirmed.fingerprint(),
        NodeCertificates.read(proxmox, "localhost").authority().text("pem"),
        List.copyOf(known),
        address.endsWith(":443") || (!own && !address.equals("https://127.0.0.1:8006")));
  }

  /** The node's own full name doesn't count: many are made up, under a stranger's domain. */
  private static List<String> acmeNames(Proxmox proxmox) {
    try {
      return proxmox
          .call(
              ApiCall.get(
                  "/nodes/"
                      + node(proxmox).map(ClusterStatus.Member::name).orElse("localhost")
                      + "/config"))
          .asObject()
          .members()
          .entrySet()
          .stream()
          .filter(one -> one.getKey().matches("acme(domain\\d)?"))
          .flatMap(one -> Stream.of(String.valueOf(one.getValue().asText()).split(",")))
          .map(part -> part.replaceFirst("^domains?=", "").toLowerCase(Locale.ROOT))
          .filter(part -> !part.contains("="))
          .flatMap(part -> Stream.of(part.split(";")))
          .toList();
    } catch (ProxmoxException unread) {
      // A certificate with these names is then asked about.
      return List.of();
    }
  }

  private static Optional<ClusterStatus.Member> node(Proxmox proxmox) {
    try {
      return ClusterStatus.read(proxmox).members().stream()
          .filter(ClusterStatus.Member::local)
          .findFirst();
    } catch (ProxmoxException.Forbidden hidden) {
      return Optional.empty();
    }
  }

  /** Returns the host for ssh; empty if only the reverse proxy is known. */
  Optional<String> sshHost(LoginTrust trust, Proxmox proxmox) {
    return trust.proxy()
        ? node(proxmox)
            .map(ClusterStatus.Member::address)
            .filter(one -> !one.isEmpty())
            .map(one -> one.contains(":") ? "[" + one + "]" : one)
        : Optional.of(URI.create(address).getHost());
  }
}
