package pivm.engine.model.identity;

/** What has become of a guest. */
public enum Fate {
  /** It may have been renamed, edited, rolled back or migrated. */
  SAME,
  /** It came back from its own backup. If it kept all its marks, it may count as {@link #SAME}. */
  RESTORED,
  /** Another guest has its VMID. */
  REPLACED,
  GONE,
  /** Only a person can tell whether it was replaced. */
  IN_DOUBT,
  /** It can't be read now, or is half made. */
  UNSEEN;

  public boolean isSame() {
    return this == SAME || this == RESTORED;
  }

  /** True if the guest with its VMID must be left alone. */
  public boolean mayBeAnother() {
    return this == REPLACED || this == IN_DOUBT;
  }
}
