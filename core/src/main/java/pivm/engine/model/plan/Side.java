package pivm.engine.model.plan;

import pivm.engine.text.Worded;

/** Where a difference arose, since an entry and the cluster last agreed. */
public enum Side implements Worded {
  MANIFEST,
  PROXMOX,
  BOTH,
  /** This checkout has never seen them agree, or only on another branch. */
  UNKNOWN;

  /** Returns the word that follows "Changed in". */
  public String shown() {
    return this == PROXMOX ? "Proxmox" : word();
  }

  /** Returns the side of two differences taken together. */
  public Side and(Side other) {
    return this == other ? this : this == UNKNOWN || other == UNKNOWN ? UNKNOWN : BOTH;
  }
}
