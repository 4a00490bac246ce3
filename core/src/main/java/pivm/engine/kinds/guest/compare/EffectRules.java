package pivm.engine.kinds.guest.compare;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.StoredChanges;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.HotplugFeatures;
import pivm.proxmox.schema.ApplyRule;
import pivm.proxmox.schema.GuestKey;

/** Turns the rows of the {@link EffectTable} into the effects and reasons that a plan shows. */
public final class EffectRules {

  /**
   * @param why the reason if it isn't obvious; may be empty
   */
  record Outcome(ChangeEffect effect, String why) {}

  static final Outcome TAKEN_BACK = new Outcome(ChangeEffect.NONE, "cancels the pending change");

  private static final Outcome AT_REST = new Outcome(ChangeEffect.NONE, "");

  private final GuestConfig config;
  private final boolean running;
  private final StoredChanges stored;

  EffectRules(GuestConfig config, boolean running, StoredChanges stored) {
    this.stored = stored;
    this.config = config;
    this.running = running;
  }

  /**
   * @param from null if the key is not set
   * @param to null if the key is to be deleted
   */
  Outcome of(GuestKey key, String name, @Nullable String from, @Nullable String to) {
    EffectTable.Row row = running ? EffectTable.row(config, name, from, to) : null;
    if (row == null) {
      return AT_REST;
    }
    return switch (row.when()) {
      case AT_ONCE -> new Outcome(ChangeEffect.LIVE, "");
      case PENDING -> new Outcome(ChangeEffect.PENDING, why(key.apply()));
      case STORED ->
          stored.isCancelledBy(name, from, to)
              ? TAKEN_BACK
              : new Outcome(ChangeEffect.PENDING, row.why());
      case WITHHELD -> new Outcome(ChangeEffect.PENDING, row.why());
      case NEVER, AT_CREATION -> new Outcome(ChangeEffect.NONE, row.why());
    };
  }

  private String why(ApplyRule rule) {
    return switch (rule) {
      case VM_MEMORY -> hotplugs("memory") ? "memory hotplug needs numa: 1" : missing("memory");
      case VCPUS -> missing("cpu");
      case TABLET, USB -> missing("usb");
      case VM_NET -> missing("network");
      case DISK -> missing("disk");
      default -> "";
    };
  }

  private boolean hotplugs(String feature) {
    return HotplugFeatures.parse(config.value("hotplug")).contains(feature);
  }

  private String missing(String feature) {
    return hotplugs(feature) ? "" : feature + " is not in hotplug";
  }

  /**
   * Returns the effect of changing a key that isn't in PIVM's table. For a running guest, the
   * effect is unknown.
   */
  Outcome ofUnknownKey() {
    return running
        ? new Outcome(
            ChangeEffect.PENDING,
            "PIVM doesn't know this key; Proxmox decides when it takes effect")
        : AT_REST;
  }

  /**
   * Returns the effect of a value that is already pending in Proxmox. Such a value is applied at
   * the guest's next stop or start.
   */
  Outcome alreadyPending() {
    if (!running) {
      return new Outcome(ChangeEffect.NONE, "already pending in Proxmox");
    }
    return new Outcome(ChangeEffect.PENDING, "already pending in Proxmox");
  }

  /** True if disks of this guest type can be moved to another storage while the guest runs. */
  public static boolean movesLive(GuestType type) {
    return type == GuestType.QEMU;
  }

  /**
   * True if Proxmox moves a disk to another storage while its guest runs (qemu-server,
   * src/PVE/QemuServer.pm {@code clone_disk}).
   */
  public static boolean movesLive(GuestType type, String disk) {
    return movesLive(type) && !disk.equals("tpmstate0");
  }
}
