package pivm.engine.plan.edit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.RequestedNetwork;
import pivm.engine.manifests.FolderTexts;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.EarlierTexts;
import pivm.engine.memory.FieldSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Planner;
import pivm.engine.plan.result.TextUndo;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/** Judges texts that aren't written yet, by reading them as manifests and planning them. */
public final class TextJudge implements EarlierTexts.Judge {

  private record Read(Workspace workspace, DeclaredResources declared, Set<String> errors) {}

  private final FolderTexts folder;
  private final Map<String, String> now;
  private final TextUndo.Planner planner;
  private final @Nullable Plan coming;
  private final Map<Map<String, String>, Read> read = new HashMap<>();
  private final Map<List<Object>, Optional<Plan>> plans = new HashMap<>();

  /**
   * @param coming the plan of the undo; null once it has run
   */
  public TextJudge(
      FolderTexts folder,
      Map<String, String> now,
      TextUndo.Planner planner,
      @Nullable Plan coming) {
    this.folder = folder;
    this.now = now;
    this.planner = planner;
    this.coming = coming;
  }

  public PlannedFields fields() {
    return new PlannedFields(read(now).declared());
  }

  private Read read(Map<String, String> texts) {
    return read.computeIfAbsent(
        texts,
        _ -> {
          Workspace workspace = folder.supposing(now, texts);
          var errors = new HashSet<String>();
          ManifestEdits.errors(workspace)
              .forEach(one -> errors.add(ManifestEdits.withoutPlace(one)));
          return new Read(workspace, new DeclaredResources(workspace), errors);
        });
  }

  @Override
  public @Nullable FieldSet between(Map<String, String> one, Map<String, String> other) {
    if (one.equals(other)) {
      return FieldSet.NONE;
    }
    try {
      Read first = read(one);
      Read second = read(other);
      if (!first.errors().containsAll(second.errors())
          && !read(now).errors().containsAll(second.errors())) {
        return null;
      }
      // An entry that has gone only counts in the other direction.
      return FieldSet.of(ManifestDifference.between(first.declared(), second.declared()))
          .and(FieldSet.of(ManifestDifference.between(second.declared(), first.declared())))
          .only(
              field -> field.isValue() && !(lacksNames(first, field) && lacksNames(second, field)));
    } catch (PivmException invalid) {
      return null;
    }
  }

  /** A node's first interface also adds its DNS settings and hosts, even if it declares none. */
  private static boolean lacksNames(Read manifests, FieldSet.Field field) {
    if (!field.kind().equals(Address.NETWORK) || !field.id().endsWith(RequestedNetwork.NAMES)) {
      return false;
    }
    String name = field.id().split("/", 2)[0].replace(FieldSet.ANY, "");
    DesiredNetwork.OfNode node =
        manifests.declared().of(ResourceKinds.NETWORK).of(name, new TreeSet<>(List.of(name)));
    return node == null || (node.dns() == null && node.hosts().isEmpty());
  }

  @Override
  public FieldSet unapplied(Map<String, String> texts, FieldSet objects) {
    var fields = new PlannedFields(read(texts).declared());
    return plan(texts, objects).map(fields::unapplied).orElse(FieldSet.NONE);
  }

  /**
   * Returns those of some fields of the present texts that the cluster doesn't have.
   *
   * @param known the fields that count as in effect if their object can't be compared
   */
  public FieldSet notInEffect(FieldSet edited, FieldSet known) {
    Optional<Plan> plan = plan(now, edited);
    FieldSet unapplied = plan.map(fields()::openEdits).orElse(FieldSet.NONE);
    FieldSet undecided = plan.map(fields()::undecided).orElse(FieldSet.ALL);
    return edited.only(
        one -> unapplied.touches(one) || (undecided.touches(one) && !known.covers(one)));
  }

  @Override
  public boolean asksNoMore(
      Map<String, String> texts, Map<String, String> accepted, FieldSet objects) {
    if (coming != null && keepsReverted(texts, accepted)) {
      return false;
    }
    Plan plan = plan(texts, objects).orElse(null);
    if (plan == null) {
      return false;
    }
    FieldSet unseen =
        new PlannedFields(read(texts).declared())
            .objects(plan.coverage().unseen().stream().map(one -> one.about().address()));
    // An entry for every node is judged by the nodes that answer.
    if (objects.any(one -> !one.id().startsWith(FieldSet.ANY) && unseen.touches(one))) {
      return false;
    }
    Set<List<Object>> more = demands(plan);
    if (coming != null) {
      more.removeAll(demands(coming));
    }
    return more.isEmpty()
        || plan(accepted, objects).filter(known -> demands(known).containsAll(more)).isPresent();
  }

  /** Until the undo has run, the cluster agrees with the values that it is about to lose. */
  private boolean keepsReverted(Map<String, String> texts, Map<String, String> accepted) {
    FieldSet reverted = between(now, accepted);
    FieldSet edited = between(now, texts);
    return reverted == null
        || edited == null
        || reverted.any(
            one -> (one.vmid() != 0 && one.isWhole()) ? !edited.covers(one) : !edited.touches(one));
  }

  private static Set<List<Object>> demands(Plan plan) {
    Set<List<Object>> all = new HashSet<>();
    plan.obstacles()
        .forEach(one -> all.add(List.of(one.about().address(), Place.removeFrom(one.message()))));
    for (Change change : plan.changes()) {
      Address object = change.about().address();
      if (change.action() != ChangeAction.REPORT && change.fields().isEmpty()) {
        all.add(List.of(object, change.action()));
      }
      change.fields().stream()
          .filter(field -> field.effect() != ChangeEffect.REPORTED || field.isLeft())
          .forEach(
              field -> all.add(List.of(object, field.path(), Optional.ofNullable(field.to()))));
    }
    return all;
  }

  /** Returns empty if the objects can't be compared now. */
  private Optional<Plan> plan(Map<String, String> texts, FieldSet objects) {
    Read manifests = read(texts);
    SortedSet<Integer> guests = objects.guests();
    guests.removeIf(vmid -> manifests.declared().guests().guest(vmid) == null);
    var kinds = new TreeSet<ResourceKind<?>>(ResourceKinds.planned());
    kinds.removeIf(kind ->
        kind.equals(ResourceKinds.GUESTS)
            ? guests.isEmpty()
            : !objects.any(one -> one.kind().equals(kind.word())));
    if (kinds.isEmpty()) {
      return Optional.of(Planner.together(List.of()));
    }
    return plans.computeIfAbsent(
        List.of(texts, kinds, guests),
        _ -> {
          try {
            return Optional.of(
                planner.plan(
                    manifests.workspace(),
                    manifests.declared(),
                    new Request.Reconcile(kinds, guests)));
          } catch (PivmException | ProxmoxException unread) {
            return Optional.empty();
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
          }
        });
  }
}
