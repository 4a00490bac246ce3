package pivm.proxmox;

import java.util.List;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/** An entry of the list of groups. It may name users that no longer exist. */
public record GroupEntry(String name, List<String> users) {
  public static final ApiCall CALL = ApiCall.get("/access/groups");

  public static List<GroupEntry> read(Proxmox proxmox) {
    return of(proxmox.call(CALL));
  }

  public static List<GroupEntry> of(Json answer) {
    return answer.objects().stream()
        .map(row -> new GroupEntry(row.text("groupid", ""), WordList.split(row.text("users"))))
        .toList();
  }
}
