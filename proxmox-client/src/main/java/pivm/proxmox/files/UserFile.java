package pivm.proxmox.files;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.WordList;

/**
 * The pools in the file {@code user.cfg} (pve-access-control, src/PVE/AccessControl.pm, {@code
 * parse_user_config}). About users, roles and permissions, the API has more complete data.
 *
 * @param pools the pools, by name
 */
public record UserFile(SortedMap<String, Pool> pools) {
  /** A resource pool. */
  public record Pool(String comment, SortedSet<Integer> vmids) {}

  static UserFile read(@Nullable String text) {
    var file = new UserFile(new TreeMap<>());
    if (text != null) {
      text.lines().forEach(file::line);
    }
    return file;
  }

  private void line(String line) {
    String[] fields = line.strip().split(":", -1);
    if (fields.length >= 4 && fields[0].equals("pool")) {
      var vmids = new TreeSet<Integer>();
      for (String vmid : WordList.split(fields[3])) {
        if (vmid.matches("\\d{1,9}")) {
          vmids.add(Integer.valueOf(vmid));
        }
      }
      pools.put(fields[1], new Pool(PercentEscapes.decode(fields[2]), vmids));
    }
  }
}
