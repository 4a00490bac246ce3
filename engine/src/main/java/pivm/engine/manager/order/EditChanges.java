package pivm.engine.manager.order;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/** Translates edits into manifest changes. */
public final class EditChanges {

  private static final List<String> ABSENT = List.of("state=absent");

  private EditChanges() {}

  /**
   * Translates the edits of a complete order.
   *
   * @throws PivmException if a manifest can't declare one
   */
  public static List<ManifestChange> of(List<Edit> edits) {
    return edits.stream().filter(edit -> !isReset(edit)).map(EditChanges::of).toList();
  }

  static boolean isReset(Edit edit) {
    return edit.isOfGuests() && edit.verb() == Edit.Verb.RESET_TO_GIT;
  }

  private static ManifestChange of(Edit edit) {
    if (edit.isOfGuests()) {
      return guest(edit);
    }
    boolean settings =
        edit.kind().equals("container_updates") || edit.kind().equals("host_updates");
    boolean removes = edit.verb() == Edit.Verb.REMOVE;
    if (edit.verb() != Edit.Verb.CHANGE
        && (settings || !(removes || edit.verb() == Edit.Verb.CREATE))) {
      throw Order.refused("Action " + edit.verb().word() + " only applies to guests.");
    }
    List<String> set = removes ? ABSENT : edit.set();
    ClusterCollection row = ClusterCollections.ofEntry(edit.kind());
    return switch (edit.kind()) {
      case "image" ->
          removes
              ? new ManifestChange.RemoveImage(edit.id())
              : edit.verb() == Edit.Verb.CREATE
                  ? new ManifestChange.AddImage(edit.id(), set)
                  : new ManifestChange.SetImage(edit.id(), set);
      case "firewall" ->
          new ManifestChange.SetFirewalls(
              Map.of(Objects.requireNonNull(FirewallScope.shared(edit.id())), set));
      case "network" -> new ManifestChange.SetNetwork(edit.id(), set);
      case "container_updates" -> new ManifestChange.SetUpdates(false, set);
      case "host_updates" -> new ManifestChange.SetUpdates(true, set);
      default -> {
        if (row == null) {
          throw Order.refused("There is no kind " + edit.kind() + ".");
        }
        yield new ManifestChange.SetObject(
            row.word(), row.isOnly() ? ObjectKind.ONLY : edit.id(), set);
      }
    };
  }

  private static ManifestChange guest(Edit edit) {
    return switch (edit.verb()) {
      case CREATE -> new ManifestChange.AddGuest(entry(edit), edit.set());
      case CHANGE -> new ManifestChange.SetFields(edit.guests(), edit.set(), true);
      case REMOVE -> new ManifestChange.SetFields(edit.guests(), ABSENT);
      case UPDATE_GIT -> new ManifestChange.AsItRuns(edit.guests());
      case IGNORE -> new ManifestChange.Ignore(edit.guests(), edit.set());
      case RESET_TO_GIT -> throw new IllegalArgumentException("a reset doesn't change manifests");
    };
  }

  private static Json.Obj entry(Edit edit) {
    Json.Builder entry = Json.object().put("vmid", edit.guests().first());
    if (!edit.packages().isEmpty()) {
      entry.put(
          "setup", Json.object().put("packages", RecordCodec.COMMON.json(edit.packages())).build());
    }
    if (edit.port() != 0) {
      entry.put("health", Json.object().put("tcp", edit.port()).build());
    }
    return entry.build();
  }
}
