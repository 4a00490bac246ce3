package pivm.engine.answers.timeline;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.HiddenInside;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.memory.Run;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.report.DateText;
import pivm.engine.report.ObservedText;
import pivm.engine.run.activity.ActivityEntry;
import pivm.engine.run.activity.ActivityType;
import pivm.proxmox.json.Json;

/**
 * One change, with all that is known about it. It has an entry, an observed change, or both.
 *
 * @param logged its entry in Proxmox's logs or in a journal
 * @param run null unless one of the runs that this machine knows has made it
 * @param ofRun the old and new values that the run has recorded
 * @param elsewhere true if PIVM seems to have made it without such a run
 * @param earlier true if it is about a guest that no longer has this VMID
 */
public record TimelineRow(
    String subject,
    @Nullable ActivityEntry logged,
    @Nullable ObservedChange observed,
    @Nullable Run run,
    List<FieldChange> ofRun,
    boolean elsewhere,
    boolean earlier) {
  public Instant at() {
    return logged != null ? logged.at() : Objects.requireNonNull(observed).at();
  }

  /** Returns 0 unless it is about a guest. */
  public int vmid() {
    return logged != null ? logged.vmid() : Objects.requireNonNull(observed).object().vmid();
  }

  /** Returns the user or token; empty if it is unknown. */
  public String by() {
    ObservedChange.Author author = author();
    return logged != null ? logged.by() : author == null ? "" : author.user();
  }

  private ObservedChange.@Nullable Author author() {
    return observed == null ? null : observed.author();
  }

  private boolean isCertain() {
    ObservedChange.Author author = author();
    return author == null ? logged != null : author.certain();
  }

  /** Leaves out a command's text, unless the reader may enter its guest. */
  public TimelineRow shownTo(Visibility reader) {
    if (reader.rights().everything() || logged == null) {
      return this;
    }
    boolean open = run != null && !reader.closed(HiddenInside.guests(run)).contains(vmid());
    return new TimelineRow(
        subject,
        open ? logged : logged.withoutCommand(),
        observed,
        run == null ? null : reader.shown(run),
        ofRun,
        elsewhere,
        earlier);
  }

  public boolean isPivms() {
    return run != null || elsewhere;
  }

  public boolean isAbout(ResourceKind<?> kind, String id) {
    var key = new ObjectKey(kind.word(), id);
    if (observed != null) {
      return observed.object().kind().equals(key.kind())
          && (key.id().isEmpty() || (observed.object().id() + "/").startsWith(key.id() + "/"));
    }
    return key.id().isEmpty()
        ? subject.startsWith(kind.noun())
        : key.kind().equals(Address.NETWORK)
            ? subject.equals("network of " + key.id().split("/", 2)[0])
            : !key.id().startsWith("guest:") && subject.equals(key.subject().text());
  }

  /** True for each of the up to four tasks that take or renew a run's safety snapshot. */
  public boolean isSafetySnapshot() {
    return run != null
        && logged != null
        && logged.isTask(".*snapshot")
        && !failed()
        && run.steps().stream()
            .flatMap(step -> step.intents().stream())
            .allMatch(sent ->
                switch (sent.operation()) {
                  case Operation.TakeSnapshot take -> OwnSnapshot.isName(take.name());
                  case Operation.DeleteSnapshot delete -> OwnSnapshot.isName(delete.name());
                  default -> true;
                });
  }

  public boolean failed() {
    return logged != null && logged.failed();
  }

  /** Returns what {@code pivm undo} takes; empty if nothing has the old values. */
  public String id() {
    return observed != null ? observed.id() : run != null ? Run.shortId(run.id()) : "";
  }

  public String when(DateText dates) {
    return observed == null ? dates.moment(at()) : ObservedText.when(observed, dates);
  }

  public String who() {
    if (run != null) {
      return "PIVM, run " + id();
    }
    String name = !elsewhere ? by() : by().isEmpty() ? "PIVM" : "PIVM as " + by();
    return name.isEmpty() ? "unknown" : isCertain() ? name : "probably " + name;
  }

  /**
   * @param freeText false to leave out recorded values that may be somebody's words
   */
  public String what(boolean freeText) {
    if (observed == null) {
      ActivityEntry entry = Objects.requireNonNull(logged);
      if (run != null
          && entry.isTask("imgdel")
          && run.steps().stream().anyMatch(step -> step.id().is(Operation.RemoveBackup.class))) {
        return "PIVM's earlier safety backup deleted";
      }
      if (ofRun.isEmpty()) {
        return entry.description();
      }
      return entry.type() == ActivityType.ROLLED_BACK
          ? entry.description() + ": " + ObservedText.what(ofRun, freeText)
          : ownWrite(ofRun, freeText);
    }
    String values = ObservedText.what(observed, freeText);
    String task = task();
    return task.isEmpty() ? values : task + (hasMoreThanTask(observed) ? ": " + values : "");
  }

  /** Words what a run has sent. Of all calls, only a rollback sets the field {@code snapshot}. */
  static String ownWrite(List<FieldChange> fields, boolean freeText) {
    FieldChange first = fields.getFirst();
    return first.path().equals("snapshot") && first.to() != null
        ? "rolled back to " + first.to()
        : ObservedText.what(fields, freeText);
  }

  /** Like {@link #what}, with the task and each observed field apart. */
  public List<String> parts() {
    return observed == null || !(task().isEmpty() || hasMoreThanTask(observed))
        ? List.of(what(true))
        : Stream.concat(Stream.of(task()), ObservedText.parts(observed).stream())
            .filter(part -> !part.isEmpty())
            .toList();
  }

  /** Returns the task's words; empty if the values say it all. */
  private String task() {
    return logged == null || logged.task().isEmpty() || logged.isTask("qmconfig|vzsnapshot")
        ? ""
        : logged.description();
  }

  private static boolean hasMoreThanTask(ObservedChange change) {
    return change.action() == ObservedChange.Action.CHANGED && change.field("power") == null;
  }

  /** Returns the object and what has happened to it. */
  public String sentence() {
    return subject + (subject.isEmpty() ? "" : ": ") + what(true);
  }

  /** A logged change keeps the log's words here, since scripts match them. */
  public Json.Obj json() {
    Json.Builder form =
        Json.object()
            .put("at", at().toString())
            .put("by", by())
            .put("about", logged == null || earlier ? subject : logged.subject())
            .put("what", logged == null ? what(true) : logged.description())
            .put("failed", failed())
            .put("task", logged != null && logged.task().startsWith("UPID:") ? logged.task() : "")
            .put("run", run == null ? null : run.id())
            .put("id", id().isEmpty() ? null : id())
            .put("by_pivm", isPivms())
            .put("by_certain", isCertain());
    if (observed != null) {
      form.put("kind", observed.object().kind())
          .put("object", observed.object().id())
          .put("action", observed.action().name().toLowerCase(Locale.ROOT))
          .put("after", observed.after().toString())
          .put("seen", observed.seen().toString());
    }
    Stream<ObservedChange.Field> fields =
        observed != null
            ? observed.fields().stream()
            : ofRun.stream().map(one -> new ObservedChange.Field(one.path(), one.from(), one.to()));
    return form.put(
            "fields",
            Json.array(
                fields
                    .map(one ->
                        Json.object()
                            .put("field", one.name())
                            .put("from", one.from())
                            .put("to", one.to())
                            .build())
                    .toList()))
        .build();
  }
}
