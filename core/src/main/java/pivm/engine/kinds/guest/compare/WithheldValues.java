package pivm.engine.kinds.guest.compare;

import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StoredChanges;
import pivm.proxmox.config.GuestConfig;

/**
 * The differences that are only written while their guest is stopped, because Proxmox can't keep
 * them pending. The config then never claims what isn't in effect.
 */
public final class WithheldValues {
  private WithheldValues() {}

  /** True for a card that a running guest would only get in part. */
  public static boolean isCard(KeyDifference difference, GuestConfig config) {
    return is(EffectTable.When.WITHHELD, difference, config)
        || difference.fields().stream()
            .anyMatch(field -> field.why().equals(EffectTable.NEW_NETWORK.why()));
  }

  /**
   * Lets a running VM's card and its addresses wait for each other, if the card moves to another
   * network. Either of them alone would cut the VM off, now or at any restart.
   */
  static void joinCardsAndAddresses(
      List<KeyDifference> all, GuestConfig config, StoredChanges stored) {
    var keys = new HashSet<String>();
    for (KeyDifference card : all) {
      String addresses = card.key().replace("net", "ipconfig");
      if (card instanceof KeyDifference.Set
          && card.fields().stream().anyMatch(one -> one.path().matches("net\\d+\\.(bridge|tag)"))
          && config.value(card.key()) != null
          && all.stream()
              .filter(one -> one.key().equals(addresses))
              .findFirst()
              .map(WithheldValues::isDelayed)
              .orElseGet(() ->
                  stored.lacked(config).stream().anyMatch(one -> one.path().equals(addresses)))
          && CloudInitInstance.hasDrive(config.values())) {
        keys.addAll(List.of(card.key(), addresses));
      }
    }
    all.replaceAll(one -> keys.contains(one.key()) ? joined(one) : one);
  }

  private static KeyDifference joined(KeyDifference one) {
    ChangeEffect later = ChangeEffect.PENDING;
    String why = EffectTable.NEW_NETWORK.why();
    List<FieldChange> fields =
        one.fields().stream()
            .map(field -> new FieldChange(field.path(), field.from(), field.to(), later, why))
            .toList();
    return switch (one) {
      case KeyDifference.Set set -> new KeyDifference.Set(set.key(), set.setting(), later, fields);
      case KeyDifference.Delete _ -> new KeyDifference.Delete(one.key(), later, fields);
      default -> one;
    };
  }

  private static boolean is(EffectTable.When when, KeyDifference one, GuestConfig config) {
    return waits(one)
        && EffectTable.is(
            when,
            config,
            one.key(),
            one instanceof KeyDifference.Set set ? set.setting() : new Setting.Unset());
  }

  /** Returns the cards that an entry still has to write, as if the guest ran. */
  public static List<KeyDifference> cards(
      DesiredGuest entry, GuestConfig config, Inventory inventory, Base before) {
    return new GuestDiff(entry.compared(), config, inventory, before, true)
        .differences().stream().filter(one -> isCard(one, config)).toList();
  }

  /** Plans the restart for entries that aren't kept, so that a card can't wait in them. */
  public static PlanOptions asking(
      List<DesiredGuest> entries, Inventory inventory, PlanOptions options) {
    var vmids = new TreeSet<>(options.asked());
    for (DesiredGuest entry : entries) {
      GuestConfig config = inventory.config(entry.vmid());
      if (config != null && !cards(entry, config, inventory, options.before()).isEmpty()) {
        vmids.add(entry.vmid());
      }
    }
    return options.asking(vmids);
  }

  public static boolean needsStop(KeyDifference difference, GuestConfig config) {
    return difference instanceof KeyDifference.NeedsStop || isCard(difference, config);
  }

  /**
   * Returns the differences that are sent to a running guest. While a container's raw lines wait,
   * no value is made pending in Proxmox: any restart would apply it without them, such as the
   * removal of a mount point that a line replaces.
   *
   * @param awaitsWindow true if the restart is left to a later run, which then sends a stored value
   *     too, so that the restart is due whatever becomes of the guest's uptime
   */
  public static List<KeyDifference> sentWhileRunning(
      List<KeyDifference> all, GuestConfig config, boolean awaitsWindow) {
    boolean lines =
        all.stream()
            .anyMatch(
                one -> one instanceof KeyDifference.NeedsStop && one.key().equals(GuestConfig.RAW));
    return all.stream()
        .filter(one -> !(lines ? waits(one) : isCard(one, config)))
        .filter(one -> !(awaitsWindow && is(EffectTable.When.STORED, one, config)))
        .toList();
  }

  /** Lets the start that was added last end a restart even if the values couldn't be written. */
  public static void startAnyway(StepChain chain) {
    List<Step> steps = chain.steps();
    int last = steps.size() - 2;
    if (last < 1) {
      return;
    }
    Step previous = steps.get(last);
    if (previous.operation() instanceof GuestFileOperation.SetRawLines
        || (previous.operation() instanceof Operation.Configure
            && steps.get(last - 1).operation().stopsGuest())) {
      List<String> stops =
          steps.stream().filter(one -> one.operation().stopsGuest()).map(Step::id).toList();
      chain.changeLast(start -> start.following(List.of(previous.id())).requiring(stops));
    }
  }

  private static boolean waits(KeyDifference one) {
    return (one instanceof KeyDifference.Set || one instanceof KeyDifference.Delete)
        && isDelayed(one);
  }

  private static boolean isDelayed(KeyDifference one) {
    return one.fields().stream().anyMatch(field -> field.effect() == ChangeEffect.PENDING);
  }
}
