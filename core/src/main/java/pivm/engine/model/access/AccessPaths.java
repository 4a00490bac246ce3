package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.manifest.GuestSelector;

/** The paths that permissions are given on. */
public final class AccessPaths {
  /** The paths that Proxmox always evaluates when it lists somebody's permissions. */
  public static final List<String> TOP =
      List.of("/", "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage", "/vms");

  private static final Pattern CHECKED =
      Pattern.compile(
          "/|/(access|mapping|pool|sdn)(/.+)?|/(nodes|storage)(/[^/]+)?|/vms(/(\\d+|\\*))?");

  private AccessPaths() {}

  public static String guest(int vmid) {
    return "/vms/" + vmid;
  }

  /** Returns 0 if the path isn't a guest's. */
  public static int vmid(String path) {
    return path.startsWith("/vms/") && GuestSelector.VMID.matcher(name(path)).matches()
        ? Integer.parseInt(name(path))
        : 0;
  }

  public static String normalize(String path) {
    return Stream.of(path.split("/", -1))
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("/", "/", ""));
  }

  /** Returns {@code /}, {@code /vms} and {@code /vms/100} for {@code /vms/100}. */
  public static List<String> levels(String path) {
    List<String> levels = new ArrayList<>(List.of("/"));
    for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
      levels.add(path.substring(0, end));
    }
    if (path.length() > 1) {
      levels.add(path);
    }
    return levels;
  }

  /** {@code vms} for {@code /vms/100}. */
  public static String kind(String path) {
    int end = path.indexOf('/', 1);
    return path.substring(1, end < 0 ? path.length() : end);
  }

  /** {@code 100} for {@code /vms/100}; empty for {@code /vms}. */
  public static String name(String path) {
    int end = path.indexOf('/', 1);
    return end < 0 ? "" : path.substring(end + 1);
  }

  /**
   * True if a privilege can be used on a path, as in Proxmox's web interface (pve-access-control,
   * src/PVE/RPCEnvironment.pm {@code compute_api_permission}).
   */
  public static boolean counts(String privilege, String path) {
    String area =
        switch (kind(path)) {
          case "vms" -> "VM.";
          case "storage" -> "Datastore.";
          case "nodes" -> "Sys.";
          case "sdn" -> "SDN.";
          case "mapping" -> "Mapping.";
          default -> "";
        };
    return privilege.startsWith(area) || privilege.startsWith("Permissions.");
  }

  /** Returns those of the privileges that Proxmox checks on a path or a pool's members, sorted. */
  static List<String> usable(Set<String> privileges, String path) {
    List<String> areas =
        switch (kind(path)) {
          case "" -> List.of("Sys.", "Datastore.Audit", "Permissions.");
          case "access" ->
              List.of("Sys.Audit", "Sys.Modify", "User.", "Group.", "Realm.", "Permissions.");
          case "pool" -> List.of("Pool.", "VM.", "Datastore.", "Permissions.");
          default -> List.of("");
        };
    return privileges.stream()
        .filter(one ->
            opensMonitor(one, privileges, path)
                || (counts(one, path) && areas.stream().anyMatch(one::startsWith)))
        .sorted()
        .toList();
  }

  /**
   * QEMU's monitor checks these on the VM (qemu-server, src/PVE/API2/Qemu.pm {@code monitor}).
   * Sys.Audit only reads, so it is no news for somebody who sees the guest.
   */
  private static boolean opensMonitor(String privilege, Set<String> held, String path) {
    return ((privilege.equals("Sys.Audit") && !held.contains("VM.Audit"))
            || privilege.equals("Sys.Modify"))
        && (path.startsWith("/vms") || path.startsWith("/pool"));
  }

  /** False for a path on which Proxmox never looks for privileges, such as {@code /node/a}. */
  public static boolean isChecked(String path) {
    return CHECKED.matcher(path).matches();
  }

  /** Returns the words before a pool's name if the privileges are only about its members. */
  public static String members(List<String> privileges, String path) {
    if (!kind(path).equals("pool") || privileges.isEmpty()) {
      return "";
    }
    if (privileges.stream().allMatch(one -> one.startsWith("VM.") || one.startsWith("Sys."))) {
      return "future guests in ";
    }
    return privileges.stream().allMatch(one -> one.startsWith("Datastore."))
        ? "future storages in "
        : "";
  }
}
