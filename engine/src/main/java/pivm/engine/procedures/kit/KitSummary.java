package pivm.engine.procedures.kit;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a kit contains. It has no secrets.
 *
 * @param cluster the fingerprint of the cluster's certificate authority
 * @param name the cluster's name, or that of its only node
 * @param recipient the public half of the offline key that opens the kit
 * @param root true if the kit has the files of {@code /etc/pve}, and thus the cluster's secrets
 * @param repository null if the manifests aren't in git
 * @param lacks what PIVM's access or the kit's limits leave out
 * @param unread what couldn't be read this time, such as the files of an offline node
 * @param provided the undeclared mappings and the snippets that it brings back: {@code pci/gpu},
 *     {@code pve-1/local:snippets/hook.sh}
 */
public record KitSummary(
    int format,
    Instant written,
    String version,
    String cluster,
    String name,
    String recipient,
    boolean root,
    List<Member> nodes,
    List<KeptStorage> storages,
    @Nullable Repository repository,
    List<String> lacks,
    List<String> unread,
    List<String> provided) {
  /** The format that this release writes. It only rises if earlier releases would misread a kit. */
  static final int FORMAT = 1;

  /** A node. Its address is empty if it is unknown. */
  public record Member(String name, String address) {}

  /**
   * A storage.
   *
   * @param place its server and share, or its path
   * @param backups true if it takes backups
   * @param password true if the kit has its password or keyring
   * @param key the fingerprint of its encryption key as Proxmox shows it; null if the kit has no
   *     key
   */
  public record KeptStorage(
      String id,
      String type,
      String place,
      boolean backups,
      boolean password,
      @Nullable String key) {}

  /**
   * The repository of the manifests.
   *
   * @param url its address without a login; empty if it has none
   * @param folder the manifests' folder in it; empty for the top
   * @param followed true if the git agent applies it
   * @param deleted the commit's files that were deleted from the manifests' folder
   */
  public record Repository(
      String url,
      String branch,
      String commit,
      String folder,
      boolean followed,
      List<String> deleted) {}

  /** Returns null if the cluster had no such storage. */
  public @Nullable KeptStorage storage(String id) {
    return storages.stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
  }

  /** Returns everything that the kit doesn't contain. */
  public List<String> missing() {
    return Stream.concat(unread.stream(), lacks.stream()).toList();
  }
}
