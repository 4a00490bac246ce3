package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Difference;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.Step;
import pivm.proxmox.json.Json;

/** Cuts the entries of a collection down to the {@link RequestedFields}. */
public record RequestedObjects(ClusterCollection row, RequestedFields fields) {

  private static final String ABSENT = "absent";

  /** Stands for the objects that the manifest doesn't declare. */
  private static final String UNDECLARED = " undeclared";

  /** Returns the fields in which two manifests of a collection differ. */
  public static RequestedFields between(
      ClusterCollection row, DesiredObjects before, DesiredObjects after) {
    var objects = new RequestedObjects(row, RequestedFields.ALL);
    boolean removes = after.others() == DesiredGuest.Others.REMOVE;
    return RequestedFields.between(
        row.kind(),
        objects.values(before, after),
        objects.values(after, before),
        (id, added) ->
            added || (removes && !id.equals(UNDECLARED))
                ? FieldSelection.ALL
                : FieldSelection.NONE);
  }

  private Map<String, Map<String, String>> values(DesiredObjects manifest, DesiredObjects other) {
    var all = new HashMap<String, Map<String, String>>();
    // A node that gains or loses its own entry may still be declared by the entry for every node.
    Stream.of(manifest, other)
        .flatMap(one -> one.objects().keySet().stream())
        .distinct()
        .flatMap(id -> Stream.ofNullable(manifest.entry(row, id)))
        .forEach(entry -> all.put(key(entry.id()), declared(entry)));
    if (manifest.others() == DesiredGuest.Others.REMOVE) {
      all.put(UNDECLARED, Map.of());
    }
    return all;
  }

  private Map<String, String> declared(DesiredObject entry) {
    Map<String, String> values = settings(entry);
    values.put(ABSENT, Boolean.toString(entry.absent()));
    return values;
  }

  Map<String, String> values(Map<String, String> seen) {
    var values = new HashMap<String, String>();
    seen.forEach((name, text) -> put(values, name, text));
    return values;
  }

  /** Like {@link #asked}, but names the object's existence as a {@link Difference} does. */
  FieldSelection withExistence(String id) {
    return asked(id)
        .and(FieldSelection.of(asked(id).has(ABSENT) ? List.of(Difference.EXISTENCE) : List.of()));
  }

  Map<String, String> settings(DesiredObject entry) {
    var values = new HashMap<String, String>();
    entry
        .without(row, entry.ignored())
        .settings()
        .forEach((name, setting) -> {
          switch (setting) {
            case Setting.Value(String text) -> put(values, name, text);
            case Setting.Unset _ -> put(values, name, row.field(name).unset());
            case Setting.Secret(var reference) ->
                values.merge(
                    SecretField.of(name),
                    reference + (reference.version() == 0 ? "" : " " + reference.version()),
                    String::concat);
          }
        });
    return values;
  }

  private Map<String, String> actual(DesiredObject entry, Map<String, String> seen) {
    var values = new HashMap<String, String>();
    entry.settings().keySet().stream()
        .filter(name -> !row.isSecret(name) || entry.settings().get(name) instanceof Setting.Unset)
        .forEach(name -> put(values, name, seen.getOrDefault(name, row.field(name).unset())));
    return values;
  }

  private void put(Map<String, String> values, String name, String text) {
    SortedMap<String, String> parts = parts(name, text);
    values.put(name, parts.isEmpty() ? text : FieldSelection.SET);
    parts.forEach((part, piece) -> values.put(name + "." + part, piece));
  }

  /** Returns the pieces of a set or a property string by their names; empty for other values. */
  private SortedMap<String, String> parts(String name, String text) {
    var parts = new TreeMap<String, String>();
    CollectionField.Form form = row.field(name).form();
    if (form == CollectionField.Form.SET) {
      CollectionField.words(text).forEach(word -> parts.put(word, word));
    } else if (form == CollectionField.Form.PARTS) {
      CollectionField.parts(text).forEach((part, value) -> parts.put(part, part + "=" + value));
    }
    return parts;
  }

