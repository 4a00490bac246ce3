package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.ObjectValues;
import pivm.engine.model.plan.ObjectValues.Handling;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Side;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Stamp;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Compares a guest and its entry with their base. */
public final class GuestSides {
  /** Keys that Proxmox changes by itself. */
  private static final Set<String> VOLATILE = Set.of("lock", "parent", "digest");

  private static final String RULES = "ha.rules";

  private final DesiredGuest entry;
  private final ObservedGuest guest;
  private final GuestConfig config;
  private final Inventory inventory;
  private final Sides sides;
  private final Map<String, String> declared;
  private final Map<String, String> actual;
  private final ObjectValues values;

  private GuestSides(
      DesiredGuest entry,
      ObservedGuest guest,
      List<FieldChange> copies,
      Inventory inventory,
      Sides sides) {
    this.entry = entry;
    this.guest = guest;
    this.config = Objects.requireNonNull(guest.config());
    this.inventory = inventory;
    this.sides = sides;
    this.declared = declared(entry);
    this.actual = actual();
    copies.forEach(one -> actual.put(one.path(), "edited"));
    this.values = new ObjectValues(Base.key(entry.vmid()), guest.asSubject(), declared, actual);
    copies.forEach(values::differs);
    values.atCreation(
        CreationOnlyFields.values(entry), field -> EffectTable.atCreation(entry, field));
  }

  /**
   * @param guest its configuration must have been read
   * @param matches true if a plan for the whole entry is known to be empty
   * @param copies the files that somebody has edited on a node
   */
  public static ComparedObject compare(
      DesiredGuest entry,
      ObservedGuest guest,
      boolean matches,
      List<FieldChange> copies,
      Inventory inventory,
      PlanOptions options) {
    Sides sides = options.sides();
    Stamp stamp = stamp(entry, guest);
    return matches && copies.isEmpty() && sides.knows(Base.key(entry.vmid()), stamp)
        ? ComparedObject.NONE
        : sides.compare(
            () ->
                new GuestSides(entry, guest, copies, inventory, sides)
                    .values(matches)
                    .stamped(stamp),
            requested(entry, options));
  }

  /** Returns the values of both sides, without comparing them. */
  public static ObjectValues values(
      DesiredGuest entry, ObservedGuest guest, Inventory inventory, Base base) {
    return new GuestSides(entry, guest, List.of(), inventory, Sides.NONE.with(base)).values;
  }

  /**
   * Variant for a guest that is missing, or declared as absent. The rails decide about one that was
   * deleted.
   */
  public static ComparedObject existence(
      DesiredGuest entry, @Nullable ObservedGuest guest, PlanOptions options) {
    FieldSelection requested = requested(entry, options);
    return options
        .sides()
        .compare(
            () -> {
              boolean absent = entry.power() == DesiredGuest.Power.ABSENT;
              var values =
                  new ObjectValues(
                      Base.key(entry.vmid()),
                      guest == null ? entry.asSubject() : guest.asSubject(),
                      absent ? null : declared(entry.compared()),
                      guest == null ? null : Map.of());
              // A new guest only counts as started once it has been seen running.
              values.unread(GuestValues.POWER);
              if (!absent
                  && (entry.origin() instanceof Origin.Existing
                      || options.guests().of(entry.vmid()) != null)) {
                values.assume(_ -> Side.PROXMOX);
              } else if (!absent) {
                // The base may be that of an earlier guest with this VMID.
                values.own(Difference.EXISTENCE);
              }
              return absent ? values : values.enforced();
            },
            RequestedEntry.hasState(requested)
                ? requested.and(FieldSelection.of(List.of(Difference.EXISTENCE)))
                : requested);
  }

  /** Returns the fields to plan if some are kept. */
  public static RequestedFields rest(int vmid, ComparedObject compared) {
    boolean drive =
        compared.kept().stream()
            .anyMatch(one ->
                CloudInitDrive.is(one.field(), one.actual())
                    || CloudInitDrive.is(one.field(), one.declared()));
    return RequestedFields.of(
        ObjectKind.GUESTS,
        Map.of(
            Integer.toString(vmid),
            compared
                .rest()
                .and(FieldSelection.of(drive ? List.of() : List.of(GuestValues.CLOUD_INIT)))));
  }

  private static FieldSelection requested(DesiredGuest entry, PlanOptions options) {
    FieldSelection requested = options.fields().ofGuest(entry.vmid());
    return RequestedEntry.isWhole(requested) ? FieldSelection.ALL : requested;
  }

