package pivm.engine.run.workers.system;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.NodeSystems;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.kinds.datacenter.system.NodeTree;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.datacenter.system.SystemShape;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ManifestContext;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.rails.rule.RightsRail;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Reads each node once, with one call for all that is declared. Thread-safe, once it is set up. */
public final class SystemReading implements NodeSystems {
  private final NodeShell shell;
  private final Function<ClusterCollection, DesiredObjects> declared;
  private final Supplier<ManifestContext.NamedFiles> folder;
  private final List<String> questions = new ArrayList<>();
  private final Map<ClusterCollection, Map<String, Map<String, String>>> further = new HashMap<>();
  private final Map<String, FutureTask<NodeSystem>> nodes = new ConcurrentHashMap<>();
  private @Nullable Map<String, byte[]> contents;

  public SystemReading(
      NodeShell shell,
      Function<ClusterCollection, DesiredObjects> declared,
      Supplier<ManifestContext.NamedFiles> folder) {
    this.shell = shell;
    this.declared = declared;
    this.folder = folder;
  }

  /** Also finds the undeclared objects of some collections. */
  public SystemReading surveying(Collection<ClusterCollection> rows) {
    rows.stream()
        .filter(SystemRows.ALL::contains)
        .forEach(row -> questions.addAll(SystemShape.of(row).survey()));
    return this;
  }

  /** Also reads a file's {@linkplain NodeSystem#content content}. */
  public SystemReading withText(String path) {
    questions.addAll(List.of("file " + path, "text " + path));
    return this;
  }

  /** Also reads an object whose entry may be gone, or may want something else by now. */
  public SystemReading with(ClusterCollection row, String id, Map<String, String> wanted) {
    further.computeIfAbsent(row, _ -> new HashMap<>()).put(id, wanted);
    return this;
  }

  /** Also reads the objects that a run has changed. */
  public SystemReading after(List<ObjectRunChanges> done) {
    for (ObjectRunChanges one : done) {
      var values = new HashMap<String, String>();
      one.fields().forEach(field -> values.compute(field.path(), (_, _) -> field.to()));
      if (one.isCreated()) {
        values.put(NodeSystem.UNDONE, "");
      }
      with(one.row(), one.id(), values);
    }
    return this;
  }

  @Override
  public NodeSystem of(String node) {
    FutureTask<NodeSystem> reading =
        nodes.computeIfAbsent(node, _ -> new FutureTask<>(() -> read(node)));
    reading.run();
    try {
      return reading.get();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException own
          ? own
          : unread(Objects.requireNonNull(failed.getCause()).getMessage());
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw unread("interrupted");
    }
  }

  @Override
  public List<String> mountPoints(String node) {
    return NodeTree.mountPoints(of(node));
  }

  @Override
  public @Nullable Json asRoot(ApiCall read, List<String> online) {
    String node = online.stream().filter(shell::reaches).findFirst().orElse(null);
    if (node == null) {
      return null;
    }
    try {
      NodeShell.Result result =
          shell.run(
              node,
              NodeShell.Task.of("pvesh", "get", read.path(), "--output-format", "json")
                  .within(Duration.ofSeconds(30)));
      return result.ok() ? JsonText.read(result.output()) : null;
    } catch (IOException | JsonText.Malformed unanswered) {
      return null;
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private static ProxmoxException unread(@Nullable String reason) {
    return new ProxmoxException.Refused(ObjectOperation.NO_CALL, 500, String.valueOf(reason));
  }

  NodeSystem read(String node) throws IOException, InterruptedException {
    if (!shell.reaches(node)) {
      throw new IOException("this needs a root shell; " + RightsRail.AS_ROOT);
    }
    var asked = new HashMap<String, Map<String, Map<String, String>>>();
    for (ClusterCollection row : SystemRows.ALL) {
      var byId = new HashMap<String, Map<String, String>>();
      declared
          .apply(row)
          .onNodes(row, List.of(node))
          .objects()
          .forEach((id, entry) ->
              byId.put(id, entry.absent() ? NodeSystem.ABSENT : wanted(entry.settings())));
      byId.putAll(further.getOrDefault(row, Map.of()));
      var byKey = new TreeMap<String, Map<String, String>>();
      byId.forEach((id, wanted) -> {
        if (List.of("", node).contains(row.owner(id))) {
          byKey.put(row.key(id), wanted);
        }
      });
      asked.put(row.word(), byKey);
    }
    return new StateScript(shell).read(node, asked, questions);
  }

  static Map<String, String> wanted(Map<String, Setting> settings) {
    var values = new HashMap<String, String>();
    settings.forEach((name, setting) ->
        values.put(
            name,
            switch (setting) {
              case Setting.Value(String text) -> text;
              case Setting.Secret _ -> SecretForm.SET;
              case Setting.Unset _ -> "";
            }));
    return values;
  }

  @Override
  public synchronized byte @Nullable [] bytes(String version) {
    if (contents == null) {
      var read = new HashMap<String, byte[]>();
      SystemRows.ALL.stream()
          .filter(ClusterCollection::hasContent)
          .flatMap(row ->
              declared.apply(row).objects().values().stream()
                  .flatMap(entry -> DeclaredContent.ifReadable(row, entry, folder.get())))
          .forEach(content -> read.put(DeclaredContent.version(content), content));
      contents = read;
    }
    return contents.get(version);
  }
}
