package pivm.engine.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import pivm.engine.kinds.rehearsal.RehearsalPlanner;
import pivm.engine.kinds.rehearsal.RehearsalRecords;
import pivm.engine.kinds.rehearsal.RehearsalSettings;
import pivm.engine.manager.pipeline.Pipeline;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanRenewal;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ObservationRequest;

/** Reads what a rehearsal needs to know, and plans it. */
public record RehearsalPlanning(
    PipelineContext around, DesiredState desired, RehearsalSettings settings) {

  /** Guests rehearsed this recently count towards a share, since every node may have a timer. */
  private static final Duration LATELY = Duration.ofHours(12);

  public Proposal plan(Request.Rehearse request) throws InterruptedException {
    Inventory first = around.observer().observe(ObservationRequest.of(new TreeSet<>()));
    SortedMap<Integer, RehearsalResult> last = new RehearsalRecords(around.store()).last();
    boolean named = !request.vmids().isEmpty();
    List<Integer> vmids =
        new ArrayList<>(
            named
                ? request.vmids()
                : first.guests().values().stream()
                    .filter(guest -> !guest.template() && !guest.rehearsalCopy())
                    .map(ObservedGuest::vmid)
                    .toList());
    int most = (vmids.size() * request.share() + 99) / 100;
    if (request.share() < 100) {
      Function<Integer, Instant> at =
          vmid -> last.containsKey(vmid) ? last.get(vmid).at() : Instant.EPOCH;
      int all = vmids.size();
      vmids.removeIf(vmid -> at.apply(vmid).isAfter(around.time().now().minus(LATELY)));
      vmids.sort(Comparator.comparing(at));
      most -= all - vmids.size();
    }
    SortedSet<Integer> read = most <= 0 ? new TreeSet<>() : StartOrder.of(desired).closure(vmids);
    first.guests().values().stream()
        .filter(ObservedGuest::rehearsalCopy)
        .forEach(copy -> read.add(copy.vmid()));
    var planner =
        new RehearsalPlanner(
            desired, withBackups(around.observer().observe(ObservationRequest.of(read))), settings);
    Plan plan = planner.plan(vmids, most, named).asked();
    PlanningResult planned =
        new Pipeline(around)
            .planDirectly(desired, new TreeSet<>(), (_, _) -> plan, Pipeline.Consents.none());
    return new Proposal(
        request, planned, planner.remarks(), planner.leftOut(), null, PlanRenewal.none());
  }

  private Inventory withBackups(Inventory seen) {
    var storages = new TreeMap<String, SortedSet<String>>();
    for (String node : seen.nodes().keySet()) {
      if (seen.online(node)) {
        storages.put(
            node,
            new TreeSet<>(
                seen.storages().values().stream()
                    .filter(one -> one.onNode(node) && one.content().contains("backup"))
                    .map(Storage::id)
                    .toList()));
      }
    }
    var unreported = new TreeSet<Integer>();
    seen.guests().values().stream()
        .filter(one -> one.power() == PowerState.UNKNOWN && seen.online(one.node()))
        .forEach(one -> unreported.add(one.vmid()));
    return around
        .observer()
        .details(seen, PlanningNeeds.listed(storages).and(PlanningNeeds.power(unreported)));
  }
}
