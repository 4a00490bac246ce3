package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.manager.query.NetworkListing;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.edit.NetworkEditor;
import pivm.engine.model.plan.CountedNouns;

/**
 * What {@code pivm import} declares of one kind.
 *
 * @param noun the name of one object
 * @param text what {@code --print} shows
 * @param complete false if something that the command names couldn't be read
 */
record KindImport(
    ResourceKind<?> kind,
    String noun,
    List<String> ids,
    List<? extends ManifestChange> changes,
    Supplier<String> text,
    boolean complete) {

  /** Networks are only imported if they are named, as they are only applied then. */
  static KindImport networks(CommandCall call, ClusterManager manager, Inventory inventory) {
    ResourceKind<?> kind = ResourceKinds.NETWORK;
    if (call.parsed().parameters().stream()
        .noneMatch(word -> SelectedResources.names(manager, word, kind))) {
      return new KindImport(kind, "", List.of(), List.of(), () -> "", true);
    }
    NetworkListing listing = NetworkListing.read(manager, inventory);
    listing.unread().forEach(part -> leftOut(call, part));
    List<ManifestChange.SetNetwork> changes = listing.imported(part -> leftOut(call, part));
    return new KindImport(
        kind,
        "interface",
        changes.stream().map(ManifestChange.SetNetwork::id).toList(),
        changes,
        () -> manifest(changes),
        listing.unread().isEmpty());
  }

  private static String manifest(List<ManifestChange.SetNetwork> changes) {
    String text = NetworkEditor.EMPTY;
    for (ManifestChange.SetNetwork change : changes) {
      text = NetworkEditor.set(text, change.id(), change.fields());
    }
    return text;
  }

  static void leftOut(CommandCall call, UnreadPart part) {
    call.shell().err().println("left out: " + part.subject() + ": " + part.reason());
  }

  /** {@code 3 interfaces}. */
  String count() {
    return CountedNouns.of(ids.size(), noun);
  }

  void announce(ImportReport report) {
    if (!ids.isEmpty()) {
      report.objects(kind.word(), ids);
    }
  }

  /** Writes the entries into their manifests, or prints them. */
  ExitCode write(CommandCall call) throws IOException {
    if (!ids.isEmpty() && call.parsed().has("--print")) {
      call.output().text(text.get());
    } else if (!ids.isEmpty()) {
      List<String> files =
          ManifestTexts.write(call.workspace(), changes).files().stream()
              .map(call.shell()::relative)
              .toList();
      if (!call.output().json()) {
        call.output()
            .line(
                files.isEmpty()
                    ? "No manifest was changed; see what still differs: pivm plan"
                    : "Imported " + count() + " into " + String.join(", ", files) + ".");
      }
    }
    return complete ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }
}
