package pivm.engine.model.inventory;

import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** An {@link ObservedGuest} whose values are being replaced. */
public class ObservedDraft {
  public final GuestType type;
  public final int vmid;
  public String name;
  public String node;
  public PowerState power;
  public boolean template;
  public @Nullable String lock;
  public long maxMemory;
  public long usedMemory;
  public long uptime;
  public @Nullable String pool;
  public SortedSet<String> tags;
  public @Nullable HaResource ha;
  public @Nullable GuestConfig config;
  public @Nullable List<Snapshot> snapshots;
  public @Nullable FileSystemUse root;

  protected ObservedDraft(ObservedGuest from) {
    type = from.type();
    vmid = from.vmid();
    name = from.name();
    node = from.node();
    power = from.power();
    template = from.template();
    lock = from.lock();
    maxMemory = from.maxMemory();
    usedMemory = from.usedMemory();
    uptime = from.uptime();
    pool = from.pool();
    tags = from.tags();
    ha = from.ha();
    config = from.config();
    snapshots = from.snapshots();
    root = from.root();
  }

  public ObservedGuest guest() {
    return new ObservedGuest(
        type,
        vmid,
        name,
        node,
        power,
        template,
        lock,
        maxMemory,
        usedMemory,
        uptime,
        pool,
        tags,
        ha,
        config,
        snapshots,
        root);
  }
}
