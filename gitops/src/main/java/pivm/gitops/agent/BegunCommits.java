package pivm.gitops.agent;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * The commits whose runs have begun since the last applied commit. If the agent is killed and the
 * next commit reverts the change, the manifests don't differ from the applied ones, although the
 * cluster does.
 */
record BegunCommits(Store store) {
  private static final String DOCUMENT = "gitops-begun";

  private record Begun(String applied, List<String> commits) {}

  void add(String applied, String commit) {
    List<String> all =
        Stream.concat(since(applied).stream(), Stream.of(commit)).distinct().toList();
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(new Begun(applied, all)));
  }

  List<String> since(@Nullable String applied) {
    Json stored = store.read(DOCUMENT);
    Begun none = new Begun("", List.of());
    Begun begun = stored.isNull() ? none : RecordCodec.COMMON.read(none, stored.asObject());
    return begun.applied().equals(applied) ? begun.commits() : List.of();
  }
}
