package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.MarkedNote;
import pivm.proxmox.config.GuestConfig;

/**
 * Handles Proxmox's automatic changes to a VM's boot order; see {@link BootDevices}. If the same
 * call also sets a new order, the result is unpredictable.
 */
public final class BootOrder {
  private static final String KEY = BootDevices.KEY;

  /** The placeholder for a predicted boot order whose devices are not known. */
  public static final String UNKNOWN = "order=";

  private final DesiredGuest desired;
  private final @Nullable String present;
  private final GuestConfig config;

  public BootOrder(DesiredGuest desired, GuestConfig config) {
    this.desired = desired;
    this.config = config;
    this.present = config.value(KEY);
  }

  /**
   * Returns the declared order without the devices that the entry takes away, since Proxmox can't
   * keep those in it; null if the entry declares none.
   */
  @Nullable Setting declared() {
    return without(this::dropsOut);
  }

  /** Like {@link #declared}, but only without the devices that are already gone. */
  @Nullable Setting declaredSoFar() {
    return without(device -> config.next(device) == null && dropsOut(device));
  }

  private @Nullable Setting without(Predicate<String> gone) {
    Setting written = desired.settings().get(KEY);
    if (!(written instanceof Setting.Value(String text))) {
      return written;
    }
    List<String> all = BootDevices.of(text);
    if (all.stream().noneMatch(gone)) {
      return written;
    }
    // A device that is neither there nor declared may be a typing error. It only counts as removed
    // if leaving it out changes nothing else.
    boolean settled = remaining(text).equals(remaining(config.next(KEY)));
    Predicate<String> known =
        device -> config.next(device) != null || desired.settings().containsKey(device);
    List<String> left = all.stream().filter((settled ? gone : gone.and(known)).negate()).toList();
    if (left.equals(all)) {
      return written;
    }
    return left.isEmpty() ? new Setting.Unset() : Setting.of(BootDevices.order(left));
  }

  private List<String> remaining(@Nullable String order) {
    return BootDevices.of(order).stream().filter(device -> !dropsOut(device)).toList();
  }

  /** An entry that adds a device to the order and also removes it contradicts itself. */
  private boolean dropsOut(String device) {
    Setting setting = desired.settings().get(device);
    if (setting != null && !(setting instanceof Setting.Unset)) {
      return false;
    }
    // An order may have come to name a missing device, and then there is nothing to correct.
    if (config.next(device) == null && BootDevices.of(config.next(KEY)).contains(device)) {
      return false;
    }
    boolean listed = BootDevices.of(present).contains(device);
    if (setting != null) {
      return listed || config.next(device) == null;
    }
    if (config.next(device) != null) {
      return listed
          && (CloudInitDrive.unwanted(desired, config).contains(device)
              || (removesOthers(device) && !DiskSetting.isDisk(desired.type(), device)));
    }
    // Once the cloud-init drive is gone, nothing tells which slot it had.
    return removesOthers(device)
        || (desired.surplusDrive() == DesiredGuest.SurplusDrive.REMOVE
            && DiskSetting.isDisk(desired.type(), device));
  }

  private boolean removesOthers(String device) {
    return desired.others() == DesiredGuest.Others.REMOVE && !desired.ignored().contains(device);
  }

  /**
   * Adds the changes to the steps. The boot order is set in a separate call if Proxmox would also
   * change the order automatically.
   */
  public void configure(
      Map<String, Setting> set,
      Set<String> delete,
      ChangeEffect effect,
      long memory,
      Set<String> lanes,
      StepChain chain) {
    var first = new TreeMap<>(set);
    var firstDelete = new TreeSet<>(delete);
    Setting declared = desired.settings().containsKey(KEY) ? declared() : pending(delete);
    boolean again =
        declared != null
            && (BootDevices.adjusted(present, set, delete) != null || mayChange(set, delete));
    if (again) {
      first.remove(KEY);
      firstDelete.remove(KEY);
    }
    chain.add(
        "configure",
        new Operation.Configure(desired.type(), desired.vmid(), first, firstDelete),
        effect,
        memory,
        lanes);
    if (again) {
      var order = new TreeMap<String, Setting>();
      var none = new TreeSet<String>();
      if (declared instanceof Setting.Value) {
        order.put(KEY, declared);
      } else {
        none.add(KEY);
      }
      chain.add(
          "boot-order",
          new Operation.Configure(desired.type(), desired.vmid(), order, none),
          ChangeEffect.NONE);
    }
  }

  /**
   * Returns the pending order without the deleted devices; null if there is none. Proxmox would
   * overwrite it, because it adjusts the order that is in effect.
   */
  private @Nullable Setting pending(Set<String> delete) {
    List<String> left =
        BootDevices.of(config.pending().containsKey(KEY) ? config.next(KEY) : null).stream()
            .filter(device -> !delete.contains(device) && config.next(device) != null)
            .toList();
    return left.isEmpty() || delete.contains(KEY) ? null : Setting.of(BootDevices.order(left));
  }

  /**
   * Describes how Proxmox will change a boot order that the manifest doesn't declare; null if it
   * won't.
   */
  public @Nullable MarkedNote note(Map<String, Setting> set, Set<String> delete) {
    String becomes = BootDevices.adjusted(present, set, delete);
    if (becomes == null || desired.settings().containsKey(KEY) || pending(delete) != null) {
      return null;
    }
    String text = "Proxmox changes its boot order from '" + present + "' to '" + becomes + "'";
    // That a removed device leaves the order is no surprise.
    return BootDevices.of(present).containsAll(BootDevices.of(becomes))
        ? MarkedNote.of(text)
        : MarkedNote.of(text, MarkedNote.Mark.PROMINENT);
  }

  /**
   * True if the boot order may change, but PIVM doesn't know which devices it lists. This happens
   * if the VM is a clone of a guest that the same plan creates.
   */
  private boolean mayChange(Map<String, Setting> set, Set<String> delete) {
    return UNKNOWN.equals(present)
        && (!delete.isEmpty()
            || set.entrySet().stream()
                .anyMatch(one -> BootDevices.isMedium(one.getKey(), one.getValue())));
  }
}
