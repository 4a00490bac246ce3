package pivm.engine.orders;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.kinds.guest.compare.GuestSides;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.RawLineComparison;
import pivm.engine.kinds.guest.compare.WithheldValues;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Comparison;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ManualChoice;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.model.plan.Side;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.WaitingLines;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.proxmox.config.GuestConfig;

/**
 * The edits that Proxmox can't keep pending: some changes of cards, raw lines, and the values that
 * wait with those. A start or reboot applies them, with their snapshot and their way back. Any plan
 * that starts a container without them {@linkplain WaitingLines says so}.
 */
public record WaitingEdits(ClusterSession manager) {

  /**
   * Returns the request that carries out an action: itself, unless it can apply waiting edits. It
   * is never refused because of them.
   *
   * @param attended true if somebody can answer a question that the action alone wouldn't raise
   */
  public static Query<Request> with(Request.Act act, boolean attended) {
    return (cluster, _) ->
        cluster.caller().actor() instanceof Actor.Human
            ? new WaitingEdits(cluster).including(act, attended)
            : act;
  }

  /** Variant for an assistant's stored plan, whose restart a person has to approve as shown. */
  Request inPlan(Request.Act act) throws InterruptedException {
    return including(act, false);
  }

  private Request including(Request.Act act, boolean attended) throws InterruptedException {
    boolean starts = act.action() instanceof GuestActionPlanner.Start;
    if (!starts && !(act.action() instanceof GuestActionPlanner.Reboot)) {
      return act;
    }
    var declaring = new TreeSet<>(act.vmids());
    declaring.removeIf(vmid -> manager.declared().guests().guest(vmid) == null);
    if (declaring.isEmpty() || manager.source() != null) {
      return act;
    }
    PlanningResult plain = manager.plan(act).planned();
    RequestedFields edits = edits(plain, starts);
    if (edits.isEmpty() || !(starts || edits.guests().equals(act.vmids()))) {
      return act;
    }
    // Only an apply checks that a running container still works afterwards.
    Request both =
        starts
            ? new Request.Act(act.vmids(), new GuestActionPlanner.Start(edits), act.manner())
            : Request.Reconcile.of(ResourceKinds.GUESTS)
                .on(declaring)
                .askingRestarts()
                .only(edits)
                .in(Objects.requireNonNullElse(act.manner(), RunOptions.USUAL));
    PlanningResult planned = manager.plan(both).planned();
    return !planned.reviewed().blocked()
            && (attended || asks(plain) || !asks(planned))
            && edits.guests().stream().allMatch(vmid -> writes(planned.plan(), vmid, starts))
        ? both
        : act;
  }

  /** True if a plan changes a guest, and does so while it is stopped. */
  private static boolean writes(Plan plan, int vmid, boolean isStopped) {
    return plan.steps().stream()
        .map(Step::operation)
        .filter(one -> one.vmid() == vmid)
        .dropWhile(one -> !isStopped && !one.stopsGuest())
        .anyMatch(one ->
            one instanceof Operation.Configure || one instanceof GuestFileOperation.SetRawLines);
  }

  private static boolean asks(PlanningResult planned) {
    return !planned.reviewed().openConfirmations().isEmpty();
  }

  /**
   * Returns the edits that an action's plan leaves waiting, without what was changed in Proxmox.
   */
  private RequestedFields edits(PlanningResult plain, boolean starts) {
    SortedMap<Integer, GuestConfig> differing =
        new WaitingLines(plain.desired(), plain.inventory(), manager.context().proxmox())
            .leftBy(plain.plan());
    PlanOptions options = new Pipeline(manager.context()).options();
    Base before = options.before();
    Inventory seen = plain.inventory();
    Set<Side> edited =
        FolderKeys.keeps(manager.workspace().settings())
            ? Set.of(Side.MANIFEST)
            : Set.of(Side.MANIFEST, Side.UNKNOWN);
    var fields = new TreeMap<String, FieldSelection>();
    Set<Integer> started = WaitingLines.startedBy(plain.plan());
    for (Change change : plain.plan().changes()) {
      int vmid = change.about().address().vmid();
      DesiredGuest entry = plain.desired().guest(vmid);
      ObservedGuest guest = seen.guest(vmid);
      GuestConfig config = guest == null ? null : differing.getOrDefault(vmid, guest.config());
      if (entry == null
          || guest == null
          || config == null
          || guest.type() != entry.type()
          || !started.contains(vmid)) {
        continue;
      }
      boolean lines = differing.containsKey(vmid) && hasEditedLines(entry, config, starts);
      // Even a stopped guest is compared as if it ran, which tells what needs a restart.
      List<KeyDifference> waiting =
          lines
              ? new GuestDiff(entry.compared(), config, seen, before, true).differences()
              : WithheldValues.cards(entry, config, seen, before);
      if (waiting.isEmpty()) {
        continue;
      }
      var sides =
          new Comparison(
              List.of(
                  GuestSides.compare(
                      entry.compared(),
                      guest.withConfig(config),
                      false,
                      List.of(),
                      seen,
                      options.with(new Sides(before, ManualChoice.USUAL)))),
              List.of());
      List<FieldChange> wanted =
          waiting.stream()
              .flatMap(one -> one.fields().stream())
              .filter(one -> one.effect() == ChangeEffect.PENDING)
              .filter(one ->
                  one.path().startsWith(GuestConfig.RAW)
                      || edited.contains(sides.side(change, one)))
              .toList();
      if (!wanted.isEmpty()) {
        fields.put(
            Integer.toString(vmid),
            lines
                ? GuestValues.selecting(wanted)
                : FieldSelection.of(wanted.stream().map(FieldChange::path).toList()));
      }
    }
    return RequestedFields.of(ObjectKind.GUESTS, fields);
  }

  private boolean hasEditedLines(DesiredGuest entry, GuestConfig config, boolean starts) {
    List<String> written = lastWritten(entry.vmid());
    // People delete a line on the node when it keeps their container from starting.
    return (!starts || RawLines.own(config).equals(written))
        && RawLineComparison.isEdit(
            Objects.requireNonNull(RawLines.declared(entry)), RawLines.own(config), written);
  }

  private @Nullable List<String> lastWritten(int vmid) {
    for (Run run : new History(manager.context().store()).runsAffecting(vmid)) {
      List<String> lines = lines(vmid, run.carriedOut());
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
