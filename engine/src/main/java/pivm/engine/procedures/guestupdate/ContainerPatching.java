package pivm.engine.procedures.guestupdate;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.Observer;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.engine.report.TextTable;
import pivm.engine.report.UpdateStatus.WaitingUpdates;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.store.Store;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** The entry point that commands use to patch containers and VMs. */
public final class ContainerPatching {
  /** The stage for guest restarts that are postponed until the nodes have been updated. */
  public static final int LAST_RESTARTS = 2;

  private final NodeShell shell;
  private final PatchRecords records;

  /**
   * @param logs folder for the daily logs; null for no logs
   */
  public ContainerPatching(
      NodeShell shell, Store store, @Nullable Path logs, Supplier<ZoneId> zone) {
    this.shell = shell;
    this.records = new PatchRecords(store, logs, zone);
  }

  /**
   * Creates the worker of a run.
   *
   * @param start start time of the run
   */
  public OperationWorker worker(Instant start) {
    return new PatchWorker(shell, records, start);
  }

  /**
   * Reads the cluster and queries the running guests.
   *
   * @param inside runs commands in the guests
   * @throws InterruptedException if the thread is interrupted
   */
  public Prepared prepare(
      Observer observer, GuestShell inside, ContainerUpdates manifest, PatchScope scope)
      throws InterruptedException {
    Inventory listed = observer.outline();
    // The cluster's list lags behind, so a guest that has just started would be skipped.
    Inventory first =
        observer.details(
            listed,
            PlanningNeeds.power(
                listed.guests().values().stream()
                    .filter(guest ->
                        scope.types().contains(guest.type())
                            && !guest.running()
                            && !guest.template())
                    .map(ObservedGuest::vmid)
                    .collect(Collectors.toCollection(TreeSet::new))));
    List<ObservedGuest> selected =
        scope.selectedGuests(manifest, first).stream()
            .filter(guest -> !guest.template())
            .filter(guest -> !GuestChoice.any(manifest.exclude(), guest))
            .toList();
    SortedMap<Integer, Long> took = records.took();
    var found =
        new ContainerProbe(shell, inside)
            .ask(
                selected.stream().filter(ObservedGuest::running).toList(),
                first.rights(),
                guest -> !took.containsKey(guest.vmid()));
    var guests = new TreeSet<Integer>();
    selected.stream()
        .filter(guest -> guest.power() != PowerState.STOPPED || manifest.startStopped())
        .forEach(guest -> guests.add(guest.vmid()));
    return new Prepared(manifest, scope, inside, guests, found, took, new TreeMap<>());
  }

  /**
   * Returns the planned guests that another run has patched since the plan was made. Each run takes
   * a new snapshot.
   *
   * @param seen the inventory that the plan is based on
   * @param now the inventory with current snapshots
   */
  public static SortedSet<Integer> overtaken(Plan plan, Inventory seen, Inventory now) {
    var overtaken = new TreeSet<Integer>();
    for (Step step : plan.steps()) {
      if (step.operation() instanceof PatchOperation
          && !Objects.equals(saved(seen, step.vmid()), saved(now, step.vmid()))) {
        overtaken.add(step.vmid());
      }
    }
    return overtaken;
  }

  /**
   * The time at which PIVM took its latest snapshot of a guest; null if there is no such snapshot.
   */
  private static @Nullable Instant saved(Inventory inventory, int vmid) {
    ObservedGuest guest = inventory.guest(vmid);
    SafetyCopy latest = SafetyCopies.among(guest == null ? null : guest.snapshots()).latest();
    return latest == null ? null : Objects.requireNonNullElse(latest.taken(), Instant.EPOCH);
  }

  /**
   * Prepares to plan some of the guests again.
   *
   * @param planned the guests in the previous plan
   * @param overtaken the guests that another run has patched since
   */
  public Prepared again(
      Observer observer, Prepared before, SortedSet<Integer> planned, SortedSet<Integer> overtaken)
      throws InterruptedException {
    Prepared now = prepare(observer, before.inside, before.manifest, before.scope);
    var reasons = new TreeMap<>(before.left);
    now.guests.stream()
        .filter(vmid -> !planned.contains(vmid))
        .forEach(vmid -> reasons.putIfAbsent(vmid, "it appeared after the plan was made"));
    for (int vmid : overtaken) {
      if (!(now.found.get(vmid) instanceof ContainerProbe.ProbeResult.Running)) {
        reasons.put(vmid, "another run has changed it in the meantime");
      } else if (patched(before.found.get(vmid), now.found.get(vmid))) {
        reasons.put(vmid, "another run has patched it in the meantime");
      }
    }
    return new Prepared(
        now.manifest, now.scope, now.inside, now.guests, now.found, now.took, reasons);
  }

  private static boolean patched(
      ContainerProbe.@Nullable ProbeResult before, ContainerProbe.@Nullable ProbeResult now) {
    return now instanceof ContainerProbe.ProbeResult.Running(_, _, _, String last, _)
        && last != null
        && !(before instanceof ContainerProbe.ProbeResult.Running(_, _, _, String earlier, _)
            && last.equals(earlier));
  }

  /** Holds all input for a plan except the cluster's inventory, which is read later. */
  public static final class Prepared {
    private final ContainerUpdates manifest;
    private final PatchScope scope;
    private final GuestShell inside;
    private final SortedSet<Integer> guests;
    private final SortedMap<Integer, ContainerProbe.ProbeResult> found;
    private final SortedMap<Integer, Long> took;
    private final SortedMap<Integer, String> settled;
    private SortedMap<Integer, String> left = new TreeMap<>();

