package pivm.engine.model.plan;

import java.util.List;
import java.util.Set;

/**
 * A note that is attached to a change and gets special treatment in reports.
 *
 * @param general the same note without anything that is specific to one guest, so that the notes of
 *     similar guests can be combined
 * @param paths the fields that a note on manual changes names
 */
public record MarkedNote(String text, String general, Set<Mark> marks, List<String> paths) {
  /** The properties of a note. */
  public enum Mark {
    /** The text changes over time; for example, it contains the uptime. */
    MOMENTARY,
    /** The note only says that nothing was found, so short reports omit it. */
    EMPTY,
    /** The note is shown even if the change is harmless. */
    PROMINENT,
    /** The note warns that the guest will lose a device at its next restart. */
    DEVICE_LOSS,
    /** The note says that a manual change stays or is overwritten. */
    MANUAL_CHANGE,
    /** The note says that a manual change is overwritten. */
    OVERWRITE,
    /** The note lists guests, for which reports show a row each instead. */
    GUEST_LIST,
    /** The note says what a person expects anyway, so the question at a terminal omits it. */
    ROUTINE
  }

  public MarkedNote {
    marks = Set.copyOf(marks);
    paths = List.copyOf(paths);
  }

  public MarkedNote(String text, String general, Set<Mark> marks) {
    this(text, general, marks, List.of());
  }

  public static MarkedNote of(String text, Mark... marks) {
    return new MarkedNote(text, text, Set.of(marks));
  }

  public static List<MarkedNote> prominent(List<String> notes) {
    return notes.stream().map(note -> new MarkedNote(note, note, Set.of(Mark.PROMINENT))).toList();
  }
}
