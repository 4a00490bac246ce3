package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;

/**
 * A restore or re-creation that has begun and not ended. It holds what the cluster forgets when the
 * old guest is destroyed.
 *
 * @param source the VMID in the request; it differs from {@code vmid} for a copy
 * @param options name the backup that was chosen; null for a re-creation
 * @param plan the id of its plan
 * @param home the node that the old guest was on
 * @param node the node that the new guest is put on
 * @param made true if the new guest is known to be complete
 * @param rest the operations that follow the creation of the new guest and are not known to be done
 */
public record UnfinishedRestore(
    int vmid,
    int source,
    @Nullable RestoreOptions options,
    String plan,
    Instant since,
    String home,
    String node,
    @Nullable String pool,
    boolean made,
    List<Operation> rest) {

  /** The step that gives a re-created guest the volumes of other owners that its entry lacks. */
  public static final String ATTACH = "attach-volumes";

  public UnfinishedRestore {
    rest = List.copyOf(rest);
  }

  /** True if the guest is started at the end. */
  boolean starts() {
    return rest.stream().anyMatch(Operation.Start.class::isInstance);
  }

  /** {@code the restore of guest 210 from local:backup/…}. */
  public String subject() {
    return options == null
        ? "the re-creation of guest " + vmid
        : "the restore of guest " + vmid + " from " + options.backup();
  }

  /**
   * Plans what is left once the new guest exists. A re-created guest that is still off may lack
   * some of its entry's settings, so it gets those before it starts.
   */
  public Plan finish(
      ObservedGuest guest, @Nullable DesiredGuest entry, Inventory inventory, PlanOptions how) {
    KindPlanner.Fragment declared =
        options == null && !guest.running() ? declared(entry, inventory, how) : null;
    if (declared != null && !declared.obstacles().isEmpty()) {
      return Planner.assemble(
          List.of(), List.of(), declared.obstacles(), List.of(), new TreeMap<>(), List.of(plan));
    }
    var chain = new StepChain(vmid, guest.node());
    List<FieldChange> fields = new ArrayList<>();
    List<Operation> left = new ArrayList<>(rest);
    left.removeIf(one -> one instanceof Operation.Start && (guest.running() || declared != null));
    List<Operation> last =
        declared == null ? List.of() : left.stream().filter(UnfinishedRestore::comesLast).toList();
    left.removeAll(last);
    left.forEach(operation -> add(operation, guest, chain, fields));
    if (declared != null) {
      declared.steps().forEach(chain::add);
      declared.changes().forEach(change -> fields.addAll(change.fields()));
    }
    last.forEach(operation -> add(operation, guest, chain, fields));
    var change =
        new Change(
            ObjectKind.GUESTS,
            guest.asSubject(),
            guest.node(),
            ChangeAction.CHANGE,
            "asked",
            fields,
            List.of("this finishes " + subject()));
    return Planner.assemble(
        chain.isEmpty() ? List.of() : List.of(change),
        chain.steps(),
        List.of(),
        declared == null
            ? inventory.unknown()
            : Stream.concat(inventory.unknown().stream(), declared.unknown().stream())
                .distinct()
                .toList(),
        new TreeMap<>(Map.of(vmid, GuestBasis.of(vmid, guest))),
        List.of(plan));
  }

  private KindPlanner.Fragment declared(
      @Nullable DesiredGuest entry, Inventory inventory, PlanOptions how) {
    List<DesiredGuest> entries =
        entry == null || entry.power() == DesiredGuest.Power.ABSENT
            ? List.of()
            : List.of(
                starts() && entry.power() == DesiredGuest.Power.UNMANAGED
                    ? entry.withPower(DesiredGuest.Power.RUNNING)
                    : entry);
    return new GuestPlanner().plan(new DesiredState(entries), inventory, how);
  }

  /** Replication needs all disks, and HA would act on a guest that is still being set up. */
  private static boolean comesLast(Operation operation) {
    return operation instanceof ReattachOperation.RenewReplica
        || (operation instanceof ReattachOperation back
            && back.step().equals(GuestAttachment.Kind.HA_RESOURCE.step()));
  }

  private void add(
      Operation operation, ObservedGuest guest, StepChain chain, List<FieldChange> fields) {
    boolean start = operation instanceof Operation.Start;
    String name =
        operation instanceof ReattachOperation back
            ? back.step()
            : start ? "start" : options == null ? ATTACH : "detach";
    chain.add(name, operation, ChangeEffect.NONE, start ? guest.maxMemory() : 0, Set.of());
    fields.add(
        start
            ? new FieldChange("power", "stopped", "running", ChangeEffect.NONE, "")
            : new FieldChange(name, null, "completed", ChangeEffect.NONE, ""));
  }
}
