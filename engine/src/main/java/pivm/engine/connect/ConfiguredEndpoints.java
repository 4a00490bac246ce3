package pivm.engine.connect;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.store.secret.FileTrust;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.ClusterEndpoints;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.https.MachineTrust;
import pivm.proxmox.https.Renewals;

/**
 * The nodes that can be used to connect to a cluster: the nodes listed in the settings, plus any
 * others that the cluster reports. The list is updated once a day, and used if the configured nodes
 * are unreachable.
 */
public final class ConfiguredEndpoints {
  private static final Path OWN_NODE = Path.of("/etc/pve/local");
  private static final Duration FRESH = Duration.ofDays(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Map<URI, Function<HttpsSettings, @Nullable Proxmox>> SIMULATED =
      new ConcurrentHashMap<>();

  private final List<Endpoint> named;
  private final Path file;

  public ConfiguredEndpoints(Workspace workspace) {
    named = named(workspace);
    String names =
        named.stream()
            .map(endpoint -> endpoint.address().getAuthority().replaceAll("[^A-Za-z0-9.-]", "_"))
            .collect(Collectors.joining("+"));
    file = StateFolder.of(workspace).resolve("nodes").resolve(names + ".json");
  }

  /** Returns the configured addresses, each cut off after its port number. */
  public static List<URI> addresses(Settings settings) {
    @Nullable String text = settings.text(SettingKeys.ENDPOINT);
    return words(text)
        .map(word -> URI.create("https://" + URI.create(word).getAuthority()))
        .toList();
  }

  public static List<Endpoint> named(Workspace workspace) {
    Settings settings = workspace.settings();
    SavedLogin login = SavedLogin.trustedIn(workspace);
    Renewals renewals = login == null ? authority(workspace) : login.node(workspace).renewals();
    Set<CertificateFingerprint> trusted =
        words(settings.text(SettingKeys.FINGERPRINT))
            .map(CertificateFingerprint::parse)
            .collect(Collectors.toSet());
    return addresses(settings).stream()
        .map(address ->
            new Endpoint(address, trusted, isThisMachine(address) ? OWN_NODE : null, renewals))
        .toList();
  }

  private static @Nullable Renewals authority(Workspace workspace) {
    String file = workspace.settings().text(SettingKeys.AUTHORITY);
    if (file == null) {
      return null;
    }
    // A relative path would mean a file of the commit that is being applied.
    String problem =
        Path.of(file).isAbsolute()
            ? new FileTrust(List.of()).problem(Path.of(file))
            : "it must be an absolute path";
    try {
      if (problem == null) {
        return new Renewals(
            SafeFile.readWithoutMark(Path.of(file)),
            MachineTrust.of(workspace.environment()),
            Set.of(),
            null);
      }
    } catch (IOException unreadable) {
      problem = SafeFile.why(unreadable);
    }
    throw new PivmException(
        ExitCode.WRONG_USAGE, SettingKeys.AUTHORITY.path() + " is " + file + ": " + problem + ".");
  }

  private static boolean isThisMachine(URI address) {
    return Set.of("127.0.0.1:8006", "localhost:8006", "[::1]:8006")
        .contains(address.getAuthority());
  }

  /** Returns the fingerprints and host names without which the settings' connection would fail. */
  public static Set<String> trusted(Workspace workspace) {
    SavedLogin login = SavedLogin.trustedIn(workspace);
    if (login == null
        ? workspace.settings().text(SettingKeys.AUTHORITY) != null
        : login.trust().authority() != null && !login.trust().proxy()) {
      Set<String> known = new HashSet<>(login == null ? List.of() : login.trust().names());
      addresses(workspace.settings())
          .forEach(one -> known.add(one.getHost().toLowerCase(Locale.ROOT)));
      known.add(ObjectReader.CLUSTER_AUTHORITY);
      return known;
    }
    return named(workspace).stream()
        .filter(endpoint -> endpoint.ownNode() == null || !Files.isDirectory(OWN_NODE))
        .flatMap(endpoint ->
            endpoint.trusted().isEmpty()
                ? Stream.of(endpoint.address().getHost().toLowerCase(Locale.ROOT))
                : endpoint.trusted().stream().map(CertificateFingerprint::text))
        .collect(Collectors.toSet());
  }

  private static Stream<String> words(@Nullable String text) {
    return text == null ? Stream.of() : Stream.of(text.strip().split("[,\\s]+"));
  }

  /**
   * Replaces HTTPS for an address, so that a test can run thousands of whole commands on a cluster
   * in its own process.
   *
   * @param cluster returns null for a connection that should use HTTPS after all
   */
  public static void simulate(URI address, Function<HttpsSettings, @Nullable Proxmox> cluster) {
    SIMULATED.put(address, cluster);
  }

  /** Starts to connect, which takes a while; the caller can do something else meanwhile. */
  public Proxmox connect(HttpsSettings settings) {
    Function<HttpsSettings, @Nullable Proxmox> cluster =
        SIMULATED.get(settings.endpoints().getFirst().address());
    Proxmox simulated = cluster == null ? null : cluster.apply(settings);
    if (simulated != null) {
      return simulated;
    }
    var proxmox = new HttpsProxmox(settings);
    proxmox.connect();
    Renewals renewals = settings.endpoints().getFirst().renewals();
    proxmox.fallBackTo(
        StoredNodes.read(file).stream()
            .map(node -> new Endpoint(node.address(), node.trusted(), null, renewals))
            .toList());
    return new RecordingProxmox(proxmox, this);
  }

  /**
   * Updates the list of nodes at the end of a command, so that the command's own work isn't
   * delayed.
   */
  private record RecordingProxmox(HttpsProxmox proxmox, ConfiguredEndpoints endpoints)
      implements Proxmox {
    @Override
    public Response answer(ApiCall site) {
      return proxmox.answer(site);
    }

    @Override
    public void download(ApiCall call, OutputStream to) throws IOException {
      proxmox.download(call, to);
    }

    @Override
    public Response upload(ApiCall call, FileUpload file) {
      return proxmox.upload(call, file);
    }

    @Override
    public void close() {
      if (proxmox.answers()) {
        endpoints.refresh(proxmox);
      }
      proxmox.close();
    }
  }

  /** Updates the list of nodes if it is out of date. Errors are ignored. */
  private void refresh(HttpsProxmox proxmox) {
    if (isFresh() || named.stream().anyMatch(ConfiguredEndpoints::isTunnel)) {
      return;
    }
    Thread asking =
        Thread.ofPlatform()
            .daemon()
            .name("nodes")
            .start(() -> {
              try {
                StoredNodes.write(file, ClusterEndpoints.read(proxmox));
              } catch (ProxmoxException | IOException notNow) {
                return;
              }
            });
    try {
      asking.join(TIMEOUT);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isFresh() {
    try {
      Instant written = Files.getLastModifiedTime(file).toInstant();
      return written.plus(FRESH).isAfter(Instant.now());
    } catch (IOException never) {
      return false;
    }
  }

  /** The nodes' own addresses can't be used through a tunnel or in a simulation. */
  static boolean isTunnel(Endpoint endpoint) {
    try {
      return InetAddress.getByName(endpoint.address().getHost()).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return true;
    }
  }
}
