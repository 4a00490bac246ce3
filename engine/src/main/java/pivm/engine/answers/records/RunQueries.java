package pivm.engine.answers.records;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.RecordQuery;
import pivm.engine.answers.UndoRights;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.plan.record.RequestRecords;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.request.Request;
import pivm.engine.run.history.History;
import pivm.engine.store.observed.ChangeLog;

/** Questions about past runs, newest first. A journal is only read when it is needed. */
public final class RunQueries {
  /** The restarts and restores that a run has begun, and that none is finishing. */
  public static final Query<List<String>> OPEN_RESTARTS = (cluster, _) -> cluster.openRestarts();

  private RunQueries() {}

  /** The run with this name, or with this unambiguous end of it. */
  public static RecordQuery<Optional<Run>> one(String id) {
    return (store, viewer) ->
        new History(store).run(id).filter(run -> sees(viewer, run)).map(viewer::shown);
  }

  /** The run with exactly this name, which needs no search. */
  public static RecordQuery<Optional<Run>> named(String name) {
    return (store, viewer) ->
        Optional.of(new History(store).named(name))
            .filter(run -> sees(viewer, run))
            .map(viewer::shown);
  }

  public static RecordQuery<List<String>> names(int limit) {
    return (store, _) -> new History(store).names(limit);
  }

  /**
   * @param run a full name; null to begin with the latest run
   */
  public static RecordQuery<Stream<Run>> before(@Nullable String run) {
    return (store, viewer) ->
        new History(store).before(run).filter(one -> sees(viewer, one)).map(viewer::shown);
  }

  /** The runs with a step on a guest. They may be about other objects too. */
  public static RecordQuery<Iterable<Run>> affecting(int vmid) {
    return (store, viewer) -> {
      Iterable<Run> runs =
          viewer.seesGuest(vmid) ? new History(store).runsAffecting(vmid) : List.of();
      return () -> StreamSupport.stream(runs.spliterator(), false).map(viewer::shown).iterator();
    };
  }

  /** Who is changing the cluster now, on any machine. */
  public static Query<Optional<String>> inProgress() {
    return (cluster, _) -> Optional.ofNullable(cluster.changing());
  }

  /** The purpose of the process that has this store's turn; empty if none has. */
  public static RecordQuery<String> turn() {
    return (store, _) -> Objects.toString(store.holder(), "");
  }

  /** True if the viewer may see everything that a run tells of. */
  public static boolean sees(Visibility viewer, Run run) {
    return viewer.rights().everything() || UndoScope.objects(run).stream().allMatch(viewer::sees);
  }

  /**
   * What other records say about a run.
   *
   * @param undoes null unless it is an undo
   * @param undoneBy null unless a run has fully undone it
   * @param undoable true if the viewer may ask for its undo, and there is something to undo
   */
  public record Facts(
      List<String> approvers,
      Request.@Nullable Undo undoes,
      @Nullable String undoneBy,
      boolean undoable) {
    public static RecordQuery<Facts> of(Run run) {
      return (store, viewer) -> {
        var records = RequestRecords.in(store);
        JournalRecord.RunStarted start = run.started();
        String undoneBy = start == null ? null : records.undoneSince(start.at()).get(run.id());
        return new Facts(
            new PlanRecords(store).approvers(run, 0),
            records.requested(run).undoes(),
            undoneBy,
            start != null
                && undoneBy == null
                && RunChanges.of(run).canBeUndone()
                && mayRevert(run, viewer.rights()));
      };
    }
  }

  /**
   * Whether the viewer may undo a change in Proxmox, or an ended run with all others of its
   * request.
   *
   * @param id a run's full name, or a change's id
   */
  public static RecordQuery<Boolean> mayUndo(String id) {
    return (store, viewer) ->
        ObservedChange.isId(id)
            ? new UndoRights(viewer.rights()).allow(new ChangeLog(store).find(id))
            : new History(store)
                    .run(id)
                    .filter(run ->
                        run.id().equals(id)
                            && run.ended() != null
                            && RunChanges.of(run).canBeUndone()
                            && mayRevert(run, viewer.rights()))
                    .isPresent()
                && RequestRecords.in(store).of(id).forward().stream()
                    .allMatch(run -> mayRevert(run, viewer.rights()));
  }

  private static boolean mayRevert(Run run, AccessRights rights) {
    return UndoScope.of(run, RunChanges.of(run)).allows(rights);
  }

  /**
   * What an undo would take back.
   *
   * @param passedOver names a later run that the search has left out
   */
  public record ToUndo(Request.Undo request, Optional<String> passedOver) {
    /**
     * @param words a run's id or the end of it, followed by guests. Without a run, the last one
     *     that made changes is used. An incomplete undo is continued
     */
    public static Query<ToUndo> of(List<String> words) {
      return (cluster, _) -> {
        RequestRecords records = cluster.context().records();
        Request.Undo request = records.undo(words, cluster::guests);
        return new ToUndo(request, records.passedOver(words, request));
      };
    }
  }
}
