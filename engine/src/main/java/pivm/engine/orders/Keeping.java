package pivm.engine.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.manifests.Checkout;
import pivm.engine.model.plan.Side;
import pivm.engine.orders.keep.ChangeSurvey;
import pivm.engine.orders.keep.KeptChanges;
import pivm.engine.orders.keep.OfferLog;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;

/**
 * Decides which changes in Proxmox a person's apply writes to the manifests. They are written after
 * the run, so a run that is declined or killed leaves the manifests alone.
 */
public final class Keeping {
  /** True if a person calls, and the manifests may follow this cluster. */
  public static final Query<Boolean> POSSIBLE =
      (cluster, _) ->
          cluster.caller().actor() instanceof Actor.Human && ChangeSurvey.isPossible(cluster);

  private final ClusterManager manager;
  private final List<ProxmoxChange> chosen = new ArrayList<>();
  private Request.Reconcile request;
  private ChangeSurvey.@Nullable Result survey;
  private ChangeAdoption.@Nullable Result adopted;

  public Keeping(Manager given, Request.Reconcile request) {
    ClusterManager manager = ClusterManager.of(given);
    this.manager = manager;
    this.request = request;
  }

  public Request.Reconcile request() {
    return request;
  }

  /** Looks for the changes beside a plan, and returns those whose side a person has to choose. */
  public List<ProxmoxChange> survey(PlanningResult planned) {
    survey = ChangeSurvey.of(manager, request, planned, false);
    return survey.changes().stream()
        .filter(one -> one.isConflict() && planned.plan().differences().contains(one.difference()))
        .toList();
  }

  /** Decides conflicts. Reverting one changes the {@link #request}. */
  public void choose(List<ProxmoxChange> kept, List<ProxmoxChange> reverted) {
    chosen.addAll(kept);
    if (!reverted.isEmpty()) {
      request = request.overwriting(reverted.stream().map(ProxmoxChange::difference).toList());
    }
  }

  public boolean isChosen(ProxmoxChange change) {
    return chosen.stream().anyMatch(one -> one.isStill(change, List.of()));
  }

  /**
   * Returns what the {@link #survey} has found.
   *
   * @param asks true if a person is there to answer
   */
  public KeptChanges changes(PlanningResult planned, boolean asks) {
    return new KeptChanges(
        Objects.requireNonNull(survey).changes().stream()
            .map(one -> isChosen(one) ? one.resolved() : one)
            .toList(),
        // A plan that was approved beforehand runs without a question.
        asks && (planned.reviewed().runnable().isEmpty() || !planned.answered()));
  }

  /**
   * Finds the changes for an import, which takes Proxmox's side unless that may lose an edit.
   *
   * @param withNew false to leave out undeclared guests
   */
  public KeptChanges toImport(PlanningResult planned, boolean withNew, boolean asks) {
    survey = ChangeSurvey.of(manager, request, planned, withNew);
    boolean takesUnknown =
        asks
            && survey.changes().stream().anyMatch(one -> one.difference().side() == Side.UNKNOWN)
            && !new Checkout(manager.workspace()).hasUncommittedEdits();
    return new KeptChanges(
        survey.changes().stream()
            .filter(one ->
                withNew
                    || !one.address().isGuest()
                    || planned.desired().guest(one.address().vmid()) != null)
            .map(one ->
                takesUnknown && one.difference().side() == Side.UNKNOWN && !one.isDeleted()
                    ? one.resolved()
                    : one)
            .toList(),
        asks);
  }

  /**
   * @param applied the plan that was applied since the changes were shown; null for none
   */
  public ChangeAdoption.Result write(List<ProxmoxChange> changes, @Nullable PlanningResult applied)
      throws InterruptedException {
    adopted =
        new ChangeAdoption(manager, request)
            .write(
                changes,
                applied == null
                    ? List.of()
                    : applied.plan().differences().stream().filter(one -> !one.spared()).toList());
    return adopted;
  }

  /** Returns null if nothing was to be written. */
  public @Nullable List<ProxmoxChange> written() {
    return adopted == null ? null : adopted.written();
  }

  /** Commits before the manager is closed, and returns the commit's short id; null for none. */
  public @Nullable String commit() {
    return manager.commits().commit();
  }

  /**
   * Notes what was offered, because what is new is only offered once.
   *
   * @param declined what a person has said no to
   * @return the new objects among them
   */
  public List<ProxmoxChange> end(List<ProxmoxChange> declined) {
    List<ProxmoxChange> written = adopted == null ? List.of() : adopted.written();
    List<ProxmoxChange> refused =
        declined.stream()
            .filter(one ->
                one.isNew() && manager.declared().guests().guest(one.address().vmid()) == null)
            .toList();
    if (survey != null) {
      new OfferLog(manager).note(survey, adopted == null ? refused : written, written);
    }
    return refused;
  }

  /** Notes which guests the folder declares, so that a forgotten one isn't offered as new. */
  public static final Instruction.Brief<Boolean> NOTE_DECLARED =
      manager -> {
        OfferLog.noteDeclared(manager);
        return true;
      };
}
