package pivm.cli.laws;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.cli.laws.Dump.Item;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectScope;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.proxmox.json.Json;
import pivm.simulator.state.HostSystem;
import pivm.simulator.state.Inside;

/** Reads a {@link Dump} from the API. */
final class DumpReader {

  /** A list in the API, and the members that make up an object's id. */
  record Listing(String kind, String path, List<String> id) {
    Listing(String kind, String path, String... id) {
      this(kind, path, List.of(id));
    }
  }

  /**
   * The irregular lists of the whole cluster. Their kinds have the names that PIVM's manifests use.
   */
  private static final List<Listing> LISTINGS =
      List.of(
          new Listing("ha-rules", "/cluster/ha/rules", "rule"),
          new Listing("replication-jobs", "/cluster/replication", "id"),
          new Listing("pools", "/pools", "poolid"),
          new Listing("cpu-models", "/cluster/qemu/custom-cpu-models", "cputype"),
          new Listing("acme-accounts", "/cluster/acme/account", "name"),
          new Listing("acme-plugins", "/cluster/acme/plugins", "plugin"),
          new Listing("notification-targets", "/cluster/notifications/targets", "name"),
          new Listing("notification-matchers", "/cluster/notifications/matchers", "name"),
          new Listing("sdn-fabric-nodes", "/cluster/sdn/fabrics/node", "fabric_id", "node_id"),
          new Listing("realms", "/access/domains", "realm"),
          new Listing("groups", "/access/groups", "groupid"),
          new Listing("permissions", "/access/acl", "ugid", "path", "roleid"));

  /** These come from their rows, so that the laws cover a new kind at once. */
  private static final List<Listing> REGULAR =
      ClusterCollections.ALL.stream()
          .filter(row ->
              row.shape().getClass() == KeyedShape.class
                  && row.scope() instanceof ObjectScope.WholeCluster
                  && !row.word().equals("roles")
                  && LISTINGS.stream().noneMatch(one -> one.kind().equals(row.word())))
          .map(row ->
              new Listing(row.word(), row.path(""), ((KeyedShape) row.shape()).keyParameter()))
          .toList();

  /** Proxmox's own bookkeeping, and figures that change by themselves. */
  private static final Set<String> NOISE =
      Set.of(
          "digest",
          "parent",
          "meta",
          "vmgenid",
          "next-run",
          "order",
          "priority",
          "active",
          "exists",
          "allowed-tags");

  private final Testbed testbed;
  private final SortedMap<Item, SortedMap<String, String>> items = new TreeMap<>();
  private final Map<String, String> processes = new TreeMap<>();
  private final Map<String, String> tasks = new HashMap<>();
  private final Map<String, Inside> insides = new HashMap<>();
  private final Map<String, Long> memoryUse = new HashMap<>();

  private DumpReader(Testbed testbed) {
    this.testbed = testbed;
  }

  static Dump read(Testbed testbed) {
    var reader = new DumpReader(testbed);
    reader.readCluster();
    return new Dump(reader.items, reader.processes, reader.tasks, reader.insides, reader.memoryUse);
  }

  private void readCluster() {
    LISTINGS.forEach(this::list);
    REGULAR.forEach(this::list);
    // PIVM keeps its locks and marks in pools of its own.
    items
        .keySet()
        .removeIf(item ->
            item.kind().equals("pools") && item.id().matches("pivm-(lock|secret|maintenance)-.*"));
    put("datacenter-options", "cluster", testbed.get("/cluster/options").asObject());
    firewall(fields("firewall", "cluster"), "", "/cluster/firewall");
    for (Json.Obj role : testbed.get("/access/roles").objects()) {
      if (!role.flag("special")) {
        put("roles", role.text("roleid", ""), role);
      }
    }
    for (Json.Obj user : testbed.get("/access/users", "full", "1").objects()) {
      String id = user.text("userid", "");
      put("users", id, user.without("tokens"));
      user.get("tokens")
          .objects()
          .forEach(one -> put("tokens", id + "!" + one.text("tokenid"), one));
    }
    for (Item vnet :
        items.keySet().stream().filter(one -> one.kind().equals("sdn-vnets")).toList()) {
      list(
          new Listing(
              "sdn-subnets", "/cluster/sdn/vnets/" + vnet.id() + "/subnets", "vnet", "cidr"));
    }
    for (Json.Obj node : testbed.get("/nodes").objects()) {
      readNode(node.text("node", ""), node.text("status", "").equals("online"));
    }
    for (Json.Obj guest : testbed.get("/cluster/resources", "type", "vm").objects()) {
      if (testbed.includes((int) guest.integer("vmid", 0))) {
        readGuest(guest);
      }
    }
    for (Json.Obj resource : testbed.get("/cluster/ha/resources").objects()) {
      String vmid = resource.text("sid", "").replaceFirst(".*:", "");
      if (items.containsKey(new Item(Dump.GUESTS, vmid))) {
        fields(Dump.GUESTS, vmid).put("ha", resource.text("state", "started"));
      } else if (testbed.includes(Integer.parseInt(vmid))) {
        put("ha-resources", vmid, resource);
      }
    }
  }

