package pivm.engine.kinds.containerupdate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.PatchOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Plans a patching run. Free of side effects. */
final class PatchPlan {
  private static final String LATELY = "it was already patched within the last three hours";
  private static final long SECONDS_AT_LEAST = 10;
  private static final long SECONDS_A_PACKAGE = 2;

  private final ContainerUpdates manifest;
  private final SortedSet<Integer> named;
  private final Inventory inventory;
  private final SortedMap<Integer, ContainerProbe.Found> found;
  private final boolean spare;
  private final List<Change> changes = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Obstacle> obstacles = new ArrayList<>();
  private final SortedMap<Integer, PlanBasis> basis = new TreeMap<>();
  private final SortedMap<Integer, String> left = new TreeMap<>();
  private final List<UnreadPart> unseen = new ArrayList<>();

  /**
   * The plan of a run.
   *
   * @param left skipped containers: the reason by VMID
   */
  record Made(Plan plan, SortedMap<Integer, String> left) {}

  private PatchPlan(
      ContainerUpdates manifest,
      SortedSet<Integer> named,
      Inventory inventory,
      SortedMap<Integer, ContainerProbe.Found> found,
      boolean spare) {
    this.manifest = manifest;
    this.named = named;
    this.inventory = inventory;
    this.found = found;
    this.spare = spare;
  }

  /**
   * Returns the containers selected by a manifest or on the command line, including those to be
   * skipped.
   */
  static List<ObservedGuest> meant(
      ContainerUpdates manifest, SortedSet<Integer> named, Inventory inventory) {
    return inventory.guests().values().stream()
        .filter(guest -> guest.type() == GuestType.LXC)
        .filter(guest ->
            named.isEmpty()
                ? manifest.include().isEmpty() || GuestChoice.any(manifest.include(), guest)
                : named.contains(guest.vmid()))
        .toList();
  }

  /**
   * Creates the plan.
   *
   * @param named containers named on the command line; empty for all that the manifest selects
   * @param found the results of the queries
   * @param spare true to skip recently patched containers. If another node's timer or an
   *     interrupted run has patched them already, their earlier snapshot must not be replaced
   * @param took duration of each container's last upgrade in seconds, if known
   * @param settled containers that are skipped regardless of their current state: the reason by
   *     VMID
   */
  static Made of(
      ContainerUpdates manifest,
      SortedSet<Integer> named,
      Inventory inventory,
      SortedMap<Integer, ContainerProbe.Found> found,
      boolean spare,
      SortedMap<Integer, Long> took,
      SortedMap<Integer, String> settled) {
    var plan = new PatchPlan(manifest, named, inventory, found, spare);
    plan.left.putAll(settled);
    plan.unknownNames();
    List<UnreadPart> unknown = new ArrayList<>(inventory.unknown());
    if (named.isEmpty()) {
      unknown.addAll(plan.unmatched("include", manifest.include()));
      unknown.addAll(plan.unmatched("exclude", manifest.exclude()));
      plan.unknownExclusions().forEach(plan::blockAll);
    }
    meant(manifest, named, inventory).forEach(plan::container);
    plan.steps.sort(plan.longestFirst(took));
    return new Made(
        Planner.assemble(
                plan.changes,
                plan.steps,
                plan.obstacles,
                unknown,
                plan.basis,
                List.of("patch " + manifest))
            .covering(
                new Coverage(
                    false,
                    Map.of(PatchOperation.KIND, meant(manifest, named, inventory).size()),
                    plan.unseen)),
        plan.left);
  }

  /**
   * Starts long upgrades first, so that the run doesn't have to wait for a single one at the end.
   * Unknown durations count as long.
   */
  private Comparator<Step> longestFirst(SortedMap<Integer, Long> took) {
    return Comparator.comparing(
        (Step step) -> {
          Long before = took.get(step.vmid());
          return before == null ? estimateByPackages(step.vmid()) : before;
        },
        Comparator.reverseOrder());
  }

  /** Estimates the seconds for a first upgrade by the number of packages. */
  private long estimateByPackages(int vmid) {
    return found.get(vmid) instanceof ContainerProbe.Found.Runs(_, _, int newer, _, _) && newer > 0
        ? SECONDS_AT_LEAST + SECONDS_A_PACKAGE * newer
        : Long.MAX_VALUE;
  }

