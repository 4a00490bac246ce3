package pivm.engine.plan.edit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.FolderTexts;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestVersions;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.EarlierTexts;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.FieldSet.Field;
import pivm.engine.memory.HiddenPasswords;
import pivm.engine.memory.ManifestParts.Part;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.model.plan.Plan;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.result.TextUndo;
import pivm.engine.plan.result.TextUndo.Line;
import pivm.engine.plan.result.TextUndo.Planner;
import pivm.engine.rails.Actor;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.OwnerOnly;

/** Predicts a {@link TextUndo} for the plan, and carries it out after the run. */
public record TextReturn(TextUndo texts) {
  /** Adds the earlier texts to the plan of an undo, if this machine knows them. */
  public static PreparedPlan addTo(
      PreparedPlan undo,
      @Nullable String request,
      Workspace workspace,
      DeclaredResources declared,
      Planner planner) {
    FolderTexts folder = FolderTexts.of(workspace);
    if (folder == null || request == null) {
      return undo;
    }
    var texts = new TextUndo(request, planner, List.of(), FieldSet.NONE, Set.of());
    try {
      // The plan that verifies an undo still has the entries from before it.
      return new DeclaredResources(folder.supposing(Map.of(), Map.of())).isSameAs(declared)
          ? undo.with(new TextReturn(texts).predicted(undo, folder))
          : undo;
    } catch (IOException | UncheckedIOException | PivmException unreadable) {
      // The edit of the fields reports this, and it must not keep the guests from going back.
      return undo;
    }
  }

  private TextUndo predicted(PreparedPlan undo, FolderTexts folder) throws IOException {
    List<ManifestVersion> versions =
        new ManifestVersions(folder.workspace()).including(texts.request());
    if (versions.isEmpty()) {
      return texts;
    }
    Map<String, String> now = versions.getLast().texts();
    Map<String, String> byFields =
        byFields(
            new ManifestTexts(folder.workspace()).apply(ManifestEdits.changes(undo, null)),
            folder,
            now);
    var judge = new TextJudge(folder, now, texts.planner(), undo.planned().plan());
    EarlierTexts.Result result = earlier(versions, byFields, undo, null, judge);
    List<Line> all = new ArrayList<>();
    result.restored().forEach(part -> all.add(line(part, "its earlier text")));
    result.removed().forEach(part -> all.add(line(part, "removed")));
    if (!result.bystanders().isEmpty()) {
      List<Integer> guests = List.copyOf(result.bystanders());
      all.add(
          new Line(
              guests,
              String.join(", ", guests.stream().map(String::valueOf).toList())
                  + ": the same edit goes, which never took effect there"));
    }
    return new TextUndo(
        texts.request(),
        texts.planner(),
        all,
        new FieldSet(result.replaced().stream().flatMap(TextReturn::objects).toList()),
        result.bystanders());
  }

  private static Stream<Field> objects(Part entry) {
    if (entry.file().startsWith(GuestManifests.FOLDER)) {
      return entry.vmids().stream().map(vmid -> Field.ofGuest(vmid, FieldSet.ANY));
    }
    return ResourceKinds.ALL.stream()
        .filter(kind ->
            kind.path().equals(entry.file())
                && (entry.path().size() < 2 || entry.path().contains(kind.format().list())))
        .map(kind ->
            new Field(
                kind.word(),
                entry.path().isEmpty() ? FieldSet.ANY : entry.path().getLast(),
                FieldSet.ANY));
  }

  private static Line line(Part part, String what) {
    return new Line(part.vmids(), part.words() + ": " + what);
  }

  /**
   * Replaces the reverted fields by the earlier texts, wherever that is possible.
   *
   * @param result null if nothing had to be run
   */
  void restore(
      ManifestTexts edited, Workspace workspace, PreparedPlan undo, @Nullable RunResult result)
      throws IOException {
    FolderTexts folder = Objects.requireNonNull(FolderTexts.of(workspace));
    List<ManifestVersion> versions = new ManifestVersions(workspace).including(texts.request());
    if (versions.isEmpty()) {
      return;
    }
    Map<String, String> now = versions.getLast().texts();
    Map<String, String> byFields = byFields(edited, folder, now);
    EarlierTexts.Result earlier =
        earlier(
            versions, byFields, undo, result, new TextJudge(folder, now, texts.planner(), null));
    Map<String, String> restored = earlier.texts();
    if (restored.equals(byFields) && !texts.lines().isEmpty()) {
      workspace.remark(
          "warning: no entry got its earlier text back, because that couldn't be shown to agree with the cluster. To see what differs: pivm plan");
    }
    var files = new TreeSet<>(byFields.keySet());
    files.addAll(restored.keySet());
    for (String file : files) {
      if (!Objects.equals(restored.get(file), byFields.get(file))) {
        edited.texts().replace(folder.root().resolve(file), now.get(file), restored.get(file));
        if (result == null || earlier.dropsUnapplied()) {
          keepCopy(workspace, file, now);
        }
      }
    }
  }

  /**
   * No second undo brings back an edit that never took effect, and it may be long and written by
   * hand.
   */
  private void keepCopy(Workspace workspace, String file, Map<String, String> now)
      throws IOException {
    String text = new HiddenPasswords().hide(now).get(file);
    if (text != null) {
      Path copy =
          new ManifestVersions(workspace)
              .undone()
              .resolve(texts.request() + "-" + file.replace('/', '-'));
      OwnerOnly.replace(copy, text);
      workspace.remark("The undone edit is saved in " + copy);
    }
  }

  private static Map<String, String> byFields(
      ManifestTexts edited, FolderTexts folder, Map<String, String> now) throws IOException {
    var texts = new TreeMap<>(now);
    for (Path file : edited.texts().files()) {
      texts.put(folder.name(file), edited.texts().text(file));
    }
    return texts;
  }

  private EarlierTexts.Result earlier(
      List<ManifestVersion> versions,
      Map<String, String> byFields,
      PreparedPlan undo,
      @Nullable RunResult result,
      TextJudge judge) {
    Set<Integer> guests = ((Request.Undo) undo.request()).guests();
    PlannedFields fields = judge.fields();
    Plan plan = undo.planned().plan();
    Set<String> open = PreparedPlan.unfinished(result);
    FieldSet left =
        fields
            .undecided(plan)
            .and(
                fields.objects(
                    plan.steps().stream()
                        .filter(step -> open.contains(step.id()))
                        .map(step -> step.operation().address())));
    // An assistant's limits have only been checked for the guests that its undo names.
    ReviewRequest review = undo.planned().request();
    Predicate<Field> permitted =
        field ->
            !(review.actor() instanceof Actor.Assistant)
                || field.vmid() == 0
                || review.named().contains(field.vmid());
    return EarlierTexts.of(
        versions,
        texts.request(),
        byFields,
        fields.unapplied(plan),
        permitted.and(
            field -> (guests.isEmpty() || guests.contains(field.vmid())) && !left.touches(field)),
        judge);
  }
}
