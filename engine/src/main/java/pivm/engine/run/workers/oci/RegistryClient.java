package pivm.engine.run.workers.oci;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.http.OutgoingHttp;
import pivm.engine.kinds.image.WebAddresses;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.run.workers.image.WebClient;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Reads digests from registries, following the OCI Distribution Specification. Thread-safe. */
public final class RegistryClient {
  private static final String TYPES =
      String.join(
          ", ",
          "application/vnd.oci.image.index.v1+json",
          "application/vnd.oci.image.manifest.v1+json",
          "application/vnd.docker.distribution.manifest.list.v2+json",
          "application/vnd.docker.distribution.manifest.v2+json");
  private static final int LARGEST = 4 << 20;
  private static final int REDIRECTS = 5;
  private static final int TOO_MANY_REQUESTS = 429;

  private final Map<String, String> environment;

  /** The last accepted {@code Authorization} header, by repository. */
  private final Map<String, String> grants = new ConcurrentHashMap<>();

  /**
   * @param environment contains the proxy variables, and those that locate logins
   */
  public RegistryClient(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * @param hash the digest of the body
   */
  private record Reply(
      URI address,
      int status,
      String digest,
      @Nullable BearerChallenge challenge,
      String body,
      String hash) {
    Json.Obj json() throws IOException {
      try {
        return JsonText.read(body).asObject();
      } catch (JsonText.Malformed other) {
        throw new IOException(address.getAuthority() + " doesn't answer like a registry", other);
      }
    }
  }

  /** Returns what a tag points to. It uses HEAD, which registries don't count as a pull. */
  String digestOfTag(ImageReference image) throws IOException {
    String digest = manifest("HEAD", image, image.tag()).digest();
    return digest.matches(ImageReference.DIGEST)
        ? digest
        : manifest("GET", image, image.tag()).hash();
  }

  /**
   * Returns the digest of one architecture's image; a pinned reference may name an index of
   * several.
   */
  String digestFor(ImageReference pinned, String architecture) throws IOException {
    Json.Obj manifest = manifest("GET", pinned, pinned.digest()).json();
    if (manifest.has("layers")) {
      return pinned.digest();
    }
    // An entry without a platform suits any, but an exact match comes first.
    return manifest.get("manifests").objects().stream()
        .filter(one ->
            one.get("platform") instanceof Json.Obj platform
                ? suits(platform, architecture)
                : !one.has("artifactType"))
        .sorted(Comparator.comparing(one -> !(one.get("platform") instanceof Json.Obj)))
        .map(one -> one.text("digest", ""))
        .filter(digest -> digest.matches(ImageReference.DIGEST))
        .findFirst()
        .orElseThrow(
            () -> new IOException(pinned.tagged() + " has no image for linux/" + architecture));
  }

  private static boolean suits(Json.Obj platform, String architecture) {
    return platform.text("os", "").equals("linux")
        && platform.text("architecture", "").equals(architecture)
        && List.of("", "v1", "v8").contains(platform.text("variant", ""));
  }

  private Reply manifest(String method, ImageReference image, String version) throws IOException {
    String registry = image.registry();
    String repository =
        (isLoopback(registry) ? "http://" : "https://")
            + (registry.equals(ImageReference.DOCKER_HUB) ? "registry-1." : "")
            + registry
            + "/v2/"
            + image.repository();
    String address = repository + "/manifests/" + version;
    Reply reply = send(method, address, grants.get(repository));
    if (reply.status() == HttpURLConnection.HTTP_UNAUTHORIZED) {
      // A server to which the registry redirects must not get the registry's login.
      boolean own = reply.address().toString().equals(address);
      String grant =
          grant(image, reply.challenge(), own ? RegistryLogins.of(image, environment) : null);
      if (grant != null) {
        reply = send(method, reply.address().toString(), grant);
        if (own) {
          grants.put(repository, grant);
        }
      }
    }
    return accepted(reply, image);
  }

  /** Returns the problem that is reported if the registry doesn't have an image. */
  static String missing(ImageReference image) {
    return image.text() + " doesn't exist";
  }

  private static Reply accepted(Reply reply, ImageReference image) throws IOException {
    if (reply.status() == HttpURLConnection.HTTP_OK) {
      return reply;
    }
    throw new IOException(
        switch (reply.status()) {
          case HttpURLConnection.HTTP_NOT_FOUND -> missing(image);
          case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
              image.tagged() + " doesn't exist, or needs a login (see docs/guides/images.md)";
          case TOO_MANY_REQUESTS -> "the rate limit of " + image.registry() + " is reached";
          default -> image.registry() + " answered " + reply.status();
        });
  }

  private @Nullable String grant(
      ImageReference image, @Nullable BearerChallenge challenge, @Nullable String login)
      throws IOException {
    if (challenge == null) {
      return login;
    }
    String realm = challenge.parameter("realm");
    if (!realm.startsWith("https://") && !isLoopback(image.registry())) {
      throw new IOException(image.registry() + " asks for a login at an unencrypted address");
    }
    String scope = challenge.parameter("scope");
    String query =
        "service="
            + URLEncoder.encode(challenge.parameter("service"), StandardCharsets.UTF_8)
            + "&scope="
            + URLEncoder.encode(
                scope.isEmpty() ? "repository:" + image.repository() + ":pull" : scope,
                StandardCharsets.UTF_8);
    Json.Obj answer =
        accepted(send("GET", realm + (realm.contains("?") ? "&" : "?") + query, login), image)
            .json();
    return "Bearer " + answer.text("token", answer.text("access_token", ""));
  }

  private static boolean isLoopback(@Nullable String authority) {
    return authority != null && authority.matches("(localhost|127\\.0\\.0\\.1)(:\\d+)?");
  }

  private Reply send(String method, String address, @Nullable String authorization)
      throws IOException {
    try {
      return send(method, URI.create(address), authorization, REDIRECTS);
    } catch (IllegalArgumentException invalid) {
      throw new IOException("the registry's address or login is invalid", invalid);
    }
  }

  private Reply send(String method, URI address, @Nullable String authorization, int redirects)
      throws IOException {
    HttpURLConnection connection = open(address);
    String location;
    try {
      connection.setRequestMethod(method);
      connection.setRequestProperty("Accept", TYPES + ", application/json");
      if (authorization != null) {
        connection.setRequestProperty("Authorization", authorization);
      }
      int status = connection.getResponseCode();
      location = connection.getHeaderField("Location");
      if (status / 100 != 3 || location == null || redirects == 0) {
        byte[] read =
            status == HttpURLConnection.HTTP_OK
                ? connection.getInputStream().readNBytes(LARGEST + 1)
                : new byte[0];
        if (read.length > LARGEST) {
          throw new IOException("its answer is larger than 4 MiB");
        }
        String body = new String(read, StandardCharsets.UTF_8);
        return new Reply(
            address,
            status,
            Objects.requireNonNullElse(connection.getHeaderField("Docker-Content-Digest"), ""),
            BearerChallenge.in(connection.getHeaderFields()),
            body,
            "sha256:" + TextDigest.of(body, 32));
      }
    } catch (IOException failed) {
      throw new IOException(
          address.getAuthority()
              + " can't be reached: "
              + (failed instanceof UnknownHostException ? "unknown host" : failed.getMessage()),
          failed);
    } finally {
      connection.disconnect();
    }
    URI next = address.resolve(location);
    if (WebAddresses.losesEncryption(address, next)) {
      throw new IOException(address.getAuthority() + " redirects to an unencrypted address");
    }
    return send(
        method,
        next,
        Objects.equals(next.getAuthority(), address.getAuthority()) ? authorization : null,
        redirects - 1);
  }

  private HttpURLConnection open(URI address) throws IOException {
    if ("https".equals(address.getScheme())) {
      return OutgoingHttp.proxied(environment, WebClient.TIMEOUT, WebClient.TIMEOUT).open(address);
    }
    if ("http".equals(address.getScheme()) && isLoopback(address.getAuthority())) {
      return OutgoingHttp.direct(WebClient.TIMEOUT, WebClient.TIMEOUT).open(address);
    }
    throw new IOException("the registry refers to an unencrypted address");
  }
}
