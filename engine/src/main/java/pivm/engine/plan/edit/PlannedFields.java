package pivm.engine.plan.edit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.network.RequestedNetwork;
import pivm.engine.manifests.ManifestVersions;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.FieldSet.Field;
import pivm.engine.memory.ManifestVersion.Cause;
import pivm.engine.memory.ManifestVersion.Event;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Side;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.request.Request;

/** Names the fields in a plan as the manifests do. */
public record PlannedFields(DeclaredResources declared) {
  /** Records the manifests with which a request begins, and returns the version's id, if any. */
  public String recordRequest(Workspace workspace, PreparedPlan approved) {
    var versions = new ManifestVersions(workspace);
    List<Change> all =
        approved.planned().plan().changes().stream().filter(PlannedFields::isWork).toList();
    if (!(approved.request() instanceof Request.Reconcile apply)) {
      return approved.request().outdatesEntries()
          ? versions.add(Event.of(Cause.ACTION, of(all)))
          : "";
    }
    if (apply.fields() != null && versions.endsWithDraft()) {
      return versions.add(Event.of(Cause.APPLY_DRAFT, of(all)));
    }
    FieldSet begun = begun(approved);
    FieldSet asked = FieldSet.of(apply.requested());
    return versions.add(
        Event.of(
            Cause.APPLY,
            asked.isEmpty() ? begun : begun.only(asked::covers).and(asked.only(begun::covers))));
  }

  /**
   * Reads the manifests' texts. Given the plan, the result records where they agree with the
   * cluster, so that no undo takes back older edits.
   */
  public Consumer<Plan> beginComparison(Workspace workspace, Request.Reconcile request) {
    FieldSet compared =
        request.fields() != null
            ? FieldSet.of(request.requested())
            : !request.guests().isEmpty()
                ? FieldSet.of(RequestedFields.allOf(request.guests()))
                : new FieldSet(
                    request.resources().stream()
                        .map(kind -> new Field(kind.word(), FieldSet.ANY, FieldSet.ANY))
                        .toList());
    ManifestVersions.Pending version =
        new ManifestVersions(workspace).begin(Event.of(Cause.COMPARISON, compared));
    return plan -> version.end(unapplied(plan).and(undecided(plan)));
  }

  /** Returns the fields that a run changes, without those that are blocked or wait for approval. */
  public FieldSet begun(PreparedPlan approved) {
    List<Step> steps = approved.planned().reviewed().runnable();
    return of(
        approved.planned().plan().changes().stream()
            .filter(one -> isWork(one) && steps.stream().anyMatch(one::includes))
            .toList());
  }

  /** Returns the fields that a plan would change. */
  public FieldSet unapplied(Plan plan) {
    return of(plan.changes().stream().filter(PlannedFields::isWork).toList());
  }

  /** Returns the objects that a plan couldn't read, or can't change. */
  public FieldSet undecided(Plan plan) {
    return objects(
        Stream.concat(
            plan.obstacles().stream().map(one -> one.about().address()),
            plan.coverage().unseen().stream().map(one -> one.about().address())));
  }

  public FieldSet objects(Stream<Address> addresses) {
    return new FieldSet(addresses.distinct().map(this::object).toList());
  }

  private static boolean isWork(Change change) {
    return change.action() != ChangeAction.REPORT
        && change.action() != ChangeAction.PENDING
        && change.action() != ChangeAction.GONE;
  }

  private FieldSet of(List<Change> changes) {
    List<Field> fields = new ArrayList<>();
    for (Change change : changes) {
      Field object = object(change.about().address());
      keys(change, object).forEach(key -> fields.add(new Field(object.kind(), object.id(), key)));
    }
    return new FieldSet(fields);
  }

  private static Collection<String> keys(Change change, Field object) {
    if (change.vmid() != null) {
      return GuestValues.open(FieldSelection.ALL, change).fields().keySet();
    }
    return change.action() != ChangeAction.CHANGE || ClusterCollections.find(object.kind()) == null
        ? List.of(FieldSet.ANY)
        : change.fields().stream()
            .filter(field -> field.effect() != ChangeEffect.REPORTED)
            .map(field -> FieldSelection.key(field.path()))
            .toList();
  }

  private Field object(Address address) {
    String id = address.id();
    for (ResourceKind<?> kind : ResourceKinds.ALL) {
      if (!address.isGuest() && kind.word().equals(address.kind())) {
        id = KindEntries.of(kind).id(address, declared);
      }
    }
    if (address.kind().equals(Address.NETWORK)) {
      id = id.replaceFirst("/(dns|hosts)$", "/" + RequestedNetwork.NAMES);
    }
    return new Field(address.kind(), id.isEmpty() ? FieldSet.ANY : id, FieldSet.ANY);
  }

  /**
   * Returns the edits that Proxmox lacks, even as pending values, whether a plan would apply them
   * or not.
   */
  FieldSet openEdits(Plan plan) {
    Set<Difference> waiting = Set.copyOf(plan.comparison().waiting());
    Predicate<Difference> isOpen =
        one -> one.side() != Side.PROXMOX && !waiting.contains(one) && !isUndeclared(one);
    FieldSet others = differing(plan, isOpen.negate());
    // Changes name whole keys, and differences name their parts.
    return unapplied(plan)
        .only(one -> one.isWhole() ? !others.covers(one) : !others.touches(one))
        .and(differing(plan, isOpen));
  }

  /** What was taken out of the manifests, and is only reported now, leaves nothing to apply. */
  private static boolean isUndeclared(Difference one) {
    return one.spared()
        && (one.declared() == null
            || (one.field().equals(Difference.EXISTENCE)
                && Difference.ABSENT.equals(one.declared())));
  }

  private FieldSet differing(Plan plan, Predicate<Difference> test) {
    List<Field> fields = new ArrayList<>();
    for (Difference one : plan.differences()) {
      if (test.test(one)) {
        Field object = object(one.about().address());
        one.paths().forEach(path -> fields.add(new Field(object.kind(), object.id(), path)));
      }
    }
    return new FieldSet(fields);
  }
}
