package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.MarkedNote.Mark;

/**
 * The manual changes to one object that a plan for {@link RequestedFields} runs into.
 *
 * @param kept the differences that the plan leaves as they are
 * @param overwritten the requested fields that were also changed by hand
 * @param known the differences whose sides the base tells
 */
public record ManualChanges(
    List<FieldChange> kept, List<String> overwritten, List<Difference> known) {

  private static final int LONGEST = 40;
  private static final String KEPT = "not requested";

  public ManualChanges {
    kept = List.copyOf(kept);
    overwritten = List.copyOf(overwritten);
  }

  public ManualChanges(List<FieldChange> kept, List<String> overwritten) {
    this(kept, overwritten, List.of());
  }

  /** Returns a copy that tells earlier edits from manual changes. */
  public ManualChanges by(ComparedObject compared) {
    List<Difference> all = compared.differences();
    List<String> manual = new ArrayList<>(overwritten);
    manual.removeIf(path ->
        Comparison.side(
                    all.stream()
                        .filter(one ->
                            !one.spared() && (one.concerns(path) || one.paths().contains(path))))
                .orElse(Side.UNKNOWN)
            == Side.MANIFEST);
    return new ManualChanges(kept, manual, all);
  }

  /**
   * Adds to a plan's changes what it leaves alone because its folder keeps changes made in Proxmox.
   */
  public static Plan notedIn(Plan plan, Inventory inventory) {
    Map<Address, List<Difference>> kept = new LinkedHashMap<>();
    plan.comparison()
        .kept()
        .forEach(
            one -> kept.computeIfAbsent(one.about().address(), _ -> new ArrayList<>()).add(one));
    if (kept.isEmpty()) {
      return plan;
    }
    List<Change> changes = new ArrayList<>();
    for (Change change : plan.changes()) {
      List<Difference> own = kept.remove(change.about().address());
      changes.add(own == null ? change : withKept(change, own));
    }
    kept.forEach((address, own) -> {
      ObservedGuest guest = inventory.guest(address.vmid());
      ObjectKind kind =
          plan.coverage().byKind().keySet().stream()
              .filter(one -> one.word().equals(address.kind()))
              .findFirst()
              .orElse(ObjectKind.GUESTS);
      changes.add(
          withKept(
              new Change(
                  kind,
                  own.getFirst().about(),
                  guest != null ? guest.node() : kind.ofNode() ? address.node() : null,
                  ChangeAction.REPORT,
                  "drift",
                  List.of(),
                  List.of()),
              own));
    });
    return plan.withChanges(changes);
  }

  /** Names the runs behind the differences that the plan's notes have called manual. */
  public static Plan withRuns(Plan plan, UnaryOperator<String> shortId) {
    return plan.withChanges(
        plan.changes().stream().map(one -> withRuns(one, plan.comparison(), shortId)).toList());
  }

  private static Change withRuns(
      Change change, Comparison comparison, UnaryOperator<String> shortId) {
    List<Difference> all = comparison.differences(change.about().address());
    List<MarkedNote> notes = change.notesWith(Mark.MANUAL_CHANGE);
    if (notes.isEmpty() || all.stream().allMatch(one -> comparison.runBehind(one) == null)) {
      return change;
    }
    // SideText names the run whose value is overwritten.
    List<String> overwritten =
        change.notesWith(Mark.OVERWRITE).stream()
            .flatMap(note -> note.paths().stream())
            .filter(path -> comparison.runBehind(change, path) == null)
            .toList();
    List<FieldChange> manual = new ArrayList<>();
    var byRun = new TreeMap<String, List<String>>();
    List<FieldChange> kept =
        all.stream()
            .filter(Difference::spared)
            .filter(one ->
                notes.stream().flatMap(note -> note.paths().stream()).anyMatch(one::concerns))
            .map(FieldChange::ofKept)
            .distinct()
            .toList();
    for (FieldChange field : kept) {
      String run = comparison.runBehind(change, field.path());
      if (run == null) {
        manual.add(field);
      } else {
        byRun.computeIfAbsent(run, _ -> new ArrayList<>()).add(words(field));
      }
    }
    Change bare = change.withoutNotes(notes.stream().map(MarkedNote::text).toList());
    Change noted = new ManualChanges(manual, overwritten, all).noteIn(bare);
    for (var one : byRun.entrySet()) {
      noted =
          noted.withMomentary(
              "what run %s has set stays: %s"
                  .formatted(shortId.apply(one.getKey()), String.join(", ", one.getValue())),
              Mark.MANUAL_CHANGE);
    }
    return noted;
  }

  private static Change withKept(Change change, List<Difference> kept) {
    List<FieldChange> fields = kept.stream().map(FieldChange::ofKept).distinct().toList();
    Change all = change;
    for (FieldChange field : fields) {
      all = all.with(field);
    }
    return new ManualChanges(fields, List.of(), kept).noteIn(all);
  }

  /** True if a change already says that it overwrites manual changes. */
  public static boolean isNotedIn(Change change) {
    return !change.notesWith(Mark.OVERWRITE).isEmpty();
  }

  /** Describes a difference that stays. */
  public static FieldChange kept(String path, @Nullable String actual, @Nullable String declared) {
    return new FieldChange(
        path, actual, declared == null ? "none" : declared, ChangeEffect.REPORTED, KEPT);
  }

  /** Adds notes about the manual changes. Approvals don't depend on them. */
  public Change noteIn(Change change) {
    return withKeptNote(
        change.withMomentary(
            overwritten.isEmpty()
                ? null
                : "this overwrites a manual change to " + String.join(", ", overwritten),
            overwritten,
            Mark.MANUAL_CHANGE,
            Mark.OVERWRITE));
  }

  /** Returns the change that reports an object on which nothing is done; null if nothing stays. */
  public @Nullable Change report(ObjectKind kind, Subject subject, @Nullable String node) {
    return kept.isEmpty()
        ? null
        : withKeptNote(
            new Change(kind, subject, node, ChangeAction.REPORT, "drift", kept, List.of()));
  }

  private Change withKeptNote(Change change) {
    return kept.isEmpty()
        ? change
        : change.withMomentary(
            keptNote(), kept.stream().map(FieldChange::path).toList(), Mark.MANUAL_CHANGE);
  }

  private String keptNote() {
    var bySide = new TreeMap<Side, List<String>>();
    for (FieldChange field : kept) {
      Side side =
          Comparison.side(
                  known.stream()
                      .filter(one ->
                          one.spared()
                              && (one.concerns(field.path())
                                  || one.field().equals(Difference.EXISTENCE))))
              .orElse(Side.PROXMOX);
      bySide
          .computeIfAbsent(side, _ -> new ArrayList<>())
          .add(side == Side.MANIFEST ? field.path() : words(field));
    }
    return bySide.entrySet().stream()
        .map(one ->
            lead(one.getKey(), one.getValue().size() == 1)
                + ": "
                + String.join(", ", one.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static String lead(Side side, boolean one) {
    return switch (side) {
      case MANIFEST -> one ? "another edit isn't applied yet" : "other edits aren't applied yet";
      case PROXMOX -> one ? "a manual change stays" : "manual changes stay";
      case BOTH -> "changed both in the manifest and in Proxmox, and left as it is";
      case UNKNOWN ->
          one ? "a difference of unknown origin stays" : "differences of unknown origin stay";
    };
  }

  private static String words(FieldChange field) {
    String value = field.from();
    if (value == null) {
      return "no " + field.path();
    }
    if (field.path().equals("power")
        || (field.isKept() && field.path().equals(Difference.EXISTENCE))) {
      return "it is " + value;
    }
    boolean fits =
        value.length() <= LONGEST
            && value.matches("[\\w.,:;=/-]*")
            && !field.path().matches("description|comment|notes.*");
    return fits ? field.path() + " " + field.recorded(value) : field.path();
  }

  /** Takes the differences that stay out of a change; null if nothing else is in it. */
  static @Nullable Change withoutKept(Change change) {
    List<String> notes =
        change.notesWith(Mark.MANUAL_CHANGE).stream()
            .filter(note -> !note.marks().contains(Mark.OVERWRITE))
            .map(MarkedNote::text)
            .toList();
    List<FieldChange> fields =
        change.fields().stream().filter(one -> !one.why().equals(KEPT) && !one.isKept()).toList();
    return change.action() == ChangeAction.REPORT && fields.isEmpty() && !change.fields().isEmpty()
        ? null
        : change.withFields(fields).withoutNotes(notes);
  }
}
