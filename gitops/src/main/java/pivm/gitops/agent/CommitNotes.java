package pivm.gitops.agent;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.plan.edit.UnplannedEdits;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** The applied commit's {@link UnplannedEdits}. Its status has them until the next commit. */
record CommitNotes(Store store) {
  private static final String DOCUMENT = "gitops-notes";

  private record Notes(String commit, List<String> lines) {}

  void keep(String commit, List<String> lines) {
    if (!lines.equals(of(commit))) {
      store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(new Notes(commit, lines)));
    }
  }

  List<String> of(@Nullable String commit) {
    Json stored = store.read(DOCUMENT);
    Notes none = new Notes("", List.of());
    Notes notes = stored.isNull() ? none : RecordCodec.COMMON.read(none, stored.asObject());
    return notes.commit().equals(commit) ? notes.lines() : List.of();
  }
}
