package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/**
 * Determines how to return an object and its entry to their state before a run. Anything that has
 * changed since the run is left alone. Free of side effects.
 */
public final class ObjectUndo {
  private final ObjectRunChanges done;
  private final ClusterCollection row;
  private final @Nullable DesiredObject entry;
  private final List<UndoRemainder> remains = new ArrayList<>();
  private final List<String> edits = new ArrayList<>();
  private final SortedMap<String, Setting> settings = new TreeMap<>();
  private final MemberEdits members;
  private @Nullable FieldChange moved;
  private boolean absent;
  private boolean planned;

  /**
   * @param now the object as Proxmox returns it; null if it doesn't exist
   * @param guests the guests whose entries may name the object
   */
  public ObjectUndo(
      ObjectRunChanges done,
      Json.@Nullable Obj now,
      DesiredObjects declared,
      DesiredState guests,
      MemberEdits members) {
    this.members = members;
    this.done = done;
    this.row = done.row();
    this.entry = declared.entry(row, done.id());

    UndoRemainder kept = row.rules().notUndone(done, now);
    if (done.isCreated() && done.failed() && now == null) {
      remain(
          "the run failed to create it, so there is nothing to remove",
          "correct its entry, or delete it");
    } else if (kept != null) {
      remains.add(kept);
    } else if (done.isCreated()) {
      remove(now, guests);
    } else if (done.removed()) {
      create(now, declared.others());
    } else if (now == null) {
      remain("it has been removed since", "");
    } else {
      change(now, guests);
      remains.addAll(row.rules().lasting(done));
    }
    if (planned && row.guestEnd().declares(done.id(), guests)) {
      edits.clear();
    }
  }

  private void remove(Json.@Nullable Obj now, DesiredState guests) {
    Set<String> joined = memberChange().map(ObjectUndo::added).orElse(Set.of());
    Set<Integer> vmids = joined.stream().map(Membership::vmid).collect(Collectors.toSet());
    var others =
        new DesiredState(
            guests.guests().stream().filter(one -> !vmids.contains(one.vmid())).toList());
    if (row.guestEnd() instanceof Membership end && !end.naming(done.id(), others).isEmpty()) {
      remain(
          "it is kept, because guest entries refer to it",
          "remove it from those entries, then repeat the undo");
      return;
    }
    if (now != null
        && !done.values().stream()
            .allMatch(one ->
                has(row.values(now), one.path(), one.to())
                    || row.rules().accepts(one.path(), setting(one.to()), row.values(now)))) {
      remain(
          "it is not removed, because it has been changed since",
          "declare it with \"state\": \"absent\"");
      return;
    }
    planned = true;
    absent = true;
    joined.forEach(member -> members.leave(done.id(), Membership.vmid(member)));
    if (entry != null && !entry.absent()) {
      edits.add("state=absent");
    }
  }

  private void create(Json.@Nullable Obj now, DesiredGuest.Others others) {
    Json.Builder former = Json.object();
    done.values().forEach(one -> former.put(one.path(), Objects.requireNonNull(one.from())));
    Json.Obj fields = former.build();
    if (now != null
        && !done.values().stream()
            .allMatch(one ->
                has(row.values(now), one.path(), one.from()) || isHalfWay(one, row.values(now)))) {
      remain("another object with this id has been created since", "");
      return;
    }
    SortedMap<String, String> values = row.values(fields);
    var needed = new TreeMap<>(values);
    needed.keySet().retainAll(row.alwaysSet);
    row.rules().dropDerived(done.id(), values);
    values.putAll(needed);
    Map<String, String> invalid = CollectionImport.dropInvalid(row, done.id(), values);
    if (now == null) {
      if (values.keySet().stream().anyMatch(row.onlyRoot::contains)) {
        leaveToRoot(values);
        return;
      }
      for (var one : invalid.entrySet()) {
        if (!row.canUnset(one.getKey(), values) || row.needed.contains(one.getKey())) {
          remain(
              "it can't be restored, because the former value of "
                  + one.getKey()
                  + " "
                  + one.getValue(),
              "declare it again with another value");
          return;
        }
      }
      List<String> missing = addSecrets();
      if (!missing.isEmpty()) {
        remains.add(new SecretUndo(done).ofRemoval(values, missing));
        return;
      }
      remains.addAll(row.rules().lasting(done));
    }
    planned = true;
    invalid.forEach(
        (name, problem) -> remain("it is restored without " + name + ", which " + problem, ""));
    values.forEach((name, value) -> settings.put(name, Setting.of(value)));
    // Its plan must be the same as that of its earlier entry.
    row.rules().defaults().forEach((name, value) -> settings.putIfAbsent(name, value));
    if (entry == null ? others == DesiredGuest.Others.REMOVE : entry.absent()) {
      edits.add("state=present");
      if (entry == null || Setting.values(entry.settings()).isEmpty()) {
        values.forEach((name, value) -> edits.add(name + "=" + value));
        return;
      }
    }
    moved = memberChange().orElse(null);
  }

