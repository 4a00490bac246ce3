package pivm.engine.model.access;

import java.util.List;
import java.util.stream.Collectors;
import pivm.proxmox.json.Json;

/** Gives one role to one holder on a path. */
public record AccessEntry(String path, AccessHolder holder, String role, boolean propagate) {
  /** {@code PVEVMAdmin on /pool/shop}. */
  public String grant() {
    return role + " on " + path;
  }

  /** {@code group ops: PVEVMAdmin on /pool/shop}. */
  public String text() {
    return (holder.isGroup() ? "group " + holder.id() + ": " : "") + grant();
  }

  public static String text(List<AccessEntry> entries) {
    return entries.stream()
        .map(one -> one.text())
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  public Json.Obj json() {
    return Json.object()
        .put("path", path)
        .put(holder.type().word(), holder.id())
        .put("role", role)
        .put("propagate", propagate)
        .build();
  }
}