    /**
     * @param settled guests that are skipped regardless of their current state, as a map from VMID
     *     to reason
     */
    private Prepared(
        ContainerUpdates manifest,
        PatchScope scope,
        GuestShell inside,
        SortedSet<Integer> guests,
        SortedMap<Integer, ContainerProbe.ProbeResult> found,
        SortedMap<Integer, Long> took,
        SortedMap<Integer, String> settled) {
      this.manifest = manifest;
      this.scope = scope;
      this.inside = inside;
      this.guests = guests;
      this.found = found;
      this.took = took;
      this.settled = settled;
    }

    /** The guests whose config and snapshots are needed for the plan. */
    public SortedSet<Integer> guests() {
      return new TreeSet<>(guests);
    }

    public Plan plan(Inventory inventory, DesiredState entries) {
      return plan(inventory, entries, false);
    }

    /**
     * @param ofCommit true if the entries are those of a followed repository
     */
    public Plan plan(Inventory inventory, DesiredState entries, boolean ofCommit) {
      PatchPlan.Result result =
          new PatchPlan(manifest, scope, inventory, entries, found, took, ofCommit).make(settled);
      left = result.left();
      return result.plan();
    }

    /** Returns the guests that the last plan skipped, as a map from VMID to reason. */
    public SortedMap<Integer, String> left() {
      return new TreeMap<>(left);
    }
  }

  /** Asks running guests for the number of their upgradable packages. */
  public List<WaitingUpdates> waiting(
      GuestShell inside, List<ObservedGuest> running, AccessRights rights)
      throws InterruptedException {
    var found = new ContainerProbe(shell, inside).ask(running, rights, _ -> true);
    return running.stream().map(guest -> waiting(guest, found.get(guest.vmid()))).toList();
  }

  private static WaitingUpdates waiting(
      ObservedGuest guest, ContainerProbe.@Nullable ProbeResult found) {
    boolean container = guest.type() == GuestType.LXC;
    String unknown =
        switch (found) {
          case null ->
              container
                  ? "this needs PIVM on a node or with ssh"
                  : "this needs the privilege VM.GuestAgent.Unrestricted";
          case ContainerProbe.ProbeResult.Running system ->
              system.manager().equals("apt") ? "" : "only apt's packages are counted";
          case ContainerProbe.ProbeResult.Windows _ -> "it runs Windows";
          case ContainerProbe.ProbeResult.Unknown _ ->
              container ? "it didn't answer" : "no guest agent answered";
        };
    int packages = found instanceof ContainerProbe.ProbeResult.Running system ? system.newer() : 0;
    return new WaitingUpdates(guest.vmid(), guest.name(), packages, unknown);
  }

  /** Deletes logs that are older than the retention period set in the manifest. */
  public void expire(ContainerUpdates manifest, Instant now) throws IOException {
    records.expire(manifest.keepLogsDays(), now);
  }

  /**
   * Returns the latest results with their age.
   *
   * @param since only results from this time on; null for all
   */
  public Json.Arr last(GuestType type, @Nullable Instant since, Instant now) {
    return Json.array(
        records.last(type).entrySet().stream()
            .filter(entry -> since == null || !PatchRecords.at(entry.getValue()).isBefore(since))
            .map(entry -> withAge(entry.getKey(), entry.getValue(), now))
            .toList());
  }

  private static Json.Obj withAge(int vmid, Json.Obj entry, Instant now) {
    var form = Json.object().put("vmid", vmid);
    entry.members().forEach(form::put);
    return form.put("age", Math.max(0, Duration.between(PatchRecords.at(entry), now).toSeconds()))
        .build();
  }

  /**
   * Formats results as a table that shows package counts before and after the upgrade, security
   * fixes, restarts and failed services.
   */
  public static TextTable table(GuestType type, Json.Arr results) {
    var table =
        TextTable.of(
                heading(type),
                "Node",
                "System",
                "Packages",
                "Changed",
                "Security",
                "Restart",
                "Down",
                "Result")
            .noWrap("System")
            .spare("System", "Packages");
    for (Json.Obj entry : results.objects()) {
      Json.Obj result = entry.get("result").asObject();
      table.row(
          subject(entry),
          entry.text("node", ""),
          result.text("system", ""),
          Stream.of(number(result, "before"), number(result, "after"))
              .distinct()
              .collect(Collectors.joining(" → ")),
          Integer.toString(result.list("packages").size()),
          result.has("security") ? Integer.toString(result.list("security").size()) : "?",
          result.has("reboot") ? "needed" : result.has("restarted") ? "done" : "",
          Stream.concat(result.list("down").stream(), result.list("stillDown").stream())
              .map(Json::asText)
              .collect(Collectors.joining(" ")),
          entry.flag("good")
              ? result.text("outcome", "") + (result.has("command") ? ", command ran" : "")
              : entry.text("summary", ""));
    }
    return table.build();
  }

  /** Returns the heading for a table column that lists guests of the given type. */
  public static String heading(GuestType type) {
    return type == GuestType.LXC ? "Container" : "VM";
  }

  private static String number(Json.Obj result, String name) {
    return result.has(name) ? Long.toString(result.integer(name, 0)) : "?";
  }

  /** Returns the guest of a result: {@code lxc 210 proxy-01}. An older result has no name. */
  public static String subject(Json.Obj result) {
    return (result.text("subject", "") + " " + result.text("name", "")).strip();
  }
}
