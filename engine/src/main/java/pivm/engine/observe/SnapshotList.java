package pivm.engine.observe;

import java.time.Instant;
import java.util.List;
import pivm.engine.model.inventory.Snapshot;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/** Reads the API's list of a guest's snapshots. */
public final class SnapshotList {

  private SnapshotList() {}

  /**
   * @param guest its path in the API
   */
  public static List<Snapshot> read(Proxmox proxmox, String guest) {
    return of(proxmox.call(ApiCall.get(guest + "/snapshot")));
  }

  public static List<Snapshot> of(Json data) {
    return data.objects().stream()
        .filter(row -> !row.text("name", "").equals("current"))
        .map(row -> {
          Long taken = row.integer("snaptime");
          return new Snapshot(
              row.text("name", ""),
              taken == null ? null : Instant.ofEpochSecond(taken),
              row.text("description", ""),
              row.text("parent"),
              row.flag("vmstate"),
              row.text("snapstate"));
        })
        .toList();
  }
}
