package pivm.proxmox;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry of the list of realms. The comment is null if it has none. */
public record RealmEntry(String name, String type, @Nullable String comment, boolean isDefault) {
  public static List<RealmEntry> read(Proxmox proxmox) {
    return proxmox.call(ApiCall.get("/access/domains")).objects().stream()
        .map(row ->
            new RealmEntry(
                row.text("realm", ""),
                row.text("type", ""),
                row.text("comment"),
                row.flag("default")))
        .toList();
  }
}
