package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.GuestEnd;
import pivm.engine.kinds.collection.Ownership;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;

/**
 * Leaves out what other kinds would do to a replaced guest because of the old entry: its firewall,
 * its replication, and its place in backup jobs and HA rules.
 */
public record OwnGuestsOnly(PipelineContext context, Supplier<DesiredState> entries)
    implements Pipeline.Addition {
  @Override
  public Pipeline.Draft to(Pipeline.Draft draft) {
    Plan plan = draft.plan();
    var steps = new TreeMap<Integer, List<String>>();
    for (Step step : plan.steps()) {
      askedBy(step, plan)
          .map(DesiredGuest::vmid)
          .filter(
              vmid -> draft.inventory().guest(vmid) != null && !draft.plan().guests().isOwn(vmid))
          .forEach(vmid -> steps.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(step.id()));
    }
    if (steps.isEmpty()) {
      return draft;
    }
    var identities = EntryIdentities.read(context, steps.keySet());
    for (var asked : steps.entrySet()) {
      DesiredGuest entry = Objects.requireNonNull(entries.get().guest(asked.getKey()));
      ObservedGuest guest = identities.seen().guest(entry.vmid());
      GuestMatch match = identities.of(entry);
      if (guest != null && match != null && match.fate().mayBeAnother()) {
        plan = plan.without(asked.getValue(), List.of(entry.vmid()));
        if (entry.power() != DesiredGuest.Power.ABSENT || match.fate() == Fate.IN_DOUBT) {
          plan = plan.with(new Obstacle(entry.asSubject(), match.refusal(guest)));
        }
      }
    }
    return new Pipeline.Draft(plan, draft.inventory());
  }

  /** Returns the entries that a step of another kind comes from. */
  private Stream<DesiredGuest> askedBy(Step step, Plan plan) {
    if (step.operation() instanceof FirewallOperation rules && rules.vmid() != 0) {
      return Stream.ofNullable(entries.get().guest(rules.vmid()));
    }
    if (!(step.operation() instanceof ObjectOperation write)) {
      return Stream.empty();
    }
    GuestEnd end = ClusterCollections.get(write.kind().word()).guestEnd();
    return end.fields().isEmpty()
        ? Stream.empty()
        : end.naming(write.id(), entries.get()).stream()
            .filter(entry -> end instanceof Ownership || movesMember(write, entry.vmid(), plan));
  }

  private static boolean movesMember(ObjectOperation write, int vmid, Plan plan) {
    Predicate<String> lists = Pattern.compile("\\b" + vmid + "\\b").asPredicate();
    return plan.changes().stream()
        .filter(change -> change.subject().equals(write.subject()))
        .flatMap(change -> change.fields().stream())
        .anyMatch(field ->
            lists.test(String.valueOf(field.from())) != lists.test(String.valueOf(field.to())));
  }
}
