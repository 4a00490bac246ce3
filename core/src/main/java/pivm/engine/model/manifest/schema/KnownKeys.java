package pivm.engine.model.manifest.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * The config keys that a manifest can contain: the keys in PIVM's own table, plus newer keys from
 * the API schema of the connected node. The values of the newer keys are treated as text. The node
 * is queried at most once, and only for a key that the table lacks. Not thread-safe.
 */
public final class KnownKeys {
  private final Supplier<Map<GuestType, Set<String>>> source;
  private final Supplier<Set<Integer>> guests;
  private @Nullable Map<GuestType, Set<String>> newer;
  private @Nullable Set<Integer> existingVmids;

  private KnownKeys(Supplier<Map<GuestType, Set<String>>> source, Supplier<Set<Integer>> guests) {
    this.source = source;
    this.guests = guests;
  }

  /**
   * @param newer keys that the table lacks; {@code net[n]} stands for all numbers
   */
  public KnownKeys(Map<GuestType, Set<String>> newer) {
    this(() -> newer, Set::of);
  }

  /** Returns the keys in PIVM's own table. */
  public static KnownKeys builtIn() {
    return new KnownKeys(Map.of());
  }

  /**
   * Looks keys up in the table first and falls back to the given source, which is called at most
   * once.
   *
   * @param source returns keys that the table lacks; {@code net[n]} stands for all numbers
   * @param guests returns the VMIDs in use
   */
  public static KnownKeys asking(
      Supplier<Map<GuestType, Set<String>>> source, Supplier<Set<Integer>> guests) {
    return new KnownKeys(source, guests);
  }

  /** True if any lookup has needed information that PIVM's own table doesn't contain. */
  public boolean hasAsked() {
    return newer != null || existingVmids != null;
  }

  /** True if the cluster has a guest with that VMID; false if the cluster is not available. */
  public boolean guestExists(@Nullable Long vmid) {
    Set<Integer> asked = existingVmids;
    if (asked == null) {
      asked = Set.copyOf(guests.get());
      existingVmids = asked;
    }
    return vmid != null && vmid <= Integer.MAX_VALUE && asked.contains(vmid.intValue());
  }

  public @Nullable GuestKey find(GuestType type, String key) {
    return GuestKeys.of(type).find(key);
  }

  public boolean knows(GuestType type, String key) {
    return find(type, key) != null || isNewer(type, key);
  }

  private boolean isNewer(GuestType type, String key) {
    Set<String> names = newer().getOrDefault(type, Set.of());
    return names.contains(key) || names.contains(key.replaceFirst("[0-9]+$", "[n]"));
  }

  private Map<GuestType, Set<String>> newer() {
    Map<GuestType, Set<String>> asked = newer;
    if (asked == null) {
      asked = Map.copyOf(source.get());
      newer = asked;
    }
    return asked;
  }

  List<GuestKey> all(GuestType type) {
    return GuestKeys.of(type).all();
  }

  List<String> newer(GuestType type) {
    return newer().getOrDefault(type, Set.of()).stream().sorted().toList();
  }

  /** Returns all key names. Numbered keys are returned in the form {@code net[n]}. */
  List<String> names(GuestType type) {
    List<String> names = new ArrayList<>();
    all(type).forEach(key -> names.add(key.pattern()));
    names.addAll(newer(type));
    return names;
  }
}