  private void readNode(String node, boolean online) {
    fields("nodes", node).put("online", String.valueOf(online));
    if (!online) {
      return;
    }
    String path = "/nodes/" + node;
    put("node-options", node, testbed.get(path + "/config").asObject());
    put("node-options", node, testbed.get(path + "/time").asObject().only(List.of("timezone")));
    put("node-dns", node, testbed.get(path + "/dns").asObject());
    for (String line : testbed.get(path + "/hosts").asObject().text("data", "").lines().toList()) {
      if (line.matches("[\\d.]+\\s.*")) {
        fields("hosts-entries", node + "/" + line.split("\\s", 2)[0]).put("names", line);
      }
    }
    testbed.host(node).ifPresent(host -> readSystem(node, host));
    firewall(fields("firewall", node), "", path + "/firewall");
    for (Json.Obj card : testbed.get(path + "/network").objects()) {
      put(
          "network",
          node + "/" + card.text("iface"),
          card.without("families").without("method").without("method6"));
    }
    for (Json.Obj storage : testbed.get(path + "/storage").objects()) {
      String id = storage.text("storage", "");
      boolean usable = storage.flag("active") && storage.flag("enabled");
      fields("mounts", id + "@" + node).put("usable", String.valueOf(usable));
      for (Json.Obj volume :
          usable
              ? testbed.get(path + "/storage/" + id + "/content").objects()
              : List.<Json.Obj>of()) {
        if (!volume.has("vmid") || testbed.includes((int) volume.integer("vmid", 0))) {
          put(
              Dump.VOLUMES,
              volume.text("volid") + (storage.flag("shared") ? "" : "@" + node),
              volume.only(
                  volume.text("content", "").equals("backup")
                      ? List.of("vmid", "content", "notes", "ctime")
                      : List.of("vmid", "content", "size")));
        }
      }
    }
    for (Json.Obj task : testbed.get(path + "/tasks", "source", "all", "limit", "100").objects()) {
      tasks.put(task.text("upid", ""), task.text("status", "RUNNING"));
    }
  }

  private void readSystem(String node, HostSystem host) {
    host.packages()
        .forEach((name, held) ->
            fields("node-packages", node + "/" + name).put("hold", held.toString()));
    host.lines("/etc/sysctl.d/")
        .map(line -> line.split(" = ", 2))
        .forEach(words ->
            fields("sysctls", node + "/" + words[0])
                .put(
                    "value",
                    words[1] + " " + host.sysctl("/proc/sys/" + words[0].replace('.', '/'))));
    host.lines("/var/lib/pivm/system/record")
        .filter(line -> line.startsWith("service:"))
        .map(line -> line.split("[: ]", 3)[1])
        .forEach(name ->
            fields("node-services", node + "/" + name)
                .put("enabled", Boolean.toString(host.services().contains(name))));
    host.lines("/etc/modprobe.d/")
        .forEach(line ->
            fields("kernel-modules", node + "/" + line.split(" ", 3)[1])
                .put(line.split(" ", 2)[0], line));
    host.lines("/etc/modules")
        .forEach(line -> fields("kernel-modules", node + "/" + line).put("load", "1"));
    host.lines(HostSystem.CMDLINE)
        .flatMap(line -> Arrays.stream(line.split(" ")))
        .forEach(
            word -> fields("kernel-args", node + "/" + word.split("=", 2)[0]).put("value", word));
    host.lines(HostSystem.KEYS)
        .forEach(line -> fields("root-keys", line.replaceFirst(".* ", "")).put("key", line));
    host.mounts()
        .datasets()
        .forEach((name, own) ->
            own.forEach((property, value) -> {
              if (!value.equals("none")) {
                fields("node-datasets", node + "/" + name).put(property, value);
              }
            }));
    host.mounts()
        .atBoot()
        .forEach((path, unit) ->
            host.lines("/etc/systemd/system/" + unit)
                .forEach(line -> {
                  if (line.startsWith("What=")) {
                    fields("node-mounts", node + path).put("share", line);
                  } else if (line.startsWith("Options=") && !line.equals("Options=nofail")) {
                    fields("node-mounts", node + path).put("options", line);
                  }
                }));
    host.mounts()
        .owners()
        .forEach((path, both) ->
            fields("node-folders", node + path)
                .putAll(Map.of("mode", both.split(" ", 2)[0], "owner", both.split(" ", 2)[1])));
    host.files()
        .forEach((path, file) -> {
          if (!path.matches(".*/zz-pivm\\..*|.*\\.mount|/var/lib/pivm/.*|/etc/(pve|kernel)/.*")) {
            fields("node-files", node + path)
                .putAll(Map.of("version", file.text(), "mode", file.mode(), "owner", file.owner()));
          }
        });
  }