  private void leaveToRoot(SortedMap<String, String> values) {
    var written = new TreeMap<String, Setting>();
    values.forEach((name, value) -> written.put(name, Setting.of(value)));
    ApiCall call =
        ObjectShape.withFields(
            row.call(ApiCall.Method.POST, done.id()),
            row,
            new ObjectDifference(done.id(), ChangeAction.CREATE, new TreeMap<>(), written));
    remain(
        "it can't be restored, because only root@pam may set "
            + String.join(", ", row.onlyRoot.stream().filter(written::containsKey).toList()),
        "declare it with \"state\": \"present\", and run as root on a node: "
            + NodeCommand.pvesh(call).printable());
  }

  /** Takes the secrets of a removed object from its entry, and returns those that it lacks. */
  private List<String> addSecrets() {
    List<String> missing = new ArrayList<>();
    Json.Builder fields = Json.object();
    done.fields().forEach(one -> fields.put(one.path(), Objects.requireNonNull(one.from())));
    Json.Obj former = fields.build();
    for (String field : row.secrets.keySet()) {
      for (String name : row.secret(field).settings(field, former)) {
        if (entry == null || !(entry.settings().get(name) instanceof Setting.Secret secret)) {
          missing.add(name);
          continue;
        }
        settings.put(name, secret);
        settings.putIfAbsent(field, Setting.of(former.text(field, "")));
      }
    }
    return missing;
  }

  private void change(Json.Obj object, DesiredState guests) {
    SortedMap<String, String> now = row.values(object);
    var former = new TreeMap<String, Setting>();
    done.values().forEach(one -> former.put(one.path(), setting(one.from())));
    Map<String, String> problems = EntryCheck.problems(row, done.id(), former, now);
    // Declaring one field can clear others. For example, setting "all" on a backup job clears its
    // "vmid".
    List<String> displaced = new ArrayList<>();
    var secrets = new SecretUndo(done);

    for (FieldChange one : done.values()) {
      String name = one.path();
      boolean stays =
          !has(now, name, one.to()) && !has(now, name, one.from()) && !isHalfWay(one, now);
      if (stays) {
        remain(name + " has been changed since", "");
        // Its entry goes back nevertheless, or the next apply would set the undone value again.
        if (!declares(one) || members.covers(name)) {
          continue;
        }
      }
      if (secrets.holdsBack(name)) {
        continue;
      }
      if (one.from() == null && !row.canUnset(name, now)) {
        if (now.containsKey(name)) {
          remain(
              name
                  + " stays "
                  + row.field(name).shown(now.getOrDefault(name, ""))
                  + ", because Proxmox can't unset it",
              "");
        }
        continue;
      }
      String problem =
          one.from() == null
              ? null
              : problems.containsKey(name)
                  ? problems.get(name)
                  : row.field(name).problem(one.from());
      if (problem != null) {
        remain(name + " is not reverted, because its previous value " + problem, "");
        continue;
      }
      if (!stays) {
        planned = true;
        settings.put(name, setting(one.from()));
        resendSecrets(name);
      }
      Setting declared = entry == null ? null : entry.settings().get(name);
      if (members.covers(name)) {
        added(one).forEach(member -> members.leave(done.id(), Membership.vmid(member)));
      }
      if (members.covers(name) && one.from() != null && one.to() != null) {
        moved = one;
      } else if (declares(one)) {
        edits.add(name + "=" + Objects.requireNonNullElse(one.from(), ""));
      } else if (row.field(name).listsGuests()
          && !members.covers(name)
          && isStillNamed(one, guests)) {
        remain(
            name + " is reverted, but guest entries still refer to it",
            "edit the guests' entries, or the next apply will add the guests back");
      } else if (row.field(name).listsGuests() && declared instanceof Setting.Value(String list)) {
        SortedSet<String> listed = CollectionField.words(list);
        if (listed.removeAll(added(one))) {
          edits.add(name + "=" + CollectionField.set(listed));
        }
      } else if (declared == null && one.to() == null) {
        displaced.add(name + "=" + one.from());
      }
    }
    remains.addAll(secrets.ofChange(now, !remains.isEmpty()));
    // Reverting a field must not turn on a flag that goes with it.
    row.alternatives().stream()
        .filter(name -> "0".equals(now.get(name)))
        .forEach(name -> settings.putIfAbsent(name, Setting.of("0")));
    if (!edits.isEmpty()) {
      edits.addAll(displaced);
      keepUnapplied(now);
    }
  }

