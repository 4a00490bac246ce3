package pivm.engine.model.outage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.GuestOutcome.Result;
import pivm.engine.model.outage.StartNeeds.Item;
import pivm.engine.model.outage.StartNeeds.Kind;
import pivm.proxmox.config.GuestConfig;

/**
 * Predicts whether a guest starts on a node (qemu-server, src/PVE/QemuServer.pm {@code vm_start};
 * pve-container, src/PVE/API2/LXC/Status.pm).
 */
final class StartAttempt {
  private final OutageFacts facts;
  private final ObservedGuest guest;
  private final String node;
  private final List<GuestOutcome> findings = new ArrayList<>();
  private @Nullable Instant dataFrom;

  private StartAttempt(OutageFacts facts, ObservedGuest guest, String node) {
    this.facts = facts;
    this.guest = guest;
    this.node = node;
  }

  /**
   * @param harmless the locks that don't prevent this start
   */
  static GuestOutcome on(
      OutageFacts facts, ObservedGuest guest, String node, Set<String> harmless) {
    var attempt = new StartAttempt(facts, guest, node);
    String lock = guest.lock();
    if (lock != null && !harmless.contains(lock)) {
      attempt.fails(Cause.LOCK, "it is locked (" + lock + ")");
    }
    GuestConfig config = guest.config();
    if (config == null) {
      attempt.unread("its configuration");
    } else {
      attempt.check(config);
    }
    return attempt.findings.stream()
        .min(Comparator.comparing(GuestOutcome::fate).thenComparing(GuestOutcome::cause))
        .orElseGet(() -> attempt.outcome(Result.STARTS, Cause.NONE, ""));
  }

  private void check(GuestConfig config) {
    StartNeeds needs = StartNeeds.of(config);
    for (Item item : needs.items()) {
      switch (item.sort()) {
        case DISK, UNREPLICATED_DISK -> disk(item);
        case STORAGE -> storage(item);
        case ISO -> image(item);
        case BRIDGE -> bridge(item);
        case MAPPING -> mapping(item);
        case HOST_DEVICE -> hostDevice(item);
      }
    }
    Node host = facts.inventory().node(node);
    Integer cores = host == null ? null : host.cores();
    if (cores != null && needs.cpus() > cores) {
      fails(Cause.CPUS, "it has " + needs.cpus() + " CPUs, but " + node + " has only " + cores);
    }
    if (!config.pending().isEmpty()) {
      String keys = String.join(", ", config.pending().keySet());
      findings.add(outcome(Result.STARTS, Cause.PENDING, "pending changes take effect: " + keys));
    }
  }

  /**
   * Returns the item's storage. If the node can't use that storage, records a finding and returns
   * null.
   */
  private @Nullable Storage storage(Item item) {
    String id = item.storage();
    Storage storage = facts.inventory().storage(id);
    if (storage == null && !facts.inventory().rights().has("/storage/" + id, "Datastore.Audit")) {
      unread("storage " + id);
      return null;
    }
    Storage.Use use = storage == null ? null : storage.use().get(node);
    if (storage == null || !storage.onNode(node) || (use != null && !use.active())) {
      fails(Cause.STORAGE, "storage " + id + " is not available on " + node);
      return null;
    }
    return storage;
  }

  private void disk(Item item) {
    Storage storage = storage(item);
    if (storage == null || storage.shared() || node.equals(guest.node())) {
      return;
    }
    boolean replicable = item.sort() == Kind.DISK && storage.type().equals("zfspool");
    Map<Integer, Map<String, Instant>> replicas = facts.replicas();
    if (!replicable) {
      fails(Cause.LOCAL_DISK, "its disk is on the local storage " + storage.id());
    } else if (replicas == null) {
      unread("its replication");
    } else {
      dataFrom = replicas.getOrDefault(guest.vmid(), Map.of()).get(node);
      if (dataFrom == null) {
        fails(Cause.LOCAL_DISK, "its disk on " + storage.id() + " has no replica on " + node);
      }
    }
  }

  private void image(Item item) {
    if (storage(item) == null) {
      return;
    }
    Set<String> images = facts.images().get(OutageFacts.place(item.storage(), node));
    if (images == null) {
      unread("the ISO images on " + item.storage());
    } else if (!images.contains(item.name())) {
      fails(Cause.ISO, item.name() + " in its drive is missing on " + node);
    }
  }

  /** Proxmox only lists the bridges that the user is allowed to see. */
  private void bridge(Item item) {
    Node host = facts.inventory().node(node);
    Set<String> bridges = host == null ? null : host.bridges();
    if (bridges != null && bridges.contains(item.name())) {
      return;
    }
    AccessRights rights = facts.inventory().rights();
    if (bridges != null
        && (rights.hasBelow("/sdn/zones", "SDN.Audit")
            || rights.hasBelow("/sdn/zones", "SDN.Use"))) {
      fails(Cause.BRIDGE, node + " has no bridge " + item.name());
    } else {
      unread("the bridges of " + node);
    }
  }

  private void mapping(Item item) {
    Set<String> nodes = facts.mappings().get(item.name());
    if (nodes == null) {
      unread("the mapping " + item.name());
    } else if (!nodes.contains(node)) {
      fails(Cause.DEVICE, "the mapping " + item.name() + " has no entry for " + node);
    }
  }

  private void hostDevice(Item item) {
    if (!node.equals(guest.node())) {
      String reason =
          "it needs " + item.name() + " (" + item.key() + "), which " + node + " may not have";
      findings.add(outcome(Result.UNKNOWN, Cause.DEVICE, reason));
    }
  }

  private void fails(Cause cause, String reason) {
    findings.add(outcome(Result.STAYS_DOWN, cause, reason));
  }

  private void unread(String subject) {
    findings.add(outcome(Result.UNKNOWN, Cause.UNREAD, subject + " could not be read"));
  }

  private GuestOutcome outcome(Result result, Cause cause, String reason) {
    return new GuestOutcome(
        guest, result, node, cause, reason, result == Result.STARTS ? dataFrom : null);
  }
}
