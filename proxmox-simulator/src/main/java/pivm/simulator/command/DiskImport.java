package pivm.simulator.command;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Volume;

/**
 * {@code qm disk import}, for which there is no API call: imports an image on the node as a disk of
 * a VM (qemu-server, src/PVE/CLI/qm.pm and src/PVE/QemuServer/ImportDisk.pm).
 */
final class DiskImport {
  private static final int FAILED = 255;
  private static final int ERRNO_NOT_FOUND = 2;

  private final Caller caller;

  DiskImport(Caller caller) {
    this.caller = caller;
  }

  /**
   * @param words the arguments of {@code qm disk import}
   */
  int run(CommandWords words, Terminal terminal) {
    if (words.plain().size() != 3) {
      terminal.err(
          "400 not enough arguments\nqm disk import <vmid> <source> <storage> [OPTIONS]\n");
      return FAILED;
    }
    try {
      return caller.with(cluster -> imported(cluster, words, terminal));
    } catch (ApiError refused) {
      terminal.err(refused.text() + "\n");
      return refused.text().endsWith(".conf' does not exist") ? ERRNO_NOT_FOUND : FAILED;
    }
  }

  private int imported(Cluster cluster, CommandWords words, Terminal terminal) {
    String node = caller.node();
    int vmid = Integer.parseInt(words.plain().getFirst());
    String source = words.plain().get(1);
    Guest guest = cluster.guest(Kind.QEMU, node, vmid);
    guest.checkLock();
    Volume image = at(cluster, node, source);
    if (image == null) {
      terminal.err(source + ": non-existent or non-regular file\n");
      return ERRNO_NOT_FOUND;
    }
    Storage storage = cluster.storages().enabled(words.plain().getLast(), node);
    terminal.out("importing disk '" + source + "' to VM " + vmid + " ...\n");
    String format = words.options().get("format");
    Volume created =
        cluster.storages().allocate(storage, node, Kind.QEMU, vmid, format, image.size());
    String key = words.options().get("target-disk");
    if (key == null || key.startsWith("unused")) {
      Volumes.retire(cluster, guest, Drive.parse(created.id()));
      key = keyOf(guest, created);
    } else {
      guest.config().put(key, created.id() + ",size=" + Sizes.format(created.size()));
    }
    cluster.changed();
    terminal.out(key + ": successfully imported disk '" + created.id() + "'\n");
    return 0;
  }

  private static String keyOf(Guest guest, Volume created) {
    return guest.config().values().entrySet().stream()
        .filter(entry -> entry.getValue().equals(created.id()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  private static @Nullable Volume at(Cluster cluster, String node, String path) {
    for (Storage storage : cluster.storages().all()) {
      if (storage.isOn(node)) {
        for (Volume volume : storage.space(node).volumes()) {
          if (storage.pathOf(volume.name()).equals(path)) {
            return volume;
          }
        }
      }
    }
    return null;
  }
}
