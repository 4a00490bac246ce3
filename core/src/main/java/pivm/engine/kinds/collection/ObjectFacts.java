package pivm.engine.kinds.collection;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reference.Link;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** The facts needed to review a change. They are only read when a review asks for them. */
public final class ObjectFacts {
  private final ClusterCollection row;
  private final ObjectReader reader;
  private final @Nullable Inventory planned;
  private final List<Step> steps;
  private final List<ObjectDifference> assumed = new ArrayList<>();
  private @Nullable Map<Integer, List<Step>> byGuest;
  private @Nullable DesiredState entries;
  private final Map<Link, Map<String, List<String>>> users = new HashMap<>();
  private final Map<Link, Map<String, List<String>>> userSteps = new HashMap<>();
  private final Map<ClusterCollection, SortedMap<String, SortedMap<String, String>>> known =
      new HashMap<>();

  /**
   * @param planned the inventory with what the plan provides
   * @param steps the steps of the plan's other kinds
   */
  ObjectFacts(
      ClusterCollection row, ObjectReader reader, @Nullable Inventory planned, List<Step> steps) {
    this.row = row;
    this.reader = reader;
    this.planned = planned;
    this.steps = steps;
  }

  /**
   * Returns the facts right before a change is made, when the steps that it waits for have
   * finished.
   */
  public static ObjectFacts now(ClusterCollection row, ObjectReader reader) {
    return new ObjectFacts(row, reader, null, List.of());
  }

  ObjectFacts having(SortedMap<String, SortedMap<String, String>> objects) {
    known.put(row, new TreeMap<>(objects));
    return this;
  }

  ObjectFacts declaring(@Nullable DesiredState guests) {
    entries = guests;
    return this;
  }

  /** True if no manifest has an entry for the guest; false if that isn't known. */
  public boolean isUndeclared(int vmid) {
    return entries != null && entries.guest(vmid) == null;
  }

  /** True while a plan is made; false right before a change. */
  public boolean isPlanned() {
    return planned != null;
  }

  public Inventory inventory() {
    return planned == null ? reader.inventory() : planned;
  }

  /** Reads the cluster as it is, without the plan's changes. */
  public ObjectReader reader() {
    return reader;
  }

  /**
   * Returns the fields of the collection's visible objects by id, after its earlier changes in this
   * plan.
   */
  public SortedMap<String, SortedMap<String, String>> objects() {
    return objects(row);
  }

  /**
   * Returns the same for any collection, after the plan. If it can't be read, the reviewed change
   * is blocked. A review that depends on every owner must also check {@link FoundObjects#unread}.
   */
  public SortedMap<String, SortedMap<String, String>> objects(ClusterCollection other) {
    var objects = known.computeIfAbsent(other, this::predicted);
    if (other.equals(row) && !assumed.isEmpty()) {
      assumed.forEach(change ->
          objects.compute(change.id(), (_, _) -> change.removes() ? null : change.after()));
      assumed.clear();
    }
    return objects;
  }

  private SortedMap<String, SortedMap<String, String>> predicted(ClusterCollection other) {
    var provided = planned == null ? null : planned.objects().of(other.word());
    var objects = provided == null ? reader.values(other) : new TreeMap<>(provided);
    for (Step step : steps) {
      if (step.operation() instanceof ObjectOperation write && write.kind().equals(other.kind())) {
        objects.compute(
            write.id(),
            (_, before) ->
                write.action() == ChangeAction.DESTROY
                    ? null
                    : write.fields(before == null ? Map.of() : before));
      }
    }
    return objects;
  }

  /** Returns the objects that name another through a link, after the plan. */
  List<String> naming(ClusterCollection other, Link link, String id) {
    if (other.equals(row) || !users.containsKey(link)) {
      var byName = new HashMap<String, List<String>>();
      objects(other).forEach((user, values) -> index(byName, link.names().in(user, values), user));
      users.put(link, byName);
    }
    return Objects.requireNonNull(users.get(link)).getOrDefault(id, List.of());
  }

  /** Returns the steps of such objects, as far as their ids and written values tell. */
  List<String> stepsNaming(ClusterCollection other, Link link, String id) {
    return userSteps
        .computeIfAbsent(
            link,
            _ -> {
              var byName = new HashMap<String, List<String>>();
              for (Step step : steps) {
                if (step.operation() instanceof ObjectOperation write
                    && write.kind().equals(other.kind())) {
                  index(
                      byName,
                      link.names().in(write.id(), Setting.values(write.values())),
                      step.id());
                }
              }
              return byName;
            })
        .getOrDefault(id, List.of());
  }

  private static void index(
      Map<String, List<String>> byName, Collection<String> names, String user) {
    names.forEach(name -> byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(user));
  }

  /** Returns the response to a call; null if Proxmox refuses it. */
  public @Nullable Json find(ApiCall call) {
    try {
      return reader.call(call);
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      return null;
    }
  }

  /**
   * Returns the response to a call. If Proxmox refuses it, this method blocks the change and
   * returns an empty value.
   */
  public Json answer(ApiCall call, String subject, ObjectReview review) {
    try {
      return reader.call(call);
    } catch (ProxmoxException refused) {
      review.unread(subject, ObjectReader.reason(refused));
      return Json.Null.NULL;
    }
  }

  /** Updates the facts as if a change had been made, without reading anything. */
  public void assume(ObjectDifference change) {
    assumed.add(change);
  }

  /** Returns the steps of the plan's other kinds. */
  public List<Step> steps() {
    return steps;
  }

  /** Returns the ids of the steps whose operations match the predicate. */
  public List<String> steps(Predicate<Operation> wanted) {
    return steps.stream().filter(step -> wanted.test(step.operation())).map(Step::id).toList();
  }

  /** Returns the same among the changes to a collection's objects. */
  public List<String> writes(ClusterCollection of, Predicate<ObjectOperation> wanted) {
    return steps(one ->
        one instanceof ObjectOperation write
            && write.kind().equals(of.kind())
            && wanted.test(write));
  }

  /** Returns the same among one guest's steps. */
  public List<String> steps(int vmid, Predicate<Operation> wanted) {
    return stepsOf(vmid).stream()
        .filter(step -> wanted.test(step.operation()))
        .map(Step::id)
        .toList();
  }

  private List<Step> stepsOf(int vmid) {
    if (byGuest == null) {
      byGuest = steps.stream().filter(Step::onGuest).collect(Collectors.groupingBy(Step::vmid));
    }
    return byGuest.getOrDefault(vmid, List.of());
  }

  /** Returns a guest as the plan leaves it; null if it won't exist. */
  public @Nullable ObservedGuest guest(int vmid) {
    var state = new PredictedState(inventory(), Instant.EPOCH);
    stepsOf(vmid).forEach(state::apply);
    return state.guest(vmid);
  }

  /** Returns that guest's configuration; null if there is none, or if it can't be predicted. */
  public @Nullable GuestConfig config(int vmid) {
    ObservedGuest guest = guest(vmid);
    return guest == null ? null : stepsOf(vmid).isEmpty() ? reader.config(guest) : guest.config();
  }
}
