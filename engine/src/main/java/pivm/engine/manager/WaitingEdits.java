package pivm.engine.manager;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.guest.compare.RawLineComparison;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.manager.query.NamedGuest;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ConfigReading;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.run.history.SyncedValues;
import pivm.proxmox.config.GuestConfig;

/**
 * Lets a restart apply the edits that Proxmox can't keep pending: raw lines, and the values that
 * wait with them. Such a restart is an apply of those fields, with its snapshot and its way back.
 */
public record WaitingEdits(ClusterManager manager) {

  /**
   * Returns the request that carries out a restart: itself, unless it can apply waiting edits. It
   * is never refused because of them; a remark says what is left out.
   */
  public Request with(Request.Act restart) throws InterruptedException {
    var declaring = new TreeSet<>(restart.vmids());
    declaring.removeIf(vmid -> declared(vmid) == null);
    if (declaring.isEmpty()
        || manager.source() != null
        || !(manager.context().actor() instanceof Actor.Human)) {
      return restart;
    }
    Request.Reconcile all =
        Request.Reconcile.of(ResourceKinds.GUESTS).on(declaring).askingRestarts();
    PlanningResult compared = manager.plan(all).planned();
    var fields = new TreeMap<String, FieldSelection>();
    for (Change change : compared.plan().changes()) {
      FieldSelection waiting = waiting(change, compared.inventory());
      if (waiting.has(GuestConfig.RAW)) {
        fields.put(change.about().address().id(), waiting);
      }
    }
    if (fields.size() == restart.vmids().size()) {
      Request apply =
          all.only(RequestedFields.of(ObjectKind.GUESTS, fields))
              .in(Objects.requireNonNullElse(restart.manner(), RunOptions.USUAL));
      PlanningResult planned = manager.plan(apply).planned();
      if (!planned.reviewed().blocked()
          && declaring.stream().allMatch(vmid -> writesEdit(vmid, planned))) {
        return apply;
      }
    }
    for (String vmid : fields.keySet()) {
      manager
          .workspace()
          .remark(
              "note: the raw lines of guest %s differ from its entry, and stay as they are. See: pivm apply %<s --ask-restarts --dry-run"
                  .formatted(vmid));
    }
    return restart;
  }

  private @Nullable List<String> declared(int vmid) {
    DesiredGuest entry = manager.declared().guests().guest(vmid);
    return entry == null ? null : RawLines.declared(entry);
  }

  private FieldSelection waiting(Change change, Inventory seen) {
    SyncedValues synced = SyncedValues.of(manager.context().store());
    return GuestValues.selecting(
        change.fields().stream()
            .filter(
                one -> one.effect() == ChangeEffect.RESTART || one.effect() == ChangeEffect.PENDING)
            .filter(one -> !one.path().equals("node") && !one.path().equals(Origin.Image.FIELD))
            .filter(one -> synced.side(change, one, seen) != SyncedValues.Side.PROXMOX)
            .toList());
  }

  private boolean writesEdit(int vmid, PlanningResult planned) {
    List<String> lines = lines(vmid, planned.plan().steps().stream().map(Step::operation));
    if (lines == null) {
      return false;
    }
    String node = NamedGuest.in(planned.inventory(), vmid).node();
    List<String> present =
        RawLines.own(ConfigReading.ofContainer(manager.context().proxmox(), node, vmid));
    return RawLineComparison.isEdit(lines, present, lastWritten(vmid));
  }

  private @Nullable List<String> lastWritten(int vmid) {
    for (Run run : new History(manager.context().store()).runsAffecting(vmid)) {
      List<String> lines =
          lines(
              vmid,
              run.steps().stream()
                  .filter(step -> step.ended("done"))
                  .flatMap(step -> step.intents().stream())
                  .map(JournalRecord.Intent::operation));
      if (lines != null) {
        return lines;
      }
    }
    return null;
  }

  /** Returns the lines that the first fitting operation writes; null if none does. */
  private static @Nullable List<String> lines(int vmid, Stream<Operation> operations) {
    return operations
        .filter(one -> one instanceof GuestFileOperation.SetRawLines && one.vmid() == vmid)
        .map(one -> ((GuestFileOperation.SetRawLines) one).lines())
        .findFirst()
        .orElse(null);
  }
}
