package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredGuest.Power;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.StoredChanges;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.config.WordList;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Cuts the entry of an existing guest down to the {@link RequestedFields}. Planning the remaining
 * entry changes nothing else.
 */
public final class RequestedEntry {

  private final DesiredGuest full;
  private final ObservedGuest observed;
  private final GuestConfig config;
  private final Map<String, String> declared;
  private final Map<String, String> actual;
  private final FieldSelection requested;
  private final List<FieldChange> lacked;

  /** The differences from the full entry, by config key. */
  private final Map<String, List<KeyDifference>> differences;

  public RequestedEntry(
      DesiredGuest full,
      ObservedGuest observed,
      GuestConfig config,
      Inventory inventory,
      PlanOptions options) {
    this.full = full;
    this.observed = observed;
    this.config = config;
    this.lacked = StoredChanges.lackedBy(full.vmid(), inventory);
    this.declared = GuestValues.declared(full);
    this.actual = GuestValues.actual(full, observed, ImageMark.without(config));
    this.requested = options.fields().ofGuest(full.vmid()).withoutWithdrawn(declared, actual);
    this.differences =
        new GuestDiff(full, config, inventory, options.before(), observed.running())
            .differences().stream()
                .collect(
                    Collectors.groupingBy(KeyDifference::key, TreeMap::new, Collectors.toList()));
  }

  /** True if the whole entry is requested, because it is new or used to say "absent". */
  public static boolean isWhole(FieldSelection requested) {
    return requested.isAll() || requested.was(GuestValues.POWER, "absent");
  }

  /** True if the request asks for the declared state: running, stopped, template or absent. */
  public static boolean hasState(FieldSelection requested) {
    return requested.has(GuestValues.POWER);
  }

  /** Returns the entry to plan. Everything that it leaves out counts as ignored. */
  public DesiredGuest entry() {
    var settings = new TreeMap<String, Setting>();
    full.settings()
        .forEach((name, setting) -> settings.compute(name, (_, _) -> setting(name, setting)));
    // The order follows the removals that are requested, and those of earlier requests.
    Setting order = new BootOrder(full, config).declaredSoFar();
    if (settings.containsKey(BootDevices.KEY)
        || (order instanceof Setting.Value(String text)
            && text.equals(config.value(BootDevices.KEY))
            && text.equals(config.next(BootDevices.KEY)))) {
      settings.compute(BootDevices.KEY, (_, _) -> order);
    }
    var ignored = new TreeSet<>(full.ignored());
    ignored.addAll(full.settings().keySet());
    if (!requested.has(GuestValues.OTHERS)) {
      ignored.addAll(config.nextValues().keySet());
    }
    if (requested.has(GuestValues.CLOUD_INIT)) {
      CloudInitDrive.unwanted(full, config).forEach(ignored::remove);
    }
    ignored.addAll(List.of(GuestValues.NAME, "pool", "ha"));
    ignored.removeIf(
        name -> settings.containsKey(name) || isRemoved(name) || isRequestedName(name));

    return full.with(draft -> {
      draft.settings = settings;
      if (!requested.has(GuestValues.CLOUD_INIT)) {
        draft.cloudInitDrive = false;
        draft.surplusDrive = DesiredGuest.SurplusDrive.KEEP;
      }
      draft.power = requested.has(GuestValues.POWER) ? full.power() : Power.UNMANAGED;
      draft.node = requested.has("node") || !full.pinned() ? full.node() : null;
      draft.pool = requested.has("pool") ? full.pool() : null;
      draft.ha = ha();
      draft.ignored = ignored;
    });
  }

  /** True for a key that the request takes out of the entry, which {@code others} then decides. */
  private boolean isRemoved(String name) {
    return requested.has(name)
        && !declared.containsKey(name)
        && !full.ignored().contains(name)
        && !name.equals(GuestValues.NAME);
  }

  private boolean isRequestedName(String name) {
    return name.equals(GuestValues.NAME)
        && (requested.has(name) || isAllowedNow(GuestDiff.nameKey(full.type())));
  }

  /** True if the declared value waits for a restart, and the request is about restarts. */
  private boolean isAllowedNow(String name) {
    return requested.has(GuestValues.RESTART)
        && differences.containsKey(name)
        && differences.get(name).stream().allMatch(KeyDifference.Waiting.class::isInstance);
  }

  /** Returns what to declare for a config key; null to leave the key alone. */
  private @Nullable Setting setting(String name, Setting setting) {
    boolean met =
        !differences.containsKey(name)
            || (setting instanceof Setting.Unset
                && config.value(name) == null
                && config.next(name) == null);
    if (met || requested.has(name) || isAllowedNow(name)) {
      return setting;
    }
    GuestKey key = GuestKeys.of(full.type()).find(name);
    Set<String> parts = requested.parts(name);
    if (full.firewall().cards()
        && name.startsWith("net")
        && requested.has(DeclaredFirewall.path("cards"))) {
      parts.add("firewall");
    }
    String next = config.next(name);
    if (key == null
        || (isMet(name, parts, next)
            && isMet(name, parts, config.value(name))
            && !isLacked(name, parts))
        // Changing a part must not bring back a disk or a device that somebody has removed.
        || (next == null && (key.numbered() || key.holdsVolume()))) {
      return null;
    }
    String text = setting instanceof Setting.Value(String value) ? value : "";
    String mixed =
        new PartialValue(key, name, parts).of(text, Objects.requireNonNullElse(next, ""));
    return mixed.isEmpty() ? new Setting.Unset() : Setting.of(mixed);
  }

