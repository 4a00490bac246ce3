package pivm.engine.observe;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.model.access.AccessEntry;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GroupEntry;
import pivm.proxmox.Permissions;
import pivm.proxmox.PoolList;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.RealmEntry;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/** Reads who may do what. The guests' pools and the caller's rights come from the inventory. */
public final class AccessReader {
  private final Proxmox proxmox;
  private final Inventory seen;

  private final Map<String, Set<String>> poolStorages;

  private AccessReader(Proxmox proxmox, Inventory seen, Map<String, Set<String>> poolStorages) {
    this.poolStorages = poolStorages;
    this.proxmox = proxmox;
    this.seen = seen;
  }

  /**
   * Needs five calls. What the caller can't see is noted in {@link AccessState#gaps}.
   *
   * @param storages true to read the pools' storages too, with one call for each pool. Otherwise
   *     the state must not be asked about storages
   * @throws ProxmoxException if a call fails for another reason than missing privileges
   */
  public static AccessState read(Proxmox proxmox, Inventory seen, boolean storages) {
    return read(proxmox, seen, storages, new ConcurrentHashMap<>());
  }

  /**
   * @param poolStorages the pools that aren't read again; the others are added, from several
   *     threads
   */
  public static AccessState read(
      Proxmox proxmox, Inventory seen, boolean storages, Map<String, Set<String>> poolStorages) {
    try {
      return new AccessReader(proxmox, seen, poolStorages).read(storages);
    } catch (ProxmoxException.Forbidden notForUs) {
      return AccessState.unreadable();
    }
  }

  private AccessState read(boolean storages) {
    var users = new TreeMap<String, AccessState.User>();
    var tokens = new TreeMap<String, AccessState.Token>();
    var groups = new TreeSet<String>();
    for (Json.Obj listed :
        proxmox.call(ApiCall.get("/access/users").with("full", true)).objects()) {
      String id = listed.text("userid", "");
      AccessState.User user = AccessState.User.of(listed);
      users.put(id, user);
      groups.addAll(user.groups());
      listed
          .get("tokens")
          .objects()
          .forEach(token ->
              tokens.put(
                  id + "!" + token.text("tokenid", ""),
                  new AccessState.Token(token.flag("privsep"), token.integer("expire", 0))));
    }
    var missingMembers = new HashMap<String, Set<String>>();
    for (GroupEntry group : GroupEntry.read(proxmox)) {
      String name = group.name();
      groups.add(name);
      group.users().stream()
          .filter(id -> !users.containsKey(id))
          .forEach(id -> missingMembers.computeIfAbsent(id, _ -> new HashSet<>()).add(name));
    }
    var roles = new HashMap<String, Set<String>>();
    list("roles")
        .forEach(role ->
            roles.put(role.text("roleid", ""), Set.copyOf(WordList.split(role.text("privs")))));
    var realms = new HashMap<String, String>();
    RealmEntry.read(proxmox).forEach(realm -> realms.put(realm.name(), realm.type()));
    List<AccessEntry> entries = list("acl").stream().map(AccessReader::entry).toList();
    entries.stream()
        .map(AccessEntry::holder)
        .filter(AccessHolder::isGroup)
        .forEach(group -> groups.add(group.id()));
    return new AccessState(
        users,
        tokens,
        groups,
        roles,
        realms,
        entries,
        pools(storages),
        missingMembers,
        gaps(entries));
  }

  private List<Json.Obj> list(String name) {
    return proxmox.call(ApiCall.get("/access/" + name)).objects();
  }

  private static AccessEntry entry(Json.Obj row) {
    String id = row.text("ugid", "");
    return new AccessEntry(
        row.text("path", "/"),
        row.text("type", "").equals("group") ? AccessHolder.group(id) : AccessHolder.account(id),
        row.text("roleid", ""),
        row.flag("propagate"));
  }

  /**
   * An entry that is newer than the inventory looks like a path without rights, so gaps are checked
   * twice.
   */
  private Set<AccessGap> gaps(List<AccessEntry> entries) {
    if (seen.rights().everything()
        || AccessGap.of(AccessGap.explicit(seen.rights(), entries)).isEmpty()) {
      return Set.of();
    }
    return AccessGap.of(
        AccessGap.explicit(
            ClusterReading.rights(Permissions.read(proxmox, Permissions.CALL)), entries));
  }

  private SortedMap<String, AccessState.Pool> pools(boolean storages) {
    List<String> names =
        seen.cluster().pools().stream()
            .filter(name -> !PoolRows.POOLS.rules().isOwn(name))
            .toList();
    List<Set<String>> members =
        ParallelReads.map(
            names,
            name ->
                storages
                    ? new HashSet<>(poolStorages.computeIfAbsent(name, this::storages))
                    : new HashSet<>());
    var pools = new TreeMap<String, AccessState.Pool>();
    for (int i = 0; i < names.size(); i++) {
      pools.put(names.get(i), new AccessState.Pool(members.get(i)));
    }
    for (ObservedGuest guest : seen.guests().values()) {
      if (guest.pool() != null) {
        pools
            .computeIfAbsent(guest.pool(), _ -> new AccessState.Pool(new HashSet<>()))
            .members()
            .add(AccessPaths.guest(guest.vmid()));
      }
    }
    return pools;
  }

  private Set<String> storages(String pool) {
    try {
      return proxmox
          .call(PoolList.CALL.with("poolid", pool).with("type", "storage"))
          .objects()
          .stream()
          .flatMap(one -> one.get("members").objects().stream())
          .map(member -> "/storage/" + member.text("storage", ""))
          .collect(Collectors.toCollection(HashSet::new));
    } catch (ProxmoxException.NotFound goneOrPlanned) {
      return new HashSet<>();
    }
  }
}
