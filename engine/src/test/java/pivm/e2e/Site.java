package pivm.e2e;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.testing.RemoteRunner;
import pivm.engine.testing.Vmids;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;
import pivm.proxmox.command.CommandProxmox;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;

/**
 * A cluster that the tests may use.
 *
 * @param observer reads through the same connection
 * @param user the current user
 */
record Site(Proxmox proxmox, Observer observer, String user, Place place) implements AutoCloseable {
  private static final AtomicInteger GIVEN = new AtomicInteger();

  /** Returns the HTTPS connection configured in the environment; null if not set. */
  static @Nullable Site ofEnvironment(Map<String, String> environment) {
    String endpoint = environment.get("PIVM_E2E_ENDPOINT");
    return endpoint == null
        ? null
        : overHttps(
            URI.create(endpoint),
            Place.needed(environment, "TOKEN"),
            Place.needed(environment, "FINGERPRINT"),
            Place.of(environment, Vmids.Part.SITE));
  }

  static Site overHttps(URI endpoint, String token, String fingerprint, Place place) {
    Credentials.ApiToken credentials = Credentials.ApiToken.parse(token);
    Proxmox proxmox =
        new HttpsProxmox(
            HttpsSettings.of(endpoint, credentials, CertificateFingerprint.parse(fingerprint)));
    return new Site(proxmox, Observer.over(proxmox), credentials.id(), place);
  }

  /**
   * Connects as root to a node. {@code PIVM_E2E_NODE_SHELL} is {@code local} on the node itself, or
   * else a prefix for commands that runs them on the node. {@code PIVM_E2E_PMXCFS} is the local
   * path of the node's {@code /etc/pve}.
   */
  static @Nullable Site ofNode(Map<String, String> environment) {
    String shell = environment.get("PIVM_E2E_NODE_SHELL");
    return shell == null
        ? null
        : onNode(
            RemoteRunner.of(shell),
            Path.of(environment.getOrDefault("PIVM_E2E_PMXCFS", "/etc/pve")),
            Place.of(environment, Vmids.Part.NODE));
  }

  static Site onNode(CommandRunner runner, Path pmxcfs, Place place) {
    Proxmox proxmox = new CommandProxmox(runner, place.node());
    return new Site(proxmox, Observer.onNode(pmxcfs, proxmox), "root@pam", place);
  }

  boolean exists(int vmid) {
    return inventory().guests().containsKey(vmid);
  }

  String node() {
    return place.node();
  }

  /**
   * Returns an unused VMID. Different ones are returned for as long as the range permits, since the
   * statistics of a removed guest remain visible for some seconds.
   */
  int freeId() {
    var taken = inventory().guests().keySet();
    int count = place.lastId() - place.firstId() + 1;
    for (int tried = 0; tried < count; tried++) {
      int vmid = place.firstId() + Math.floorMod(GIVEN.getAndIncrement(), count);
      if (!taken.contains(vmid)) {
        return vmid;
      }
    }
    throw new IllegalStateException("no VMID of " + place + " is free");
  }

  Inventory inventory() {
    return observer.observe(ObservationRequest.of(new TreeSet<>()));
  }

  String path(GuestType type, int vmid) {
    return "/nodes/" + node() + "/" + type.apiName() + "/" + vmid;
  }

  Json.Obj config(GuestType type, int vmid) {
    return proxmox.call(ApiCall.get(path(type, vmid) + "/config")).asObject();
  }

  /** Makes a change without PIVM, like another user would, and waits for its task. */
  void directly(ApiCall call) {
    Upid task = Upid.parse(proxmox.call(call).asText());
    if (task != null) {
      try {
        new ProxmoxTasks(proxmox, TimeSource.system()).await(task, _ -> {});
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", interrupted);
      }
    }
  }

  /** Removes a guest of the range in any state, and the backups of its VMID. */
  void clear(int vmid) {
    remove(vmid);
    if (!place.holds(vmid)) {
      return;
    }
    for (Json.Obj backup : backups(vmid)) {
      String volume = backup.text("volid", "");
      String path = storages() + "/" + volume.substring(0, volume.indexOf(':')) + "/content/";
      directly(ApiCall.put(path + volume).with("protected", false));
      directly(ApiCall.delete(path + volume));
    }
  }

  private String storages() {
    return "/nodes/" + node() + "/storage";
  }

  /** The backups of a VMID on all storages. */
  List<Json.Obj> backups(int vmid) {
    var keeping = ApiCall.get(storages()).with("content", "backup").with("enabled", true);
    return proxmox.call(keeping).objects().stream()
        .filter(storage -> storage.flag("active"))
        .map(storage -> storages() + "/" + storage.text("storage", "") + "/content")
        .flatMap(
            content -> proxmox.call(ApiCall.get(content).with("vmid", vmid)).objects().stream())
        .filter(volume -> "backup".equals(volume.text("content")))
        .toList();
  }

  /** Removes a guest of the range in any state. */
  void remove(int vmid) {
    ObservedGuest guest = inventory().guest(vmid);
    if (guest == null || !place.holds(vmid)) {
      return;
    }
    String path = path(guest.type(), vmid);
    try {
      directly(ApiCall.post(path + "/status/stop"));
    } catch (ProxmoxException notRunning) {
      // Stopping a container that is already stopped returns an error.
    }
    directly(ApiCall.delete(path).with("purge", true));
  }

  @Override
  public void close() {
    proxmox.close();
  }
}
