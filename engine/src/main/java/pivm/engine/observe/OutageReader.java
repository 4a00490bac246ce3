package pivm.engine.observe;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.outage.OutageFacts;
import pivm.engine.model.outage.OutageFacts.HaManager;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.rails.backup.ServedStorages;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Reads the facts for an {@link OutageForecast}: votes, bridges, and the configurations that the
 * inventory lacks. HA's state, replicas, ISO images and mappings are only read if a guest uses
 * them.
 */
public final class OutageReader {
  private final Proxmox proxmox;
  private final List<UnreadPart> unread = Collections.synchronizedList(new ArrayList<>());

  private OutageReader(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** Predicts the effects of each single node failure, and of a power cut. */
  public static OutageForecast forecast(Proxmox proxmox, Observer observer, Inventory seen) {
    return OutageForecast.of(new OutageReader(proxmox).facts(observer, seen));
  }

  private OutageFacts facts(Observer observer, Inventory seen) {
    var nodes =
        new PlanningNeeds(
            new TreeSet<>(),
            new TreeSet<>(),
            new TreeMap<>(),
            new TreeSet<>(seen.nodes().keySet()));
    Inventory inventory = observer.details(observer.withAddresses(seen), nodes);
    unread.addAll(UsesReading.hidden(inventory));
    inventory.nodes().keySet().stream()
        .filter(node -> !inventory.online(node))
        .forEach(node -> unread.add(new UnreadPart("guests on " + node, "the node is offline")));
    if (!inventory.cluster().haSeen()) {
      unread.add(
          new UnreadPart(
              "which guests HA would recover and which nodes it would reset",
              "the HA resources could not be read"));
    }
    inventory.guests().values().stream()
        .filter(guest -> guest.power() == PowerState.UNKNOWN && inventory.online(guest.node()))
        .map(ObservedGuest::node)
        .distinct()
        .forEach(node ->
            unread.add(
                new UnreadPart(
                    "guests on " + node,
                    "the node doesn't report the power state of every guest")));
    var images = new TreeSet<String>();
    var mappings = new TreeSet<String>();
    for (ObservedGuest guest : inventory.guests().values()) {
      GuestConfig config = guest.config();
      if (config != null && !guest.template()) {
        StartNeeds needs = StartNeeds.of(config);
        needs.names(StartNeeds.Kind.ISO).forEach(volume -> images.add(volume.split(":", 2)[0]));
        needs.names(StartNeeds.Kind.MAPPING).forEach(name -> mappings.add(name.split("/", 2)[0]));
      }
    }
    boolean ha = inventory.guests().values().stream().anyMatch(ObservedGuest::byHa);
    return new OutageFacts(
        inventory,
        VoteReader.read(proxmox),
        ha ? manager() : HaManager.IDLE,
        ha ? replicas(inventory) : Map.of(),
        images(inventory, images),
        mappings(mappings),
        servers(inventory),
        unread);
  }

  private static Map<String, Integer> servers(Inventory inventory) {
    var served = ServedStorages.of(inventory);
    var servers = new TreeMap<String, Integer>();
    for (Storage storage : inventory.storages().values()) {
      inventory.guests().values().stream()
          .filter(guest -> guest.running() && served.isBy(guest, storage))
          .findFirst()
          .ifPresent(guest -> servers.put(storage.id(), guest.vmid()));
    }
    return servers;
  }

  private @Nullable HaManager manager() {
    Json.Obj status =
        ask(
            ApiCall.get("/cluster/ha/status/manager_status"),
            "state of HA",
            answer -> answer.asObject().get("manager_status").asObject());
    Json crs =
        ask(ApiCall.get("/cluster/options"), "HA's scheduler", all -> all.asObject().get("crs"));
    List<Json.Obj> rules = ask(ApiCall.get("/cluster/ha/rules"), "HA rules", Json::objects);
    if (status == null || crs == null || rules == null) {
      return null;
    }
    String scheduler = crs instanceof Json.Obj parts ? parts.text("ha") : crs.asText();
    var maintenance = new TreeSet<>(status.get("node_status").asObject().members().keySet());
    maintenance.removeIf(
        node -> !"maintenance".equals(status.get("node_status").asObject().text(node)));
    Json.Obj services = status.get("service_status").asObject();
    var failed = new TreeSet<>(services.members().keySet());
    failed.removeIf(service -> !"error".equals(services.get(service).asObject().text("state")));
    return new HaManager(
        status.text("master_node"),
        scheduler == null || !(scheduler.contains("static") || scheduler.contains("dynamic")),
        status.has("disarm"),
        maintenance,
        failed,
        rules.stream()
            .filter(rule -> rule.has("errors"))
            .map(rule -> rule.text("rule", ""))
            .collect(Collectors.toSet()));
  }

  /** Only a guest's own node knows when the guest was last replicated. */
  private @Nullable Map<Integer, Map<String, Instant>> replicas(Inventory inventory) {
    List<Json.Obj> jobs =
        ask(ApiCall.get("/cluster/replication"), "replication jobs", Json::objects);
    if (jobs == null) {
      return null;
    }
    var sources = new TreeSet<String>();
    for (Json.Obj job : jobs) {
      ObservedGuest guest = inventory.guest((int) job.integer("guest", 0));
      if (guest != null && guest.byHa() && inventory.online(guest.node())) {
        sources.add(guest.node());
      }
    }
    Map<Integer, Map<String, Instant>> replicas = new HashMap<>();
    for (String node : sources) {
      List<Json.Obj> states =
          ask(
              ApiCall.get("/nodes/" + node + "/replication"),
              "replication of " + node,
              Json::objects);
      if (states == null) {
        return null;
      }
      for (Json.Obj state : states) {
        if (state.integer("last_sync", 0) > 0) {
          replicas
              .computeIfAbsent((int) state.integer("guest", 0), _ -> new HashMap<>())
              .put(state.text("target", ""), Instant.ofEpochSecond(state.integer("last_sync", 0)));
        }
      }
    }
    return replicas;
  }

  /** A group of nodes that all see the same content on a storage. */
  private record Listing(String storage, List<String> nodes) {}

  private Map<String, Set<String>> images(Inventory inventory, Set<String> storages) {
    List<Listing> listings = new ArrayList<>();
    for (Storage storage : inventory.storages().values()) {
      List<String> nodes =
          inventory.nodes().keySet().stream()
              .filter(node -> inventory.online(node) && storage.onNode(node))
              .toList();
      if (!storages.contains(storage.id()) || nodes.isEmpty()) {
        continue;
      }
      if (storage.shared()) {
        listings.add(new Listing(storage.id(), nodes));
      } else {
        nodes.forEach(node -> listings.add(new Listing(storage.id(), List.of(node))));
      }
    }
    Map<String, Set<String>> images = new HashMap<>();
    ParallelReads.mapSlow(listings, this::images).forEach(images::putAll);
    return images;
  }

  private Map<String, Set<String>> images(Listing listing) {
    String node = listing.nodes().getFirst();
    List<String> volumes =
        ask(
            ApiCall.get("/nodes/" + node + "/storage/" + listing.storage() + "/content")
                .with("content", "iso"),
            "ISO images on " + listing.storage() + " of " + node,
            answer -> answer.objects().stream().map(row -> row.text("volid", "")).toList());
    Map<String, Set<String>> images = new HashMap<>();
    if (volumes != null) {
      Set<String> all = Set.copyOf(volumes);
      listing.nodes().forEach(one -> images.put(OutageFacts.place(listing.storage(), one), all));
    }
    return images;
  }

  private Map<String, Set<String>> mappings(Set<String> kinds) {
    Map<String, Set<String>> mappings = new HashMap<>();
    for (String kind : kinds) {
      List<Json.Obj> rows =
          ask(ApiCall.get("/cluster/mapping/" + kind), kind + " mappings", Json::objects);
      for (Json.Obj row : rows == null ? List.<Json.Obj>of() : rows) {
        mappings.put(kind + "/" + row.text("id", ""), mappedNodes(row.get("map")));
      }
    }
    return mappings;
  }

  /** Each entry is a property string: {@code node=pve-1,path=0000:01:00}. */
  private static Set<String> mappedNodes(Json map) {
    Set<String> nodes = new HashSet<>();
    for (Json entry : map instanceof Json.Arr(var entries) ? entries : List.of(map)) {
      TextSets.of(entry.asText()).stream()
          .filter(part -> part.startsWith("node="))
          .forEach(part -> nodes.add(part.substring("node=".length())));
    }
    return nodes;
  }

  private <T> @Nullable T ask(ApiCall call, String subject, Function<Json, T> read) {
    return ClusterAnswers.tolerate(proxmox, call, subject, unread, read);
  }
}
