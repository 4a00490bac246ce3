package pivm.engine.plan.record;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.memory.Duty;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Owed;
import pivm.engine.memory.RestoreProgress;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/** Stores the requests that have duties left, oldest first. All nodes share them. */
public record OpenRequests(Store store, TimeSource time) {
  private static final String DOCUMENT = "requests";

  /** Limits the requests that owe nothing but their changes, which the next plan would find too. */
  private static final int MOST = 5;

  public List<OpenRequest> all() {
    return OpenRequestForm.read(store.read(DOCUMENT)).stream()
        .filter(one -> !hasExpired(one))
        .toList();
  }

  private boolean hasExpired(OpenRequest open) {
    return !open.until().isAfter(time.now());
  }

  /** Returns what the requests with a kind of duty still owe. */
  public List<Owed> owed(Class<? extends Duty> kind) {
    return all().stream().filter(one -> one.has(kind)).map(this::owed).toList();
  }

  public Owed owed(OpenRequest open) {
    Run run = new History(store).ofPlan(open.plan(), open.at());
    return new Owed(open, run == null ? new Run("", List.of(), 0) : run);
  }

  /** Returns the guests that ran before a request, and that it may have left off. */
  public SortedSet<Integer> owedStarts() {
    return owed(Duty.Start.class).stream()
        .flatMap(one -> one.starts().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns those of a plan's guests that a request has left off, or that go back before they have
   * passed their health check.
   *
   * @param undone the guests that the plan takes back
   */
  public Set<Integer> broken(Plan plan, Inventory inventory, Set<Integer> undone) {
    Set<Integer> broken =
        plan.steps().stream()
            .flatMap(step -> Stream.ofNullable(inventory.guest(step.vmid())))
            .filter(guest -> !guest.running())
            .map(ObservedGuest::vmid)
            .collect(Collectors.toCollection(HashSet::new));
    if (!broken.isEmpty()) {
      broken.retainAll(owedStarts());
    }
    if (!undone.isEmpty()) {
      owed(Duty.Check.class).stream()
          .flatMap(one -> one.checks().stream())
          .map(Duty.Check::vmid)
          .filter(undone::contains)
          .forEach(broken::add);
    }
    return broken;
  }

  /** Leaves out the guests that were off already when a node was last emptied. */
  public Set<Integer> owedStartsSinceDrain() {
    return owed(Duty.Start.class).stream()
        .filter(one ->
            StreamSupport.stream(
                    new History(store).begunSince(one.open().at()).spliterator(), false)
                .takeWhile(run -> !run.id().equals(one.run().id()))
                .flatMap(run -> run.steps().stream())
                .noneMatch(step -> step.operation() instanceof MaintenanceOperation.Empty))
        .flatMap(one -> one.starts().stream())
        .collect(Collectors.toSet());
  }

  /**
   * True if guests still need their health check, because a run was killed or they couldn't be
   * read.
   */
  public boolean owesChecks() {
    return owed(Duty.Check.class).stream().anyMatch(one -> !one.checks().isEmpty());
  }

  /** Returns the unfinished restores and re-creations, by VMID. */
  public SortedMap<Integer, RestoreProgress> restores() {
    var all = new TreeMap<Integer, RestoreProgress>();
    for (Owed owed : owed(Duty.Restore.class)) {
      UnfinishedRestore begun = owed.open().duties(Duty.Restore.class).getFirst().restore();
      all.put(
          begun.vmid(),
          new RestoreProgress(owed, begun, new History(store).runsAffecting(begun.vmid())));
    }
    return all;
  }

  public @Nullable UnfinishedRestore restoreLeft(int vmid) {
    RestoreProgress restore = restores().get(vmid);
    return restore == null ? null : restore.left();
  }

  /** Ends a guest's unfinished restore if it meets a condition; returns true if it did. */
  public boolean endRestore(int vmid, Predicate<RestoreProgress> condition) {
    RestoreProgress restore = restores().get(vmid);
    if (restore == null || !condition.test(restore)) {
      return false;
    }
    end(restore.owed().open(), restore.ending()::contains);
    return true;
  }

  /** Changes each request, and closes those that have no duty left. */
  public void change(UnaryOperator<OpenRequest> change) {
    if (all().stream().anyMatch(one -> !change.apply(one).equals(one))) {
      write(change, List.of());
    }
  }

  /** Ends some duties of one request. */
  public void end(OpenRequest open, Predicate<Duty> duties) {
    change(one -> one.isSame(open) ? one.without(duties) : one);
  }

  /** Ends the work of the request that ran a plan. */
  public void endWork(String plan) {
    change(one -> one.plan().equals(plan) ? one.without(Duty.Changes.class::isInstance) : one);
  }

  /**
   * @param others changes the other requests in the same write
   */
  public void add(OpenRequest open, UnaryOperator<OpenRequest> others) {
    write(one -> one.isSame(open) ? one.without(_ -> true) : others.apply(one), List.of(open));
  }

  private void write(UnaryOperator<OpenRequest> change, List<OpenRequest> added) {
    store.change(
        DOCUMENT,
        document -> {
          var all =
              new ArrayList<>(
                  Stream.concat(OpenRequestForm.read(document).stream().map(change), added.stream())
                      .filter(one -> !one.duties().isEmpty())
                      .toList());
          all.removeAll(
              all.reversed().stream()
                  .filter(one -> one.duties().stream().allMatch(Duty.Changes.class::isInstance))
                  .skip(MOST)
                  .toList());
          // The latest expired ones stay stored, in case the clock is wrong.
          all.removeAll(all.reversed().stream().filter(this::hasExpired).skip(MOST).toList());
          return OpenRequestForm.write(all);
        });
  }

  /**
   * Ends the duties that are met, by whomever. So a guest that has run again stays off if a person
   * shuts it down later.
   *
   * @return the guests that are still owed a start, and are known to be off
   */
  public SortedSet<Integer> check(Observer observer, BiPredicate<Owed, ObservedGuest> isAnother) {
    checkCleanUps(observer);
    var off = new TreeSet<Integer>();
    for (Owed owed : owed(Duty.Start.class)) {
      if (owed.run().ended() == null) {
        continue;
      }
      SortedSet<Integer> left = owed.starts();
      for (int vmid : List.copyOf(left)) {
        try {
          ObservedGuest guest = observer.guest(vmid);
          if (guest == null
              ? !owed.open().has(Duty.Restore.class)
              : (guest.running() || isAnother.test(owed, guest))) {
            left.remove(vmid);
          } else if (guest != null && guest.power() == PowerState.STOPPED) {
            off.add(vmid);
          }
        } catch (ProxmoxException unread) {
          // The duty stays until the guest can be read.
        }
      }
      end(owed.open(), duty -> duty instanceof Duty.Start(int vmid, _) && !left.contains(vmid));
    }
    return off;
  }

  /** Ends the duty to delete the snapshots that are gone. */
  private void checkCleanUps(Observer observer) {
    for (Owed owed : owed(Duty.CleanUp.class)) {
      if (owed.run().ended() == null) {
        continue;
      }
      for (Duty.CleanUp duty : owed.open().duties(Duty.CleanUp.class)) {
        try {
          var vmid = new TreeSet<>(List.of(duty.vmid()));
          Inventory seen = observer.observe(vmid);
          if (duty.isMet(
              observer.details(seen, PlanningNeeds.forReview(vmid, seen)).guest(duty.vmid()))) {
            end(owed.open(), duty::equals);
          }
        } catch (ProxmoxException unread) {
          // The duty stays until the guest can be read.
        }
      }
    }
  }

  /** Takes guests out of the requests that have left them off, so that nothing starts them. */
  public void keepStopped(Set<Integer> vmids) {
    if (vmids.isEmpty()) {
      return;
    }
    Set<Address> taken =
        owedStarts().stream()
            .filter(vmids::contains)
            .map(Address::guest)
            .collect(Collectors.toSet());
    if (!taken.isEmpty()) {
      change(one -> one.without(taken));
    }
  }
}
