package pivm.engine.memory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.FieldSet.Field;
import pivm.engine.memory.ManifestParts.Part;
import pivm.engine.memory.ManifestVersion.Cause;
import pivm.engine.model.manifest.row.VmidRange;

/**
 * Gives entries the text that they had before a request.
 *
 * <p>It starts from the manifests in which an undo has reverted single fields, and goes back
 * through the edits that led to the request, newest first. An entry's edit is taken back if nobody
 * else has edited the entry, and if the result agrees with the cluster wherever it declares
 * something else than before. If it doesn't, the entry's fields are tried one by one.
 */
public final class EarlierTexts {
  /** Each attempt reads the manifests, and may read the cluster. The rest keeps its fields. */
  private static final int MOST_ATTEMPTS = 60;

  /** No plan shows these, so next to a hand edit they may be the work of somebody else. */
  private static final Set<String> UNPLANNED =
      Set.of(
          "health",
          "update",
          "needs",
          "snapshot",
          "immovable",
          "image_updates",
          "ignore",
          "keep_snapshots");

  /** Tells what texts mean. */
  public interface Judge {
    /** Returns the fields that two versions declare differently; null if one has new errors. */
    @Nullable FieldSet between(Map<String, String> one, Map<String, String> other);

    /** Returns the fields of some objects that an apply of these texts would change. */
    FieldSet unapplied(Map<String, String> texts, FieldSet objects);

    /** True unless the texts ask something of these objects that the accepted ones don't. */
    boolean asksNoMore(Map<String, String> texts, Map<String, String> accepted, FieldSet objects);
  }

  /**
   * @param restored the parts that have their earlier text
   * @param removed the parts that didn't exist before the request
   * @param replaced the entries whose text is another than their reverted fields would give, and
   *     has none of those
   * @param dropsUnapplied true if an edit goes that has never taken effect
   * @param bystanders the guests outside the request whose entries lose an edit that they share
   *     with its guests
   */
  public record Result(
      Map<String, String> texts,
      List<Part> restored,
      List<Part> removed,
      List<Part> replaced,
      boolean dropsUnapplied,
      SortedSet<Integer> bystanders) {}

  /** The step from one version to the next, in which some fields have changed. */
  private record Edit(Map<String, String> from, ManifestVersion to, FieldSet fields) {}

  /** Parts that are taken from an earlier version. */
  private record Taken(Map<String, String> from, List<Part> parts) {}

  private final ManifestParts parts = new ManifestParts();
  private final Judge judge;
  private final Map<String, String> now;
  private final Map<String, String> byFields;
  private final Predicate<Field> undone;

  /** Each tells whether a part has been edited for another reason than this request. */
  private final List<Predicate<Part>> otherEdits = new ArrayList<>();

  /** The parts into which this undo, or an earlier attempt at it, writes fields. */
  private final Set<Part> rewritten = new LinkedHashSet<>();

  private List<Taken> taken = List.of();
  private Map<String, String> accepted;
  private FieldSet requested = FieldSet.NONE;
  private FieldSet reverted = FieldSet.NONE;

  /** The requested fields on which entry and cluster haven't agreed since the edit at hand. */
  private FieldSet open = FieldSet.NONE;

  /**
   * The fields whose latest edit has been found, so that older ones don't belong to the request.
   */
  private FieldSet settled = FieldSet.NONE;

  /** The fields that commands have set in the request's edits. */
  private FieldSet typed = FieldSet.NONE;

  /**
   * The fields that other guests get from the same words as the requested ones, as in a profile.
   */
  private FieldSet shared = FieldSet.NONE;

  /** The fields whose edits go without ever having taken effect. */
  private FieldSet dropped = FieldSet.NONE;

  private int attempts;

  private EarlierTexts(
      Map<String, String> now, Map<String, String> byFields, Predicate<Field> undone, Judge judge) {
    this.now = now;
    this.byFields = byFields;
    this.accepted = byFields;
    this.undone = undone;
    this.judge = judge;
  }

