package pivm.engine.manager.order;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.proxmox.json.Json;

/** Translates the changes that assistants request into manifest changes. */
public final class AssistantChanges {

  /**
   * Translates all changes of a request.
   *
   * @param resolved the complete request
   * @throws PivmException if a manifest can't declare a change
   */
  public static List<ManifestChange> of(Json.Obj resolved) {
    List<ManifestChange> all = new ArrayList<>();
    for (Json.Obj change : resolved.get("changes").objects()) {
      String action = change.text("action", "");
      String id = change.text("id", "");
      List<String> set = words(change);
      switch (change.text("kind", "")) {
        case "guest" -> all.addAll(guest(change, id, set));
        case "image" -> all.add(image(action, id, set));
        case "network" ->
            all.add(
                switch (action) {
                  case "create", "change" -> new ManifestChange.SetNetwork(id, set);
                  case "remove" -> new ManifestChange.SetNetwork(id, List.of("state=absent"));
                  default -> throw onlyGuests(action);
                });
        case "container_updates", "host_updates" -> {
          if (!action.equals("change")) {
            throw onlyGuests(action);
          }
          all.add(
              new ManifestChange.SetUpdates(
                  !change.text("kind", "").equals("container_updates"), set));
        }
        default -> all.add(object(change.text("kind", ""), action, id, set));
      }
    }
    return all;
  }

  private static List<ManifestChange> guest(Json.Obj change, String id, List<String> set) {
    SortedSet<Integer> guests = GuestChoice.plain(List.of(id.split(",")));
    return switch (change.text("action", "")) {
      case "create" -> List.of(new ManifestChange.AddGuest(entry(guests.first(), change), set));
      case "change" -> List.of(new ManifestChange.SetFields(guests, set, true));
      case "remove" ->
          List.of(new ManifestChange.SetFields(new TreeSet<>(guests), List.of("state=absent")));
      case "update_git" -> List.of(new ManifestChange.AsItRuns(guests));
      case "ignore" -> List.of(new ManifestChange.Ignore(guests, set));
      default -> List.of();
    };
  }

  private static Json.Obj entry(int vmid, Json.Obj change) {
    Json.Builder entry = Json.object().put("vmid", vmid);
    List<Json> packages = change.list("packages");
    if (!packages.isEmpty()) {
      entry.put("setup", Json.object().put("packages", Json.array(packages)).build());
    }
    if (change.has("port")) {
      entry.put("health", Json.object().put("tcp", change.get("port")).build());
    }
    return entry.build();
  }

  private static ManifestChange image(String action, String id, List<String> set) {
    return switch (action) {
      case "create" -> new ManifestChange.AddImage(id, set);
      case "change" -> new ManifestChange.SetImage(id, set);
      case "remove" -> new ManifestChange.RemoveImage(id);
      default -> throw onlyGuests(action);
    };
  }

  private static ManifestChange object(String kind, String action, String id, List<String> set) {
    ClusterCollection row = ClusterCollections.ofEntry(kind);
    if (row == null) {
      throw refused("There is no kind " + kind + ".");
    }
    return switch (action) {
      case "create", "change" -> new ManifestChange.SetObject(row.word(), id, set);
      case "remove" -> new ManifestChange.SetObject(row.word(), id, List.of("state=absent"));
      default -> throw onlyGuests(action);
    };
  }

  private static PivmException onlyGuests(String action) {
    return refused("Action " + action + " only applies to guests.");
  }

  /** Returns the fields of a change exactly as the assistant sent them. */
  public static List<String> words(Json.Obj change) {
    return change.list("set").stream().map(one -> String.valueOf(one.asText())).toList();
  }

  static PivmException refused(String why) {
    return new PivmException(ExitCode.WRONG_USAGE, List.of(why, "Nothing was planned."), null);
  }

  private AssistantChanges() {}
}
