package pivm.engine.memory;

import java.util.Map;

/**
 * The manifests of a folder at one moment.
 *
 * @param texts the manifests and the files that their entries name, by path in the folder
 */
public record ManifestVersion(String id, Event event, Map<String, String> texts) {
  /** Why a version was recorded. */
  public enum Cause {
    /** PIVM has read the files. Anybody may have edited them since the previous version. */
    FOUND,
    /** A command has edited them. */
    EDIT,
    /** An edit was written in order to be applied at once. */
    DRAFT,
    /** They were updated after an action or an undo. */
    FOLLOW_UP,
    /** They were compared with the cluster. */
    COMPARISON,
    /** A request began to apply them. */
    APPLY,
    /** A request began to apply the last {@link #DRAFT}, and nothing else. */
    APPLY_DRAFT,
    /** An action or an undo began. */
    ACTION;

    public boolean isRequest() {
      return this == APPLY || this == APPLY_DRAFT || this == ACTION;
    }

    /** True if PIVM has made all changes since the previous version, in one edit. */
    public boolean isWrite() {
      return this == EDIT || this == DRAFT || this == FOLLOW_UP;
    }
  }

  /**
   * @param fields what a request was to change, or what was compared
   * @param differing the compared fields that didn't agree with the cluster
   * @param undone for the follow-up of an undo, the version at which the undone request began;
   *     otherwise empty
   */
  public record Event(Cause cause, FieldSet fields, FieldSet differing, String undone) {
    public static Event of(Cause cause) {
      return of(cause, FieldSet.NONE);
    }

    public static Event of(Cause cause, FieldSet fields) {
      return new Event(cause, fields, FieldSet.NONE, "");
    }

    public static Event ofUndo(String undone) {
      return new Event(Cause.FOLLOW_UP, FieldSet.NONE, FieldSet.NONE, undone);
    }

    /** True if the manifests and the cluster agreed on a field. */
    boolean agreesOn(FieldSet.Field field) {
      return cause == Cause.COMPARISON && fields.touches(field) && !differing.touches(field);
    }
  }

  Cause cause() {
    return event.cause();
  }
}
