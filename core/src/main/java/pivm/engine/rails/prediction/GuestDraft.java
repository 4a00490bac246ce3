package pivm.engine.rails.prediction;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Snapshot;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** A guest while a step changes it. */
final class GuestDraft {
  private final ObservedGuest from;
  String node;
  PowerState power;
  boolean template;

  /** These count while the configuration is unknown. */
  SortedSet<String> tags;

  @Nullable String pool;
  @Nullable HaResource ha;
  @Nullable GuestConfig config;
  @Nullable List<Snapshot> snapshots;

  GuestDraft(ObservedGuest from) {
    this.from = from;
    node = from.node();
    power = from.power();
    template = from.template();
    pool = from.pool();
    tags = from.tags();
    ha = from.ha();
    config = from.config();
    snapshots = from.snapshots();
  }

  /** Starts from a stopped guest whose configuration is unknown. */
  static GuestDraft created(GuestType type, int vmid, String name, String node) {
    return new GuestDraft(
        new ObservedGuest(
            type,
            vmid,
            name,
            node,
            PowerState.STOPPED,
            false,
            null,
            0,
            0,
            0,
            null,
            new TreeSet<>(),
            null,
            null,
            List.of(),
            null));
  }

  /** Changes the configuration, unless it is unknown. */
  void configure(Consumer<ConfigDraft> change) {
    GuestConfig known = config;
    if (known != null) {
      var draft = new ConfigDraft(known, from.vmid());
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

  ObservedGuest guest() {
    GuestConfig known = config;
    String name = known == null ? null : known.name();
    Long memory = known == null ? null : ConfiguredMemory.bytes(known.value("memory"));
    return new ObservedGuest(
        from.type(),
        from.vmid(),
        name == null ? from.name() : name,
        node,
        power,
        template,
        from.lock(),
        memory == null ? from.maxMemory() : memory,
        from.usedMemory(),
        from.uptime(),
        pool,
        known == null ? tags : known.tags(),
        ha,
        known,
        snapshots,
        from.root());
  }
}
