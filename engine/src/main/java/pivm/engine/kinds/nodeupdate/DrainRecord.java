package pivm.engine.kinds.nodeupdate;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import pivm.proxmox.json.Json;

/**
 * The changes that were made to empty a node, and that must be reverted. Each change is recorded
 * before it is made.
 */
record DrainRecord(Supplier<Json.Obj> reader, Consumer<UnaryOperator<Json.Builder>> writer) {
  /** Flag: PIVM has turned on HA's maintenance mode. */
  static final String MAINTENANCE = "maintenance";

  /** Flag: PIVM has set Ceph's {@code noout}. */
  static final String NOOUT = "noout";

  static final String MOVED = "moved";
  static final String STOPPED = "stopped";
  static final String BY_HA = "movedByHa";

  /** Guests whose "Start at boot" option was disabled. */
  static final String AUTOSTART = "autostart";

  /**
   * The node's total memory, and the memory that was allocated to its guests before they were moved
   * away, both in bytes.
   */
  static final String MEMORY = "memory";

  static final String ALLOCATED = "allocated";

  Json.Obj read() {
    return reader.get();
  }

  void change(UnaryOperator<Json.Builder> change) {
    writer.accept(change);
  }

  void set(String flag, boolean value) {
    change(form -> form.put(flag, value));
  }

  static SortedSet<Integer> vmids(Json.Obj form, String list) {
    var vmids = new TreeSet<Integer>();
    for (Json one : form.list(list)) {
      String text =
          one instanceof Json.Num(String literal) ? literal : String.valueOf(one.asText());
      if (text.matches("\\d{1,9}")) {
        vmids.add(Integer.parseInt(text));
      }
    }
    return vmids;
  }

  static Json list(Collection<Integer> vmids) {
    return Json.array(vmids.stream().map(vmid -> Json.of(vmid)).toList());
  }

  void add(String list, Collection<Integer> more) {
    SortedSet<Integer> all = vmids(read(), list);
    if (all.addAll(more)) {
      change(form -> form.put(list, list(all)));
    }
  }

  void remove(String list, Collection<Integer> some) {
    SortedSet<Integer> all = vmids(read(), list);
    if (all.removeAll(some)) {
      change(form -> form.put(list, list(all)));
    }
  }

  /** Returns the guests that have been moved off the node, or were about to be moved. */
  static SortedSet<Integer> away(Json.Obj form) {
    SortedSet<Integer> away = vmids(form, MOVED);
    away.addAll(vmids(form, BY_HA));
    return away;
  }

  /** Describes the changes to revert; empty if there are none. */
  static String open(Json.Obj form) {
    List<String> parts = new ArrayList<>();
    if (form.flag(MAINTENANCE)) {
      parts.add("HA maintenance");
    }
    if (form.flag(NOOUT)) {
      parts.add("Ceph's noout");
    }
    if (!away(form).isEmpty()) {
      parts.add("guests moved away: " + text(away(form)));
    }
    if (!form.list(STOPPED).isEmpty()) {
      parts.add("guests shut down: " + text(vmids(form, STOPPED)));
    }
    return String.join(", ", parts);
  }

  private static String text(SortedSet<Integer> vmids) {
    return vmids.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }
}
