package pivm.engine.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.rails.FormerMemory;
import pivm.engine.report.NameList;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** What the kit, if there is one, and the manifests know of the lost cluster. */
final class FormerCluster {
  private static final Pattern ENABLED = Pattern.compile("(?m)^enable:\\s*[1-9]");

  /** A backup's time comes from its name, so it depends on the node's time zone. */
  private static final Duration ZONES = Duration.ofDays(1);

  private record Listing(String path, String key, String noun) {}

  private static final Listing HA = new Listing("/cluster/ha/resources", "sid", "HA resources");
  private static final List<Listing> LISTINGS =
      List.of(
          new Listing("/pools", "poolid", "pools"),
          new Listing("/access/users", "userid", "users"),
          HA,
          new Listing("/cluster/replication", "id", "replication jobs"),
          new Listing("/cluster/backup", "id", "backup jobs"));

  private final @Nullable Kit kit;
  private final DeclaredResources declared;
  private final Map<Integer, Kit.KeptGuest> kept = new TreeMap<>();

  FormerCluster(@Nullable Kit kit, DeclaredResources declared) {
    this.kit = kit;
    this.declared = declared;
    if (kit != null) {
      kit.guests().forEach(one -> kept.put(one.vmid(), one));
    }
  }

  List<LostGuest> guests() {
    var all = new TreeMap<Integer, LostGuest>();
    kept.forEach((vmid, one) ->
        all.put(
            vmid,
            LostGuest.of(
                one.type(),
                vmid,
                one.name(),
                one.node(),
                one.pool(),
                one.status().equals("unknown") ? null : one.running())));
    for (DesiredGuest entry : declared.guests().guests()) {
      if (entry.power() == DesiredGuest.Power.ABSENT) {
        all.remove(entry.vmid());
      } else {
        all.putIfAbsent(
            entry.vmid(),
            LostGuest.of(
                entry.type(),
                entry.vmid(),
                Objects.toString(entry.hostname(), ""),
                entry.node(),
                entry.pool(),
                null));
      }
    }
    return List.copyOf(all.values());
  }

  /** Returns a guest's configuration file; null if it is unknown. */
  @Nullable String config(int vmid) {
    Kit.KeptGuest guest = kept.get(vmid);
    if (kit == null || guest == null) {
      return null;
    }
    String file = kit.clusterFile(RebuildOperation.Register.path(guest.type(), vmid, guest.node()));
    if (file != null) {
      return file;
    }
    SortedMap<String, String> shown = kit.config(guest);
    // The API shows stars for the password.
    shown.remove("cipassword");
    return shown.isEmpty() ? null : text(shown);
  }

  /** Leaves out the markers that a backup adds to a guest's notes. */
  static Stream<String> ownLines(String notes) {
    return notes.lines().filter(line -> !line.matches("(qm|vz)dump#.*"));
  }

  static String text(Map<String, String> config) {
    var text = new StringBuilder();
    config.forEach((key, value) -> {
      switch (key) {
        case "description" ->
            ownLines(value)
                .forEach(line -> text.append('#').append(line.replace("%", "%25")).append('\n'));
        case GuestConfig.RAW -> text.append(value).append('\n');
        case "parent", "digest" -> {}
        default -> text.append(key).append(": ").append(value).append('\n');
      }
    });
    return text.toString();
  }

  @Nullable String firewall(int vmid) {
    return kit == null ? null : kit.clusterFile("firewall/" + vmid + ".fw");
  }