  /**
   * @param versions oldest first; the last has the present texts
   * @param request the id of the version at which the request began
   * @param byFields the present texts with the former values of the fields that the undo reverts
   * @param reverted the fields that the undo changes in the cluster
   * @param undone false for the objects that the undo leaves out, or has failed to revert
   */
  public static Result of(
      List<ManifestVersion> versions,
      String request,
      Map<String, String> byFields,
      FieldSet reverted,
      Predicate<Field> undone,
      Judge judge) {
    var texts = new EarlierTexts(versions.getLast().texts(), byFields, undone, judge);
    int start = versions.stream().map(ManifestVersion::id).toList().indexOf(request);
    if (start >= 0) {
      texts.goBack(versions, start, reverted);
    }
    return texts.result();
  }

  private void goBack(List<ManifestVersion> versions, int start, FieldSet inCluster) {
    ManifestVersion request = versions.get(start);
    requested = request.event().fields().only(undone);
    open = requested;
    reverted =
        Objects.requireNonNullElse(judge.between(now, byFields), FieldSet.NONE)
            .and(inCluster.only(undone));
    rewritten.addAll(parts.changed(now, byFields));
    boolean action = request.cause() == Cause.ACTION;
    int last = action ? lastFollowUp(versions, start) : start;
    noteLaterEdits(versions.subList(last, versions.size()), request.id());
    ManifestVersion later = versions.get(last);
    for (int i = last - 1; i >= (action ? start : 0) && !open.isEmpty(); i--) {
      ManifestVersion earlier = versions.get(i);
      boolean same = earlier.texts().equals(later.texts());
      if (!same && ++attempts > MOST_ATTEMPTS) {
        return;
      }
      FieldSet fields = same ? FieldSet.NONE : judge.between(earlier.texts(), later.texts());
      if (fields == null) {
        // A version with errors is passed over, so the edit has more than one author.
        later = new ManifestVersion("", ManifestVersion.Event.of(Cause.FOUND), later.texts());
        continue;
      }
      var edit = new Edit(earlier.texts(), later, fields);
      if (request.cause() == Cause.APPLY_DRAFT && later.cause() == Cause.DRAFT) {
        takeBack(edit, !fields.any(undone.negate()) && fields.any(this::concerns));
        return;
      }
      if (action == (later.cause() == Cause.FOLLOW_UP)) {
        takeBack(edit, false);
      } else {
        settled = settled.and(fields);
        keep(edit, List.of());
      }
      open = open.only(one -> !settled.covers(one) && (action || !earlier.event().agreesOn(one)));
      later = earlier;
    }
  }

  /** An action edits the entries after its run. */
  private static int lastFollowUp(List<ManifestVersion> versions, int start) {
    int last = start;
    for (int i = start + 1; i < versions.size() && !versions.get(i).cause().isRequest(); i++) {
      ManifestVersion.Event event = versions.get(i).event();
      if (event.cause() == Cause.FOLLOW_UP && !event.undone().equals(versions.get(start).id())) {
        last = i;
      }
    }
    return last;
  }

  /** An edit that has been taken back since doesn't count, so requests can be undone in turn. */
  private void noteLaterEdits(List<ManifestVersion> since, String request) {
    Map<String, String> from = since.getFirst().texts();
    for (int i = 1; i < since.size(); i++) {
      if (since.get(i).event().undone().equals(request)) {
        keep(new Edit(from, since.get(i - 1), FieldSet.NONE), List.of());
        from = since.get(i).texts();
        rewritten.addAll(parts.changed(since.get(i - 1).texts(), from));
      }
    }
    keep(new Edit(from, since.getLast(), FieldSet.NONE), List.of());
  }

  /** Protects what an edit has changed, apart from the request's own parts. */
  private void keep(Edit edit, List<Part> own) {
    otherEdits.add(part ->
        parts.differs(part, edit.from(), edit.to().texts())
            && own.stream().noneMatch(one -> one.contains(part)));
  }

  private boolean isEditedByOthers(Part part) {
    return otherEdits.stream().anyMatch(edit -> edit.test(part));
  }

