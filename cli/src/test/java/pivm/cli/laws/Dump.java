package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.simulator.state.Inside;

/**
 * A cluster's state at one moment: the fields of each object, by kind and id.
 *
 * @param processes the process of each running guest, which tells whether it was restarted
 * @param tasks the result of each task, by its UPID
 * @param insides those of the running guests, as far as they are known
 * @param memoryUse that of the running guests, in MiB
 */
record Dump(
    SortedMap<Item, SortedMap<String, String>> items,
    Map<String, String> processes,
    Map<String, String> tasks,
    Map<String, Inside> insides,
    Map<String, Long> memoryUse) {
  static final String GUESTS = "guests";
  static final String VOLUMES = "volumes";

  /** The packages in each guest. */
  static final String SYSTEMS = "systems";

  /** An object. A volume on a local storage has {@code @NODE} after its id. */
  record Item(String kind, String id) implements Comparable<Item> {
    @Override
    public int compareTo(Item other) {
      int byKind = kind.compareTo(other.kind);
      return byKind != 0 ? byKind : id.compareTo(other.id);
    }

    boolean isGuest() {
      return kind.equals(GUESTS);
    }

    boolean isVolume() {
      return kind.equals(VOLUMES);
    }

    /** A walk grants the privileges that PIVM asks for, with these roles. */
    boolean isGrant() {
      return id.matches("(.* )?PIVM-\\w{6}");
    }

    /** The id without a volume's node. */
    String name() {
      return isVolume() ? id.replaceFirst("@[^@]*$", "") : id;
    }

    @Override
    public String toString() {
      return kind + " " + id;
    }
  }

  /**
   * A field that differs between two dumps.
   *
   * @param field empty if the whole object came or went
   * @param from empty if it wasn't there
   * @param to empty if it is gone
   */
  record Difference(Item item, String field, String from, String to) {
    boolean isWhole() {
      return field.isEmpty();
    }

    boolean isLoss() {
      return to.isEmpty();
    }

    @Override
    public String toString() {
      return isWhole()
          ? item + (isLoss() ? " went" : " came")
          : item + " " + field + ": '" + from + "' became '" + to + "'";
    }
  }

  Map<String, String> fields(Item item) {
    Map<String, String> fields = items.get(item);
    return fields == null ? Map.of() : fields;
  }

  /** Returns a field's value; empty if it isn't set. */
  String value(Item item, String field) {
    return fields(item).getOrDefault(field, "");
  }

  String guest(String vmid, String field) {
    return value(new Item(GUESTS, vmid), field);
  }

  boolean has(String kind, String id) {
    return items.containsKey(new Item(kind, id));
  }

  List<Item> all(String kind) {
    return items.keySet().stream().filter(item -> item.kind().equals(kind)).toList();
  }

  /** Returns a guest's name, or its VMID if it has none. */
  String name(String vmid) {
    Map<String, String> fields = fields(new Item(GUESTS, vmid));
    return fields.getOrDefault("hostname", fields.getOrDefault("name", vmid));
  }

  /** Returns the keys under which guests have the volume, now or after their next stop. */
  List<String> keysOf(Item volume) {
    return all(GUESTS).stream()
        .flatMap(guest -> fields(guest).entrySet().stream())
        .filter(field -> List.of(field.getValue().split(",", -1)).contains(volume.name()))
        .map(field -> field.getKey().replaceFirst("^pending\\.", ""))
        .toList();
  }

  /** When the latest task began, in seconds since 1970. */
  long time() {
    return tasks.keySet().stream()
        .mapToLong(upid -> Long.parseLong(upid.split(":", -1)[4], 16))
        .max()
        .orElse(0);
  }

  boolean isReplica(Item volume, String owner) {
    return volume.isVolume()
        && all("replication-jobs").stream()
            .anyMatch(job ->
                job.id().startsWith(owner + "-")
                    && volume.id().endsWith("@" + value(job, "target")));
  }

  long volumesOf(String vmid) {
    return all(VOLUMES).stream().filter(one -> value(one, "vmid").equals(vmid)).count();
  }

  boolean runs(String vmid) {
    return processes.containsKey(vmid);
  }

  List<Difference> until(Dump later) {
    List<Difference> differences = new ArrayList<>();
    for (Item item : union(items.keySet(), later.items.keySet())) {
      if (Objects.equals(items.get(item), later.items.get(item))) {
        continue;
      }
      if (item.isGrant()) {
        continue;
      }
      if (!items.containsKey(item) || !later.items.containsKey(item)) {
        boolean went = items.containsKey(item);
        differences.add(new Difference(item, "", went ? "there" : "", went ? "" : "there"));
        continue;
      }
      for (String field : union(fields(item).keySet(), later.fields(item).keySet())) {
        if (!value(item, field).equals(later.value(item, field))) {
          differences.add(
              new Difference(item, field, value(item, field), later.value(item, field)));
        }
      }
    }
    return differences;
  }

  /** Returns the guests that were stopped or restarted. A live migration is neither. */
  List<String> interruptedUntil(Dump later) {
    return processes.keySet().stream()
        .filter(vmid -> !later.processes.getOrDefault(vmid, "").equals(processes.get(vmid)))
        .filter(vmid ->
            !(later.runs(vmid) && guest(vmid, "type").equals("qemu") && migrated(vmid, later)))
        .sorted()
        .toList();
  }

  private boolean migrated(String vmid, Dump later) {
    String started = String.join(" ", tasksUntil(later).keySet());
    return started.contains(":qmigrate:" + vmid + ":")
        && !started.matches(".*:qm(stop|shutdown|reboot):" + vmid + ":.*");
  }

  /** Returns the tasks that started in between. */
  Map<String, String> tasksUntil(Dump later) {
    var started = new TreeMap<>(later.tasks);
    started.keySet().removeAll(tasks.keySet());
    return started;
  }

  private static <T extends Comparable<T>> Set<T> union(Set<T> one, Set<T> other) {
    var all = new TreeSet<>(one);
    all.addAll(other);
    return all;
  }
}
