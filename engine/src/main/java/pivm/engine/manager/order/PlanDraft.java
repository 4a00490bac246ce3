package pivm.engine.manager.order;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.live.NetworkConfirmation;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.ManifestTexts;
import pivm.engine.manager.PlanApprovals;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.Request;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Place;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.run.history.History;
import pivm.engine.workspace.FileEdits;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.ManifestEditLock;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Shows what an assistant's request would do right now. It holds a copy of the manifests with the
 * changes applied, and the plan for that copy. Nothing is changed yet.
 */
public final class PlanDraft implements AutoCloseable {
  private static final int DIGITS = 6;

  private final ManifestFolder folder;
  private final ManifestFolder copy;
  private final Json.Obj resolved;
  private final ClusterManager manager;
  private final String version;
  private final SortedMap<String, String> before;
  private @Nullable Request request;
  private @Nullable PreparedPlan prepared;

  private PlanDraft(
      ManifestFolder folder, ManifestFolder copy, Json.Obj resolved, ManagerCaller caller)
      throws IOException {
    this.folder = folder;
    this.copy = copy;
    this.resolved = resolved;
    this.version = caller.version();
    this.before = copy.texts();
    this.manager = ClusterManager.open(copy.workspace(), caller);
  }

  /**
   * @param workspace the workspace with the manifests
   * @param resolved the request, as in {@link PlanRecord#resolved}
   * @throws PivmException if it can't be declared or planned
   */
  public static PlanDraft of(Workspace workspace, Json.Obj resolved, ManagerCaller caller)
      throws InterruptedException {
    try {
      PlanDraft draft = copied(workspace, resolved, caller);
      boolean planned = false;
      try {
        draft.plan();
        planned = true;
        return draft;
      } finally {
        if (!planned) {
          draft.close();
        }
      }
    } catch (IOException unusable) {
      throw new UncheckedIOException(
          "the manifests can't be copied: " + unusable.getMessage(), unusable);
    }
  }

  /**
   * Plans a stored request so that a person can review it. The plan is made on behalf of the
   * assistant that sent the request, because the safety rails are stricter for assistants than for
   * a person's own plans.
   *
   * @param workspace the workspace with the manifests
   * @throws PivmException if it can't be declared or planned
   */
  public static PlanDraft toApprove(Workspace workspace, PlanRecord planRecord, String version)
      throws InterruptedException {
    return of(workspace, planRecord.resolved(), caller(planRecord, version));
  }

  /** Returns the assistant that made a plan. */
  static ManagerCaller caller(PlanRecord planRecord, String version) {
    return new ManagerCaller(Actor.parse(planRecord.by()), version, NetworkConfirmation.NOBODY);
  }

  private static PlanDraft copied(Workspace workspace, Json.Obj resolved, ManagerCaller caller)
      throws IOException {
    ManifestFolder folder = ManifestFolder.of(workspace);
    return new PlanDraft(folder, folder.copy(), resolved, caller);
  }

  private void edit() throws IOException {
    var texts = new ManifestTexts(copy.workspace(), manager.connection().observer()::observe);
    for (var edited : texts.apply(AssistantChanges.of(resolved)).changed().entrySet()) {
      SafeFile.write(copy.root().resolve(edited.getKey()), edited.getValue());
    }
    manager.declared().check();
  }

  private void plan() throws IOException, InterruptedException {
    if (!resolved.has("task") && !removes()) {
      edit();
    }
    request = AssistantRequests.of(resolved, manager, copy.workspace());
    prepared = request == null ? null : manager.plan(request);
  }

  /**
   * Returns true if the plan is unchanged, meaning that it still makes the same changes to the same
   * guests.
   */
  public boolean isStill(PlanRecord planRecord) {
    PreparedPlan planned = prepared;
    // Earlier versions of PIVM tied every plan to the whole configuration of the affected guests.
    return id(planRecord.by(), planRecord.user()).equals(planRecord.id())
        || (planned != null
            && id(planRecord.by(), planRecord.user(), planned.planned().plan().id())
                .equals(planRecord.id()));
  }

  /** Explains why the current plan differs from the stored one. */
  public String whyChanged(PlanRecord planRecord) {
    PreparedPlan planned = prepared;
    return planned == null
        ? "The manifest has been edited since the plan was made."
        : PlanEffect.whyChanged(
            planRecord, planned.planned().plan(), new History(manager.context().store()));
  }

  /**
   * Returns an id that stays the same as long as the plan makes the same changes for the same
   * client.
   *
   * @param by the assistant
   * @param user the user whose rights it has; empty for PIVM's own
   */
  public String id(String by, String user) {
    PreparedPlan planned = prepared;
    return id(by, user, planned == null ? "" : PlanEffect.of(resolved, planned.planned()));
  }

  private String id(String by, String user, String effect) {
    var all = new StringBuilder(JsonText.write(resolved));
    all.append('\n').append(by).append('\n').append(user);
    all.append('\n').append(effect);
    if (prepared == null) {
      changed().keySet().forEach(file -> all.append('\n').append(before.getOrDefault(file, "")));
    }
    return TextDigest.of(all.toString(), DIGITS);
  }

  /** The complete request. */
  public Json.Obj resolved() {
    return resolved;
  }

  /** The plan for the cluster; null if only settings change. */
  public @Nullable PreparedPlan prepared() {
    return prepared;
  }