  /** Returns what is requested of an object, by its own entry and by that for every node. */
  public FieldSelection asked(String id) {
    return fields.hasAll(row.kind())
        ? FieldSelection.ALL
        : fields.of(row.kind(), key(general(id))).and(fields.of(row.kind(), key(id)));
  }

  /** In a request, a bare star would mean every field of every object. */
  private static String key(String id) {
    return id.equals(ObjectScope.EVERY_NODE) ? id + "/" : id;
  }

  /**
   * Passes what is requested for every node on to each node, except what its own entry overrides.
   */
  RequestedFields onNodes(DesiredObjects declared, Set<String> nodes) {
    if (fields.hasAll(row.kind()) || !(row.scope() instanceof ObjectScope.EachNode)) {
      return fields;
    }
    var objects = new TreeMap<>(fields.objects(row.kind()));
    for (DesiredObject general : declared.objects().values()) {
      FieldSelection asked =
          row.isForEveryNode(general.id()) ? objects.remove(key(general.id())) : null;
      if (asked == null) {
        continue;
      }
      for (String node : nodes) {
        String id = row.id(node, row.key(general.id()));
        FieldSelection inherited = asked;
        DesiredObject own = declared.objects().get(id);
        if (own != null) {
          var names = new TreeSet<>(general.settings().keySet());
          names.removeAll(own.settings().keySet());
          inherited = asked.within(names);
        }
        objects.put(id, inherited.and(fields.of(row.kind(), id)));
      }
    }
    var kinds = new TreeMap<>(fields.kinds());
    kinds.put(row.word(), objects);
    return new RequestedFields(kinds, fields.commits());
  }

  /** True if an object that the manifest doesn't declare may be removed. */
  boolean mayRemove(String id) {
    return asked(id).isAll() || fields.of(row.kind(), UNDECLARED).isAll();
  }

  private FieldSelection requested(DesiredObject entry, Map<String, String> seen) {
    FieldSelection requested =
        asked(entry.id()).withoutWithdrawn(declared(entry), actual(entry, seen));
    Set<String> together = row.alternatives();
    return together.stream().anyMatch(requested::has)
        ? requested.and(FieldSelection.of(together))
        : requested;
  }

  /**
   * Returns the entry to compare.
   *
   * @param seen null if the object doesn't exist
   * @return null if the object is left alone
   */
  @Nullable DesiredObject entry(DesiredObject full, @Nullable SortedMap<String, String> seen) {
    FieldSelection asked = asked(full.id());
    if (asked.isAll() || (asked.has(ABSENT) && (full.absent() || asked.was(ABSENT, "true")))) {
      return full;
    }
    if (seen == null || full.absent()) {
      return asked.has(ABSENT) ? full : null;
    }
    FieldSelection requested = requested(full, seen);
    var settings = new TreeMap<String, Setting>();
    full.settings()
        .forEach((name, setting) ->
            settings.compute(
                name,
                (_, _) ->
                    requested.has(name) || setting instanceof Setting.Secret
                        ? setting
                        : partly(name, setting, requested.parts(name), seen)));
    return new DesiredObject(full.place(), full.id(), false, settings);
  }

  /** Returns the requested ones of an object's secrets. */
  Set<String> secrets(String id, Set<String> due) {
    return due.isEmpty()
        ? due
        : due.stream()
            .filter(name -> asked(id).has(SecretField.of(name)))
            .collect(Collectors.toSet());
  }

  /**
   * Returns the requested parts of a setting, with the object's other parts; null if none apply.
   */
  @Nullable Setting partly(
      String name, Setting setting, Set<String> requested, Map<String, String> seen) {
    SortedMap<String, String> declared =
        parts(name, setting instanceof Setting.Value(String text) ? text : "");
    SortedMap<String, String> mixed = parts(name, seen.getOrDefault(name, ""));
    // An empty list means "all" for nodes, and another way of selecting for a job's guests.
    boolean cleared = mixed.isEmpty() && !requested.containsAll(declared.keySet());
    if (requested.isEmpty() || cleared) {
      return null;
    }
    mixed.keySet().removeAll(requested);
    declared.keySet().retainAll(requested);
    mixed.putAll(declared);
    CollectionField field = row.field(name);
    String text = field.normal(Json.of(String.join(",", mixed.values())));
    return text.isEmpty() || field.problem(text) != null ? setting : Setting.of(text);
  }

