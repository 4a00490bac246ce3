package pivm.proxmox;

import java.util.SortedMap;
import java.util.TreeMap;
import pivm.proxmox.json.Json;

/**
 * The resource pools that the user may audit.
 *
 * @param comments by the pools' names
 */
public record PoolList(SortedMap<String, String> comments) {
  public static final ApiCall CALL = ApiCall.get("/pools");

  public static PoolList read(Proxmox proxmox) {
    return of(proxmox.call(CALL));
  }

  public static PoolList of(Json answer) {
    var comments = new TreeMap<String, String>();
    answer.objects().forEach(row -> comments.put(row.text("poolid", ""), row.text("comment", "")));
    return new PoolList(comments);
  }
}