  /**
   * Stores the plan under its id.
   *
   * @param workspace the workspace with the manifests
   * @param asked the request as the assistant sent it
   * @param by the assistant
   * @param user the user whose rights it has; empty for PIVM's own
   */
  public PlanRecord keep(
      PlanRecords records,
      Workspace workspace,
      Json.Obj asked,
      String by,
      String user,
      Instant now) {
    return PlanTopic.keep(
        records,
        new PlanRecord(
            id(by, user),
            asked,
            resolved,
            by,
            user,
            now,
            workspace.directory(),
            PlanRecord.manifests(workspace),
            PlanRecord.State.OPEN,
            "",
            "",
            "",
            PlanRecord.Needs.PERSON),
        now);
  }

  /**
   * Approves the plan as it was shown, under the same rules as any other plan.
   *
   * @param planRecord the record that the draft was made from
   * @param answers the answers, as {@link PlanApprovals#approve} takes them
   * @return false if the plan is no longer open; nothing is stored then
   * @throws IllegalArgumentException if the actor is not a person, or an answer is missing
   */
  public boolean approve(
      PlanRecords records, PlanRecord planRecord, Actor actor, List<Answer> answers) {
    PreparedPlan planned = prepared;
    if (planned == null) {
      return records.approve(planRecord, actor);
    }
    Question missing = PlanApprovals.unanswered(planned, answers);
    if (missing != null) {
      throw new IllegalArgumentException(missing.name() + " must be typed to approve this");
    }
    if (!records.approve(planRecord, actor)) {
      return false;
    }
    if (LaterStart.adapts(resolved)) {
      new ApprovedGuests(records.store()).keep(planRecord, planned.planned());
    }
    var person = new ManagerCaller(actor, version, NetworkConfirmation.NOBODY);
    try (var own =
        ClusterManager.open(copy.workspace(), ScheduledPlans.caller(person, planRecord))) {
      own.approvals().approve(planned, answers);
    }
    return true;
  }

  /** Returns true if any image is declared. */
  public boolean hasImages() {
    return !manager.declared().of(ResourceKinds.IMAGES).images().isEmpty();
  }

  /** Describes the update settings as they will be once the request is applied. */
  public ScheduleNotes schedules() {
    return new ScheduleNotes(folder.workspace(), manager.declared());
  }

  /**
   * Returns the new warnings that the request would cause in guest entries, without their file
   * locations.
   */
  List<String> newWarnings() {
    if (!ScheduleNotes.kinds(resolved).contains("guest")) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>(warnings(copy.workspace()));
    if (!warnings.isEmpty()) {
      warnings.removeAll(warnings(folder.workspace()));
    }
    return warnings;
  }

  private static List<String> warnings(Workspace workspace) {
    return GuestManifests.of(workspace).read(NewerKeys.of(workspace)).findings().stream()
        .map(one -> one.subject() + ": " + Place.removeFrom(one.message()))
        .toList();
  }

  Proxmox proxmox() {
    return manager.connection().proxmox();
  }

  /** Returns true if PIVM can install packages in new guests from this machine. */
  public boolean installs() {
    return manager.connection().hasRoot();
  }

  @Nullable Request request() {
    return request;
  }

  /**
   * Returns true if the plan destroys guests. The manifest entries of those guests are removed
   * after the run.
   */
  boolean removes() {
    return !resolved.has("task") && AssistantRequests.removes(resolved);
  }

  /** The workspace with the real manifests. */
  Workspace workspace() {
    return folder.workspace();
  }

  /**
   * Returns true if the request changes neither the cluster nor the manifests, and needs no timer
   * to be enabled.
   */
  public boolean isEmpty() {
    PreparedPlan planned = prepared;
    return changed().isEmpty()
        && schedules().toEnable(this).isEmpty()
        && (planned == null || (planned.planned().plan().isEmpty() && !planned.editsManifests()));
  }

  /** Returns the manifests that the request changes, keyed by path. */
  private SortedMap<String, String> changed() {
    try {
      var changed = new TreeMap<>(copy.texts());
      changed.entrySet().removeIf(one -> one.getValue().equals(before.get(one.getKey())));
      return changed;
    } catch (IOException unreadable) {
      throw new UncheckedIOException("a copied manifest can't be read", unreadable);
    }
  }

  /** Returns the removed and added lines of manifests: {@code - …}, {@code + …}. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    changed()
        .forEach((file, text) -> {
          lines.add(file + ":");
          lines.addAll(
              LineDiff.of(before.getOrDefault(file, "").lines().toList(), text.lines().toList()));
        });
    return Collections.unmodifiableList(lines);
  }

  /**
   * Writes the changes to the real manifests.
   *
   * @return an action that undoes it
   * @throws PivmException if one of the manifests has changed since it was copied
   */
  Runnable declare() throws IOException {
    var edits = new FileEdits();
    changed()
        .forEach((name, text) -> edits.add(folder.root().resolve(name), before.get(name), text));
    return ManifestEditLock.withLock(
        folder.workspace(),
        () -> {
          try {
            edits.write();
          } catch (SafeFile.Changed changed) {
            throw new PivmException(
                ExitCode.FAILED,
                List.of(
                    folder.root().relativize(changed.file())
                        + " has just changed. Nothing was done; try again."),
                changed);
          }
          return () ->
              edits
                  .undo()
                  .forEach(left ->
                      folder
                          .workspace()
                          .remark(
                              "warning: "
                                  + folder.root().relativize(left)
                                  + " still declares changes that were not applied"));
        });
  }

  @Override
  public void close() {
    manager.close();
    try {
      copy.delete();
    } catch (IOException left) {
      folder.workspace().remark("warning: " + copy.root() + " can't be deleted");
    }
  }
}
