package pivm.engine.model.inventory;

/**
 * Information that could not be read.
 *
 * @param subject {@code node pve-03}, {@code storage nfs on pve-02}, {@code lxc 210}
 * @param reason the cause, in Proxmox's words if available
 * @param offline true if the cause is a node that is offline
 */
public record UnreadPart(String subject, String reason, boolean offline) {
  public UnreadPart(String subject, String reason) {
    this(subject, reason, false);
  }

  /** Creates an entry for information that is unavailable because a node is offline. */
  public static UnreadPart offline(String subject, String reason) {
    return new UnreadPart(subject, reason, true);
  }
}
