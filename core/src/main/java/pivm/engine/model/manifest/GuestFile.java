package pivm.engine.model.manifest;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.text.UserText;

/**
 * A file of the manifest folder that a guest needs as a snippet. The snippet is named after its
 * content, so snapshots and backups keep pointing to the version that they were made with.
 *
 * @param digest of the text that the guest gets; empty if the file wasn't read
 * @param bytes the size of that text
 */
public record GuestFile(FileRole role, String path, String digest, int bytes) {
  /** Variables of shells and of Jinja, such as {@code ${hostname}}, are not placeholders. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{(?<![${]\\{)(vmid|hostname)}");

  /**
   * Returns the text that a guest gets for the file's text. Cloud-init takes Windows line ends, and
   * a byte order mark unless it hides a header. Changing either would give an existing VM a new
   * instance id.
   */
  public String filled(String text, int vmid, String hostname) {
    return role == FileRole.HOOK
        ? UserText.forUnix(text)
        : PLACEHOLDER
            .matcher(role.hasHeader() ? UserText.withoutMark(text) : text)
            .replaceAll(found ->
                found.group(1).equals("vmid")
                    ? Integer.toString(vmid)
                    : Matcher.quoteReplacement(hostname));
  }

  public boolean hasPlaceholders(String text) {
    return role != FileRole.HOOK && PLACEHOLDER.matcher(text).find();
  }

  public boolean needsHostname(String text) {
    return role != FileRole.HOOK
        && PLACEHOLDER.matcher(text).results().anyMatch(found -> found.group(1).equals("hostname"));
  }

  /** Returns the file with the digest and size of its {@link #filled} text. */
  public GuestFile holding(String filled) {
    return new GuestFile(
        role, path, TextDigest.of(filled, 16), filled.getBytes(StandardCharsets.UTF_8).length);
  }

  public String name() {
    return "pivm-" + digest + (role == FileRole.HOOK ? ".sh" : ".yaml");
  }

  public String volume(String storage) {
    return storage + ":snippets/" + name();
  }

  /** True if a value of its config key names this version, on any storage. */
  public boolean isIn(@Nullable String value) {
    return name().equals(FileRole.ownName(role.volumeIn(value)));
  }
}
