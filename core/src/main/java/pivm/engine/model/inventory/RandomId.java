package pivm.engine.model.inventory;

/** The ids that Proxmox makes up for backup jobs: a UUID, or {@code backup-} and a part of one. */
public final class RandomId {
  private RandomId() {}

  /** Returns enough of such an id to recognize it, and any other id as it is. */
  public static String shortened(String id) {
    return id.replaceFirst("^((?:backup-)?[0-9a-f]{8})(?:-[0-9a-f]{4,12})+$", "$1");
  }
}
