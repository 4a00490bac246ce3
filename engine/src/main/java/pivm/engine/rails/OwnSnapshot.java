package pivm.engine.rails;

import pivm.engine.model.inventory.Snapshot;

/**
 * The snapshot that PIVM takes before a change. Each guest has one such snapshot, which always has
 * the same name, and PIVM deletes it automatically. Since Proxmox can't rename snapshots, the new
 * state is first saved as {@link #INTERIM}; only then is the older snapshot deleted, so that a
 * rollback is always possible.
 */
public final class OwnSnapshot {
  public static final String NAME = "pre_automation_backup";
  public static final String INTERIM = NAME + "_new";

  /**
   * The prefix of the snapshot's description. The prefix is needed because a user may have created
   * a snapshot with the same name.
   */
  public static final String MARK = "PIVM ";

  public static boolean is(Snapshot snapshot) {
    return isName(snapshot.name()) && snapshot.description().startsWith(MARK);
  }

  /**
   * True if PIVM uses this name for its snapshots. A snapshot with this name may nevertheless have
   * been created by a user.
   */
  public static boolean isName(String name) {
    return name.equals(NAME) || name.equals(INTERIM);
  }

  private OwnSnapshot() {}
}
