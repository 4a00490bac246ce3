package pivm.engine.model.manifest.edit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A change to a guest's entry.
 *
 * @param path {@code [memory]} or {@code [options, onboot]}; empty for the whole entry
 * @param value null to remove the field
 */
public record EntryEdit(int vmid, List<String> path, @Nullable Json value) {
  public EntryEdit {
    path = List.copyOf(path);
  }

  /** Returns the resulting field as text: {@code "memory": 1024}. */
  public String words() {
    String name = "\"" + String.join(".", path) + "\"";
    return path.isEmpty()
        ? "no entry"
        : value == null ? "no " + name : name + ": " + JsonText.write(value);
  }

  /**
   * An entry may declare its first disk or a cloud-init key among the options, and must not get it
   * twice.
   */
  private List<String> pathIn(String text) {
    DesiredGuest guest =
        (path.equals(List.of("storage"))
                || (path.size() == 2 && path.getFirst().equals("cloud_init")))
            ? ManifestReader.read("", text).value().guest(vmid)
            : null;
    List<String> option =
        guest == null ? null : List.of("options", DeclaredField.key(guest.type(), path));
    return option != null && FieldSource.of(text, vmid, option) != null ? option : path;
  }

  private boolean withdrawsFile() {
    return value instanceof Json.Null
        && Stream.of(FileRole.values()).anyMatch(role -> role.field().equals(path));
  }

  /** Returns the edit that removes the field, so that profiles and defaults apply. */
  public EntryEdit without() {
    return new EntryEdit(vmid, path, null);
  }

  /**
   * Returns the simplest equivalent edit: values that profiles and defaults already define are
   * omitted.
   *
   * @param inherited the guests as they would be declared if their entries omitted this field
   */
  public EntryEdit simplify(DesiredState inherited) {
    DesiredGuest guest = path.isEmpty() ? null : inherited.guest(vmid);
    if (guest == null) {
      return this;
    }
    String inheritedValue = DeclaredField.declaredValue(guest, path);
    if (value == null) {
      return inheritedValue == null ? this : new EntryEdit(vmid, path, Json.Null.NULL);
    }
    return inheritedValue != null && inheritedValue.equals(value.asText()) ? without() : this;
  }

  /**
   * Applies the edits to the entries of declared guests. If all guests of a range get the same
   * value, the value is written only once.
   *
   * @throws IllegalArgumentException if the text isn't a manifest
   */
  public static String apply(String text, List<EntryEdit> edits) {
    SequencedMap<EntryEdit, Set<Integer>> alike = new LinkedHashMap<>();
    // A range keeps its files for the guests that join it later.
    Set<Integer> apart =
        edits.stream()
            .filter(EntryEdit::withdrawsFile)
            .map(EntryEdit::vmid)
            .collect(Collectors.toSet());
    for (EntryEdit edit : edits) {
      if (ManifestEditor.declares(text, edit.vmid())) {
        alike
            .computeIfAbsent(
                new EntryEdit(
                    apart.contains(edit.vmid()) ? edit.vmid() : 0, edit.pathIn(text), edit.value()),
                _ -> new TreeSet<>())
            .add(edit.vmid());
      }
    }
    String edited = text;
    for (var one : alike.entrySet()) {
      List<String> path = one.getKey().path();
      Json value = one.getKey().value();
      if (value != null) {
        edited = ManifestEditor.set(edited, one.getValue(), path, value);
        continue;
      }
      for (int vmid : one.getValue()) {
        edited =
            path.isEmpty()
                ? ManifestEditor.remove(edited, vmid)
                : ManifestEditor.unsetWithGroup(edited, vmid, path);
      }
    }
    return edited;
  }
}
