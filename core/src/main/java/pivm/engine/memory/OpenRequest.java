package pivm.engine.memory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.request.Request;

/**
 * The part of a request's record that exists until it has no duty left.
 *
 * @param plan the plan of its latest run
 * @param at a time just before that run
 * @param until when it expires, since its VMIDs may well belong to other guests by then
 * @param request an apply is limited to what its plan changes
 */
public record OpenRequest(
    String plan, Instant at, Instant until, Request request, Folder folder, List<Duty> duties) {

  public static final Duration KEPT = Duration.ofDays(7);

  public OpenRequest {
    Stream.of(plan, at, until, request, folder).forEach(Objects::requireNonNull);
    duties = List.copyOf(duties);
  }

  /**
   * Where the request's manifests are.
   *
   * @param options the options that name manifests
   */
  public record Folder(String directory, Map<String, String> options) {
    /** The folder of whichever command continues the request. */
    public static final Folder ANY = new Folder("", Map.of());
  }

  /** True if both are about the same run, whatever its duties are. */
  public boolean isSame(OpenRequest other) {
    return plan.equals(other.plan) && at.equals(other.at);
  }

  public <T extends Duty> List<T> duties(Class<T> type) {
    return duties.stream().filter(type::isInstance).map(type::cast).toList();
  }

  public boolean has(Class<? extends Duty> type) {
    return duties.stream().anyMatch(type::isInstance);
  }

  public OpenRequest with(List<? extends Duty> more) {
    return with(request, Stream.concat(duties.stream(), more.stream()).toList());
  }

  private OpenRequest with(Request rest, List<Duty> left) {
    return new OpenRequest(plan, at, until, rest, folder, left);
  }

  public OpenRequest without(Predicate<Duty> ended) {
    return with(request, duties.stream().filter(ended.negate()).toList());
  }

  /**
   * Gives up the work on some objects, and their starts. Only work on guests can be finished in
   * part.
   */
  public OpenRequest without(Set<Address> others) {
    List<Duty> left = new ArrayList<>();
    for (Duty duty : duties) {
      if (duty instanceof Duty.Changes(var objects, var found, var identities)) {
        boolean whole =
            !(request instanceof Request.Act)
                && objects.stream().anyMatch(one -> !one.isGuest() && others.contains(one));
        List<Address> rest =
            objects.stream().filter(one -> !whole && !others.contains(one)).toList();
        if (!rest.isEmpty()) {
          left.add(new Duty.Changes(rest, found, identities));
        }
      } else if (!(duty instanceof Duty.Start(int vmid, _)
          && others.contains(Address.guest(vmid)))) {
        left.add(duty);
      }
    }
    return with(request, left);
  }

  /** True if an undo also gives up the rest. Work on nodes has to be ended in its own way. */
  public boolean endsWithUndo() {
    return request instanceof Request.Reconcile
        || request instanceof Request.Act
        || request instanceof Request.ChangeOnce
        || request instanceof Request.Undo;
  }

  /**
   * Gives up the checks of the guests that a later request has found healthy, and the restore that
   * it repeats.
   */
  public OpenRequest replacedBy(OpenRequest later) {
    Set<Integer> checked =
        later.duties(Duty.Check.class).stream().map(Duty.Check::vmid).collect(Collectors.toSet());
    boolean repeated = !Collections.disjoint(restored(), later.restored());
    return without(
        duty -> repeated || (duty instanceof Duty.Check check && checked.contains(check.vmid())));
  }

  /** Returns the guest that it restores or re-creates, if any. */
  public List<Integer> restored() {
    return duties(Duty.Restore.class).stream().map(one -> one.restore().vmid()).toList();
  }

  /** Returns the guest that had a VMID when the work began; null if that isn't known. */
  public @Nullable GuestIdentity identity(int vmid) {
    return Stream.concat(
            duties(Duty.Changes.class).stream()
                .flatMap(work -> Stream.ofNullable(work.identities().get(Integer.toString(vmid)))),
            duties(Duty.Restore.class).stream()
                .filter(one -> one.restore().vmid() == vmid)
                .flatMap(one -> Stream.ofNullable(one.identity())))
        .findFirst()
        .map(GuestIdentity::parseOrNull)
        .orElse(null);
  }

  /** Returns what the work acts on. */
  public Set<Address> objects() {
    return duties(Duty.Changes.class).stream()
        .flatMap(work -> work.objects().stream())
        .collect(Collectors.toSet());
  }

  public SortedSet<Integer> guests() {
    return objects().stream()
        .filter(Address::isGuest)
        .map(Address::vmid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the guests that the request is about, without those whose sets merely follow. */
  public SortedSet<Integer> targets() {
    SortedSet<Integer> targets = guests();
    targets.removeIf(vmid -> !request.targets(vmid));
    return targets;
  }

  /**
   * Gives up the guests that somebody has replaced since, and the fields that somebody has changed.
   *
   * @param rest the plan for the rest of the work
   * @param told gets a sentence for each such object
   */
  public OpenRequest sparingOthersWork(
      Plan rest, Inventory seen, Predicate<ObservedGuest> isAnother, Consumer<String> told) {
    OpenRequest less = this;
    for (int vmid : guests()) {
      ObservedGuest guest = seen.guest(vmid);
      if (guest != null && isAnother.test(guest)) {
        told.accept(
            guest.subject()
                + " isn't the guest that the run began with, so resume leaves it alone.");
        less = less.without(Set.of(Address.guest(vmid)));
      }
    }
    for (Change change : rest.changes()) {
      for (Duty.Changes work : less.duties(Duty.Changes.class)) {
        less = less.sparing(work, change, rest, seen, told);
      }
    }
    return less;
  }

  private OpenRequest sparing(
      Duty.Changes work, Change change, Plan rest, Inventory seen, Consumer<String> told) {
    Address address = change.about().address();

    FoundValues found = work.found();
    List<FieldChange> fields = found == null ? List.of() : found.changedSince(rest, seen, change);
    if (found == null || fields.isEmpty()) {
      return this;
    }
    told.accept(
        "%s was changed after the run began, so resume leaves out: %s."
            .formatted(
                change.subject(),
                fields.stream().map(FieldChange::text).collect(Collectors.joining(", "))));
    // Only an apply can do without some of an object's fields.
    if (!(request instanceof Request.Reconcile all)) {
      return without(Set.of(address))
          .without(Duty.Start.class::isInstance)
          .with(duties(Duty.Start.class));
    }
    Set<String> keys =
        fields.stream()
            .map(field -> GuestValues.field(FieldSelection.key(field.path())))
            .collect(Collectors.toSet());
    return with(all.only(all.requested().without(change.kind(), address.id(), keys)), duties)
        .without(work::equals)
        .with(
            List.of(
                new Duty.Changes(
                    work.objects(), found.without(change, fields), work.identities())));
  }
}
