package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.row.VmidRange;
import pivm.engine.text.JsonTree;

/**
 * The part of a manifest that declares a guest: either the guest's own entry, or its exception
 * within a range of guests.
 *
 * @param index the entry's index
 */
record GuestDeclaration(JsonTree.Obj entry, int index, VmidRange vmids, int vmid) {
  private static final String EXCEPT = "except";

  /** Finds the declaration of a guest; null if not found. */
  static @Nullable GuestDeclaration find(JsonTree.Arr guests, int vmid) {
    for (int i = 0; i < guests.elements().size(); i++) {
      if (guests.elements().get(i) instanceof JsonTree.Obj entry) {
        JsonTree.Member member = entry.find("vmid");
        VmidRange vmids = member == null ? null : VmidRange.of(member.value());
        if (vmids != null && vmids.contains(vmid)) {
          var found = new GuestDeclaration(entry, i, vmids, vmid);
          if (!(found.exception() instanceof JsonTree.Null)) {
            return found;
          }
        }
      }
    }
    return null;
  }

  private JsonTree.@Nullable Obj exceptions() {
    JsonTree.Member except = entry.find(EXCEPT);
    return except != null && except.value() instanceof JsonTree.Obj object ? object : null;
  }

  private @Nullable JsonTree exception() {
    JsonTree.Obj exceptions = exceptions();
    JsonTree.Member own = exceptions == null ? null : exceptions.find(Integer.toString(vmid));
    return own == null ? null : own.value();
  }

  /** True if the entry also declares other guests, or has an exception for this guest. */
  boolean shared() {
    return vmids.isRow() || exception() != null;
  }

  /** Returns the guests that the entry declares. */
  Set<Integer> guests() {
    var guests = new TreeSet<Integer>();
    vmids.vmids().forEach(guests::add);
    JsonTree.Obj exceptions = exceptions();
    if (exceptions != null) {
      exceptions.members().stream()
          .filter(one -> one.value() instanceof JsonTree.Null)
          .forEach(one -> guests.removeIf(guest -> one.name().equals(guest.toString())));
    }
    return guests;
  }

  /** Returns the path at which a field must be written so that it applies only to this guest. */
  List<String> path(List<String> field) {
    if (!shared()) {
      return field;
    }
    var path = new ArrayList<>(List.of(EXCEPT, Integer.toString(vmid)));
    path.addAll(field);
    return path;
  }

  /**
   * Returns a function that gives each field name its sort position in the entry.
   *
   * @param path the path of the object that contains the fields
   */
  static ToIntFunction<String> order(List<String> path) {
    boolean exceptions = !path.isEmpty() && path.getFirst().equals(EXCEPT);
    return switch (path.size()) {
      case 0 -> ManifestWriter::rank;
      case 1 -> exceptions ? GuestDeclaration::number : _ -> 0;
      case 2 -> exceptions ? ManifestWriter::rank : _ -> 0;
      default -> _ -> 0;
    };
  }

  private static int number(String name) {
    return name.matches("\\d{1,9}") ? Integer.parseInt(name) : 0;
  }
}
