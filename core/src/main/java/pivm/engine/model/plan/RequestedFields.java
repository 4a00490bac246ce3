package pivm.engine.model.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The fields that a request may change. Planners leave every other difference as it is, and mention
 * it in the plan. This is stored with requests and in the git agent's state.
 *
 * @param kinds the fields by kind ({@link ObjectKind#word}) and object. A guest is identified by
 *     its VMID; {@link #OTHERS} stands for all objects of a kind
 * @param commits the commits that ask for the fields, oldest first; empty if no commit does
 */
public record RequestedFields(
    SortedMap<String, SortedMap<String, FieldSelection>> kinds, List<CommitPart> commits) {

  /** The fields that one commit touches. */
  public record CommitPart(String commit, RequestedFields fields) {}

  private static final String OTHERS = "*";

  public static final RequestedFields NONE = new RequestedFields(new TreeMap<>());

  /** No limit: every declared field of every object. */
  public static final RequestedFields ALL =
      new RequestedFields(new TreeMap<>(Map.of(OTHERS, new TreeMap<>())));

  public RequestedFields {
    var copy = new TreeMap<>(kinds);
    copy.replaceAll((_, objects) -> Collections.unmodifiableSortedMap(new TreeMap<>(objects)));
    kinds = Collections.unmodifiableSortedMap(copy);
    commits = List.copyOf(commits);
  }

  private RequestedFields(SortedMap<String, SortedMap<String, FieldSelection>> kinds) {
    this(kinds, List.of());
  }

  /** Returns a copy that names the commits which ask for the fields, oldest first. */
  public RequestedFields from(List<CommitPart> parts) {
    return new RequestedFields(kinds, parts);
  }

  /**
   * Returns a copy that names those commits of a larger request that concern its objects. An id
   * with a star matches several objects, so it may concern any of them.
   */
  public RequestedFields withCommitsOf(RequestedFields whole) {
    List<CommitPart> parts = new ArrayList<>();
    for (CommitPart part : whole.commits) {
      var rest = new TreeMap<String, SortedMap<String, FieldSelection>>();
      part.fields()
          .kinds
          .forEach((kind, objects) -> {
            var own = new TreeMap<>(objects);
            Map<String, FieldSelection> wanted =
                kinds.getOrDefault(kind, Collections.emptySortedMap());
            own.keySet()
                .removeIf(
                    id -> wanted.isEmpty() || !(id.contains(OTHERS) || wanted.containsKey(id)));
            if (!own.isEmpty()) {
              rest.put(kind, own);
            }
          });
      if (!rest.isEmpty()) {
        parts.add(new CommitPart(part.commit(), new RequestedFields(rest)));
      }
    }
    return from(parts);
  }

  /** Returns the requested fields of an object. */
  public FieldSelection of(ObjectKind kind, String id) {
    return hasAll(kind) ? FieldSelection.ALL : objects(kind).getOrDefault(id, FieldSelection.NONE);
  }

  public FieldSelection ofGuest(int vmid) {
    return of(ObjectKind.GUESTS, Integer.toString(vmid));
  }

  /** True if nothing of this kind is excluded. */
  public boolean hasAll(ObjectKind kind) {
    return kinds.containsKey(OTHERS) || objects(kind).containsKey(OTHERS);
  }

  /** True if objects of this kind are requested. */
  public boolean has(ObjectKind kind) {
    return hasAll(kind) || !objects(kind).isEmpty();
  }

  /** Returns the objects of a kind that are requested by name. */
  public SortedMap<String, FieldSelection> objects(ObjectKind kind) {
    return kinds.getOrDefault(kind.word(), Collections.emptySortedMap());
  }

  /** Returns the guests that are requested by VMID. */
  public SortedSet<Integer> guests() {
    var guests = new TreeSet<Integer>();
    objects(ObjectKind.GUESTS).keySet().forEach(id -> guests.add(Integer.valueOf(id)));
    return guests;
  }

  public boolean isEmpty() {
    return kinds.isEmpty();
  }

  /** Returns a request for fields of some objects of one kind. */
  public static RequestedFields of(ObjectKind kind, Map<String, FieldSelection> objects) {
    return objects.isEmpty()
        ? NONE
        : new RequestedFields(new TreeMap<>(Map.of(kind.word(), new TreeMap<>(objects))));
  }

  /** Returns a request for all objects of a kind other than guests. */
  public static RequestedFields allOf(ObjectKind kind) {
    return of(kind, Map.of(OTHERS, FieldSelection.ALL));
  }

  /** Returns a request for every declared field of these guests. */
  public static RequestedFields allOf(Iterable<Integer> guests) {
    var objects = new TreeMap<String, FieldSelection>();
    guests.forEach(vmid -> objects.put(vmid.toString(), FieldSelection.ALL));
    return of(ObjectKind.GUESTS, objects);
  }

  /** Adds the fields of a later request. */
  public RequestedFields and(RequestedFields later) {
    var all = new TreeMap<>(kinds);
    later.kinds.forEach((kind, objects) -> {
      var both = new TreeMap<>(all.getOrDefault(kind, Collections.emptySortedMap()));
      objects.forEach((id, fields) -> both.merge(id, fields, FieldSelection::and));
      all.put(kind, both);
    });
    return new RequestedFields(
        all, Stream.concat(commits.stream(), later.commits.stream()).toList());
  }

  /** Returns the part that concerns the named kinds other than guests. */
  public RequestedFields withoutGuests() {
    var rest = new TreeMap<>(kinds);
    rest.remove(ObjectKind.GUESTS.word());
    return new RequestedFields(rest);
  }

  /** Leaves out the fields of an object that belong to these keys. */
  public RequestedFields without(ObjectKind kind, String id, Set<String> keys) {
    var rest = new TreeMap<>(of(kind, id).fields());
    rest.keySet().removeIf(path -> keys.contains(FieldSelection.key(path)));
    var objects = new TreeMap<>(objects(kind));
    objects.put(id, new FieldSelection(rest));
    var all = new TreeMap<>(kinds);
    all.put(kind.word(), objects);
    return new RequestedFields(all, commits);
  }

  /** Returns the part that concerns these guests. */
  public RequestedFields ofGuests(SortedSet<Integer> vmids) {
    var objects = new TreeMap<String, FieldSelection>();
    vmids.forEach(vmid -> objects.put(vmid.toString(), ofGuest(vmid)));
    return of(ObjectKind.GUESTS, objects);
  }

  /** Returns the part that concerns a kind other than guests. */
  public RequestedFields ofKind(ObjectKind kind) {
    return hasAll(kind) ? allOf(kind) : of(kind, objects(kind));
  }

  /**
   * Compares two declarations of the objects of a kind.
   *
   * @param before the {@linkplain FieldSelection#between values} of each object, by id
   * @param unmatched gives the fields of an object that only one side declares, from its id and
   *     whether it is the later side
   */
  public static RequestedFields between(
      ObjectKind kind,
      Map<String, Map<String, String>> before,
      Map<String, Map<String, String>> after,
      BiFunction<String, Boolean, FieldSelection> unmatched) {
    var objects = new TreeMap<String, FieldSelection>();
    before.keySet().forEach(id -> objects.put(id, unmatched.apply(id, false)));
    after.forEach((id, values) -> {
      Map<String, String> earlier = before.get(id);
      objects.put(
          id,
          earlier == null ? unmatched.apply(id, true) : FieldSelection.between(earlier, values));
    });
    objects.values().removeAll(List.of(FieldSelection.NONE));
    return of(kind, objects);
  }
}
