package pivm.engine.observe;

import pivm.engine.model.inventory.Storage;
import pivm.proxmox.json.Json;

/** Reads the rows of a storage's content. */
public final class VolumeReading {

  private VolumeReading() {}

  public static Storage.Volume of(Json.Obj row) {
    return new Storage.Volume(
        row.text("volid", ""),
        row.text("content", ""),
        TextSets.vmid(row.text("vmid")),
        row.integer("size", row.integer("approximate-size", 0)),
        row.text("format", ""),
        row.integer("ctime", 0),
        row.text("parent"),
        row.text("notes"),
        row.flag("protected"),
        "failed".equals(row.get("verification").asObject().text("state")),
        row.text("encrypted"),
        !row.has("size") && row.has("approximate-size"));
  }
}
