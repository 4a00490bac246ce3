package pivm.engine.observe;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.StartValues;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.Permissions;
import pivm.proxmox.json.Json;

/** Converts API answers to the cluster-wide part of the inventory. */
final class ClusterReading {
  private static final List<String> TOP_PATHS =
      List.of("/access", "/access/groups", "/nodes", "/sdn", "/storage", "/vms");

  private final ClusterAnswers answers;

  ClusterReading(ClusterAnswers answers) {
    this.answers = answers;
  }

  Cluster cluster(SortedSet<Integer> existing, AccessRights rights) {
    VmidClaims claims = claims(existing);
    Reading<ClusterStatus> status = answers.reading(ClusterQuestion.STATUS).map(ClusterStatus::of);
    ClusterStatus known = status instanceof Reading.Known<ClusterStatus>(var value) ? value : null;
    Reading<Json> resources = answers.reading(ClusterQuestion.HA_RESOURCES);
    return new Cluster(
        known == null ? null : known.name(),
        answers.object(ClusterQuestion.VERSION).text("version", ""),
        known == null ? null : known.quorate(),
        claims.found(),
        (resources.isKnown() ? answers.reading(ClusterQuestion.HA_RULES) : resources)
            .map(_ -> rules()),
        pools(),
        forbiddenTags(rights),
        status.map(ClusterStatus::members),
        BackupSetup.of(
            answers.get(ClusterQuestion.BACKUPS) == null
                ? null
                : answers.rows(ClusterQuestion.BACKUPS).stream()
                    .map(job -> BackupJob.of(job.text("id", ""), FieldTexts.of(job)))
                    .toList()),
        claims.inHa(),
        answers
            .reading(ClusterQuestion.REPLICATION)
            .map(jobs ->
                jobs.objects().stream()
                    .map(job -> ReplicationJob.of(job.text("id", ""), job::text))
                    .toList()),
        StartValues.NONE);
  }

  /**
   * Returns the online state of each node by name; empty if the token lacks the permission to read
   * the cluster's status.
   */
  SortedMap<String, Boolean> online() {
    var online = new TreeMap<String, Boolean>();
    for (Json.Obj row : answers.rows(ClusterQuestion.STATUS)) {
      if (row.text("type", "").equals("node")) {
        online.put(row.text("name", ""), row.flag("online"));
      }
    }
    return online;
  }

  private VmidClaims claims(SortedSet<Integer> existing) {
    var claims = new VmidClaims(existing);
    for (Json.Obj job : answers.rows(ClusterQuestion.REPLICATION)) {
      claims.add(job.text("guest"), "replication job " + job.text("id", ""));
    }
    for (String service : ha().keySet()) {
      claims.addHa(service.substring(service.indexOf(':') + 1), "HA resource " + service);
    }
    if (answers.get(ClusterQuestion.HA_RESOURCES) == null) {
      // VM.Audit is enough to see that HA has a guest (pve-manager, PVE/API2/Cluster.pm).
      answers.rows(ClusterQuestion.RESOURCES).stream()
          .filter(row -> row.has("hastate") && row.has("vmid"))
          .forEach(row ->
              claims.addHa(
                  row.text("vmid"), "HA resource", !"ignored".equals(row.text("hastate"))));
    }
    for (Json.Obj job : answers.rows(ClusterQuestion.BACKUPS)) {
      for (String vmid : TextSets.of(job.text("vmid"))) {
        claims.add(vmid, "backup job " + job.text("id", ""));
      }
    }
    return claims;
  }

  /** Returns the HA resources by service ID, {@code vm:100} or {@code ct:200}. */
  SortedMap<String, HaResource> ha() {
    var services = new TreeMap<String, HaResource>();
    for (Json.Obj row : answers.rows(ClusterQuestion.HA_RESOURCES)) {
      services.put(row.text("sid", ""), haResource(row));
    }
    return services;
  }

  static HaResource haResource(Json.Obj row) {
    return new HaResource(
        row.text("state", "started"),
        row.has("failback") ? row.flag("failback") : null,
        number(row, "max_restart"),
        number(row, "max_relocate"),
        row.has("auto-rebalance") ? row.flag("auto-rebalance") : null);
  }

  private static @Nullable Integer number(Json.Obj row, String name) {
    Long value = row.integer(name);
    return value == null ? null : value.intValue();
  }

  private SortedMap<String, HaRule> rules() {
    var rules = new TreeMap<String, HaRule>();
    for (Json.Obj rule : answers.rows(ClusterQuestion.HA_RULES)) {
      rules.put(rule.text("rule", ""), HaRule.of(rule.text("type", ""), rule::text));
    }
    return rules;
  }

  private SortedSet<String> pools() {
    var pools = new TreeSet<String>();
    for (Json.Obj row : answers.rows(ClusterQuestion.RESOURCES)) {
      if (row.text("type", "").equals("pool")) {
        pools.add(row.text("pool", ""));
      }
    }
    return pools;
  }

  /**
   * By default, all tags are allowed; users with Sys.Modify on {@code /} can always set any tag
   * (pve-guest-common, src/PVE/GuestHelpers.pm).
   */
  private boolean forbiddenTags(AccessRights rights) {
    if (rights.has("/", "Sys.Modify")) {
      return false;
    }
    Json access = answers.object(ClusterQuestion.OPTIONS).get("user-tag-access");
    String allow = access instanceof Json.Obj object ? object.text("user-allow") : access.asText();
    return allow != null && !allow.equals("free") && !allow.contains("user-allow=free");
  }

  /**
   * Returns the privileges by path. A value of 0 means that the privilege doesn't propagate to
   * subpaths.
   */
  static AccessRights rights(Permissions permissions) {
    var here = new TreeMap<String, SortedSet<String>>();
    var below = new TreeMap<String, SortedSet<String>>();
    for (String path : permissions.paths()) {
      var all = new TreeSet<>(permissions.on(path));
      here.put(path, all);
      var inherited = new TreeSet<>(all);
      inherited.removeIf(privilege -> !permissions.propagates(path, privilege));
      below.put(path, inherited);
    }
    // Proxmox always looks at these paths, and only omits them if the user has no privileges there.
    return new AccessRights(false, here, below)
        .withExplicitPaths(
            TOP_PATHS.stream().anyMatch(here::containsKey) && here.containsKey("/")
                ? TOP_PATHS
                : List.of());
  }
}
