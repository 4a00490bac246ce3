package pivm.engine.procedures.kit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.observe.ParallelReads;
import pivm.engine.report.NameList;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** Copies a cluster's configuration into a kit: what the API shows and, with root, the files. */
final class ClusterCopy {
  /** The answers that every kit has, if PIVM may read them. */
  static final List<String> LISTS =
      List.of(
          "/storage",
          "/pools",
          "/cluster/backup",
          "/cluster/replication",
          "/cluster/ha/resources",
          "/access/users",
          DirectoryRestore.GROUPS,
          DirectoryRestore.JOBS,
          WebhookRestore.PATH,
          LeaseRestore.PATH);

  /** The answers that stand in for the files, which only root can read. */
  private static final List<String> WITHOUT_ROOT =
      List.of(
          "/access/roles",
          "/access/acl",
          "/access/domains",
          "/cluster/options",
          "/cluster/ha/rules",
          "/cluster/sdn/zones",
          "/cluster/sdn/vnets",
          "/cluster/mapping/pci",
          "/cluster/mapping/usb",
          "/cluster/firewall/options",
          "/cluster/firewall/rules",
          "/cluster/firewall/aliases",
          "/cluster/firewall/groups",
          "/cluster/firewall/ipset");

  /** The cluster's identity, with any stray copies of it, and files that change by themselves. */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "(.*/)?((pve-root-ca|pve-www|pve-ssl)\\.(key|srl).*|authkey.*|lrm_status|manager_status|crm_commands)|priv/(lock|pivm|jobs)/.*|\\..*");

  private final KitDraft draft;
  private final Proxmox proxmox;
  private final NodeShell shell;
  private final SortedSet<String> forbidden = new TreeSet<>();
  private final List<KitSummary.Member> nodes = new ArrayList<>();
  private String name = "";
  private boolean root;

  ClusterCopy(KitDraft draft, Proxmox proxmox, NodeShell shell) {
    this.draft = draft;
    this.proxmox = proxmox;
    this.shell = shell;
  }

  void read() throws InterruptedException {
    List<String> online = readNodes();
    root = online.stream().anyMatch(shell::reaches);
    List<Kit.KeptGuest> guests = readGuests(online);
    copy(LISTS);
    copy(online.stream().map(node -> "/nodes/" + node + "/network").toList());
    if (root) {
      copyClusterFiles(online);
      for (String node : online) {
        copyNodeFiles(node);
      }
    } else {
      draft.lacks(
          "backup encryption keys, storage passwords, users' passwords, second factors, token secrets and the nodes' files: only root on a node can read them");
      copy(WITHOUT_ROOT);
      copy(entries("/cluster/firewall/groups", "group"));
      copy(entries("/cluster/firewall/ipset", "name"));

      copy(
          guests.stream()
              .filter(guest -> online.contains(guest.node()))
              .map(Kit.KeptGuest::configPath)
              .toList());
    }
    if (!forbidden.isEmpty()) {
      draft.lacks(NameList.some(List.copyOf(forbidden), 5) + ": PIVM's token may not read them");
    }
  }

  private List<String> readNodes() {
    var addresses = new HashMap<String, String>();
    for (Json.Obj entry : ask("/cluster/status").objects()) {
      if ("node".equals(entry.text("type"))) {
        addresses.put(entry.text("name", ""), entry.text("ip", ""));
      } else {
        name = entry.text("name", "");
        if (!entry.flag("quorate")) {
          draft.unread("recent changes: the node has no quorum");
        }
      }
    }
    List<String> online = new ArrayList<>();
    var memory = new TreeMap<String, Long>();
    for (NodeEntry entry : NodeEntry.read(proxmox)) {
      String node = entry.name();
      nodes.add(new KitSummary.Member(node, addresses.getOrDefault(node, "")));
      if (entry.online()) {
        online.add(node);
        Optional.ofNullable(entry.memory()).ifPresent(bytes -> memory.put(node, bytes));
      } else {
        draft.unread(
            "the network of " + node + " and the state of its guests: the node isn't online");
      }
    }
    draft.files().put(Kit.MEMORY, RecordCodec.COMMON.json(memory));
    nodes.sort(Comparator.comparing(KitSummary.Member::name));
    if (online.isEmpty()) {
      throw unreadable("no node is online");
    }
    return online.stream().sorted().toList();
  }

  private List<Kit.KeptGuest> readGuests(List<String> online) {
    List<Kit.KeptGuest> guests =
        withStatus(
                proxmox.call(ApiCall.get("/cluster/resources").with("type", "vm")).objects(),
                online)
            .stream()
            .map(one ->
                new Kit.KeptGuest(
                    Integer.parseInt(one.text("vmid", "0")),
                    "lxc".equals(one.text("type")) ? GuestType.LXC : GuestType.QEMU,
                    one.text("name", ""),
                    one.text("node", ""),
                    one.text("status", "unknown"),
                    one.flag("template"),
                    one.text("pool")))
            .sorted(Comparator.comparingInt(Kit.KeptGuest::vmid))
            .toList();
    draft.files().put(Kit.GUESTS, RecordCodec.COMMON.json(guests));
    // Proxmox silently leaves out of its lists what the token may not see.
    var rights = new Permissions(ask(Permissions.CALL.path()).asObject());
    Map.of("/vms", "VM.Audit", "/storage", "Datastore.Audit")
        .forEach((path, privilege) -> {
          if (!rights.propagates(path, privilege)) {
            forbidden.add("parts of " + path);
          }
        });
    return guests;
  }

  /**
   * The cluster's list has no name or state for a new guest, or while a hanging storage blocks
   * pvestatd.
   */
  private List<Json.Obj> withStatus(List<Json.Obj> guests, List<String> online) {
    var lists = new HashMap<String, List<Json.Obj>>();
    return guests.stream()
        .map(guest -> {
          if (!guest.text("status", "unknown").equals("unknown")
              || !online.contains(guest.text("node", ""))) {
            return guest;
          }
          return lists
              .computeIfAbsent(
                  "/nodes/" + guest.text("node") + "/" + guest.text("type"),
                  path -> ask(path).objects())
              .stream()
              .filter(own -> own.integer("vmid", 0) == guest.integer("vmid", 0))
              .findFirst()
              .map(own ->
                  guest
                      .with("name", own.get("name"))
                      .with("status", own.get("status"))
                      .with("template", own.get("template")))
              .orElse(guest);
        })
        .toList();
  }

  private List<String> entries(String list, String key) {
    return draft.files().json(KitFiles.API + list + ".json").objects().stream()
        .map(one -> list + "/" + one.text(key))
        .toList();
  }

  private void copy(List<String> paths) {
    List<Json> answers = ParallelReads.map(paths, this::ask);
    for (int index = 0; index < paths.size(); index++) {
      draft.files().put(KitFiles.API + paths.get(index) + ".json", answers.get(index));
    }
  }

  private Json ask(String path) {
    try {
      return proxmox.call(
          path.endsWith("/config")
              ? ApiCall.get(path).with("current", true)
              : path.equals("/access/users")
                  ? ApiCall.get(path).with("full", true)
                  : ApiCall.get(path));
    } catch (ProxmoxException.Forbidden denied) {
      synchronized (forbidden) {
        forbidden.add(path);
      }
    } catch (ProxmoxException failed) {
      draft.unread(path + ": " + failed.getMessage());
    }
    return Json.Null.NULL;
  }

  private void copyClusterFiles(List<String> online) throws InterruptedException {
    String problem = "";
    for (String node : online) {
      try {
        KitFiles found = new KitScript(shell, node).read("cluster");
        found.below("").stream()
            .filter(LEFT_OUT.asMatchPredicate().negate())
            .forEach(file -> draft.files().put(KitFiles.PVE + file, found.bytes(file), false));
        return;
      } catch (IOException failed) {
        problem = String.valueOf(failed.getMessage());
      }
    }
    throw unreadable(problem);
  }

  private void copyNodeFiles(String node) throws InterruptedException {
    try {
      KitFiles found = new KitScript(shell, node).read("node");
      found
          .below("")
          .forEach(file ->
              draft.files().put(KitFiles.NODES + node + "/" + file, found.bytes(file), false));
    } catch (IOException failed) {
      draft.unread("the files of " + node + ": " + failed.getMessage());
    }
  }

  private static PivmException unreadable(String why) {
    return new PivmException(
        ExitCode.FAILED,
        "The cluster can't be read: " + why + ".",
        "No kit was written, and the earlier ones are kept. To find the cause: pivm doctor");
  }

  List<KitSummary.KeptStorage> storages() {
    return draft.files().json(KitFiles.API + "/storage.json").objects().stream()
        .map(this::storage)
        .sorted(Comparator.comparing(KitSummary.KeptStorage::id))
        .toList();
  }

  private KitSummary.KeptStorage storage(Json.Obj storage) {
    String id = storage.text("storage", "");
    Set<String> secrets = Kit.storageSecrets(draft.files(), id).keySet();
    String key = storage.text("encryption-key");
    if (root && key != null && !secrets.contains("encryption-key")) {
      draft.unread("the encryption key of " + id + ": its file is missing on the cluster");
    }
    String place =
        Stream.of(
                "server",
                "portal",
                "monhost",
                "export",
                "share",
                "datastore",
                "namespace",
                "pool",
                "vgname")
            .map(storage::text)
            .filter(Objects::nonNull)
            .collect(Collectors.joining(" "));
    return new KitSummary.KeptStorage(
        id,
        storage.text("type", ""),
        place.isEmpty() ? storage.text("path", "") : place,
        storage.text("content", "").contains("backup"),
        secrets.contains("password") || secrets.contains("keyring"),
        secrets.contains("encryption-key") ? Objects.requireNonNullElse(key, "1") : null);
  }

  List<KitSummary.Member> nodes() {
    return nodes;
  }

  String name() {
    return name.isEmpty() ? nodes.getFirst().name() : name;
  }

  boolean hasRoot() {
    return root;
  }
}
