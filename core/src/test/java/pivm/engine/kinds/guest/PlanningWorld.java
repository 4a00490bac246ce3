package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.StartValues;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Builds a cluster for a test and plans a manifest on it. */
public final class PlanningWorld {
  private static final long GIB = 1L << 30;

  private final SortedMap<String, Node> nodes = new TreeMap<>();
  private final SortedMap<Integer, ObservedGuest> guests = new TreeMap<>();
  private final SortedMap<String, Storage> storages = new TreeMap<>();
  private final List<UnreadPart> unknown = new ArrayList<>();
  private final TreeSet<String> pools = new TreeSet<>();
  private final SortedMap<String, HaRule> haRules = new TreeMap<>();
  private boolean haSeen = true;
  private AccessRights rights = AccessRights.all();
  private PlanOptions options = PlanOptions.defaults();

  /** Two nodes with 64 GiB of memory each, a thin pool, a directory and shared storage. */
  public static PlanningWorld standard() {
    return new PlanningWorld()
        .node("pve-01", 64)
        .node("pve-02", 64)
        .storage("local", "dir", false, "iso", "vztmpl", "import", "backup", "images", "rootdir")
        .storage("local-lvm", "lvmthin", false, "images", "rootdir")
        .storage("ceph", "rbd", true, "images", "rootdir");
  }

  public PlanningWorld node(String name, long gib) {
    nodes.put(
        name,
        new Node(
            name,
            true,
            gib * GIB,
            4 * GIB,
            null,
            null,
            0.1,
            16,
            1000,
            new TreeSet<>(List.of("vmbr0")),
            null,
            null));
    return this;
  }

  public PlanningWorld offline(String name) {
    nodes.put(name, new Node(name, false, null, null, null, null, null, null, 0, null, null, null));
    return this;
  }

  public PlanningWorld storage(String id, String type, boolean shared, String... content) {
    return storage(id, type, shared, List.of(), content);
  }

  /** Adds a storage that only some nodes have. */
  public PlanningWorld storageOn(String id, String type, List<String> only, String... content) {
    return storage(id, type, false, only, content);
  }

  private PlanningWorld storage(
      String id, String type, boolean shared, List<String> only, String... content) {
    storages.put(
        id,
        new Storage(
            id,
            type,
            new TreeSet<>(Arrays.asList(content)),
            shared,
            true,
            new TreeSet<>(only),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            null));
    return this;
  }

  private PlanningWorld storage(String id, UnaryOperator<Storage> change) {
    storages.computeIfPresent(id, (_, before) -> change.apply(before));
    return this;
  }

  public PlanningWorld disabled(String id) {
    return storage(
        id,
        before ->
            new Storage(
                id,
                before.type(),
                before.content(),
                before.shared(),
                false,
                before.nodes(),
                before.use(),
                before.volumes(),
                new TreeMap<>(),
                null));
  }

  /** Sets the content of storages on a node; on other nodes it is unknown. */
  public PlanningWorld holds(String node, Storage.Volume... volumes) {
    for (Storage.Volume volume : volumes) {
      String id = volume.id().substring(0, volume.id().indexOf(':'));
      storage(
          id,
          before -> {
            var all = new TreeMap<>(before.volumes());
            var here = new TreeMap<>(all.getOrDefault(node, new TreeMap<>()));
            here.put(volume.id(), volume);
            all.put(node, here);
            return before.withVolumes(all);
          });
    }
    return this;
  }

  public static Storage.Volume volume(String id) {
    return new Storage.Volume(id, id.replaceAll(".*:|/.*", ""), null, GIB, "raw", 0);
  }

  public static Storage.Volume backup(String id, int owner, long created) {
    return new Storage.Volume(id, "backup", owner, GIB, "zst", created);
  }

  /** Sets the free space of a storage on every node. */
  public PlanningWorld free(String id, @Nullable Long bytes) {
    return storage(
        id,
        before -> {
          var use = new TreeMap<String, Storage.Use>();
          nodes
              .keySet()
              .forEach(node ->
                  use.put(
                      node,
                      new Storage.Use(true, bytes == null ? null : Math.max(1, bytes), bytes)));
          return before.withUse(use);
        });
  }

  public PlanningWorld haRule(String name, String type, String... services) {
    haRules.put(
        name,
        new HaRule(type, new TreeSet<>(List.of(services)), new TreeMap<>(), false, true, true));
    return this;
  }

  PlanningWorld haUnseen() {
    haSeen = false;
    return this;
  }

  PlanningWorld rights(AccessRights others) {
    rights = others;
    return this;
  }

  public PlanningWorld pool(String name) {
    pools.add(name);
    return this;
  }

  PlanningWorld options(PlanOptions other) {
    options = other;
    return this;
  }

  /**
   * @param config lines {@code key: value}; {@code key> value} for a pending change, {@code key>}
   *     for a pending removal; {@code @pool}, {@code @lock} and {@code @name} for properties that
   *     are not config keys
   */
  public PlanningWorld guest(
      GuestType type,
      int vmid,
      String node,
      PowerState power,
      @Nullable HaResource ha,
      String config) {
    var values = new TreeMap<String, String>();
    var pending = new TreeMap<String, GuestConfig.Pending>();
    config
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .forEach(line -> {
          if (line.matches("[a-z0-9_-]+>.*")) {
            int mark = line.indexOf('>');
            String value = line.substring(mark + 1).strip();
            pending.put(
                line.substring(0, mark), new GuestConfig.Pending(value.isEmpty() ? null : value));
          } else {
            int colon = line.indexOf(':');
            values.put(line.substring(0, colon), line.substring(colon + 1).strip());
          }
        });
    String pool = values.remove("@pool");
    String lock = values.remove("@lock");
    String made = values.remove("@name");
    String name = made != null ? made : values.getOrDefault(GuestDiff.nameKey(type), "");
    guests.put(
        vmid,
        new ObservedGuest(
            type,
            vmid,
            name,
            node,
            power,
            "1".equals(values.get("template")),
            lock,
            1024L << 20,
            0,
            power == PowerState.RUNNING ? 500 : 0,
            pool,
            new TreeSet<>(),
            ha,
            new GuestConfig(type, values, pending, "d1"),
            null,
            null));
    return this;
  }