  private List<UnreadPart> unmatched(String field, List<GuestSelector> selectors) {
    return selectors.stream()
        .filter(one ->
            isUnmatched(one) && !(field.equals("exclude") && unknownExclusions().contains(one)))
        .map(one -> new UnreadPart(field + " " + one.word(), "no guest matches it"))
        .toList();
  }

  private boolean isUnmatched(GuestSelector selector) {
    return inventory.guests().values().stream()
        .noneMatch(guest -> GuestChoice.any(List.of(selector), guest));
  }

  /**
   * Excluded names that match no guest, which may have been renamed. Tags, pools and patterns may
   * match nothing yet, and VMIDs don't change.
   */
  private List<GuestSelector> unknownExclusions() {
    boolean allNamed =
        inventory.guests().values().stream().noneMatch(guest -> guest.name().isEmpty());
    return manifest.exclude().stream()
        .filter(one -> one instanceof GuestSelector.Name name && name.exact() && allNamed)
        .filter(this::isUnmatched)
        .toList();
  }

  /** Blocks the whole run, since any guest could be the excluded one. */
  private void blockAll(GuestSelector excluded) {
    String why = "the manifest excludes " + excluded.word() + ", and no guest has that name";
    obstacles.add(
        new Obstacle(
            null,
            "exclude " + excluded.word(),
            "no guest has that name, so it could mean any guest; correct it or remove it"));
    meant(manifest, named, inventory).forEach(guest -> left.putIfAbsent(guest.vmid(), why));
  }

  private void unknownNames() {
    for (int vmid : named) {
      ObservedGuest guest = inventory.guest(vmid);
      if (guest == null) {
        obstacles.add(
            new Obstacle(vmid, "guest " + vmid, "it doesn't exist, or PIVM can't see it"));
      } else if (guest.type() != GuestType.LXC) {
        obstacles.add(
            new Obstacle(
                vmid,
                guest.subject(),
                "only containers are patched from outside; a VM updates itself"));
      }
    }
  }

  private void container(ObservedGuest guest) {
    if (left.containsKey(guest.vmid())) {
      return;
    }
    String reason = leftOut(guest);
    if (reason != null) {
      skip(guest, reason);
      return;
    }
    boolean starts = guest.power() == PowerState.STOPPED;
    String manager =
        found.get(guest.vmid()) instanceof ContainerProbe.Found.Runs(_, String own, _, _, _)
            ? own
            : "";
    PatchOperation.Terms terms = terms(manifest.rollback());
    Step upgrade =
        new Step(
            guest.vmid() + "/upgrade",
            new TreeSet<>(),
            new PatchOperation.Upgrade(guest.vmid(), manager, starts, terms),
            guest.node(),
            starts ? ChangeEffect.NONE : ChangeEffect.LIVE,
            starts ? guest.maxMemory() : 0,
            lanes(guest));
    steps.add(upgrade);
    if (!starts && manifest.reboot()) {
      steps.add(restart(guest, terms, new TreeSet<>(List.of(upgrade.id()))));
    }
    basis.put(guest.vmid(), GuestBasis.of(guest.vmid(), guest));
    changes.add(change(guest, starts));
  }

  private PatchOperation.Terms terms(boolean rollback) {
    return new PatchOperation.Terms(
        manifest.healthCheck(),
        rollback,
        manifest.unprotectedAccepted(),
        manifest.lockWait(),
        manifest.timeout());
  }

  private static Step restart(
      ObservedGuest guest, PatchOperation.Terms terms, SortedSet<String> after) {
    return new Step(
        guest.vmid() + "/reboot-if-required",
        after,
        new PatchOperation.RebootIfRequired(guest.vmid(), terms),
        guest.node(),
        ChangeEffect.RESTART,
        0,
        new TreeSet<>());
  }

  /**
   * Skips a container. If an earlier run upgraded it but didn't restart it, only the restart is
   * planned.
   */
  private void skip(ObservedGuest guest, String reason) {
    boolean due = reason.equals(LATELY) && !restartReason(guest).isEmpty();
    if (!due) {
      left.put(guest.vmid(), reason);
    } else if (manifest.reboot()) {
      restartOnly(guest);
    } else {
      left.put(
          guest.vmid(),
          reason
              + "; it still needs a restart ("
              + restartReason(guest)
              + "), which is left to you (reboot: never)");
    }
  }

