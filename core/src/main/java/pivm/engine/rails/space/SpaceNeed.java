package pivm.engine.rails.space;

/**
 * An amount of space in bytes. It is a range, because Proxmox often doesn't tell how much of a thin
 * disk is in use.
 *
 * @param required with less free space than this, the work isn't begun
 * @param most with less free space than this, the plan warns
 */
public record SpaceNeed(long required, long most) {
  public SpaceNeed {
    required = Math.min(required, most);
  }

  public static SpaceNeed exactly(long bytes) {
    return new SpaceNeed(bytes, bytes);
  }

  public SpaceNeed plus(SpaceNeed other) {
    return new SpaceNeed(required + other.required, most + other.most);
  }
}
