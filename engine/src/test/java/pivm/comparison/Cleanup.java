package pivm.comparison;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Removes what sequences have created: their guests, and objects with the playground's prefix. */
record Cleanup(Side side, Playground playground, Layout layout) {

  /** Returns the VMIDs that a guest, a volume, a backup, a job or HA uses. */
  Set<Integer> used() {
    Set<Integer> used = new HashSet<>();
    guests().forEach(guest -> used.add((int) guest.integer("vmid", 0)));
    list("/cluster/replication").forEach(job -> used.add((int) job.integer("guest", 0)));
    list("/cluster/ha/resources")
        .forEach(one -> used.add(Integer.parseInt(one.text("sid", "").substring(3))));
    contents()
        .forEach(path -> list(path).forEach(volume -> used.add((int) volume.integer("vmid", 0))));
    return used;
  }

  /** Removes the storages, backup jobs and HA rules. */
  void objects() throws InterruptedException {
    remove("/cluster/backup", "id");
    remove("/cluster/ha/rules", "rule");
    remove("/storage", "storage");
  }

  private void remove(String collection, String key) throws InterruptedException {
    for (String name : own(collection, key)) {
      send(ApiCall.delete(collection + "/" + name));
    }
  }

  /** Removes the pools, which must have no guests. */
  void pools() throws InterruptedException {
    for (String pool : own("/pools", "poolid")) {
      for (Json.Obj member :
          side.proxmox()
              .call(ApiCall.get("/pools").with("poolid", pool).with("type", "storage"))
              .objects()
              .getFirst()
              .get("members")
              .objects()) {
        send(
            ApiCall.put("/pools")
                .with("poolid", pool)
                .with("storage", member.text("storage", ""))
                .with("delete", true));
      }
      send(ApiCall.delete("/pools").with("poolid", pool));
    }
  }

  /** Removes guests in any state. Their VMIDs must have been unused before the sequence. */
  void guests(Set<Integer> vmids) throws InterruptedException {
    for (Json.Obj guest : guests()) {
      if (vmids.contains((int) guest.integer("vmid", 0))) {
        String path = "/nodes/" + guest.text("node") + "/" + guest.text("id");
        ApiCall removal = ApiCall.delete(path).with("purge", true);
        if (!send(removal)) {
          send(ApiCall.put(path + "/config").with("protection", false));
          if (!send(removal)) {
            send(ApiCall.post(path + "/status/stop"));
            send(removal);
          }
        }
      }
    }
  }

  /** Removes the backups and replicas of guests that no longer exist. */
  void volumes(Set<Integer> vmids) throws InterruptedException {
    for (String path : contents()) {
      for (Json.Obj volume : list(path)) {
        if (vmids.contains((int) volume.integer("vmid", 0))) {
          send(ApiCall.delete(path + "/" + volume.text("volid")));
        }
      }
    }
  }

  private List<String> contents() {
    List<String> paths = new ArrayList<>();
    for (String node : layout.nodes()) {
      for (Json.Obj storage : list("/nodes/" + node + "/storage")) {
        if (storage.flag("active") && playground.storages().contains(storage.text("storage", ""))) {
          paths.add("/nodes/" + node + "/storage/" + storage.text("storage") + "/content");
        }
      }
    }
    return paths;
  }

  /** Returns the longest names first, so that a nested pool comes before its parent. */
  private List<String> own(String collection, String key) {
    Predicate<String> own = name -> name.startsWith(playground.prefix());
    return list(collection).stream()
        .map(one -> one.text(key, ""))
        .filter(own)
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  private List<Json.Obj> guests() {
    return side.proxmox().call(ApiCall.get("/cluster/resources").with("type", "vm")).objects();
  }

  private List<Json.Obj> list(String path) {
    return side.proxmox().call(ApiCall.get(path)).objects();
  }

  private boolean send(ApiCall call) throws InterruptedException {
    return side.perform(call, List.of()).accepted();
  }
}