  /**
   * Returns the memory of the guests that were running. A node that replaces several must be as
   * large as all of them together.
   */
  List<FormerMemory> memory(Inventory seen, Instant now) {
    if (kit == null) {
      return List.of();
    }
    List<FormerMemory> all = new ArrayList<>();
    for (String node : seen.nodes().keySet()) {
      var guests = new TreeMap<Integer, Long>();
      var replaced = new TreeMap<String, Long>();
      for (Kit.KeptGuest one : kept.values()) {
        ObservedGuest back = seen.guest(one.vmid());
        if (one.running() && back != null && back.node().equals(node)) {
          Long bytes = ConfiguredMemory.bytes(kit.config(one).get("memory"));
          Long total = kit.memory(one.node());
          if (bytes != null && total != null) {
            guests.put(one.vmid(), bytes);
            replaced.put(one.node(), total);
          }
        }
      }
      long allocated = guests.values().stream().reduce(0L, Long::sum);
      long total = replaced.values().stream().reduce(0L, Long::sum);
      guests.forEach((vmid, bytes) ->
          all.add(new FormerMemory(vmid, node, bytes, allocated, total, 0, 0, now)));
    }
    return List.copyOf(all);
  }

  boolean hadFirewall() {
    return kit != null
        && (ENABLED.matcher(Objects.toString(kit.clusterFile("firewall/cluster.fw"), "")).find()
            || kit.answer("/cluster/firewall/options").asObject().flag("enable"));
  }

  Set<String> backupStorages() {
    var ids = new TreeSet<String>();
    if (kit != null) {
      kit.answer("/storage").objects().stream()
          .filter(one -> one.text("content", "").contains("backup") && !one.flag("disable"))
          .forEach(one -> ids.add(one.text("storage", "")));
    }
    for (DesiredObject entry :
        declared.of(ResourceKinds.of(StorageRows.STORAGES)).objects().values()) {
      if (entry.absent() || "1".equals(entry.value("disable"))) {
        ids.remove(entry.id());
      } else if (String.valueOf(entry.value("content")).contains("backup")
          || "pbs".equals(entry.value("type"))) {
        ids.add(entry.id());
      }
    }
    // A job's script may enable its storage only while it runs.
    declared.of(ResourceKinds.BACKUP_JOBS).objects().values().stream()
        .filter(job -> !job.absent() && !"0".equals(job.value("enabled")))
        .flatMap(job -> Stream.ofNullable(job.value("storage")))
        .forEach(ids::add);
    return ids;
  }

  Set<String> replicationTargets(int vmid) {
    var nodes = new TreeSet<String>();
    if (kit != null) {
      kit.answer("/cluster/replication").objects().stream()
          .filter(job -> job.text("id", "").startsWith(vmid + "-"))
          .forEach(job -> nodes.add(job.text("target", "")));
    }
    declared.of(ResourceKinds.of(HaRows.REPLICATION_JOBS)).objects().values().stream()
        .filter(job -> job.id().startsWith(vmid + "-"))
        .flatMap(job -> Stream.ofNullable(job.value("target")))
        .forEach(nodes::add);
    return nodes;
  }

  /** Returns the edits that hand some guests to HA again, unless their entries decide about it. */
  List<RebuildPlanner.Edit> undeclaredHa(Set<Integer> vmids, Proxmox proxmox) {
    List<Json.Obj> resources = kit == null ? List.of() : kit.answer(HA.path).objects();
    Set<String> present =
        resources.isEmpty() ? Set.of() : ids(proxmox.call(ApiCall.get(HA.path)), HA);
    List<RebuildPlanner.Edit> edits = new ArrayList<>();
    for (Json.Obj resource : resources) {
      String id = resource.text(HA.key, "");
      int vmid = Integer.parseInt(id.substring(id.indexOf(':') + 1));
      DesiredGuest entry = declared.guests().guest(vmid);
      Kit.KeptGuest guest = kept.get(vmid);
      if (guest != null
          && vmids.contains(vmid)
          && !present.contains(id)
          && (entry == null || entry.ha() == null)) {
        edits.add(ha(guest, resource, haState(resource.text("state", "started"), entry)));
      }
    }
    return edits;
  }

  /** HA would undo the power state of an entry that is newer than the kit. */
  private static String haState(String former, @Nullable DesiredGuest entry) {
    if (entry == null
        || entry.power() == DesiredGuest.Power.UNMANAGED
        || former.equals("ignored")) {
      return former;
    }
    return entry.power() == DesiredGuest.Power.RUNNING
        ? "started"
        : former.equals("disabled") ? former : "stopped";
  }

