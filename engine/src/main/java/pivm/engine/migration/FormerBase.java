package pivm.engine.migration;

import java.io.UncheckedIOException;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestSides;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.NextBase;
import pivm.engine.model.plan.ObjectValues;
import pivm.engine.model.plan.Side;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Format 2 had no {@link Base}. It recorded a hash of each of a guest's values when the guest last
 * matched its entry, and format 3 kept those until it had compared the guest.
 *
 * @param hashes by VMID: {@code cores=1d memory=1649}
 */
public record FormerBase(Map<String, String> hashes) {
  private static final String DOCUMENT = "synced-values";

  /**
   * @param base the stored form of a checkout's base
   */
  public static FormerBase of(Store store, Json base) {
    var hashes = RecordCodec.COMMON.map(String.class, base.asObject().get("earlier"));
    try {
      hashes.putAll(RecordCodec.COMMON.map(String.class, store.local().read(DOCUMENT)));
    } catch (UncheckedIOException damaged) {
      // Without it, PIVM asks which side has changed.
    }
    return new FormerBase(hashes);
  }

  public SortedSet<Integer> guests() {
    return hashes.keySet().stream()
        .map(Integer::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Records which side has changed each field, for the guests that the base doesn't know. */
  public void addTo(NextBase next, DesiredState entries, Inventory seen) {
    for (int vmid : guests()) {
      DesiredGuest entry = entries.guest(vmid);
      ObservedGuest guest = seen.guest(vmid);
      if (entry != null
          && guest != null
          && guest.config() != null
          && guest.type() == entry.type()) {
        ObjectValues values = GuestSides.values(entry, guest, seen, next.base());
        values.assume(path -> side(entry, guest, path, values.declared(path)));
        next.assume(values);
      }
    }
  }

  /** Call this once a base has the hashes, since they only fit one checkout. */
  public static void retire(Store store) {
    Conversion.update(store.local(), DOCUMENT, _ -> Json.Null.NULL);
  }

  private Side side(
      DesiredGuest entry, ObservedGuest guest, String path, @Nullable String declared) {
    if (path.equals(Difference.EXISTENCE)) {
      return Side.MANIFEST;
    }
    if (FileRole.isCopy(path)) {
      return Side.PROXMOX;
    }
    String key = DeclaredField.recorded(guest.type(), path);
    if (key.equals(GuestConfig.RAW) || path.startsWith("ha.rules")) {
      return Side.UNKNOWN;
    }
    String wanted =
        entry.settings().containsKey(key) ? Setting.values(entry.settings()).get(key) : declared;
    return had(guest.vmid(), key, guest.value(key))
        ? Side.MANIFEST
        : had(guest.vmid(), key, wanted) ? Side.PROXMOX : Side.UNKNOWN;
  }

  private boolean had(int vmid, String key, @Nullable String value) {
    String line = " " + hashes.get(Integer.toString(vmid)) + " ";
    return value == null
        ? !line.contains(" " + key + "=")
        : line.contains(
            " "
                + key
                + "="
                + Integer.toUnsignedString(value.hashCode(), Character.MAX_RADIX)
                + " ");
  }
}