  /**
   * @param whole true if all of the edit belongs to the request
   */
  private void takeBack(Edit edit, boolean whole) {
    FieldSet concerned = edit.fields().only(this::concerns);
    if (concerned.isEmpty()) {
      keep(edit, List.of());
      return;
    }
    if (edit.to().cause().isWrite()) {
      // Proxmox has deleted these with another object, so the request's plan didn't have them.
      FieldSet along =
          edit.fields()
              .only(one ->
                  one.vmid() == 0
                      && one.isWhole()
                      && reverted.covers(one)
                      && !requested.touches(one));
      requested = requested.and(along);
      open = open.and(along);
      typed = typed.and(edit.fields().only(one -> whole || requested.touches(one.whole())));
    }
    List<Part> own = own(parts.changed(edit.from(), edit.to().texts()), edit, whole);
    shared = shared.and(shared(own, edit));
    attempt(own, edit);
    keep(edit, own);
    FieldSet left = judge.between(edit.from(), accepted);
    settled = settled.and(concerned.only(one -> left != null && !left.touches(one)));
  }

  /** One edit is undone as a whole, even if it was only applied to some of its guests. */
  private FieldSet shared(List<Part> own, Edit edit) {
    return alike(edit.fields()).isEmpty()
        ? FieldSet.NONE
        : own.stream()
            .filter(part -> part.vmids().size() != 1)
            .flatMap(part -> parts.smallest(part, edit.from(), edit.to().texts()))
            .limit(MOST_ATTEMPTS)
            .flatMap(part -> Stream.ofNullable(effect(part, edit)))
            .map(this::alike)
            .reduce(FieldSet.NONE, FieldSet::and);
  }

  /** Returns those of some fields that the request only concerns in other guests. */
  private FieldSet alike(FieldSet fields) {
    Set<String> paths =
        fields.fields().stream()
            .filter(one -> !one.isWhole() && concerns(one))
            .map(Field::path)
            .collect(Collectors.toSet());
    return fields.only(one ->
        one.vmid() != 0
            && paths.contains(one.path())
            && undone.test(one)
            && !requested.touches(one)
            && !concerns(one));
  }

  /** A plan may name a field differently than its entry, such as the cloud-init drive. */
  private boolean concerns(Field field) {
    return !settled.covers(field)
        && (open.touches(field)
            || (open.touches(field.whole())
                && reverted.touches(field)
                && !requested.touches(field)));
  }

  /** Returns the request's share of some changed parts. Entries come before what they refer to. */
  private List<Part> own(List<Part> changed, Edit edit, boolean whole) {
    List<Part> own = new ArrayList<>();
    boolean ofObjects = edit.fields().any(one -> one.vmid() == 0 && concerns(one));
    // A range that has grown, or was split, is another entry for some of the same guests.
    Set<Integer> guests = new HashSet<>();
    changed.stream()
        .filter(part -> ofGuests(part, edit.fields()).any(this::concerns))
        .forEach(part -> guests.addAll(part.vmids()));
    for (Part part : changed) {
      boolean concerned =
          whole || (part.isGuestEntry() && part.vmids().stream().anyMatch(guests::contains));
      if (!concerned && (ofObjects || !part.isGuestEntry()) && ++attempts <= MOST_ATTEMPTS) {
        FieldSet effect = effect(part, edit);
        // A new profile, for example, can only go together with the entries that use it.
        concerned = effect == null ? !part.isGuestEntry() : effect.any(this::concerns);
      }
      if (concerned) {
        List<Part> inner = parts.split(part, edit.from(), edit.to().texts());
        boolean mixed =
            !edit.to().cause().isWrite()
                && inner.stream().anyMatch(one -> UNPLANNED.contains(one.path().getLast()));
        own.addAll(mixed || isEditedByOthers(part) ? own(inner, edit, false) : List.of(part));
      }
    }
    own.sort((one, other) -> Boolean.compare(one.guests() == null, other.guests() == null));
    return own;
  }

  private static FieldSet ofGuests(Part part, FieldSet fields) {
    VmidRange guests = part.guests();
    return fields.only(one -> guests != null && guests.contains(one.vmid()));
  }

  /**
   * Returns the fields that a part of an edit changes; null if it is invalid without the others.
   */
  private @Nullable FieldSet effect(Part part, Edit edit) {
    Map<String, String> after = edit.to().texts();
    return judge.between(parts.with(after, edit.from(), List.of(part)), after);
  }

