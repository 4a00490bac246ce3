package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.PivmRole;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;

/**
 * Reports missing privileges before anything is changed, and shows the command that grants them.
 */
public final class RightsRail implements RailRule {

  /**
   * This privilege is only granted on individual storages. If it were granted on all storages, it
   * would also allow the user to change the storage definitions.
   */
  private static final String ALLOCATE = "Datastore.Allocate";

  private static final RequiredPrivileges VIEW_GUESTS =
      RequiredPrivileges.on("/vms", "see which guests exist", "VM.Audit");

  /** What to do about work that needs a root shell. */
  public static final String AS_ROOT =
      "run this as root on a node of the cluster, or set up ssh: pivm setup --ssh root@NODE";

  private final boolean readOnly;
  private final boolean ofPerson;
  private final Predicate<RequiredPrivileges> waived;
  private final Map<Verdict, List<RequiredPrivileges>> lacking = new HashMap<>();

  /**
   * @param readOnly true if the connected token is meant to be read-only, so that missing write
   *     privileges are not a problem
   */
  public RightsRail(boolean readOnly) {
    this(readOnly, false, _ -> false);
  }

  private RightsRail(boolean readOnly, boolean ofPerson, Predicate<RequiredPrivileges> waived) {
    this.readOnly = readOnly;
    this.ofPerson = ofPerson;
    this.waived = waived;
  }

  /**
   * Also checks changes to access. The connection needs no privileges for these: a person sends
   * them.
   */
  public static RightsRail ofPerson() {
    return new RightsRail(false, true, _ -> false);
  }

  /**
   * Checks a step right before it runs. Memory is then left to the {@link MemoryLedger}, whose
   * refusal is tried again while a stopped guest's memory is still being released.
   *
   * @param down true if the run has stopped the step's guest, and has yet to start it. That start
   *     takes nothing from other guests
   */
  public static RightsRail forRecheck(boolean down) {
    return new RightsRail(
        false,
        false,
        one ->
            OperationPrivileges.isForMemory(one)
                || (down && OperationPrivileges.isForOtherGuests(one)));
  }

  public boolean isReadOnly() {
    return readOnly;
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<Verdict> verdicts = new ArrayList<>();
    String node = before.node(step);
    if (step.operation() instanceof Work work
        && work.needsShell()
        && !before.request().access().shells().contains(node)) {
      verdicts.add(
          Rail.RIGHTS
              .blocks(
                  step,
                  work.subject(),
                  "needs a root shell on " + node + ", which isn't available from here")
              .advising(AS_ROOT));
    }
    if (!step.onGuest() && !ofPerson) {
      before.request().background().refusedValues().stream()
          .filter(one -> step.id().equals(one.step()) && one.rail() == Rail.RIGHTS)
          .forEach(verdicts::add);
    }
    AccessRights seen = before.inventory().rights();
    if (seen.everything() || (!ofPerson && AccessSteps.isWrite(step))) {
      return verdicts;
    }
    List<String> onlyRoot = RootSteps.reasons(step, before);
    if (!onlyRoot.isEmpty()) {
      // Root's own login sends the step, so other privileges don't matter.
      onlyRoot.stream()
          .filter(_ -> ofPerson)
          .forEach(reason -> verdicts.add(Rail.RIGHTS.blocks(step, reason)));
      return verdicts;
    }
    var rights = new ProjectedRights(step, before);
    Set<RequiredPrivileges> missing = new LinkedHashSet<>();
    KeyPrivileges keys = KeyPrivileges.of(step, before);
    List<RequiredPrivileges> all = new ArrayList<>(OperationPrivileges.of(step, before));
    all.removeIf(waived);
    all.addAll(keys.requirements());
    all.stream().filter(one -> !rights.meet(one)).map(rights::grantable).forEach(missing::add);
    missing.addAll(rights.lackingToRecover());
    missing.removeIf(
        one -> readOnly && one.privileges().stream().noneMatch(AccessRights::isReadPrivilege));
    if (!readOnly && missing.isEmpty() && rights.isIrreversible()) {
      verdicts.add(
          Rail.RIGHTS.allows(
              step,
              "your privileges on "
                  + before.subject(step)
                  + " go with it, so only an administrator can restore it"));
    }

    Map<String, List<RequiredPrivileges>> byPath = new LinkedHashMap<>();
    missing.forEach(one ->
        byPath
            .computeIfAbsent(rail(one, step) + one.paths().getFirst(), _ -> new ArrayList<>())
            .add(one));
    for (List<RequiredPrivileges> onPath : byPath.values()) {
      Verdict verdict = blocked(rail(onPath.getFirst(), step), step.id(), onPath, before);
      if (onPath.stream().anyMatch(PivmRole::changesAccess)) {
        verdicts.add(verdict);
        continue;
      }
      verdicts.add(verdict);
      lacking.put(verdict, onPath);
    }
    return verdicts;
  }

