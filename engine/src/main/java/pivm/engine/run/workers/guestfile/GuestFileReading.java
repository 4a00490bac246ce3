package pivm.engine.run.workers.guestfile;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.kinds.guest.change.FilePlanner;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.plan.GuestFileFacts;
import pivm.engine.observe.ConfigReading;
import pivm.engine.observe.Observer;
import pivm.engine.observe.ParallelReads;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Reads the {@link GuestFileFacts}. Entries without files and raw lines cause no call. */
public record GuestFileReading(
    Proxmox proxmox, Observer observer, NodeShell shell, Inventory inventory) {

  public GuestFileFacts of(List<DesiredGuest> entries) {
    Set<Integer> containers = new TreeSet<>();
    Set<HostingFacts.Listing> places = new LinkedHashSet<>();
    for (DesiredGuest declared : entries) {
      ObservedGuest guest = inventory.guest(declared.vmid());
      DesiredGuest entry = guest == null ? declared : declared.compared();
      if (RawLines.declared(entry) != null) {
        containers.add(
            guest == null && entry.origin() instanceof Origin.Clone clone
                ? clone.source()
                : entry.vmid());
      }
      if (!entry.files().all().isEmpty()) {
        places.addAll(new FilePlanner(entry, guest, inventory).listings());
      }
    }
    return new GuestFileFacts(
        rawLines(containers).rawLines(),
        ParallelReads.mapSlow(List.copyOf(places), place -> Map.entry(place, snippets(place)))
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)),
        Set.of());
  }

  /** Reads the raw lines of those guests that are containers. */
  public GuestFileFacts rawLines(Collection<Integer> vmids) {
    List<ObservedGuest> containers =
        inventory.existing(vmids).stream()
            .filter(one ->
                one.type() == GuestType.LXC && one.config() != null && inventory.online(one.node()))
            .toList();
    return new GuestFileFacts(
        ParallelReads.map(containers, one -> Map.entry(one.vmid(), lines(one))).stream()
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)),
        Map.of(),
        Set.of());
  }

  private Reading<List<String>> lines(ObservedGuest guest) {
    return observer.files() != null
        ? Reading.of(RawLines.all(guest.value(GuestConfig.RAW)))
        : Reading.attempt(() -> ConfigReading.rawLines(proxmox, guest));
  }

  private Reading<Map<String, GuestFileFacts.Copy>> snippets(HostingFacts.Listing place) {
    if (!shell.reaches(place.node())) {
      return listed(place);
    }
    try {
      return Reading.of(new SnippetShell(shell).list(place.node(), place.storage()));
    } catch (IOException failed) {
      return Reading.unreadable(String.valueOf(failed.getMessage()));
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return Reading.unreadable("interrupted");
    }
  }

  /**
   * Without the privilege, Proxmox silently lists none (pve-storage, src/PVE/Storage.pm {@code
   * check_volume_access}).
   */
  private Reading<Map<String, GuestFileFacts.Copy>> listed(HostingFacts.Listing place) {
    String storage = "/storage/" + place.storage();
    if (!inventory.rights().has(storage, "Datastore.Allocate")) {
      return Reading.unreadable("that needs a root shell, or Datastore.Allocate on " + storage);
    }
    return Reading.attempt(() -> {
      Map<String, GuestFileFacts.Copy> copies = new HashMap<>();
      for (Json.Obj row :
          proxmox
              .call(
                  ApiCall.get("/nodes/" + place.node() + storage + "/content")
                      .with("content", place.content()))
              .objects()) {
        String name = FileRole.ownName(row.text("volid"));
        if (name != null) {
          copies.put(name, new GuestFileFacts.Copy.Listed(row.integer("size", 0)));
        }
      }
      return copies;
    });
  }
}