  /** Changes an existing guest in a way that its config lines can't express. */
  public PlanningWorld with(int vmid, UnaryOperator<ObservedGuest> change) {
    guests.computeIfPresent(vmid, (_, before) -> change.apply(before));
    return this;
  }

  public PlanningWorld without(int vmid) {
    guests.remove(vmid);
    return this;
  }

  public PlanningWorld runningVm(int vmid, String config) {
    return guest(GuestType.QEMU, vmid, "pve-01", PowerState.RUNNING, null, config);
  }

  public PlanningWorld stoppedVm(int vmid, String config) {
    return guest(GuestType.QEMU, vmid, "pve-01", PowerState.STOPPED, null, config);
  }

  public PlanningWorld runningContainer(int vmid, String config) {
    return guest(GuestType.LXC, vmid, "pve-01", PowerState.RUNNING, null, config);
  }

  public PlanningWorld stoppedContainer(int vmid, String config) {
    return guest(GuestType.LXC, vmid, "pve-01", PowerState.STOPPED, null, config);
  }

  public PlanningWorld withoutRoot() {
    rights = new AccessRights(false, new TreeMap<>());
    return this;
  }

  public Inventory inventory() {
    var cluster =
        new Cluster(
            "test",
            "9.2.11",
            true,
            new TreeMap<>(),
            haSeen ? Reading.of(haRules) : Reading.unreadable("no privilege"),
            pools,
            false,
            Reading.of(List.of()),
            BackupSetup.of(List.of()),
            Map.of(),
            Reading.of(List.of()),
            StartValues.NONE);
    return new Inventory(cluster, nodes, guests, storages, rights, unknown);
  }

  public static DesiredState read(String manifest) {
    ReadManifest<DesiredState> read = ManifestReader.read("guests.json", manifest);
    if (read.hasErrors()) {
      throw new AssertionError("the test's manifest is wrong: " + read.findings());
    }
    return read.value();
  }

  public Plan plan(String manifest) {
    return plan(read(manifest));
  }

  public Plan plan(DesiredState desired) {
    return new Planner(List.of(new GuestPlanner())).plan(desired, inventory(), options);
  }

  /**
   * Plans guest 310 with 1 GiB of memory on pve-01 and a disk of 8 GiB on local-lvm.
   *
   * @param guest its power state and type: {@code running vm}
   * @param config additional lines, separated by {@code /} with spaces
   * @param fields additional fields of its entry, in single quotes
   */
  public Plan change(String guest, @Nullable String config, @Nullable String fields) {
    String[] words = guest.split(" ");
    boolean vm = words[1].equals("vm");
    String lines =
        (vm ? "name: db\nscsi0" : "hostname: db\nrootfs")
            + ": local-lvm:vm-310-disk-0,size=8G\nmemory: 1024\n"
            + (config == null ? "" : config.replace(" / ", "\n"));
    PowerState power = PowerState.valueOf(words[0].toUpperCase(Locale.ROOT));
    return guest(vm ? GuestType.QEMU : GuestType.LXC, 310, "pve-01", power, null, lines)
        .plan(entry(words[1], fields));
  }

  /** A manifest with only guest 310. */
  public static String entry(String type, @Nullable String fields) {
    String template = type.equals("lxc") ? ", 'template': 'local:vztmpl/debian.tar.zst'" : "";
    String more = fields == null ? "" : ", " + fields;
    return ("[{'type': '" + type + "', 'vmid': 310, 'hostname': 'db'" + template + more + "}]")
        .replace('\'', '"');
  }

  /** The changes, as {@code memory: 1024 → 2048 PENDING}, separated by commas. */
  public static String fields(Plan plan) {
    return plan.changes().stream()
        .flatMap(change -> change.fields().stream())
        .map(field -> field.path() + ": " + field.from() + " → " + field.to() + of(field.effect()))
        .collect(Collectors.joining(", "));
  }

  /**
   * The steps with the memory they allocate in MiB, as {@code start +1024}, separated by commas.
   */
  public static String steps(Plan plan) {
    return plan.steps().stream()
        .map(step ->
            step.id().substring(step.id().indexOf('/') + 1)
                + of(step.effect())
                + (step.memory() == 0 ? "" : String.format(" %+d", step.memory() >> 20)))
        .collect(Collectors.joining(", "));
  }

  private static String of(ChangeEffect effect) {
    return effect == ChangeEffect.NONE ? "" : " " + effect;
  }

  /** The only obstacle of a plan. */
  public static String refusal(Plan plan) {
    if (!plan.steps().isEmpty() || plan.obstacles().size() != 1) {
      throw new AssertionError("not refused: " + plan.obstacles() + stepIds(plan));
    }
    return plan.obstacles().getFirst().message();
  }

  public static List<String> stepIds(Plan plan) {
    return plan.steps().stream().map(Step::id).toList();
  }

  public static Step step(Plan plan, String id) {
    return plan.steps().stream()
        .filter(step -> step.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no step " + id + " in " + stepIds(plan)));
  }

  public static FieldChange field(Plan plan, String path) {
    return plan.changes().stream()
        .map(Change::fields)
        .flatMap(List::stream)
        .filter(field -> field.path().equals(path))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no field " + path + " in " + plan.changes()));
  }
}