  /**
   * Returns the manual changes that the plan keeps or overwrites.
   *
   * @param planned the difference from the {@link #entry}; null if there is none
   */
  ManualChanges manualChanges(
      DesiredObject full,
      @Nullable SortedMap<String, String> seen,
      @Nullable ObjectDifference planned) {
    List<FieldChange> kept = new ArrayList<>();
    if (asked(full.id()).isAll()) {
      return new ManualChanges(kept, List.of());
    }
    if (seen == null || full.absent()) {
      if (planned == null && (seen == null) != full.absent()) {
        kept.add(
            ManualChanges.kept(
                "state", seen == null ? ABSENT : "present", seen == null ? "present" : ABSENT));
      }
      return new ManualChanges(kept, List.of());
    }
    Map<String, String> after = planned == null ? seen : planned.after();
    full.settings()
        .forEach((name, setting) -> {
          CollectionField field = row.field(name);
          boolean unset = planned != null && planned.written().get(name) instanceof Setting.Unset;
          if (!unset
              && !ObjectDifference.isMet(field, setting, after)
              && !row.rules().accepts(name, setting, after)) {
            kept.add(
                ManualChanges.kept(
                    name,
                    field.shown(after.getOrDefault(name, field.unset())),
                    field.shown(Objects.requireNonNullElse(full.value(name), ""))));
          }
        });
    return new ManualChanges(
        kept,
        requested(full, seen).manual(declared(full), actual(full, seen)).stream()
            .filter(path -> planned != null && planned.changes(FieldSelection.key(path)))
            .toList());
  }

  /** Returns the requested fields that the changes of a plan have yet to set. */
  public RequestedFields open(Plan plan) {
    List<Subject> stuck =
        Stream.concat(
                plan.obstacles().stream().map(Obstacle::about),
                plan.coverage().unseen().stream().map(UnreadPart::about))
            .filter(this::isOurs)
            .toList();
    if (!stuck.isEmpty() && fields.hasAll(row.kind())) {
      return fields.ofKind(row.kind());
    }
    var open = new TreeMap<>(fields.objects(row.kind()));
    // An obstacle that doesn't name one object may concern any of them.
    open.keySet()
        .removeIf(id ->
            stuck.stream()
                .noneMatch(subject ->
                    id.equals(UNDECLARED)
                        || row.isAlias(id)
                        || subject.address().id().isEmpty()
                        || subject.address().id().equals(id)
                        || owns(subject.address().id(), id)
                        || key(general(subject.address().id())).equals(id)));
    for (Step step : plan.steps()) {
      if (step.operation() instanceof ObjectOperation write && write.kind().equals(row.kind())) {
        SortedSet<String> keys = new TreeSet<>(write.values().keySet());
        open.put(
            write.id(),
            write.action() == ChangeAction.CHANGE
                ? askedUnderAnyId(write.id()).within(keys)
                : asked(write.id()).isEmpty() ? FieldSelection.ALL : asked(write.id()));
      }
    }
    return RequestedFields.of(row.kind(), open);
  }

  /** True if a name is that of the node or parent whose objects an id requests. */
  private boolean owns(String name, String id) {
    return row.isForEveryNode(id) ? !name.contains("/") : row.owner(id).equals(name);
  }

  private boolean isOurs(Subject subject) {
    return row.contains(subject.address());
  }

  /** Returns the id that requests an object together with others. */
  private String general(String id) {
    return row.guestEnd().group(row.forEveryNode(id));
  }

  /** A planned object that wasn't requested by its own id was requested by an alias. */
  private FieldSelection askedUnderAnyId(String id) {
    return row.compositeId() != null && asked(id).isEmpty() ? FieldSelection.ALL : asked(id);
  }
}
