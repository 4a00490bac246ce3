package pivm.gitops.reason;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.Differences;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.timeline.TimelineReader;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Manager;
import pivm.engine.plan.edit.KindEntries;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.engine.run.history.History;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.json.Json;

/**
 * Explains the values of anything but a guest. Proxmox doesn't record who changes these objects.
 *
 * @param object as people type it: {@code storage/nas}
 * @param exists null if that is unknown
 * @param differences what an apply would do to it
 * @param unknown what could not be looked up, with the reason
 */
public record ObjectReasons(
    String object,
    @Nullable Boolean exists,
    List<String> differences,
    List<Field> fields,
    List<String> unknown) {
  private static final int MOST_RUNS = 200;

  /**
   * Explains one value.
   *
   * @param field empty for the object as a whole
   * @param value null if Proxmox shows none
   * @param run the last run that changed it; null if there is none
   * @param observed a later change in Proxmox; null if none is recorded
   */
  public record Field(
      String field,
      @Nullable String value,
      GuestReasons.@Nullable Declared declared,
      boolean manifestUnread,
      @Nullable LastRun run,
      GuestReasons.@Nullable Observed observed) {}

  /**
   * @param change as the run's journal has it
   */
  public record LastRun(String run, Instant at, String by, String change) {}

  /**
   * @param field empty for the fields that differ from the entry, or else the whole object
   * @throws PivmException if there is no such object or field
   */
  public static ObjectReasons of(Manager given, ObjectName typed, String field)
      throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    ObjectListing listing = ObjectListing.read(manager, typed.kind());
    ObjectName name = typed.one(listing).in(listing, manager);
    Map<String, String> values = listing.existing().getOrDefault(name.id(), new TreeMap<>());
    List<String> known = name.kind().format().fields().names();
    String asked = field.strip().toLowerCase(Locale.ROOT);
    if (!asked.isEmpty()
        && !values.containsKey(asked)
        && !known.contains(asked.split("\\.", 2)[0])) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          PrintableText.ended(
              "The " + name.words() + " has no field " + field + NearestName.hint(field, known)));
    }
    Differences differences = Differences.of(manager, name);
    var unknown = new LinkedHashSet<String>();
    boolean exists = listing.existing().containsKey(name.id());
    (exists ? differences.unread() : listing.unread())
        .forEach(one -> unknown.add(one.subject() + ": " + one.reason()));
    var manifest = new DeclaredReason(manager.workspace(), name, List::of, unknown);
    var key = new ObjectKey(name.kind().word(), name.id());
    List<ObservedChange> observed =
        TimelineReader.of(manager, manager.changes().readAgain(List.of(key))).recorded(key);
    List<Field> fields = new ArrayList<>();
    for (String one :
        asked.isEmpty() && !differences.fields().isEmpty()
            ? differences.fields()
            : List.of(asked)) {
      String value = values.get(one);
      LastRun run = lastRun(manager, name, one, unknown);
      ObservedChange last =
          observed.stream()
              .filter(change -> one.isEmpty() || change.field(one) != null)
              .filter(change -> run == null || change.seen().isAfter(run.at()))
              .findFirst()
              .orElse(null);
      fields.add(
          new Field(
              one,
              value == null ? null : RedactedValue.of(one, value),
              manifest.of(one),
              manifest.isUnreadable(),
              run,
              GuestReasons.Observed.of(last, one)));
    }
    return new ObjectReasons(
        name.toString(),
        (exists || listing.unread().isEmpty()) ? exists : null,
        differences.sentences(),
        fields,
        List.copyOf(unknown));
  }

  private static @Nullable LastRun lastRun(
      ClusterManager manager, ObjectName name, String field, Set<String> unknown) {
    int read = 0;
    for (Run run : new History(manager.context().store()).latestFirst()) {
      if (++read > MOST_RUNS) {
        unknown.add("changes before the last " + MOST_RUNS + " runs");
        return null;
      }
      JournalRecord.RunStarted start = run.started();
      for (ChangeSummary change : run.changes()) {
        Address address = change.about().address();
        if (start != null
            && address.kind().equals(name.kind().word())
            && KindEntries.of(name.kind()).id(address, manager.declared()).equals(name.id())
            && change.mentions(field)
            && isDone(run, address)) {
          return new LastRun(
              run.id(), start.at(), Actor.parse(start.actor()).displayName(), change.sentence());
        }
      }
    }
    return null;
  }

  /** The steps for a part of a node are about the whole node. */
  private static boolean isDone(Run run, Address address) {
    List<Address> own = List.of(address, new Address(address.kind(), address.scope(), ""));
    List<Run.StepRecord> steps =
        run.steps().stream()
            .filter(step ->
                step.intents().stream().anyMatch(one -> own.contains(one.operation().address())))
            .toList();
    return !steps.isEmpty() && steps.stream().allMatch(step -> step.done());
  }

  public Json.Obj json() {
    return GuestReasons.codec().write(this);
  }

  /**
   * Returns a copy in which the text that users have written is prepared for a reader.
   *
   * @param value takes a field and its value
   * @param change takes the sentence for a change
   */
  public ObjectReasons with(BinaryOperator<String> value, UnaryOperator<String> change) {
    List<Field> shown = new ArrayList<>();
    for (Field one : fields) {
      GuestReasons.Declared entry = one.declared;
      LastRun run = one.run;
      shown.add(
          new Field(
              one.field,
              one.value == null ? null : value.apply(one.field, one.value),
              entry == null
                  ? null
                  : new GuestReasons.Declared(
                      entry.file(),
                      entry.line(),
                      entry.part(),
                      value.apply(one.field, entry.value()),
                      entry.history(),
                      entry.commit()),
              one.manifestUnread,
              run == null ? null : new LastRun(run.run, run.at, run.by, change.apply(run.change)),
              one.observed));
    }
    return new ObjectReasons(
        object, exists, differences.stream().map(change).toList(), shown, unknown);
  }
}