  /** Takes back as many of the parts as possible. */
  private void attempt(List<Part> some, Edit edit) {
    if (some.isEmpty() || ++attempts > MOST_ATTEMPTS) {
      return;
    }
    List<Part> hiding = some.stream().flatMap(part -> hiding(part, edit)).distinct().toList();
    List<Taken> more = new ArrayList<>();
    more.add(new Taken(now, hiding));
    more.add(
        new Taken(
            edit.to().texts(), hiding.stream().filter(one -> !isEditedByOthers(one)).toList()));
    more.addAll(taken);
    more.add(new Taken(edit.from(), some));
    Map<String, String> texts = combined(more);
    if (isAcceptable(texts, edit)) {
      taken = more;
      accepted = texts;
    } else if (some.size() > 1) {
      attempt(some.subList(0, some.size() / 2), edit);
      attempt(some.subList(some.size() / 2, some.size()), edit);
    } else {
      attempt(own(parts.split(some.getFirst(), edit.from(), edit.to().texts()), edit, false), edit);
    }
  }

  /**
   * Returns the entries whose reverted fields would override a shared part, such as a profile, a
   * hook or an entry for every node.
   */
  private Stream<Part> hiding(Part shared, Edit edit) {
    if (shared.guests() != null) {
      return Stream.empty();
    }
    FieldSet effect = Objects.requireNonNullElse(effect(shared, edit), FieldSet.NONE);
    return rewritten.stream()
        .filter(part -> !part.contains(shared) && !part.path().isEmpty())
        .filter(part ->
            !ofGuests(part, effect).isEmpty()
                || effect.any(one ->
                    effect.touches(new Field(one.kind(), part.path().getLast(), FieldSet.ANY))));
  }

  private Map<String, String> combined(List<Taken> layers) {
    List<Part> fields = new ArrayList<>(parts.changed(now, byFields));
    layers.forEach(layer -> fields.removeIf(part -> isIn(layer.parts(), part)));
    Map<String, String> texts = parts.with(now, byFields, fields);
    for (Taken layer : layers) {
      texts = parts.with(texts, layer.from(), layer.parts());
    }
    return texts;
  }

  private static boolean isIn(Collection<Part> some, Part part) {
    return some.stream().anyMatch(one -> one.contains(part));
  }

  private boolean isAcceptable(Map<String, String> texts, Edit edit) {
    FieldSet changed = HiddenPasswords.areIn(texts) ? null : judge.between(accepted, texts);
    if (changed == null || changed.any(field -> !isOwn(field, edit))) {
      return false;
    }
    // The undo doesn't revert these, so they may only go if they have never taken effect.
    FieldSet unreached =
        changed.only(
            one -> (requested.touches(one) || shared.covers(one)) && !reverted.touches(one));
    FieldSet unapplied = unreached.isEmpty() ? unreached : judge.unapplied(accepted, changed);
    boolean acceptable =
        !unreached.any(field -> !unapplied.touches(field))
            && (changed.isEmpty() || judge.asksNoMore(texts, accepted, changed));
    dropped = acceptable ? dropped.and(unreached) : dropped;
    return acceptable;
  }

  private boolean isOwn(Field field, Edit edit) {
    if (typed.covers(field) || shared.covers(field)) {
      return true;
    }
    // An entry that somebody has added for an existing object says more than the request changed.
    return (field.isWhole() && edit.fields().covers(field))
        ? requested.covers(field)
        : requested.touches(field) || reverted.touches(field);
  }

  private Result result() {
    List<Part> all = taken.stream().flatMap(one -> one.parts().stream()).distinct().toList();
    List<Part> changed =
        all.stream()
            .filter(part ->
                parts.differs(part, accepted, byFields) && parts.differs(part, accepted, now))
            .filter(part -> all.stream().noneMatch(one -> one.contains(part) && !one.equals(part)))
            .toList();
    return new Result(
        accepted,
        changed.stream().filter(part -> parts.has(accepted, part)).toList(),
        changed.stream().filter(part -> !parts.has(accepted, part)).toList(),
        rewritten.stream()
            .filter(part -> isIn(all, part) && parts.differs(part, accepted, byFields))
            .toList(),
        !dropped.isEmpty(),
        dropped.only(shared::covers).guests());
  }
}