  private static RebuildPlanner.Edit ha(Kit.KeptGuest guest, Json.Obj resource, String state) {
    var further = new TreeMap<String, String>();
    Stream.of("comment", "failback", "max_restart", "max_relocate", "auto-rebalance")
        .filter(resource::has)
        .forEach(key -> further.put(key, resource.text(key, "")));

    return new RebuildPlanner.Edit(
        new Operation.SetHa(
            guest.type(),
            guest.vmid(),
            new HighAvailability(state, null, null, null, List.of()),
            false,
            further),
        "ha",
        state);
  }

  /** True unless the kit shows that a backup's guest had been deleted. */
  boolean mayHaveHad(Storage.Volume backup) {
    return kit == null || backup.created() >= kit.summary().written().minus(ZONES).getEpochSecond();
  }

  boolean isNewerThanKit(Storage.Volume backup) {
    return kit != null && backup.created() > kit.summary().written().getEpochSecond();
  }

  /** Names the objects that the lost cluster had, and this one lacks. */
  List<String> missingIn(Proxmox proxmox) {
    List<String> lines = new ArrayList<>();
    for (Listing listing : LISTINGS) {
      Set<String> gone = kit == null ? Set.of() : ids(kit.answer(listing.path), listing);
      try {
        if (!gone.isEmpty()) {
          gone.removeAll(ids(proxmox.call(ApiCall.get(listing.path)), listing));
        }
        if (!gone.isEmpty()) {
          lines.add(listing.noun + " that aren't back: " + NameList.some(List.copyOf(gone), 20));
        }
      } catch (ProxmoxException.Forbidden hidden) {
        lines.add(listing.noun + " weren't compared: this token may not read them");
      }
    }
    return lines;
  }

  /** Names the permissions that people had given PIVM's own user, which no manifest declares. */
  List<String> missingGrants(Proxmox proxmox) {
    if (kit == null) {
      return List.of();
    }
    Set<String> own =
        kit.answer("/access/users").objects().stream()
            .filter(AccessNames::isPivms)
            .map(user -> user.text("userid", ""))
            .collect(Collectors.toSet());
    Set<String> gone = grants(kit.answer("/access/acl"), own);
    // A kit that root wrote has the file instead: acl:PROPAGATE:PATH:HOLDERS:ROLES:
    for (String line : Objects.toString(kit.clusterFile("user.cfg"), "").lines().toList()) {
      String[] fields = line.split(":", -1);
      if (fields.length > 4
          && fields[0].equals("acl")
          && Stream.of(fields[3].split("[,!]")).anyMatch(own::contains)) {
        Stream.of(fields[4].split(",")).forEach(role -> gone.add(role + " on " + fields[2]));
      }
    }
    if (!gone.isEmpty()) {
      gone.removeAll(grants(proxmox.call(ApiCall.get("/access/acl")), own));
    }
    return gone.isEmpty()
        ? List.of()
        : List.of(
            "These permissions of PIVM's own user aren't back: "
                + NameList.some(List.copyOf(gone), 20)
                + ". A plan that needs one prints the commands to grant it.");
  }

  private static Set<String> grants(Json rows, Set<String> users) {
    return rows.objects().stream()
        .filter(row -> users.contains(row.text("ugid", "").split("!", 2)[0]))
        .map(row -> row.text("roleid") + " on " + row.text("path"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> ids(Json rows, Listing listing) {
    return rows.objects().stream()
        .filter(row -> !AccessNames.isPivms(row))
        .map(row -> row.text(listing.key, ""))
        .filter(id -> !id.startsWith("pivm-"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the API tokens, whose clients may have pinned a certificate. */
  List<String> clients() {
    return kit == null
        ? List.of()
        : kit.answer("/access/users").objects().stream()
            .filter(user -> !AccessNames.isPivms(user))
            .flatMap(user ->
                user.get("tokens").objects().stream()
                    .map(token -> user.text("userid") + "!" + token.text("tokenid")))
            .sorted()
            .toList();
  }
}
