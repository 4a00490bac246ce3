package pivm.engine.manager.order;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.NetworkOperation;
import pivm.proxmox.json.Json;

/**
 * Compares a request with its plan. The plan can do more than was requested, because it makes the
 * whole guest match its manifest entry. Conversely, the manifests can contain changes that the plan
 * doesn't make yet.
 */
public final class RequestedChanges {
  private static final String GUEST = "guest";

  /** Manifest fields that have other names in plans. */
  private static final Map<String, Set<String>> EFFECTS =
      Map.of(
          "hostname", Set.of("hostname", "name"),
          "state", Set.of("power"),
          "ssh_keys", Set.of("sshkeys"),
          "password", Set.of("cipassword"));

  /** The fields that a plan already shows on the first line for a new guest. */
  private static final Set<String> OF_NEW = Set.of("type", "hostname", "node", "state", "storage");

  private static final String DISK = "(rootfs|(scsi|virtio|sata|ide)\\d+)";

  /** Returns the fields that a plan changes even though the request doesn't mention them. */
  public static List<FieldChange> unrequested(Json.Obj resolved, Change change) {
    Integer vmid = change.vmid();
    if (vmid == null || resolved.has("task")) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    for (Json.Obj one : guests(resolved)) {
      if (AssistantRequests.guests(one).contains(vmid)) {
        switch (one.text("action", "")) {
          case "create", "remove", "reset_to_git" -> {
            return List.of();
          }
          case "change" -> AssistantChanges.words(one).forEach(word -> names.add(name(word)));
          default -> {}
        }
      }
    }
    return change.fields().stream()
        .filter(field -> names.stream().noneMatch(name -> is(name, field)))
        .toList();
  }

  /** Returns the requested settings that no step of the plan shows, with one line per object. */
  public static List<String> silent(Json.Obj resolved, PlanningResult planned) {
    List<String> lines = new ArrayList<>();
    for (Json.Obj change : resolved.get("changes").objects()) {
      String action = change.text("action", "");
      boolean guest = change.text("kind", "").equals(GUEST);
      List<String> words =
          AssistantChanges.words(change).stream()
              .filter(
                  word -> guest ? !isShown(word, change, planned) : !isShown(name(word), planned))
              .toList();
      String object =
          (guest ? "" : change.text("kind", "").replace('_', ' ') + " ") + change.text("id", "");
      if (!words.isEmpty() || !Set.of("create", "change").contains(action)) {
        lines.add((object.strip() + " " + verb(action) + String.join(", ", words)).strip());
      }
    }
    return lines;
  }

  private static String verb(String action) {
    return switch (action) {
      case "ignore" -> "ignores ";
      case "update_git" -> "as it runs now";
      case "reset_to_git" -> "as git says";
      case "remove" -> "removed";
      default -> "";
    };
  }

  private static List<Json.Obj> guests(Json.Obj resolved) {
    return resolved.get("changes").objects().stream()
        .filter(one -> one.text("kind", "").equals(GUEST))
        .toList();
  }

  private static boolean isShown(String word, Json.Obj change, PlanningResult planned) {
    String name = name(word);
    boolean fresh = change.text("action", "").equals("create");
    if (change.text("action", "").equals("ignore") || name.equals("options.description")) {
      return false;
    }
    return (fresh && OF_NEW.contains(name))
        || AssistantRequests.guests(change).stream()
            .allMatch(vmid ->
                planned.plan().changes().stream()
                    .filter(one -> Objects.equals(one.vmid(), vmid))
                    .flatMap(one -> one.fields().stream())
                    .anyMatch(field -> is(name, field)));
  }

  /** Returns true if the plan changes this field of a network or other object right away. */
  private static boolean isShown(String name, PlanningResult planned) {
    return planned.plan().changes().stream()
        .filter(one ->
            one.kind().equals(NetworkOperation.KIND)
                || ClusterCollections.ofEntry(one.kind().entry()) != null)
        .flatMap(one -> one.fields().stream())
        .anyMatch(field -> field.path().endsWith(name));
  }

  private static String name(String word) {
    return word.replaceFirst("=.*", "");
  }

  /**
   * Returns true if a manifest field corresponds to the changed field; for example, {@code
   * options.tags} corresponds to {@code tags}.
   */
  private static boolean is(String name, FieldChange field) {
    String key = first(field.path());
    if (name.equals("storage")) {
      return key.matches(DISK);
    }
    if (name.startsWith("cloud_init.enable")) {
      return key.matches(DISK) || key.equals("ostype");
    }
    String own = first(name.replaceFirst("^(options|cloud_init)[.]", ""));
    return EFFECTS.getOrDefault(own, Set.of(own)).contains(key);
  }

  private static String first(String path) {
    return path.replaceFirst("[.].*", "");
  }

  private RequestedChanges() {}
}
