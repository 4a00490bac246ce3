package pivm.engine.kinds.datacenter.access;

import static pivm.engine.kinds.datacenter.access.PermissionRows.NOT_PROPAGATED;
import static pivm.engine.kinds.datacenter.access.PermissionRows.PROPAGATE;
import static pivm.engine.kinds.datacenter.access.PermissionRows.ROLES;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.Json;

/** Checks what a permission names, since Proxmox accepts entries for things that don't exist. */
final class PermissionRules implements CollectionRules {
  /**
   * The paths that accept new entries, with * for a name (pve-access-control, {@code check_path}).
   */
  private static final String PATHS =
      ("/|/access(/(groups|realm)(/*)?)?|/(nodes|storage)(/*)?|/pool(/*){0,3}|/mapping(/*){0,2}"
              + "|/vms(/[1-9]\\d{2,})?|/sdn(/(controllers|dns|fabrics|ipams|prefix-lists|route-maps)(/*)?)?"
              + "|/sdn/zones(/*(/*(/[1-9]\\d{0,3})?)?)?")
          .replace("*", AccessNames.NAME);

  private static final String EXAMPLES =
      "; use for example /vms/100, /pool/NAME, /storage/NAME or /nodes/NAME";

  @Override
  public String normalId(String id) {
    return id.contains(":") ? PermissionId.of(id).toString() : id;
  }

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return seen.flag(AccessNames.PROVIDED);
  }

  @Override
  public boolean isSpared(String id, ObjectReader reader) {
    return AccessNames.isConnected(PermissionId.of(id).holder(), reader);
  }

  @Override
  public Map<String, Setting> defaults() {
    return Map.of(PROPAGATE, Setting.of("1"), NOT_PROPAGATED, new Setting.Unset());
  }

  @Override
  public void dropDerived(String id, SortedMap<String, String> values) {
    values.remove(PROPAGATE, "1");
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    if (entry.absent()) {
      return List.of();
    }
    if (PermissionId.of(entry.id()).holder().equals(AccessState.ROOT)) {
      return List.of(
          "root@pam may always do everything, and Proxmox drops its entries; delete this one");
    }
    Set<String> roles = CollectionField.words(entry.value(ROLES));
    Set<String> local = CollectionField.words(entry.value(NOT_PROPAGATED));
    if (roles.isEmpty()) {
      return List.of("it needs roles; list all of them, or declare \"state\": \"absent\"");
    }
    return local.isEmpty()
            || (roles.containsAll(local)
                && !roles.equals(local)
                && !"0".equals(entry.value(PROPAGATE)))
        ? List.of()
        : List.of(
            NOT_PROPAGATED
                + " must list some of its roles; for all of them, write only \"propagate\": false");
  }

  @Override
  public List<String> doubts(DesiredObject entry) {
    PermissionId id = PermissionId.of(entry.id());
    return entry.absent() || !id.hasPath() || AccessPaths.isChecked(id.target())
        ? List.of()
        : List.of(
            "Proxmox never checks the path " + id.target() + ", so this has no effect" + EXAMPLES);
  }

  /**
   * A removal whose guest is uncertain must be blocked like any other entry, and not count as done.
   */
  @Override
  public SortedMap<String, DesiredObject> complete(
      SortedMap<String, DesiredObject> declared, DesiredState guests, ObjectFacts facts) {
    Set<String> names =
        PermissionMembers.byName(guests, facts.inventory().guests().values()).keySet();
    boolean hidden = !facts.inventory().rights().seesAllGuests();
    var all = new TreeMap<>(declared);
    all.replaceAll((id, entry) ->
        entry.absent()
                && !PermissionId.of(id).hasPath()
                && (hidden || names.contains(PermissionId.of(id).target()))
            ? new DesiredObject(entry.place(), id, false, entry.settings())
                .with(ROLES, Setting.of("NoAccess"))
            : entry);
    dropDestroyed(all, guests, names, facts);
    keepUncertain(all, facts);
    return all;
  }

  /**
   * The entries of a guest that is declared absent are never created, since they would outlive it.
   */
  private static void dropDestroyed(
      SortedMap<String, DesiredObject> all,
      DesiredState guests,
      Set<String> names,
      ObjectFacts facts) {
    var gone = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (DesiredGuest guest : guests.guests()) {
      if (guest.power() == DesiredGuest.Power.ABSENT && facts.inventory().wouldShow(guest.vmid())) {
        gone.add(AccessPaths.guest(guest.vmid()));
        Stream.ofNullable(guest.hostname())
            .filter(name -> !names.contains(name))
            .forEach(gone::add);
      }
    }
    all.keySet()
        .removeIf(
            id -> !facts.objects().containsKey(id) && gone.contains(PermissionId.of(id).target()));
  }

  /** While a name is unresolved, it may mean any of its holder's guests, so none is undeclared. */
  private static void keepUncertain(SortedMap<String, DesiredObject> all, ObjectFacts facts) {
    var holders = new HashSet<String>();
    for (DesiredObject entry : List.copyOf(all.values())) {
      PermissionId id = PermissionId.of(entry.id());
      if (!entry.absent() && !id.hasPath() && holders.add(id.holder())) {
        HolderRules.startingWith(id.holder() + ":/vms/", facts.objects())
            .forEach(held ->
                all.putIfAbsent(
                    held, new DesiredObject(entry.place(), held, false, new TreeMap<>())));
      }
    }
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      return;
    }
    PermissionId id = PermissionId.of(change.id());

    if (!id.hasPath()) {
      review.block(unresolved(id, facts));
    } else if (!CachedPatterns.matches(PATHS, id.target())) {
      review.block("Proxmox has no path " + id.target() + EXAMPLES);
    }
    // A creation that fails deletes the guest's entries, or has lost the VMID to another guest.
    review.waitFor(
        facts.steps(
            id.vmid(), one -> one instanceof Operation.Create || one instanceof Operation.Clone));
  }

  private static String unresolved(PermissionId id, ObjectFacts facts) {
    Map<String, List<Integer>> named =
        PermissionMembers.byName(new DesiredState(List.of()), facts.inventory().guests().values());
    List<Integer> vmids = named.getOrDefault(id.target(), List.of());
    if (vmids.isEmpty()) {
      return "no "
          + (facts.inventory().rights().seesAllGuests() ? "" : "visible ")
          + "guest is named "
          + id.target()
          + NearestName.hint(id.target(), named.keySet());
    }
    return vmids.size() > 1
        ? "several guests have this name; write a path such as /vms/" + vmids.getFirst()
        : "another entry declares "
            + id.on(vmids.getFirst())
            + ", or the guests' entries use this name differently; keep one entry, with the guest's path";
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    PermissionId id = PermissionId.of(change.id());
    Inventory cluster = then.inventory();
    String[] path = id.target().split("/", 3);
    boolean missing =
        !change.removes()
            && path.length == 3
            && switch (path[1]) {
              case "vms" -> cluster.wouldShow(id.vmid()) && then.guest(id.vmid()) == null;
              case "pool" ->
                  cluster.rights().has(id.target(), "Pool.Audit")
                      && !cluster.cluster().pools().contains(path[2]);
              case "storage" ->
                  cluster.rights().listsStorage(path[2]) && cluster.storage(path[2]) == null;
              case "nodes" -> cluster.node(path[2]) == null;
              default -> false;
            };
    return missing
        ? List.of(
            id.target() + " doesn't exist; the permission will apply to whatever is created there")
        : List.of();
  }
}
