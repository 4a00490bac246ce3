package pivm.engine.plan.record;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.memory.Duty;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.RequestRecord;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.ObservedUndo;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.engine.store.observed.ChangeLog;
import pivm.proxmox.TimeSource;

/** Puts the records of requests together, from their journals and their open duties. */
public final class RequestRecords {
  private final OpenRequests open;
  private final History history;

  public RequestRecords(OpenRequests open) {
    this.open = open;
    this.history = new History(open.store());
  }

  public static RequestRecords in(Store store) {
    return new RequestRecords(new OpenRequests(store, TimeSource.system()));
  }

  /**
   * Returns the record of the request that a run belongs to, or that of a change in Proxmox.
   *
   * @throws PivmException if the run doesn't exist
   */
  public RequestRecord of(String run) {
    if (ObservedChange.isId(run)) {
      ObservedChange change = observed(run);
      return RequestRecord.of(
          ObservedUndo.of(
              change,
              change.object().vmid() == 0
                  ? List.of()
                  : new ChangeLog(open.store()).since(change.seen()).changes()),
          open.owed(Duty.class));
    }
    return of(
        history
            .run(run)
            .orElseThrow(() ->
                new PivmException(
                    ExitCode.FAILED,
                    "Run " + run + " no longer exists. Nothing was changed.",
                    "To list all runs: pivm history")));
  }

  private RequestRecord of(Run run) {
    List<Run> runs = history.ofRequest(run.first());
    return RequestRecord.of(requested(runs.getFirst()), runs, open.owed(Duty.class));
  }

