package pivm.cli.objects;

import java.util.ArrayList;
import java.util.List;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.stored.Edit;

/** Gives each kind of resource the usual verbs. */
public final class ObjectCommands {
  static final String EDITS =
      "This edits the manifest, and a terminal offers to apply the edit. If the cluster follows git, it proposes the edit.";

  private ObjectCommands() {}

  /** Returns the commands for storages, pools and the other collections. */
  public static List<CommandEntry> collections() {
    return ClusterCollections.ALL.stream()
        .flatMap(row ->
            all(
                    ResourceKinds.of(row),
                    CountedNouns.withArticle(row.kind().noun()),
                    row.example().replaceFirst("^\\S+!\\S+", "'$0'"))
                .stream()
                .filter(entry ->
                    row.verbs().contains(entry.name().substring(entry.name().indexOf(' ') + 1))))
        // That is pivm storages, which also shows how full they are.
        .filter(entry -> !entry.name().equals("storage list"))
        .toList();
  }

  public static List<CommandEntry> networks() {
    return all(
        ResourceKinds.NETWORK, "a node's interface", "pve-1/vmbr9 type=bridge cidr=10.20.0.11/24");
  }

  public static List<CommandEntry> images() {
    return edits(ResourceKinds.IMAGES, "images", "an image", "alpine keep=2");
  }

  private static List<CommandEntry> all(ResourceKind<?> kind, String noun, String example) {
    String word = kind.command();
    List<CommandEntry> entries = new ArrayList<>();
    entries.add(
        CommandEntry.of(
            word + " list",
            "list the " + kind.plural(),
            "",
            () -> new ObjectListCommand(kind),
            "pivm " + word + " list",
            "whether or not a manifest declares them"));
    entries.add(
        CommandEntry.of(
            word + " show",
            "show " + noun,
            "",
            () -> new ObjectShowCommand(kind),
            "pivm " + word + " show" + id(kind, example),
            "its fields in Proxmox"));
    entries.addAll(edits(kind, word, noun, example));
    return entries;
  }

  private static List<CommandEntry> edits(
      ResourceKind<?> kind, String word, String noun, String example) {
    String next = "then: pivm apply " + applied(kind);
    return List.of(
        CommandEntry.of(
            word + " add",
            "add " + noun + " to the manifest",
            EDITS,
            () -> new ObjectEditCommand(kind, Edit.Verb.CREATE),
            "pivm " + word + " add " + example,
            next),
        CommandEntry.of(
            word + " set",
            "change " + noun + " in the manifest",
            EDITS,
            () -> new ObjectEditCommand(kind, Edit.Verb.CHANGE),
            "pivm "
                + word
                + " set"
                + id(kind, example)
                + example.substring(example.lastIndexOf(' ')),
            next),
        CommandEntry.of(
            word + " remove",
            kind.equals(ResourceKinds.IMAGES)
                ? "remove an image from the manifest"
                : "mark " + noun + " for removal",
            EDITS,
            () -> new ObjectEditCommand(kind, Edit.Verb.REMOVE),
            "pivm " + word + " remove" + id(kind, example),
            next));
  }

  /** True if the cluster has just one such object, so that commands take no id. */
  static boolean isOnly(ResourceKind<?> kind) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    return row != null && row.isOnly();
  }

  private static String id(ResourceKind<?> kind, String example) {
    return isOnly(kind) ? "" : " " + example.substring(0, example.indexOf(' '));
  }

  /** Returns what to apply after an edit. Users, roles and permissions need each other. */
  static String applied(ResourceKind<?> kind) {
    return AccessRows.includes(kind.word()) ? "access permissions" : kind.word();
  }
}
