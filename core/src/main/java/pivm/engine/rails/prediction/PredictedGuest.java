package pivm.engine.rails.prediction;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.GuestConfig;

/**
 * Predicts a guest from its entry. Planners need this before the guest's steps exist, to check the
 * result and to clone other guests from it.
 */
public final class PredictedGuest {
  private PredictedGuest() {}

  /**
   * Predicts a guest that the plan creates.
   *
   * @param start the settings that it gets from Proxmox, or from the guest that it is cloned from
   */
  public static ObservedGuest created(
      DesiredGuest guest, String node, Map<String, String> start, Map<String, Setting> settings) {
    String name = guest.hostname() == null ? "" : guest.hostname();
    GuestDraft draft = GuestDraft.created(guest.type(), guest.vmid(), name, node);
    draft.pool = guest.pool();
    draft.config = GuestConfig.of(guest.type(), new TreeMap<>(start));
    return declared(guest, settings, draft);
  }

  /** Predicts an existing guest after its entry has been applied. */
  public static ObservedGuest changed(DesiredGuest guest, ObservedGuest present, List<Step> steps) {
    GuestConfig config = present.config();
    if (config == null) {
      return present;
    }
    var draft = new GuestDraft(present);
    for (Step step : steps) {
      if (step.operation() instanceof Operation.Migrate move) {
        draft.node = move.target();
      }
    }
    draft.config =
        GuestConfig.of(config.type(), present.running() ? config.values() : config.nextValues());
    return declared(guest, guest.settings(), draft);
  }

  private static ObservedGuest declared(
      DesiredGuest guest, Map<String, Setting> settings, GuestDraft draft) {
    draft.configure(config -> settings.forEach(config::declare));
    draft.template |= guest.power() == DesiredGuest.Power.TEMPLATE;
    draft.power(
        switch (guest.power()) {
          case RUNNING -> PowerState.RUNNING;
          case STOPPED, TEMPLATE -> PowerState.STOPPED;
          case ABSENT, UNMANAGED -> draft.power;
        });
    return draft.guest();
  }
}