  private boolean isLacked(String name, Set<String> parts) {
    return lacked.stream()
        .map(FieldChange::path)
        .anyMatch(path ->
            parts.stream().anyMatch(part -> path.equals(name) || path.equals(name + "." + part)));
  }

  private boolean isMet(String name, Set<String> parts, @Nullable String text) {
    Map<String, String> values = GuestValues.of(full.type(), name, text);
    return parts.stream()
        .map(part -> name + "." + part)
        .allMatch(path -> Objects.equals(declared.get(path), values.get(path)));
  }

  private @Nullable HighAvailability ha() {
    HighAvailability ha = full.ha();
    if (ha == null) {
      return null;
    }
    if (requested.has("ha")) {
      // HA starts a new resource unless it is told otherwise.
      boolean staysOff =
          ha.state() == null
              && observed.ha() == null
              && full.power() == Power.RUNNING
              && !observed.running()
              && !requested.has(GuestValues.POWER);
      return staysOff
          ? new HighAvailability(
              "stopped",
              ha.failback(),
              ha.maxRestart(),
              ha.maxRelocate(),
              ha.rules(),
              ha.autoRebalance())
          : ha;
    }
    return observed.ha() == null || requested.parts("ha").isEmpty()
        ? null
        : new HighAvailability(
            requested.has("ha.state") ? ha.state() : null,
            requested.has("ha.failback") ? ha.failback() : null,
            requested.has("ha.max_restart") ? ha.maxRestart() : null,
            requested.has("ha.max_relocate") ? ha.maxRelocate() : null,
            ha.rules().stream().filter(rule -> requested.has("ha.rules." + rule)).toList(),
            requested.has("ha.auto-rebalance") ? ha.autoRebalance() : null);
  }

  /**
   * Returns the manual changes that the plan keeps or overwrites.
   *
   * @param planned the fields that the plan for {@link #entry} changes
   */
  public ManualChanges manualChanges(List<FieldChange> planned) {
    Map<String, FieldChange> done =
        planned.stream()
            .filter(field -> field.effect() != ChangeEffect.REPORTED)
            .collect(Collectors.toMap(FieldChange::path, field -> field, (first, _) -> first));
    List<FieldChange> kept = new ArrayList<>();
    differences.values().stream()
        .flatMap(List::stream)
        .filter(one -> !requested.has(GuestValues.field(one.key())))
        .forEach(one -> kept.addAll(kept(one, done)));
    for (String path : declared.keySet().stream().filter(this::isPlacement).sorted().toList()) {
      boolean own =
          requested.has(GuestValues.OWN_STOP)
              && (path.equals(GuestValues.POWER) || path.equals("ha.state"));
      if (!done.containsKey(path) && !requested.has(path) && !own && differs(path)) {
        String now = actual.getOrDefault(path, "");
        kept.add(ManualChanges.kept(path, now.isEmpty() ? null : now, declared.get(path)));
      }
    }
    Set<String> changed = done.keySet().stream().map(this::fieldOf).collect(Collectors.toSet());
    return new ManualChanges(
        kept,
        requested.manual(declared, actual).stream()
            .filter(path -> changed.contains(FieldSelection.key(path)) && !isGenerated(path))
            .map(path ->
                done.containsKey(FieldSelection.key(path)) ? FieldSelection.key(path) : path)
            .distinct()
            .toList());
  }

  private String fieldOf(String path) {
    return GuestValues.field(FieldSelection.key(path));
  }

  /** True for a part that Proxmox had filled in, such as a MAC address. */
  private boolean isGenerated(String path) {
    GuestKey key = GuestKeys.of(full.type()).find(FieldSelection.key(path));
    return key != null
        && requested.was(path, "")
        && ProxmoxWrittenParts.of(key).contains(path.substring(path.indexOf('.') + 1));
  }

  private boolean isPlacement(String path) {
    return Set.of(GuestValues.POWER, "pool", "node", "ha").contains(FieldSelection.key(path))
        && !path.startsWith("ha.rules");
  }

  private boolean differs(String path) {
    if (path.equals(GuestValues.POWER) && observed.power() == PowerState.UNKNOWN) {
      return false;
    }
    return actual.containsKey(path) && !actual.get(path).equals(declared.get(path));
  }

  private List<FieldChange> kept(KeyDifference difference, Map<String, FieldChange> done) {
    String name = difference.key();
    return switch (difference) {
      case KeyDifference.Waiting _, KeyDifference.Reported _ -> List.of();
      case KeyDifference.Purge _ when config.value(name) == null -> List.of();
      case KeyDifference.Impossible _ ->
          requested.has(name + "." + GuestValues.SIZE) || done.containsKey(name)
              ? List.of()
              : List.of(ManualChanges.kept(name, config.next(name), declaredText(name)));
      default ->
          difference.fields().stream()
              .filter(field -> !isDone(field, done.get(field.path())))
              .map(field -> ManualChanges.kept(field.path(), stays(field, done), field.to()))
              .toList();
    };
  }

  /** Tags are a single field in a plan, and may be changed only in part. */
  private static boolean isDone(FieldChange full, @Nullable FieldChange planned) {
    return planned != null
        && (!full.path().equals("tags")
            || WordList.tags(full.to()).equals(WordList.tags(planned.to())));
  }

  private @Nullable String stays(FieldChange field, Map<String, FieldChange> done) {
    FieldChange planned = done.get(field.path());
    return planned == null ? field.from() : planned.to();
  }

  private @Nullable String declaredText(String name) {
    return full.settings().get(name) instanceof Setting.Value(String text) ? text : null;
  }
}