  private static Stamp stamp(DesiredGuest entry, ObservedGuest guest) {
    GuestConfig config = Objects.requireNonNull(guest.config());
    var stamp =
        new Stamp()
            .add(entry.settings())
            .add(CreationOnlyFields.values(entry))
            .add(entry.hostname())
            .add(entry.pool())
            .add(entry.node())
            .add(entry.nodePolicy().name())
            .add(entry.power().name())
            .add(guest.node())
            .add(guest.pool())
            .add(guest.power().name());
    for (Map.Entry<String, String> value : config.nextValues().entrySet()) {
      if (!VOLATILE.contains(value.getKey())) {
        stamp.add(value.getKey()).add(value.getValue());
      }
    }
    if (entry.ha() != null || guest.ha() != null) {
      stamp.add(String.valueOf(entry.ha()));
      for (String part :
          List.of(
              "ha.state",
              "ha.failback",
              "ha.max_restart",
              "ha.max_relocate",
              "ha.auto-rebalance")) {
        stamp.add(guest.value(part));
      }
    }
    return stamp;
  }

  /** Leaves out what isn't a value of the guest. Its firewall has a base of its own. */
  private static Map<String, String> declared(DesiredGuest entry) {
    Map<String, String> values = GuestValues.declared(entry);
    values
        .keySet()
        .removeAll(
            List.of(
                GuestValues.RESTART,
                GuestValues.OTHERS,
                GuestValues.CLOUD_INIT,
                Origin.Image.FIELD));
    values.keySet().removeIf(path -> FieldSelection.key(path).equals(DeclaredFirewall.FIELD));
    if (entry.node() != null) {
      values.putIfAbsent("node", "first " + entry.node());
    }
    return values;
  }

  /** Unlike {@link GuestValues#actual}, these don't depend on what the entry declares. */
  private Map<String, String> actual() {
    Map<String, String> all = GuestValues.placement(guest);
    all.put("tags", FieldSelection.SET);
    ImageMark.without(config)
        .nextValues()
        .forEach((name, text) -> {
          if (name.equals(GuestDiff.nameKey(guest.type()))) {
            all.put(GuestValues.NAME, text);
          } else if (!VOLATILE.contains(name)) {
            all.putAll(GuestValues.of(guest.type(), name, text));
          }
        });
    AddressTags.undeclared(entry, config, sides.base())
        .forEach(tag -> all.remove(AddressTags.KEY + "." + tag));
    all.put(GuestConfig.RAW, Objects.toString(RawLines.text(RawLines.own(config)), ""));
    if (guest.ha() != null) {
      String service = OperationCalls.serviceId(guest.type(), guest.vmid());
      inventory
          .cluster()
          .haRules()
          .forEach((name, rule) ->
              all.put(
                  RULES + "." + name, rule.services().contains(service) ? FieldSelection.SET : ""));
    }
    return all;
  }

  private ObjectValues values(boolean matches) {
    Set<String> unread = unread();
    unread.forEach(values::unread);
    config.pending().keySet().forEach(name -> values.pending(GuestValues.field(name)));
    if (matches) {
      return values;
    }
    List<KeyDifference> found =
        new GuestDiff(entry, config, inventory, sides.base(), guest.running()).differences();
    Set<String> named =
        found.stream()
            .flatMap(one -> one.fields().stream())
            .map(FieldChange::path)
            .collect(Collectors.toSet());
    found.forEach(one -> add(one, named));
    new TreeSet<>(declared.keySet())
        .stream()
            .filter(path -> !unread.contains(FieldSelection.key(path)))
            .forEach(this::placement);
    undeclared("pool", "pool");
    undeclared("ha", "ha.state");
    if (inventory.cluster().isOutOfService(guest.node())) {
      // The maintenance has set these, and its end sets them back.
      values.own("onboot");
      if (!guest.running()) {
        values.own(GuestValues.POWER);
        values.own("ha.state");
      }
    }
    if (entry.node() != null && inventory.cluster().isOutOfService(entry.node())) {
      values.own("node");
    }
    if (Stream.of(DueWork.values()).anyMatch(work -> work.isIn(guest.value(DueWork.KEY)))) {
      Stream.concat(declared.keySet().stream(), actual.keySet().stream()).forEach(values::own);
    }
    return values;
  }

  private Set<String> unread() {
    Set<String> keys = new HashSet<>();
    if (RawLines.declared(entry) == null) {
      keys.add(GuestConfig.RAW);
    }
    if (guest.power() == PowerState.UNKNOWN) {
      keys.add(GuestValues.POWER);
    }
    if (!inventory.cluster().ha().isKnown()) {
      keys.add("ha");
    }
    String pool = entry.pool();
    if (guest.pool() == null
        && pool != null
        && !inventory.rights().has(pool.isEmpty() ? "/pool" : "/pool/" + pool, "Pool.Audit")) {
      keys.add("pool");
    }
    return keys;
  }

