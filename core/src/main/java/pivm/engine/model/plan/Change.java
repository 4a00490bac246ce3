package pivm.engine.model.plan;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.Work;

/**
 * The differences found for one object.
 *
 * @param about the object. Unless it is a guest or a part of a node, it equals {@link
 *     Work#asSubject}, which is used to find the change's steps
 * @param node the object's current or future node; null if unknown, or for the whole cluster
 * @param reason a fixed word: {@code declared}, {@code drift}, {@code absent}, {@code power},
 *     {@code pinned}, {@code pending}, {@code undeclared}
 * @param notes information for the user, such as the reason for choosing a node, or how to log in
 * @param marked those of the notes that are treated in a special way
 * @param facts the data behind the notes that an approval depends on, such as the guests that a
 *     node's restart interrupts. The notes themselves can be reworded at any time
 */
public record Change(
    ObjectKind kind,
    Subject about,
    @Nullable String node,
    ChangeAction action,
    String reason,
    List<FieldChange> fields,
    List<String> notes,
    List<MarkedNote> marked,
    List<String> facts) {

  public Change {
    facts = List.copyOf(facts);
    fields = List.copyOf(fields);
    notes = List.copyOf(notes);
    marked = List.copyOf(marked);
  }

  /** Variant without facts. */
  public Change(
      ObjectKind kind,
      Subject about,
      @Nullable String node,
      ChangeAction action,
      String reason,
      List<FieldChange> fields,
      List<String> notes,
      List<MarkedNote> marked) {
    this(kind, about, node, action, reason, fields, notes, marked, List.of());
  }

  /** Variant without marked notes. */
  public Change(
      ObjectKind kind,
      Subject about,
      @Nullable String node,
      ChangeAction action,
      String reason,
      List<FieldChange> fields,
      List<String> notes) {
    this(kind, about, node, action, reason, fields, notes, List.of());
  }

  /** Returns the change of a guest that stays on its node. */
  public static Change of(
      ObservedGuest guest,
      ChangeAction action,
      String reason,
      List<FieldChange> fields,
      List<String> notes) {
    return of(guest, action, reason, fields, notes, List.of());
  }

  /** Variant with marked notes. */
  public static Change of(
      ObservedGuest guest,
      ChangeAction action,
      String reason,
      List<FieldChange> fields,
      List<String> notes,
      List<MarkedNote> marked) {
    return new Change(
        ObjectKind.GUESTS, guest.asSubject(), guest.node(), action, reason, fields, notes, marked);
  }

  /** Returns the object's name for users: {@code lxc 210 proxy-01}. */
  public String subject() {
    return about.text();
  }

  /** Returns null if the object isn't a guest. */
  public @Nullable Integer vmid() {
    return about.address().isGuest() ? about.address().vmid() : null;
  }

  /** Returns a copy with further facts. */
  public Change withFacts(List<String> more) {
    return new Change(
        kind,
        about,
        node,
        action,
        reason,
        fields,
        notes,
        marked,
        Stream.concat(facts.stream(), more.stream()).toList());
  }

  /** Returns the notes that have the given mark. */
  public List<MarkedNote> notesWith(MarkedNote.Mark mark) {
    return marked.stream().filter(note -> note.marks().contains(mark)).toList();
  }

  /** Returns the notes that don't have the given mark. */
  public List<String> notesWithout(MarkedNote.Mark mark) {
    List<String> omitted = notesWith(mark).stream().map(MarkedNote::text).toList();
    return notes.stream().filter(note -> !omitted.contains(note)).toList();
  }

  /** Returns a copy with a prominent note that is only true for the moment; null adds nothing. */
  public Change withMomentary(@Nullable String note, MarkedNote.Mark... more) {
    return withMomentary(note, List.of(), more);
  }

  /** Variant for a note that names the given fields. */
  Change withMomentary(@Nullable String note, List<String> paths, MarkedNote.Mark... more) {
    var marks = EnumSet.of(MarkedNote.Mark.MOMENTARY, MarkedNote.Mark.PROMINENT);
    marks.addAll(List.of(more));
    return note == null
        ? this
        : withNotes(List.of(note), List.of(new MarkedNote(note, note, marks, paths)));
  }

  /** Returns a copy with the given field added. */
  public Change with(FieldChange field) {
    return withFields(Stream.concat(fields.stream(), Stream.of(field)).toList());
  }

  /** Returns a copy with these fields instead of its own. */
  public Change withFields(List<FieldChange> others) {
    return new Change(kind, about, node, action, reason, others, notes, marked, facts);
  }

  /** Returns a copy with further notes. */
  public Change withNotes(List<String> more, List<MarkedNote> moreMarked) {
    List<String> all = Stream.concat(notes.stream(), more.stream()).toList();
    List<MarkedNote> allMarked = Stream.concat(marked.stream(), moreMarked.stream()).toList();
    return new Change(kind, about, node, action, reason, fields, all, allMarked, facts);
  }

  public Change withoutNotes(List<String> texts) {
    List<String> rest = notes.stream().filter(one -> !texts.contains(one)).toList();
    var restMarked = marked.stream().filter(one -> !texts.contains(one.text())).toList();
    return new Change(kind, about, node, action, reason, fields, rest, restMarked, facts);
  }

  /** Returns a copy for an object that had nothing to do, and now gets steps. */
  public Change asDrift() {
    return new Change(
        kind, about, node, ChangeAction.CHANGE, "drift", fields, notes, marked, facts);
  }

  /** Returns the fields that aren't merely reported. */
  public Stream<FieldChange> planned() {
    return fields.stream().filter(field -> field.effect() != ChangeEffect.REPORTED);
  }

  /** Returns what the run's journal keeps of the change. */
  public ChangeSummary summary() {
    List<String> values = planned().map(FieldChange::sentence).toList();
    return new ChangeSummary(about, action, String.join(", ", values));
  }

  /** {@code change vm 203 db-01: cores 2 → 4}. */
  public String sentence() {
    return summary().sentence();
  }

  /**
   * Returns the fields that should be displayed alongside the values in the manifest entry. An
   * undeclared key with a pending change appears in {@link #fields} twice: once as undeclared, and
   * once as a change that a restart applies. The pending value doesn't come from the entry, so the
   * second occurrence is left out.
   */
  public List<FieldChange> compared() {
    return fields.stream()
        .filter(field -> fields.stream().noneMatch(other -> isPendingValue(field, other)))
        .toList();
  }

  /**
   * Returns the pending change to the undeclared key that the given field reports; null if no
   * change is pending.
   */
  public @Nullable FieldChange pendingOf(FieldChange reported) {
    return fields.stream().filter(one -> isPendingValue(one, reported)).findFirst().orElse(null);
  }

  private static boolean isPendingValue(FieldChange field, FieldChange reported) {
    return reported.effect() == ChangeEffect.REPORTED
        && reported.to() == null
        && field.effect() != ChangeEffect.REPORTED
        && (field.path().equals(reported.path()) || field.path().startsWith(reported.path() + "."));
  }

  /** True if the object differs from its entry in a way that PIVM reports but doesn't correct. */
  public boolean reports() {
    return fields.stream().anyMatch(field -> field.effect() == ChangeEffect.REPORTED);
  }

  /**
   * True if all differences are of a kind that PIVM never corrects, in which case there is nothing
   * to do.
   */
  public boolean isLeft() {
    return !fields.isEmpty() && fields.stream().allMatch(FieldChange::isLeft);
  }

  /** Returns the fields that differ from the entry but that PIVM never corrects: {@code node}. */
  public List<String> left() {
    return fields.stream().filter(FieldChange::isLeft).map(FieldChange::path).toList();
  }

  /**
   * True if a value is pending until the guest's next start, and the plan doesn't restart the
   * guest.
   */
  public boolean waits() {
    return fields.stream().anyMatch(field -> field.effect() == ChangeEffect.PENDING);
  }

  /** True if a field stays because the folder keeps changes made in Proxmox. */
  public boolean keeps() {
    return fields.stream().anyMatch(FieldChange::isKept);
  }

  /** True if the step carries out a part of this change. */
  public boolean includes(Step step) {
    Integer vmid = vmid();
    if (vmid != null) {
      return step.vmid() == vmid;
    }
    return step.vmid() == 0
        && step.operation() instanceof Work work
        && work.kind().equals(kind)
        && (node == null || node.equals(step.node()))
        && (kind.ofNode() || work.subject().equals(subject()));
  }
}