  private void readGuest(Json.Obj listed) {
    String vmid = listed.text("vmid", "");
    String path = "/nodes/" + listed.text("node") + "/" + listed.text("type") + "/" + vmid;
    SortedMap<String, String> fields = fields(Dump.GUESTS, vmid);
    put(Dump.GUESTS, vmid, listed.only(List.of("node", "type", "pool")));
    Json.Obj config = testbed.get(path + "/config", "current", "1").asObject();
    put(Dump.GUESTS, vmid, config.without("lxc"));
    // A hibernated VM counts as stopped. Its saved memory goes when it starts.
    if (fields.remove("lock", "suspended")) {
      fields.keySet().removeIf(key -> key.equals("vmstate") || key.startsWith("running"));
      items.keySet().removeIf(one -> one.isVolume() && one.name().equals(config.text("vmstate")));
    }
    for (Json line : config.list("lxc")) {
      fields.merge(
          text(line.elements().getFirst()),
          text(line.elements().getLast()),
          (one, other) -> one + "; " + other);
    }
    for (Json.Obj key : testbed.get(path + "/pending").objects()) {
      if ((key.has("pending") || key.has("delete")) && !key.text("key", "").equals("cipassword")) {
        fields.put("pending." + key.text("key"), key.text("pending", "deleted"));
      }
    }
    for (Json.Obj snapshot : testbed.get(path + "/snapshot").objects()) {
      if (snapshot.has("snaptime")) {
        fields.put(
            "snapshot." + snapshot.text("name"),
            snapshot.text("snaptime") + " " + snapshot.text("description", "").strip());
      }
    }
    firewall(fields, "firewall.", path + "/firewall");
    fields(Dump.SYSTEMS, vmid).putAll(testbed.packages(vmid));
    Json.Obj status = testbed.get(path + "/status/current").asObject();
    fields.put("power", status.text("status", "unknown"));
    if (status.text("status", "").equals("running")) {
      processes.put(vmid, status.text("pid", ""));
      testbed.inside(vmid).ifPresent(inside -> insides.put(vmid, inside));
      memoryUse.put(vmid, status.integer("mem", 0) >> 20);
    }
  }

  private void firewall(Map<String, String> fields, String prefix, String path) {
    testbed
        .get(path + "/options")
        .asObject()
        .without("digest")
        .members()
        .forEach((name, value) -> fields.put(prefix + "options." + name, text(value)));
    fields.put(prefix + "rules", rules(path + "/rules"));
    if (path.matches("/nodes/[^/]+/firewall")) {
      return;
    }
    for (Json.Obj set : testbed.get(path + "/ipset").objects()) {
      fields.put(
          prefix + "ipsets." + set.text("name"),
          testbed.get(path + "/ipset/" + set.text("name")).objects().stream()
              .map(entry -> entry.text("cidr", ""))
              .sorted()
              .collect(Collectors.joining(",", "[", "]")));
    }
    for (Json.Obj alias : testbed.get(path + "/aliases").objects()) {
      fields.put(prefix + "aliases." + alias.text("name"), alias.text("cidr", ""));
    }
    if (prefix.isEmpty()) {
      for (Json.Obj group : testbed.get(path + "/groups").objects()) {
        fields.put(
            "groups." + group.text("group"),
            "[" + rules(path + "/groups/" + group.text("group")) + "]");
      }
    }
  }

  private String rules(String path) {
    return testbed.get(path).objects().stream()
        .map(rule -> text(rule.without("digest").without("pos").without("ipversion")))
        .collect(Collectors.joining("; "));
  }

  private void list(Listing listing) {
    for (Json.Obj object : testbed.get(listing.path()).objects()) {
      put(
          listing.kind(),
          listing.id().stream()
              .map(member -> object.text(member, "").replaceFirst("^custom-", ""))
              .collect(Collectors.joining(" ")),
          object);
    }
  }

  private void put(String kind, String id, Json.Obj object) {
    SortedMap<String, String> fields = fields(kind, id);
    object
        .members()
        .forEach((name, value) -> {
          if (!NOISE.contains(name)) {
            fields.put(name, text(value));
          }
        });
  }

  private SortedMap<String, String> fields(String kind, String id) {
    return items.computeIfAbsent(new Item(kind, id), _ -> new TreeMap<>());
  }

  /** Proxmox returns members and the parts of lists in any order. */
  private static String text(Json value) {
    return switch (value) {
      case Json.Obj object ->
          new TreeMap<>(object.members())
              .entrySet().stream()
                  .map(member -> member.getKey() + "=" + text(member.getValue()))
                  .collect(Collectors.joining(" "));
      case Json.Arr list ->
          list.elements().stream().map(DumpReader::text).sorted().collect(Collectors.joining(" "));
      default ->
          Arrays.stream(Objects.requireNonNullElse(value.asText(), "").split(",", -1))
              .sorted()
              .collect(Collectors.joining(","));
    };
  }
}