  /**
   * @param named the paths of all fields that differ
   */
  private void add(KeyDifference difference, Set<String> named) {
    String name = difference.key();
    if (difference instanceof KeyDifference.Impossible) {
      impossible(name, named);
    }
    for (FieldChange field : difference.fields()) {
      String path =
          field.path().startsWith(name + ".")
              ? name + "." + ValueComparer.normalName(field.path().substring(name.length() + 1))
              : GuestValues.field(field.path());
      List<String> parts = parts(path, named);
      // Some values are shown in parts, but only known as a whole.
      String key = FieldSelection.key(path);
      boolean hasParts =
          FieldSelection.SET.equals(declared.get(key))
              || FieldSelection.SET.equals(actual.get(key));
      values.differs(
          guest.asSubject(),
          field,
          parts.isEmpty() ? List.of(hasParts ? path : key) : parts,
          difference instanceof KeyDifference.Waiting ? Handling.WAITING : Handling.CORRECTED);
    }
  }

  /** Returns the parts behind a field that only names their key. */
  private List<String> parts(String name, Set<String> named) {
    GuestKey key = GuestKeys.of(guest.type()).find(name);
    return values.differingParts(name).stream()
        .filter(path -> !named.contains(path))
        .filter(path ->
            key == null
                || declared.containsKey(path)
                || !(key.holdsVolume()
                    || ProxmoxWrittenParts.of(key).contains(path.substring(name.length() + 1))))
        .toList();
  }

  private void impossible(String name, Set<String> named) {
    List<String> parts = new ArrayList<>(parts(name, named));
    String size = name + "." + GuestValues.SIZE;
    if (declared.containsKey(name + "." + GuestValues.STORAGE) && parts.remove(size)) {
      values.differs(new FieldChange(size, size(actual.get(size)), size(declared.get(size))));
    } else if (parts.isEmpty()) {
      parts.add(name);
    }
    if (!parts.isEmpty()) {
      values.differs(
          guest.asSubject(),
          new FieldChange(name, config.next(name), Setting.values(entry.settings()).get(name)),
          parts,
          Handling.CORRECTED);
    }
  }

  private static @Nullable String size(@Nullable String bytes) {
    return bytes == null ? null : new ByteSize(Long.parseLong(bytes)).toString();
  }

  private void placement(String path) {
    String wanted = path.equals("node") ? entry.node() : declared.get(path);
    String present = actual.getOrDefault(path, "");
    if (present.equals(wanted)) {
      return;
    }
    boolean byHa = guest.ha() != null;
    if ((path.equals(GuestValues.POWER) || path.equals("ha.state"))
        && !guest.running()
        && sides.owedStart().test(guest.vmid())) {
      values.own(path);
    }
    if (path.equals("node") && (entry.pinned() || !byHa)) {
      // Where HA has put a guest is no decision of a person.
      values.differs(
          guest.asSubject(),
          new FieldChange(
              path,
              present,
              wanted,
              entry.pinned() ? ChangeEffect.NONE : ChangeEffect.REPORTED,
              ""),
          List.of(path),
          byHa ? Handling.ENFORCED : Handling.CORRECTED);
    } else if (path.equals("ha")) {
      differs(
          "ha.state",
          actual.get("ha.state"),
          byHa ? null : declared.getOrDefault("ha.state", "started"),
          path);
    } else if (path.startsWith(RULES) && byHa) {
      differs(RULES, null, path.substring(RULES.length() + 1), path);
    } else if (path.equals(GuestValues.POWER)
        || path.equals("pool")
        || (path.startsWith("ha.") && byHa)) {
      differs(path, present.isEmpty() ? null : present, "".equals(wanted) ? null : wanted, path);
    }
  }

  private void differs(String field, @Nullable String from, @Nullable String to, String path) {
    values.differs(
        guest.asSubject(), new FieldChange(field, from, to), List.of(path), Handling.CORRECTED);
  }

  private void undeclared(String key, String field) {
    String present = actual.getOrDefault(field, "");
    if (!present.isEmpty()
        && !declared.containsKey(key)
        && !entry.ignored().contains(key)
        && entry.others() != DesiredGuest.Others.IGNORE) {
      values.differs(
          guest.asSubject(),
          new FieldChange(field, present, null, ChangeEffect.REPORTED, ""),
          List.of(key),
          Handling.CORRECTED);
    }
  }
}
