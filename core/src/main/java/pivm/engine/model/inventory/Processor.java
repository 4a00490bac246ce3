package pivm.engine.model.inventory;

import java.util.Set;

/**
 * The CPU of a node.
 *
 * @param vendor {@link #INTEL}, {@link #AMD} or another vendor's ID; empty if unknown
 * @param model {@code AMD Ryzen 5 5600G}
 * @param flags the features, as {@code /proc/cpuinfo} names them; empty if unknown
 */
public record Processor(String vendor, String model, Set<String> flags) {

  public static final String INTEL = "GenuineIntel";
  public static final String AMD = "AuthenticAMD";

  /** Early releases of Proxmox VE 9 don't report the vendor, but the model's name shows it. */
  public Processor {
    if (vendor.isEmpty() || vendor.equals("unknown")) {
      vendor = model.contains("Intel") ? INTEL : model.contains("AMD") ? AMD : "";
    }
    flags = Set.copyOf(flags);
  }

  /** True if this CPU is known to come from another vendor than the given one. */
  public boolean isNotFrom(String other) {
    return !vendor.isEmpty() && !other.isEmpty() && !vendor.equals(other);
  }

  /** True if this is the same model as the other CPU, or is known to have all of its features. */
  public boolean canReplace(Processor other) {
    return model.equals(other.model)
        || (!isNotFrom(other.vendor) && !other.flags.isEmpty() && flags.containsAll(other.flags));
  }
}
