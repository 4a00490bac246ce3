package pivm.engine.plan.result;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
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
import pivm.engine.plan.edit.ManifestEdits;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.edit.PlannedFields;
import pivm.engine.plan.edit.TextJudge;
import pivm.engine.rails.Actor;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.OwnerOnly;

/**
 * The part of an undo that gives entries their {@linkplain EarlierTexts earlier text}. That is
 * predicted for the plan, and decided after the run, when the cluster shows what went back.
 *
 * @param request the version of the manifests at which the undone request began
 * @param lines what is predicted, beyond the reverted fields
 * @param replaced the objects whose reverted fields aren't written, because of the lines
 * @param bystanders see {@link EarlierTexts.Result}
 */
public record TextUndo(
    String request, Planner planner, List<Line> lines, FieldSet replaced, Set<Integer> bystanders) {
  /** Compares other manifests with the cluster. */
  public interface Planner {
    Plan plan(Workspace workspace, DeclaredResources declared, Request.Reconcile request)
        throws InterruptedException;
  }

  /**
   * @param guests the guests that it is about; empty for other objects
   */
  public record Line(List<Integer> guests, String text) {}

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
          ? undo.with(texts.predicted(undo, folder))
          : undo;
    } catch (IOException | PivmException unreadable) {
      // The edit of the fields reports this, and it must not keep the guests from going back.
      return undo;
    }
  }

  private TextUndo predicted(PreparedPlan undo, FolderTexts folder) throws IOException {
    List<ManifestVersion> versions = new ManifestVersions(folder.workspace()).including(request);
    if (versions.isEmpty()) {
      return this;
    }
    Map<String, String> now = versions.getLast().texts();
    Map<String, String> byFields =
        byFields(
            new ManifestTexts(folder.workspace()).apply(ManifestEdits.changes(undo, null)),
            folder,
            now);
    var judge = new TextJudge(folder, now, planner, undo.planned().plan());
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
        request,
        planner,
        all,
        new FieldSet(result.replaced().stream().flatMap(TextUndo::objects).toList()),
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
  public void restore(
      ManifestTexts edited, Workspace workspace, PreparedPlan undo, @Nullable RunResult result)
      throws IOException {
    FolderTexts folder = Objects.requireNonNull(FolderTexts.of(workspace));
    List<ManifestVersion> versions = new ManifestVersions(workspace).including(request);
    if (versions.isEmpty()) {
      return;
    }
    Map<String, String> now = versions.getLast().texts();
    Map<String, String> byFields = byFields(edited, folder, now);
    EarlierTexts.Result earlier =
        earlier(versions, byFields, undo, result, new TextJudge(folder, now, planner, null));
    Map<String, String> texts = earlier.texts();
    if (texts.equals(byFields) && !lines.isEmpty()) {
      workspace.remark(
          "warning: no entry got its earlier text back, because that couldn't be shown to agree with the cluster. To see what differs: pivm plan");
    }
    var files = new TreeSet<>(byFields.keySet());
    files.addAll(texts.keySet());
    for (String file : files) {
      if (!Objects.equals(texts.get(file), byFields.get(file))) {
        edited.texts().replace(folder.root().resolve(file), now.get(file), texts.get(file));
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
  private void keepCopy(Workspace workspace, String file, Map<String, String> texts)
      throws IOException {
    String text = new HiddenPasswords().hide(texts).get(file);
    if (text != null) {
      Path copy =
          new ManifestVersions(workspace).undone().resolve(request + "-" + file.replace('/', '-'));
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
    Set<String> open = new HashSet<>();
    if (result != null) {
      result.steps().stream().filter(step -> !step.done()).forEach(step -> open.add(step.step()));
    }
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
        request,
        byFields,
        fields.unapplied(plan),
        permitted.and(
            field -> (guests.isEmpty() || guests.contains(field.vmid())) && !left.touches(field)),
        judge);
  }
}