  /**
   * A declared value that was only tolerated because of a reverted one must not take effect now.
   */
  private void keepUnapplied(SortedMap<String, String> now) {
    Map<String, Setting> declared = Objects.requireNonNull(entry).settings();
    var reverted = new TreeMap<>(declared);
    reverted.putAll(settings);
    declared.forEach((name, setting) -> {
      if (!settings.containsKey(name)
          && !ObjectDifference.isMet(row.field(name), setting, now)
          && ObjectDifference.isAccepted(row, name, declared, now)
          && !ObjectDifference.isAccepted(row, name, reverted, now)) {
        edits.add(name + "=" + now.getOrDefault(name, ""));
      }
    });
  }

  /** A secret that Proxmox shows may be stored within the field that it goes with. */
  private void resendSecrets(String field) {
    row.secrets.forEach((name, secret) -> {
      if (secret.sentWith().contains(field)
          && secret.form().isComparable()
          && entry != null
          && entry.settings().get(name) instanceof Setting.Secret declared) {
        settings.put(name, declared);
      }
    });
  }

  /** Guests join and leave in steps of their own, so a failed run may have moved only some. */
  private boolean isHalfWay(FieldChange change, SortedMap<String, String> now) {
    if (row.shape().isHalfWay(done.values(), now)) {
      return true;
    }
    if (!done.failed() || !members.covers(change.path())) {
      return false;
    }
    Set<String> present = CollectionField.words(now.get(change.path()));
    Set<String> from = CollectionField.words(change.from());
    Set<String> to = CollectionField.words(change.to());
    return present.stream().allMatch(one -> from.contains(one) || to.contains(one))
        && from.stream().filter(to::contains).allMatch(present::contains);
  }

  /** True if the entry has the value that the run set. */
  private boolean declares(FieldChange change) {
    String name = change.path();
    Setting declared = entry == null ? null : entry.settings().get(name);
    return declared != null
        && ObjectDifference.isMet(row.field(name), declared, value(name, change.to()));
  }

  private static Set<String> added(FieldChange members) {
    Set<String> added = CollectionField.words(members.to());
    added.removeAll(CollectionField.words(members.from()));
    return added;
  }

  /** If the run only added guests, the entries of the other members don't matter. */
  private boolean isStillNamed(FieldChange members, DesiredState guests) {
    var vmids = new TreeSet<Integer>();
    if (CollectionField.words(members.to()).containsAll(CollectionField.words(members.from()))) {
      added(members).forEach(one -> vmids.add(Membership.vmid(one)));
    }
    return !row.guestEnd().naming(done.id(), guests.only(vmids)).isEmpty();
  }

  private boolean has(Map<String, String> values, String name, @Nullable String value) {
    return ObjectDifference.isMet(row.field(name), setting(value), values);
  }

  private static Map<String, String> value(String name, @Nullable String value) {
    return value == null ? Map.of() : Map.of(name, value);
  }

  private static Setting setting(@Nullable String value) {
    return value == null ? new Setting.Unset() : Setting.of(value);
  }

  private void remain(String description, String remedy) {
    remains.add(done.remainder(description, remedy));
  }

  /** Returns the state that the undo should restore; null if the object is left unchanged. */
  public @Nullable DesiredObject wanted() {
    return planned
        ? new DesiredObject(new Place(row.manifest(), 1, 1), done.id(), absent, settings)
        : null;
  }

  public List<UndoRemainder> remains() {
    return List.copyOf(remains);
  }

  /**
   * Returns the edit to the object's entry; null if there is none. Call this once the undo of each
   * object in the collection exists, since a guest may return from any of them.
   */
  public ManifestChange.@Nullable SetObject edit() {
    List<String> all = new ArrayList<>(edits);
    if (moved != null) {
      Set<String> returning = CollectionField.words(moved.from());
      returning.removeAll(CollectionField.words(moved.to()));
      all.addAll(members.move(done.id(), entry, added(moved), returning));
    }
    return all.isEmpty() ? null : new ManifestChange.SetObject(row.word(), done.id(), all);
  }

  private Optional<FieldChange> memberChange() {
    return done.values().stream().filter(one -> members.covers(one.path())).findFirst();
  }

  /** Returns a plan's note on the values of a removed object that PIVM couldn't write again. */
  static List<String> unrestorable(ClusterCollection row, ObjectDifference change) {
    if (!change.removes()) {
      return List.of();
    }
    var values = new TreeMap<>(change.before());
    values.keySet().removeIf(row::isSecret);
    Set<String> names = CollectionImport.dropInvalid(row, change.id(), values).keySet();
    return names.isEmpty()
        ? List.of()
        : List.of("an undo can't restore its " + String.join(" and ", names));
  }
}