  /**
   * Returns a command that grants all missing privileges; empty if a single verdict already
   * contains the command. Privileges for files are excluded, because they are granted on individual
   * storages.
   */
  public String grant(Collection<Verdict> verdicts, ReviewRequest request) {
    var missing = new TreeMap<String, SortedSet<String>>();
    var single = new HashSet<Advice>();
    for (Verdict verdict : verdicts) {
      if (verdict.rail() == Rail.RIGHTS && lacking.containsKey(verdict)) {
        for (RequiredPrivileges one : lacking.get(verdict)) {
          String path = one.paths().getFirst();
          missing.computeIfAbsent(path, _ -> new TreeSet<>()).add(one.privileges().getFirst());
        }
        single.add(verdict.advice());
      }
    }
    return single.size() < 2 ? "" : request.grant().command(missing);
  }

  /** If a file can't be replaced or deleted, the rest of the plan isn't affected. */
  private static Rail rail(RequiredPrivileges missing, Step step) {
    return step.operation() instanceof ImageOperation && missing.privileges().contains(ALLOCATE)
        ? Rail.FILE_RIGHTS
        : Rail.RIGHTS;
  }

  /**
   * If a read privilege is missing, Proxmox filters its lists instead of refusing the request. That
   * may be why a declared object can't be planned, so reporting any other reason would be
   * misleading.
   */
  @Override
  public List<Verdict> check(ProjectedCluster start) {
    Plan plan = start.request().plan();
    boolean unplanned = !plan.obstacles().isEmpty() || hidden(start);
    // A command only goes to guests that are seen, and each of them has its own reason.
    return unplanned
            && plan.steps().stream().noneMatch(Step::isCommand)
            && !VIEW_GUESTS.holds(start.inventory().rights())
        ? List.of(blocked(Rail.RIGHTS, null, List.of(VIEW_GUESTS), start))
        : List.of();
  }

  /** True if a declared guest might exist but be invisible to the user. */
  private static boolean hidden(ProjectedCluster start) {
    Inventory seen = start.inventory();
    return start.request().plan().coverage().compares()
        && start.request().desired().guests().stream()
            .anyMatch(guest ->
                guest.power() != DesiredGuest.Power.ABSENT
                    && seen.guest(guest.vmid()) == null
                    && !seen.wouldShow(guest.vmid()));
  }

  /**
   * @param missing all missing privileges on one path
   */
  private static Verdict blocked(
      Rail rail, @Nullable String step, List<RequiredPrivileges> missing, ProjectedCluster before) {
    String path = missing.getFirst().paths().getFirst();
    List<String> uses =
        missing.stream()
            .map(one ->
                "missing "
                    + String.join(" or ", one.privileges())
                    + " on "
                    + path
                    + " to "
                    + one.what())
            .toList();
    List<String> privileges =
        missing.stream().map(one -> one.privileges().getFirst()).distinct().toList();
    return new Verdict(rail, step, Verdict.Result.BLOCKED, String.join(", ", uses))
        .with(new VerdictDetail.Missing(privileges))
        .advising(
            missing.stream().anyMatch(PivmRole::changesAccess)
                ? Advice.of(
                    "a person who may change access has to apply this; don't grant that to a token")
                : Advice.grant(
                    privileges.size() == 1 ? "grant it" : "grant them",
                    before.request().grant().command(path, privileges)));
  }

  /** True if the verdict is about a missing root shell, which no privilege can replace. */
  public static boolean lacksShell(Verdict verdict) {
    return verdict.advice().equals(Advice.of(AS_ROOT));
  }

  /** True if the verdict warns that the user can't restore the guest that its step destroys. */
  public static boolean losesWayBack(Verdict verdict) {
    return verdict.rail() == Rail.RIGHTS && verdict.result() == Verdict.Result.ALLOWED;
  }

  /** Returns all privileges that a step needs. */
  public static List<RequiredPrivileges> needs(Step step, ProjectedCluster before) {
    return Stream.concat(
            OperationPrivileges.of(step, before).stream(),
            KeyPrivileges.of(step, before).requirements().stream())
        .toList();
  }
}
