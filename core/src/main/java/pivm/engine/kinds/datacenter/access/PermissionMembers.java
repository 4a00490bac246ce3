package pivm.engine.kinds.datacenter.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CompositeId;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.Json;

/** The members of an entry that say who holds a permission, and on what. */
final class PermissionMembers implements CompositeId {
  @Override
  public SequencedMap<String, String> members() {
    var members = new LinkedHashMap<String, String>();
    members.put("path", "What it covers, such as /, /vms/100, /pool/shop or /storage/nas");
    members.put("guest", "Instead of path: a guest's name");
    members.put("user", "The user who holds it, such as maria@pve");
    members.put("group", "Instead of user: a group, such as ops");
    members.put("token", "Instead of user: a token, such as ci@pve!deploy");
    return members;
  }

  @Override
  public String join(Map<String, String> members) {
    String on = oneOf(members, "path", "guest");
    String type = oneOf(members, "user", "group", "token");
    String target = members.getOrDefault(on, "");
    String holder = members.getOrDefault(type, "");
    boolean path = on.equals("path");
    if (!CachedPatterns.matches(path ? PermissionId.TARGET : AccessNames.NAME, target)) {
      throw new IllegalArgumentException(
          on
              + " is '"
              + target
              + "'; write "
              + (path ? "a path such as /pool/shop" : "one guest's name or VMID"));
    }
    var id = new PermissionId(holder, path ? "/" + target : target);
    if (!CachedPatterns.matches(PermissionId.HOLDER, holder)
        || !id.holders().kind().noun().equals(type)) {
      throw new IllegalArgumentException(
          type
              + " is '"
              + holder
              + "'; write one user as maria@pve, one group as ops, or one token as ci@pve!deploy");
    }
    return id.toString();
  }

  private static String oneOf(Map<String, String> members, String... names) {
    List<String> given = Stream.of(names).filter(members::containsKey).toList();
    if (given.size() != 1) {
      throw new IllegalArgumentException(
          "a permission needs exactly one of " + String.join(", ", names));
    }
    return given.getFirst();
  }

  @Override
  public Json.Obj split(String id) {
    PermissionId parts = PermissionId.of(id);
    return Json.object()
        .put(parts.hasPath() ? "path" : "guest", parts.target())
        .put(parts.holders().kind().noun(), parts.holder())
        .build();
  }

  @Override
  public boolean isAlias(String id) {
    return id.contains(":") && !PermissionId.of(id).hasPath();
  }

  @Override
  public UnaryOperator<String> resolver(DesiredState guests, Collection<ObservedGuest> existing) {
    Map<String, List<Integer>> named = byName(guests, existing);
    return id -> {
      PermissionId parts = PermissionId.of(id);
      List<Integer> vmids = named.getOrDefault(parts.target(), List.of());
      return vmids.size() == 1 ? parts.on(vmids.getFirst()).toString() : id;
    };
  }

  /** A declared name goes first, so that renaming a guest by hand doesn't move its permissions. */
  static Map<String, List<Integer>> byName(
      DesiredState guests, Collection<ObservedGuest> existing) {
    var names = new TreeMap<Integer, String>();
    existing.stream()
        .filter(guest -> !guest.rehearsalCopy())
        .forEach(guest -> names.put(guest.vmid(), guest.name()));
    for (DesiredGuest guest : guests.guests()) {
      if (guest.hostname() != null && guest.power() != DesiredGuest.Power.ABSENT) {
        names.put(guest.vmid(), guest.hostname());
      }
    }
    var named = new TreeMap<String, List<Integer>>(String.CASE_INSENSITIVE_ORDER);
    names.forEach((vmid, name) -> named.computeIfAbsent(name, _ -> new ArrayList<>()).add(vmid));
    return named;
  }
}
