package pivm.engine.model.plan;

import java.util.Locale;

/** Where a difference arose, since an entry and the cluster last agreed. */
public enum Side {
  MANIFEST,
  PROXMOX,
  BOTH,
  /** This checkout has never seen them agree, or only on another branch. */
  UNKNOWN;

  /** Returns the word in JSON. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the word that follows "Changed in". */
  public String shown() {
    return this == PROXMOX ? "Proxmox" : word();
  }

  /** Returns the side of two differences taken together. */
  public Side and(Side other) {
    return this == other ? this : this == UNKNOWN || other == UNKNOWN ? UNKNOWN : BOTH;
  }
}
