package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.lockout.ClusterTraffic;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.json.Json;

/** Reads the settings of migrations, the QDevice and Ceph. */
public final class TrafficReader {
  private static final Pattern NO_CEPH = Pattern.compile("not (?:installed|initialized)");
  private final Proxmox proxmox;
  private final List<String> unread = new ArrayList<>();

  private TrafficReader(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  public static ClusterTraffic read(Proxmox proxmox, Observer observer, Inventory inventory) {
    if (inventory.nodes().size() < 2) {
      return ClusterTraffic.NONE;
    }
    var reader = new TrafficReader(proxmox);
    Json.Obj options =
        reader.get("/cluster/options", "the migration network") instanceof Json.Obj found
            ? found
            : Json.object().build();
    String device =
        reader.get("/cluster/config/qdevice", "the QDevice") instanceof Json.Obj status
            ? status.text("QNetd host", "")
            : "";
    ClusterFilesystem files = observer.files();
    String ceph = files != null ? files.text("ceph.conf") : reader.ceph(inventory);
    return new ClusterTraffic(
        List.of(transfer("migration", options), transfer("replication", options)),
        device,
        ceph == null ? null : ClusterTraffic.Ceph.parse(ceph),
        reader.unread);
  }

  /** Only a node with Ceph's packages shows the file. */
  private @Nullable String ceph(Inventory inventory) {
    for (String node : inventory.nodes().keySet()) {
      if (inventory.online(node)
          && get("/nodes/" + node + "/ceph/cfg/raw", "Ceph's configuration")
              instanceof Json.Str(String text)) {
        return text;
      }
    }
    return null;
  }

  private static ClusterTraffic.Transfer transfer(String key, Json.Obj options) {
    Json.Obj parts = options.get(key) instanceof Json.Obj found ? found : Json.object().build();
    return new ClusterTraffic.Transfer(
        key, Subnet.parse(parts.text("network", "")), "insecure".equals(parts.text("type")));
  }

  private Json get(String path, String what) {
    try {
      return proxmox.call(ApiCall.get(path));
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      if (!NO_CEPH.matcher(String.valueOf(refused.getMessage())).find()) {
        unread.add(what + " is unknown (" + ClusterAnswers.reason(refused) + ")");
      }
      return Json.Null.NULL;
    }
  }
}