  private void restartOnly(ObservedGuest guest) {
    // There is no snapshot of this run to roll back to.
    steps.add(restart(guest, terms(false), new TreeSet<>()));
    basis.put(guest.vmid(), GuestBasis.of(guest.vmid(), guest));
    var field =
        new FieldChange(
            "running since",
            "before its upgrade",
            "after it",
            ChangeEffect.RESTART,
            restartReason(guest));
    changes.add(
        new Change(
            PatchOperation.KIND,
            guest.subject(),
            guest.vmid(),
            guest.node(),
            ChangeAction.CHANGE,
            "asked",
            List.of(field),
            List.of("it was patched already, and not restarted since")));
  }

  /** The reason why the container needs a restart; empty if it doesn't, or if not known. */
  private String restartReason(ObservedGuest guest) {
    return found.get(guest.vmid()) instanceof ContainerProbe.Found.Runs(_, _, _, _, String needed)
            && needed != null
        ? needed
        : "";
  }

  private Change change(ObservedGuest guest, boolean starts) {
    List<String> notes = new ArrayList<>();
    if (starts) {
      notes.add("it is stopped; it is started for the update and shut down again afterwards");
    }
    String system =
        found.get(guest.vmid())
                instanceof ContainerProbe.Found.Runs(String name, String manager, _, _, _)
            ? name + ", by " + manager
            : "its system is detected once it has started";
    var field =
        new FieldChange(
            "packages",
            "as installed",
            "upgraded",
            starts ? ChangeEffect.NONE : ChangeEffect.LIVE,
            system);
    return new Change(
        PatchOperation.KIND,
        guest.subject(),
        guest.vmid(),
        guest.node(),
        ChangeAction.CHANGE,
        "asked",
        List.of(field),
        notes);
  }

  private @Nullable String leftOut(ObservedGuest guest) {
    if (GuestChoice.any(manifest.exclude(), guest)) {
      return "the manifest excludes it";
    }
    if (guest.template()) {
      return "it is a template";
    }
    String reason = unable(guest);
    if (reason != null && isUnknown(guest)) {
      unseen.add(new UnreadPart(guest.subject(), reason, !inventory.online(guest.node())));
    }
    return reason;
  }

  private @Nullable String unable(ObservedGuest guest) {
    if (!inventory.online(guest.node())) {
      return "its node " + guest.node() + " is offline";
    }
    return switch (guest.power()) {
      case RUNNING -> unsupported(found.get(guest.vmid()));
      case STOPPED -> atRest(guest);
      case SUSPENDED -> "it is suspended";
      case UNKNOWN -> "its power state is unknown";
    };
  }

  /** True if it is not known whether the container needs patching. */
  private boolean isUnknown(ObservedGuest guest) {
    return !inventory.online(guest.node())
        || guest.power() == PowerState.UNKNOWN
        || found.get(guest.vmid()) instanceof ContainerProbe.Found.Unknown;
  }

  private @Nullable String atRest(ObservedGuest guest) {
    if (!manifest.startStopped()) {
      return "it is stopped (stopped: skip)";
    }
    return guest.ha() == null ? null : "it is stopped, and HA controls its power";
  }

  private @Nullable String unsupported(ContainerProbe.@Nullable Found found) {
    return switch (found) {
      case ContainerProbe.Found.Runs(String name, String manager, _, _, _)
          when manager.equals("none") ->
          "unsupported system: " + name;
      case ContainerProbe.Found.Unknown(String reason) -> "it can't be queried: " + reason;
      case ContainerProbe.Found.Runs(_, _, _, String lately, _) when lately != null && spare ->
          LATELY;
      case ContainerProbe.Found.Runs _ -> null;
      // Without shell access to the node, the safety rail for permissions reports it and explains
      // the solution.
      case null -> null;
    };
  }

  /** Limits parallel upgrades per storage. A local storage counts separately on each node. */
  private SortedSet<String> lanes(ObservedGuest guest) {
    GuestConfig config = guest.config();
    String root = config == null ? null : config.value("rootfs");
    int colon = root == null ? -1 : root.indexOf(':');
    if (root == null || colon < 0) {
      return new TreeSet<>();
    }
    String id = root.substring(0, colon);
    Storage storage = inventory.storage(id);
    boolean shared = storage != null && storage.shared();
    String where = shared ? id : id + "@" + guest.node();
    return new TreeSet<>(List.of("patch:" + where + "#" + manifest.parallelPerStorage()));
  }
}
