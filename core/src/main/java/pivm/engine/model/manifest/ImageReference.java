package pivm.engine.model.manifest;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An image in an OCI registry.
 *
 * @param registry the host, with its port if it has one
 * @param digest {@code sha256:…}; empty for whatever the tag points to
 */
public record ImageReference(String registry, String repository, String tag, String digest) {
  /** Precedes a reference in manifests. */
  public static final String PREFIX = "oci:";

  public static final String DOCKER_HUB = "docker.io";
  public static final String DIGEST = "sha256:[0-9a-f]{64}";

  private static final String HOST = "[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\\d{1,5})?";
  private static final Pattern REST =
      Pattern.compile(
          "([a-z0-9]++(?:(?:[./]|__?|-+)[a-z0-9]++)*)(?::(\\w[\\w.-]{0,127}))?(?:@("
              + DIGEST
              + "))?");
  private static final int LONGEST = 500;
  private static final int SHORT_DIGEST = 12;

  /**
   * Reads a reference, and completes it as container tools do: {@code nginx} is {@code
   * docker.io/library/nginx:latest}.
   *
   * @return null if it is invalid, or has a digest without a tag, which Proxmox can't pull
   *     (pve-storage, src/PVE/API2/Storage/Status.pm {@code oci_registry_pull})
   */
  public static @Nullable ImageReference parse(String text) {
    String first = text.substring(0, Math.max(0, text.indexOf('/'))).toLowerCase(Locale.ROOT);
    boolean named = first.contains(".") || first.contains(":") || first.equals("localhost");
    String registry = !named || first.equals("index." + DOCKER_HUB) ? DOCKER_HUB : first;
    Matcher rest = REST.matcher(named ? text.substring(text.indexOf('/') + 1) : text);
    if (text.length() > LONGEST
        || !registry.matches(HOST)
        || !rest.matches()
        || (rest.group(2) == null && rest.group(3) != null)) {
      return null;
    }
    String name = Objects.requireNonNull(rest.group(1));
    return new ImageReference(
        registry,
        registry.equals(DOCKER_HUB) && !name.contains("/") ? "library/" + name : name,
        Objects.requireNonNullElse(rest.group(2), "latest"),
        Objects.requireNonNullElse(rest.group(3), ""));
  }

  public boolean pinned() {
    return !digest.isEmpty();
  }

  public ImageReference at(String other) {
    return new ImageReference(registry, repository, tag, other);
  }

  /** The reference without its digest. */
  public String tagged() {
    return registry + "/" + repository + ":" + tag;
  }

  public String text() {
    return pinned() ? tagged() + "@" + digest : tagged();
  }

  /** The reference for people: {@code nginx:1.27@3f2a9c41e7ab}. */
  public String brief() {
    return tagged().replaceFirst("^docker\\.io/(library/)?", "")
        + (pinned() ? "@" + shortDigest() : "");
  }

  /**
   * Returns the volume for a pinned image. Its name is unique, since Proxmox never overwrites one.
   */
  public String archiveOn(String storage) {
    return storage
        + ":vztmpl/"
        + repository.substring(repository.lastIndexOf('/') + 1)
        + "_"
        + (pinned() ? shortDigest() : tag)
        + ".tar";
  }

  private String shortDigest() {
    return digest.substring(digest.indexOf(':') + 1).substring(0, SHORT_DIGEST);
  }
}