  /**
   * @throws PivmException if no change in Proxmox has this id
   */
  public ObservedChange observed(String id) {
    ObservedChange change = new ChangeLog(open.store()).find(id);
    if (change == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "No change " + id + " is recorded here. Nothing was changed.",
          "To list the changes: pivm changes");
    }
    return change;
  }

  /** If the journal doesn't name the request, as on another node, its stored plan may. */
  public JournalRecord.Requested requested(Run run) {
    JournalRecord.Requested line = run.requested();
    if (line != null) {
      return line;
    }
    JournalRecord.RunStarted start = run.started();
    PlanRecord plan = start == null ? null : new PlanRecords(open.store()).find(start.plan());
    return JournalRecord.Requested.of(
        Instant.EPOCH, null, plan == null ? null : plan.asked().request(), Map.of(), Map.of());
  }

  /**
   * Parses a run id followed by a list of guests; both are optional. A change's id stands alone.
   *
   * @param guests resolves words to guests
   */
  public Request.Undo undo(List<String> words, Function<List<String>, SortedSet<Integer>> guests) {
    if (!words.isEmpty() && ObservedChange.isId(words.getFirst())) {
      ObservedChange change = observed(words.getFirst());
      if (words.size() > 1
          && (words.stream().skip(1).anyMatch(ObservedChange::isId)
              || !guests
                  .apply(words.subList(1, words.size()))
                  .equals(Set.of(change.object().vmid())))) {
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            "Undo one change at a time, the newest first. "
                + change.id()
                + " is only about "
                + change.name()
                + ".");
      }
      return new Request.Undo(change.id(), new TreeSet<>());
    }
    Run named = words.isEmpty() ? null : named(words.getFirst());
    List<String> rest = named == null ? words : words.subList(1, words.size());
    SortedSet<Integer> vmids = rest.isEmpty() ? new TreeSet<>() : guests.apply(rest);
    return named == null ? last(vmids) : new Request.Undo(named.id(), vmids);
  }

  /** A number can refer to either a run or a guest. */
  private @Nullable Run named(String word) {
    Run run = history.run(word).orElse(null);
    boolean guest =
        GuestChoice.isPlain(List.of(word))
            && history.runsAffecting(Integer.parseInt(word)).iterator().hasNext();
    if (run != null && guest) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          word + " could mean run " + run.id() + " or guest " + word + ". Nothing was changed.",
          "Enter more characters of the run id. If you mean the guest, put a run id before it.");
    }
    return run;
  }

  /**
   * Returns the first run of the latest request, if that was an incomplete attempt at an undo; else
   * null.
   */
  public @Nullable String attemptAt(Request.Undo undo) {
    return history
        .before(null)
        .filter(run -> !RunChanges.of(run).isEmpty())
        .limit(1)
        .map(this::of)
        .filter(one ->
            !one.isComplete()
                && one.asked().undoes() != null
                && one.asked().undoes().run().equals(undo.run()))
        .map(one -> one.runs().getFirst().first())
        .findFirst()
        .orElse(null);
  }

  private Request.Undo last(SortedSet<Integer> vmids) {
    boolean latest = true;
    for (Run run : history.latestFirst()) {
      if (isToUndo(run, vmids, latest)) {
        return of(run).undo(vmids);
      }
      latest &= run.isOfCommand();
    }
    throw new PivmException(
        ExitCode.FAILED,
        vmids.isEmpty()
            ? "No recorded run has changed anything."
            : "No recorded run has changed "
                + String.join(", ", vmids.stream().map(String::valueOf).toList())
                + ".",
        "To list all runs: pivm history");
  }

  /**
   * Whoever undoes a request that has just failed doesn't mean an older one, even if it changed
   * nothing.
   */
  private boolean isToUndo(Run run, Set<Integer> vmids, boolean latest) {
    run.requireIntact();
    RunChanges changes = RunChanges.of(run);
    return (vmids.isEmpty() ? !changes.isEmpty() : !Collections.disjoint(vmids, changes.vmids()))
        || (latest && of(run).isPending(vmids));
  }

  /**
   * Names the latest run on an undo's guests if the undo passes over it, because it changed
   * nothing. People also take a snapshot in order to undo safely.
   *
   * @param words those from which the undo was made
   */
  public Optional<String> passedOver(List<String> words, Request.Undo undo) {
    if (!words.isEmpty()
        && (undo.run().equals(words.getFirst()) || named(words.getFirst()) != null)) {
      return Optional.empty();
    }
    Set<Integer> vmids = words.isEmpty() ? Set.of() : undo.guests();
    return history
        .before(null)
        .filter(run ->
            vmids.isEmpty() || run.steps().stream().anyMatch(step -> vmids.contains(step.vmid())))
        .findFirst()
        .filter(latest -> of(latest).runs().stream().noneMatch(run -> isToUndo(run, vmids, true)))
        .map(latest ->
            "The latest run, "
                + latest.id()
                + ", left nothing to undo"
                + latest.changes().stream()
                    .findFirst()
                    .map(one -> " (" + one.shown().sentence() + ")")
                    .orElse("")
                + ", so this undoes an earlier one.");
  }

  /**
   * Returns the runs and changes in Proxmox that were fully undone since a given time, each with
   * the run that undid it.
   */
  public SortedMap<String, String> undoneSince(Instant since) {
    var undone = new TreeMap<String, String>();
    for (Run run : history.begunSince(since)) {
      // An undo no longer counts if it has itself been undone.
      Request.Undo undo = undone.containsKey(run.id()) ? null : requested(run).undoes();
      if (undo != null && undo.guests().isEmpty() && of(run).isComplete()) {
        undone.putIfAbsent(undo.run(), run.id());
        history.run(undo.run()).stream()
            .flatMap(one -> history.ofRequest(one.first()).stream())
            .forEach(one -> undone.putIfAbsent(one.id(), run.id()));
      }
    }
    return undone;
  }

  /**
   * Names the run before a request, if it applied a part of the same changes and left the rest to
   * this one.
   */
  public List<String> earlierPart(RequestRecord record) {
    if (record.observed() != null) {
      return List.of();
    }
    Run first = record.runs().getFirst();
    return history
        .before(first.id())
        .filter(run -> !RunChanges.of(run).isEmpty())
        .limit(1)
        .filter(run -> record.asked().undoes() == null && first.finishes(run))
        .map(run ->
            "This run finished the work of an earlier one. Afterwards, pivm undo "
                + run.id()
                + " reverts that too")
        .toList();
  }
}
