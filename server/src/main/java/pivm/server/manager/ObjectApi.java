package pivm.server.manager;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.Differences;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.orders.Manager;
import pivm.engine.plan.edit.KindEntries;
import pivm.engine.plan.stored.Edit;
import pivm.gitops.reason.ObjectReasons;
import pivm.gitops.reason.ReasonText;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.service.AccessRefused;
import pivm.server.service.ObjectView;
import pivm.server.service.Overview;
import pivm.server.service.ReasonTable;

/**
 * Explains the objects of any kind but guests, and lists those that differ from their entries. Runs
 * and commits may name anything, so this is for users who see everything.
 */
record ObjectApi(ClusterCache cache, AccessRights rights) {
  private static final Duration FRESH = Duration.ofSeconds(10);
  private static final int MOST = 10;

  ObjectView view(String word, boolean followed) {
    ObjectName name = name(word);
    ObjectReasons found =
        cache.get("why " + name, FRESH, manager -> ObjectReasons.of(manager, name, ""));
    var text = new ReasonText(cache.view().dates(), UnaryOperator.identity());
    List<ReasonTable.Row> rows =
        found.fields().stream()
            .map(one ->
                new ReasonTable.Row(
                    one.field().isEmpty() ? name.words() : one.field(),
                    Objects.toString(one.value(), ""),
                    text.lines(one)))
            .toList();
    return new ObjectView(
        found.object(),
        name.words(),
        found.differences(),
        new ReasonTable(
            "Where it comes from",
            rows,
            found.unknown().stream().map(one -> "Not known: " + one).toList()),
        name.contract().mayDeclare(rights, name.edit(Edit.Verb.CHANGE, List.of())),
        !found.fields().getFirst().field().isEmpty(),
        followed);
  }

  /**
   * Returns the edit that keeps or ignores a manual change.
   *
   * @throws AccessRefused unless the user could change the object in Proxmox
   */
  Edit answer(String word, Edit.Verb verb) {
    ObjectName name = name(word);
    Edit edit = name.edit(verb, List.of());
    if (!name.contract().mayDeclare(rights, edit)) {
      throw new AccessRefused(
          false, "You don't have permission to propose changes to the " + name.words() + ".");
    }
    return edit;
  }

  private ObjectName name(String word) {
    ObjectName name = ObjectName.parse(word);
    if (name == null
        || name.id().isEmpty()
        || !new Visibility(rights).seesEverything()
        || !name.kind().toSee().holds(rights)) {
      throw new AccessRefused(
          false, "There is no such object, or you don't have permission to see its history.");
    }
    return name;
  }

  /** Returns the objects that differ according to the page's plan. */
  List<Overview.Fact> planned(ClusterCache.View view) {
    List<Change> changes =
        view.report().changes().stream()
            .filter(one ->
                one.vmid() == null
                    && (one.action() != ChangeAction.REPORT || one.keeps())
                    && one.action() != ChangeAction.PENDING
                    && new Visibility(rights).sees(one.about().address()))
            .limit(MOST)
            .toList();
    return changes.isEmpty()
        ? List.of()
        : Objects.requireNonNullElse(
            shown(changes.stream().map(Change::about).toList(), manager -> facts(changes, manager)),
            List.of());
  }

  /** Returns the same for networks, which that plan leaves out; null until they are read. */
  @Nullable List<Overview.Fact> networks() {
    return shown(
        "differing networks",
        manager -> {
          try {
            return facts(manager.ask(Differences.of(ResourceKinds.NETWORK)).changes(), manager);
          } catch (PivmException | ProxmoxException unread) {
            // The summary of the networks says so.
            return List.of();
          }
        });
  }

  private @Nullable List<Overview.Fact> shown(
      Object key, ClusterCache.Reading<List<Overview.Fact>> reading) {
    return new Visibility(rights).seesEverything()
        ? cache.shortly(key, ClusterCache.SLOWLY, reading)
        : List.of();
  }

  private static List<Overview.Fact> facts(List<Change> changes, Manager manager) {
    return changes.stream()
        .flatMap(change ->
            ResourceKinds.planned().stream()
                .filter(kind -> kind.word().equals(change.kind().word()))
                .map(kind ->
                    new ObjectName(
                        kind,
                        KindEntries.of(kind).id(change.about().address(), manager.declared()))))
        .distinct()
        .limit(MOST)
        .map(name ->
            new Overview.Fact(
                name.words(), "differs from its entry", ObjectView.address(name.toString())))
        .toList();
  }
}
