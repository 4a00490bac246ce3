package pivm.engine.rails.prediction;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.ObservedDraft;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** A guest while a step changes it. */
final class GuestDraft extends ObservedDraft {
  GuestDraft(ObservedGuest from) {
    super(from);
  }

  /** Starts from a stopped guest whose configuration is unknown. */
  static GuestDraft created(GuestType type, int vmid, String name, String node) {
    return new GuestDraft(ObservedGuest.blank(type, vmid, name, node).withSnapshots(List.of()));
  }

  /** Changes the configuration, unless it is unknown. */
  void configure(Consumer<ConfigDraft> change) {
    GuestConfig known = config;
    if (known != null) {
      var draft = new ConfigDraft(known, vmid);
      change.accept(draft);
      config = draft.config();
    }
  }

  /** Proxmox applies a guest's pending changes when it stops or starts. */
  void power(PowerState state) {
    power = state;
    if (config != null && !config.pending().isEmpty()) {
      configure(ConfigDraft::applyPending);
    }
  }

  /** Starting or stopping a guest that HA manages changes its HA state. */
  void request(PowerState state) {
    power(state);
    if (ha != null && !ha.ignores()) {
      ha = ha.withState(state == PowerState.RUNNING ? "started" : "stopped");
    }
  }

  /** The name, the memory and the tags follow the configuration, unless it is unknown. */
  @Override
  public ObservedGuest guest() {
    GuestConfig known = config;
    return known == null
        ? super.guest()
        : super.guest()
            .with(draft -> {
              draft.name = Objects.requireNonNullElse(known.name(), name);
              draft.maxMemory =
                  Objects.requireNonNullElse(
                      ConfiguredMemory.bytes(known.value("memory")), maxMemory);
              draft.tags = known.tags();
            });
  }
}
