package pivm.engine.model.inventory;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * Cluster-wide facts.
 *
 * @param name null for a standalone node
 * @param version the Proxmox VE version, such as {@code 9.2.11}; empty if unknown
 * @param quorate null if unknown
 * @param claims unused VMIDs that replication, HA or backup jobs still refer to, each with a
 *     description of the reference
 * @param ha the HA rules by name; unread if they or the HA resources are
 * @param forbiddenTags true if datacenter settings prevent the user from setting arbitrary tags
 * @param members the nodes with their addresses
 * @param inHa the VMIDs, used or not, that HA has; false if the list of guests shows one as
 *     ignored. Those of visible guests are known even if the HA configuration can't be read
 * @param replication the replication jobs
 * @param startValues only read for plans
 */
public record Cluster(
    @Nullable String name,
    String version,
    @Nullable Boolean quorate,
    SortedMap<Integer, String> claims,
    Reading<SortedMap<String, HaRule>> ha,
    SortedSet<String> pools,
    boolean forbiddenTags,
    Reading<List<ClusterStatus.Member>> members,
    BackupSetup backups,
    Map<Integer, Boolean> inHa,
    Reading<List<ReplicationJob>> replication,
    StartValues startValues) {
  /**
   * The name prefix of the resource pool that marks a node as out of service. PIVM reads the pools
   * whenever it observes the cluster, so every manager of the cluster sees that the node is out of
   * service.
   */
  public static final String MAINTENANCE_POOL = "pivm-maintenance-";

  /** The name prefix of the pools that PIVM uses as its lock. */
  public static final String LOCK_POOLS = "pivm-lock-";

  /** The name prefix of the pools that record holds. */
  public static final String HOLD_POOLS = LOCK_POOLS + "holds-";

  /** The name prefix of the pools that record the changes which people have refused. */
  public static final String REFUSAL_POOLS = LOCK_POOLS + "declined-";

  /** The pool whose comment says that the cluster follows git. */
  public static final String SOURCE_POOL = "pivm-source";

  /** The pool whose comment records which versions of secrets have been sent. */
  public static final String SECRETS_POOL = "pivm-secret-versions";

  public Cluster {
    claims = Collections.unmodifiableSortedMap(new TreeMap<>(claims));
    ha = ha.map(rules -> Collections.unmodifiableSortedMap(new TreeMap<>(rules)));
    pools = Collections.unmodifiableSortedSet(new TreeSet<>(pools));

    inHa = Map.copyOf(inHa);
    replication = replication.map(List::copyOf);
  }

  /** Returns the HA rules, as far as they are known. */
  public SortedMap<String, HaRule> haRules() {
    return ha.orElse(Collections.emptySortedMap());
  }

  /** True if the connected node is known to have an earlier version. */
  public boolean isBefore(ProxmoxVersion other) {
    ProxmoxVersion own = ProxmoxVersion.parse(version);
    return own != null && own.isBefore(other);
  }

  public boolean isOutOfService(String node) {
    return pools.contains(MAINTENANCE_POOL + node);
  }

  /** Returns the nodes that are out of service. */
  public List<String> outOfService() {
    return pools.stream()
        .filter(pool -> pool.startsWith(MAINTENANCE_POOL) && !pool.contains("/"))
        .map(pool -> pool.substring(MAINTENANCE_POOL.length()))
        .toList();
  }

  /** Returns a copy with the given pool added. */
  public Cluster withPool(String pool) {
    var more = new TreeSet<>(pools);
    more.add(pool);
    return copy(ha, more, backups, replication, startValues);
  }

  /** Jobs that are unread stay so. */
  public Cluster withReplication(List<ReplicationJob> jobs) {
    return copy(ha, pools, backups, replication.map(_ -> jobs), startValues);
  }

  /** Returns a guest's replication jobs; empty if it has none, or if the jobs can't be read. */
  public List<ReplicationJob> replicationOf(int vmid) {
    return replication.orElse(List.of()).stream().filter(job -> job.vmid() == vmid).toList();
  }

  /** Returns the job that replicates a guest to a node; null if none is known. */
  public @Nullable ReplicationJob replicationTo(int vmid, String node) {
    return replicationOf(vmid).stream()
        .filter(job -> job.target().equals(node))
        .findFirst()
        .orElse(null);
  }

  public boolean hasHaOrReplication(int vmid) {
    return inHa.containsKey(vmid) || !replicationOf(vmid).isEmpty();
  }

  /** True if PIVM has verified that neither HA nor replication refers to a visible guest. */
  public boolean withoutHaAndReplication(int vmid) {
    return (ha.isKnown() || replication.isKnown()) && !hasHaOrReplication(vmid);
  }

  /** True if HA has a guest, but its settings there can't be read. */
  public boolean hidesHaOf(int vmid) {
    return !ha.isKnown() && inHa.containsKey(vmid);
  }

  /** True if a backup job selects a guest by its VMID. */
  public boolean listedForBackup(int vmid) {
    return backups.lists(vmid);
  }

  public Cluster withHaRules(SortedMap<String, HaRule> rules) {
    return copy(ha.map(_ -> rules), pools, backups, replication, startValues);
  }

  public Cluster with(StartValues read) {
    return copy(ha, pools, backups, replication, read);
  }

  public Cluster withBackups(BackupSetup other) {
    return copy(ha, pools, other, replication, startValues);
  }

  /** Returns the names of the HA rules that apply to the given service ID. */
  public SortedSet<String> haRulesOf(String service) {
    var names = new TreeSet<String>();
    haRules()
        .forEach((rule, read) -> {
          if (read.services().contains(service)) {
            names.add(rule);
          }
        });
    return names;
  }

  /** Adds a service to an HA rule, if that exists. */
  public Cluster withHaMember(String id, String service) {
    var rules = new TreeMap<>(haRules());
    rules.computeIfPresent(
        id,
        (_, rule) -> {
          var services = new TreeSet<>(rule.services());
          services.add(service);
          return rule.withServices(services);
        });
    return withHaRules(rules);
  }

  /** Like {@link ObservedGuest#byHa}, but also for a login that can't read HA's settings. */
  public boolean isRunByHa(ObservedGuest guest) {
    return guest.ha() == null
        ? !ha.isKnown() && inHa.getOrDefault(guest.vmid(), false)
        : guest.byHa();
  }

  private Cluster copy(
      Reading<SortedMap<String, HaRule>> ha,
      SortedSet<String> pools,
      BackupSetup backups,
      Reading<List<ReplicationJob>> replication,
      StartValues startValues) {
    return new Cluster(
        name,
        version,
        quorate,
        claims,
        ha,
        pools,
        forbiddenTags,
        members,
        backups,
        inHa,
        replication,
        startValues);
  }
}
