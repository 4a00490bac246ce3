package pivm.engine.model.inventory;

/**
 * Information that could not be read.
 *
 * @param about {@code node pve-03}, {@code storage nfs on pve-02}, {@code lxc 210}
 * @param reason the cause, in Proxmox's words if available
 * @param offline true if the cause is a node that is offline
 * @param onlyByRoot true if the objects exist as declared, but no token may read or change their
 *     fields
 */
public record UnreadPart(Subject about, String reason, boolean offline, boolean onlyByRoot) {
  public UnreadPart(Subject about, String reason, boolean offline) {
    this(about, reason, offline, false);
  }

  public UnreadPart(Subject about, String reason) {
    this(about, reason, false);
  }

  /** Variant for information that isn't about one object. */
  public UnreadPart(String what, String reason) {
    this(Subject.plain(what), reason);
  }

  /** Creates an entry for information that is unavailable because a node is offline. */
  public static UnreadPart offline(Subject about, String reason) {
    return new UnreadPart(about, reason, true);
  }

  public String subject() {
    return about.text();
  }
}
