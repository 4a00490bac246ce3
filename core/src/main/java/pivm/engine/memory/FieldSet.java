package pivm.engine.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.RequestedFields;

/** Fields of objects of any kind, which relates the edits of manifests to the changes in plans. */
public record FieldSet(List<Field> fields) {
  /** Stands for every kind, every object of a kind, or every field of an object. */
  public static final String ANY = "*";

  public static final FieldSet NONE = new FieldSet(List.of());
  public static final FieldSet ALL = new FieldSet(List.of(new Field(ANY, ANY, ANY)));

  /**
   * @param id as in the manifest, where a star before a slash stands for every node, and {@code
   *     100-*} for all replication jobs of a guest
   * @param path as in a {@link FieldSelection}
   */
  public record Field(String kind, String id, String path) {
    public static Field ofGuest(int vmid, String path) {
      return new Field(Address.GUESTS, Integer.toString(vmid), path);
    }

    public boolean isWhole() {
      return path.equals(ANY);
    }

    /** False for the fields that only say how a guest's entry is applied. */
    public boolean isValue() {
      return vmid() == 0 || !(path.equals("restart") || path.equals("others"));
    }

    /** Returns all fields of the same object. */
    public Field whole() {
      return new Field(kind, id, ANY);
    }

    /** Returns 0 unless the object is one guest. */
    public int vmid() {
      return kind.equals(Address.GUESTS) && !id.equals(ANY) ? Integer.parseInt(id) : 0;
    }

    private boolean names(Field other) {
      return (id.equals(other.id)
              || id.equals(ANY)
              || (id.startsWith("*/") && other.id.endsWith(id.substring(1)))
              || (id.endsWith("-*") && other.id.startsWith(id.substring(0, id.length() - 1))))
          && (kind.equals(other.kind) || kind.equals(ANY));
    }

    private boolean covers(Field other) {
      return (names(other) || other.names(this))
          && (isWhole() || path.equals(other.path) || other.path.startsWith(path + "."));
    }
  }

  public FieldSet {
    fields = List.copyOf(fields);
  }

  public static FieldSet of(RequestedFields requested) {
    List<Field> all = new ArrayList<>();
    for (var kind : requested.kinds().entrySet()) {
      kind.getValue()
          .forEach((id, own) -> {
            // An interface without a node is declared for every node.
            String name =
                kind.getKey().equals(Address.NETWORK) && id.startsWith("/") ? ANY + id : id;
            own.fields().keySet().forEach(path -> all.add(new Field(kind.getKey(), name, path)));
          });
    }
    return new FieldSet(all);
  }

  public boolean isEmpty() {
    return fields.isEmpty();
  }

  /** True if it has all of a field. */
  public boolean covers(Field field) {
    return any(one -> one.covers(field));
  }

  /** True if it has a field, or a part of it. */
  public boolean touches(Field field) {
    return any(one -> one.covers(field) || field.covers(one));
  }

  public boolean any(Predicate<Field> test) {
    return fields.stream().anyMatch(test);
  }

  public FieldSet only(Predicate<Field> test) {
    return new FieldSet(fields.stream().filter(test).toList());
  }

  public FieldSet and(FieldSet other) {
    return new FieldSet(Stream.concat(fields.stream(), other.fields.stream()).distinct().toList());
  }

  public SortedSet<Integer> guests() {
    var guests = new TreeSet<>(fields.stream().map(Field::vmid).toList());
    guests.remove(0);
    return guests;
  }
}
