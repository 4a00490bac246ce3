package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.proxmox.ApiCall;

/** Makes random calls that change permissions. All names begin with {@code pivm-acl}. */
public record RandomPermissions(Random random, List<Integer> guests, String storage) {
  public static final List<String> USERS =
      List.of("pivm-acl-a@pve", "pivm-acl-b@pve", "pivm-acl-c@pve", "pivm-acl-d@pve");
  public static final List<String> GROUPS = List.of("pivm-acl-x", "pivm-acl-y", "pivm-acl-z");
  public static final List<String> POOLS =
      List.of("pivm-acl-p", "pivm-acl-p/in", "pivm-acl-p/in/most", "pivm-acl-q");
  public static final List<String> ROLES = List.of("pivm-acl-r", "pivm-acl-s");
  public static final List<String> PRIVILEGES =
      List.of(
          "VM.Audit", "VM.Allocate", "VM.PowerMgmt", "Datastore.Audit", "Sys.Modify", "Pool.Audit");

  public List<ApiCall> creations() {
    List<ApiCall> calls = new ArrayList<>();
    GROUPS.forEach(id -> calls.add(ApiCall.post("/access/groups").with("groupid", id)));
    ROLES.forEach(id ->
        calls.add(
            ApiCall.post("/access/roles").with("roleid", id).with("privs", some(PRIVILEGES))));
    POOLS.forEach(id -> calls.add(ApiCall.post("/pools").with("poolid", id)));
    for (String id : USERS) {
      calls.add(ApiCall.post("/access/users").with("userid", id).with("groups", some(GROUPS)));
      calls.add(ApiCall.post("/access/users/" + id + "/token/ci"));
    }
    return calls;
  }

  public ApiCall change(AccessState state) {
    List<AccessEntry> own =
        state.entries().stream()
            .filter(one -> one.holder().id().startsWith("pivm-acl"))
            .sorted(Comparator.comparing(AccessEntry::toString))
            .toList();
    return switch (random.nextInt(12)) {
      case 0 ->
          ApiCall.put("/access/users/" + any(USERS))
              .with("groups", some(GROUPS))
              .with("append", random.nextInt(4) == 0);
      case 1 ->
          ApiCall.put("/access/users/" + any(USERS) + "/token/ci")
              .with("privsep", random.nextBoolean());
      case 2 ->
          ApiCall.put("/access/roles/" + any(ROLES))
              .with("privs", some(PRIVILEGES))
              .with("append", random.nextInt(4) == 0);
      case 3 -> membership(state, "vms", any(guests).toString());
      case 4 -> membership(state, "storage", storage);
      case 5, 6 -> call(own.isEmpty() ? entry() : any(own)).with("delete", true);
      default -> call(entry());
    };
  }

  private ApiCall membership(AccessState state, String kind, String id) {
    String pool = any(POOLS);
    boolean member =
        Objects.requireNonNull(state.pools().get(pool)).members().contains("/" + kind + "/" + id);
    return ApiCall.put("/pools")
        .with("poolid", pool)
        .with(kind, id)
        .with(member ? "delete" : "allow-move", true);
  }

  private AccessEntry entry() {
    return new AccessEntry(
        any(paths()),
        random.nextBoolean() ? account() : AccessHolder.group(any(GROUPS)),
        any(
            random.nextBoolean()
                ? ROLES
                : List.of("NoAccess", "Administrator", "PVEAuditor", "PVEVMUser")),
        random.nextInt(4) > 0);
  }

  private static ApiCall call(AccessEntry entry) {
    return ApiCall.put("/access/acl")
        .with("path", entry.path())
        .with(entry.holder().type().word() + "s", entry.holder().id())
        .with("roles", entry.role())
        .with("propagate", entry.propagate());
  }

  public AccessHolder account() {
    return AccessHolder.account(any(USERS) + (random.nextInt(3) == 0 ? "!ci" : ""));
  }

  public List<String> paths() {
    List<String> paths =
        new ArrayList<>(
            List.of(
                "/",
                "/vms",
                "/pool",
                "/storage",
                "/storage/" + storage,
                "/access",
                "/access/groups"));
    guests.forEach(vmid -> paths.add("/vms/" + vmid));
    POOLS.forEach(pool -> paths.add("/pool/" + pool));
    return paths;
  }

  public <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private String some(List<String> all) {
    return all.stream().filter(_ -> random.nextBoolean()).collect(Collectors.joining(","));
  }

  /** Returns a state with only a realm and built-in roles. */
  public static AccessState empty() {
    return new AccessState(
        new TreeMap<>(),
        new TreeMap<>(),
        Set.of(),
        Map.of(
            "NoAccess",
            Set.of(),
            "Administrator",
            Set.copyOf(PRIVILEGES),
            "PVEAuditor",
            Set.of("VM.Audit")),
        Map.of("pve", "pve"),
        List.of(),
        new TreeMap<>(),
        Map.of(),
        Set.of());
  }
}
