package pivm.engine.manager;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.json.Json;

/**
 * A plan that is stored by its id until it is applied or expires. Users, timers and git create
 * plans from a {@link Request}. The request is planned again when the plan is approved or applied.
 * Assistants request tasks and manifest changes, and PIVM plans these using a copy of the
 * manifests.
 *
 * @param asked the assistant's original request; empty for others
 * @param resolved the assistant's request with all defaults filled in, so that it means the same
 *     later; for others the {@link #request}
 * @param by the actor who requested it
 * @param user the user whose Proxmox permissions apply to an assistant; empty if PIVM's own
 *     permissions apply
 * @param directory the folder in which PIVM was called
 * @param options the options that name manifests
 * @param approver the user who approved it for an assistant; empty if it isn't approved
 * @param run the plan's run in the history, or the commit that proposes it; empty if there is none
 * @param resultText the result, or the URL at which the proposal can be merged
 * @param needs the approval that it needed at the last review
 */
public record PlanRecord(
    String id,
    Json.Obj asked,
    Json.Obj resolved,
    String by,
    String user,
    Instant at,
    Path directory,
    Map<String, String> options,
    State state,
    String approver,
    String run,
    String resultText,
    Needs needs) {
  private static final RecordCodec CODEC =
      RecordCodec.COMMON
          .withNames(Map.of("resolved", "wish", "approver", "person", "resultText", "told"))
          .with(
              Adapter.TEXT_OR_EMPTY,
              new Adapter<>(
                  State.class,
                  state -> Json.of(state.name()),
                  json -> State.valueOf(Objects.toString(json.asText(), State.OPEN.name()))),
              new Adapter<>(
                  Needs.class,
                  needs -> Json.of(needs.word()),
                  json -> Needs.of(String.valueOf(json.asText()))));

  /** The state of a plan. */
  public enum State {
    OPEN,
    RUNNING,
    DONE,
    FAILED,
    /** The plan's effects have changed since it was created. */
    STALE,
    /** The change was proposed in git, and will be applied once it is merged. */
    PROPOSED,
    /** A user has declined it. */
    DECLINED
  }

  /** The kind of approval that an assistant's plan needs before it can be applied. */
  public enum Needs {
    NOTHING,
    PERSON,
    WINDOW,
    RIGHT,
    RETRY;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses a requirement. Plans stored by earlier versions don't record this requirement, so they
     * need a person's approval.
     */
    static Needs of(String word) {
      for (Needs one : values()) {
        if (one.word().equals(word)) {
          return one;
        }
      }
      return PERSON;
    }
  }

  public PlanRecord {
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
  }

  /** Records a plan that was created in a workspace by a person, a timer or the git agent. */
  static PlanRecord of(PreparedPlan prepared, Workspace workspace, String by, Instant at) {
    return new PlanRecord(
        prepared.planned().plan().id(),
        Json.object().build(),
        RequestForm.write(prepared.request()),
        by,
        "",
        at,
        workspace.directory(),
        manifests(workspace),
        State.OPEN,
        "",
        "",
        "",
        Needs.NOTHING);
  }

  /** Returns the workspace options that specify the location of the manifests. */
  public static Map<String, String> manifests(Workspace workspace) {
    var options = new TreeMap<>(workspace.options());
    options.keySet().retainAll(Workspace.MANIFESTS);
    return options;
  }

  /** True if an assistant requested this plan. */
  public boolean ofAssistant() {
    return !asked.members().isEmpty();
  }

  /**
   * Returns the request that came from a person, a timer or the git agent.
   *
   * @throws IllegalArgumentException if a later version wrote it
   */
  public Request request() {
    return RequestForm.read(resolved);
  }

  /** True if this client created the plan. An approval is only valid for that client. */
  public boolean isOf(String client, String withRightsOf) {
    return by.equals(client) && user.equals(withRightsOf);
  }

  public boolean approved() {
    return !approver.isEmpty();
  }

  /** True if the plan needs an answer from a user. */
  public boolean waitsForPerson() {
    return state == State.OPEN && !approved() && needs == Needs.PERSON;
  }

  PlanRecord approvedBy(String approver) {
    return new PlanRecord(
        id,
        asked,
        resolved,
        by,
        user,
        at,
        directory,
        options,
        state,
        approver,
        run,
        resultText,
        needs);
  }

  PlanRecord with(State next, String itsRun, String words) {
    return new PlanRecord(
        id, asked, resolved, by, user, at, directory, options, next, approver, itsRun, words,
        needs);
  }

  PlanRecord withNeeds(Needs now) {
    return new PlanRecord(
        id,
        asked,
        resolved,
        by,
        user,
        at,
        directory,
        options,
        state,
        approver,
        run,
        resultText,
        now);
  }

  /** Returns the stored form. Only assistants' plans have a state. */
  Json.Obj form() {
    return ofAssistant()
        ? CODEC.write(this)
        : CODEC.write(new Requested(id, resolved, by, at, directory, options));
  }

  static PlanRecord of(Json.Obj form) {
    return CODEC.read(
        PlanRecord.class, form.has("request") ? form.with("wish", form.get("request")) : form);
  }

  /** The stored form of a plan that was made by a user, a timer or git. */
  private record Requested(
      String id,
      Json.Obj request,
      String by,
      Instant at,
      Path directory,
      Map<String, String> options) {}
}
