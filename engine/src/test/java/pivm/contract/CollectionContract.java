package pivm.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.manager.ApplyClient;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanDecision;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.manager.edit.ObjectAdoption;
import pivm.engine.manager.request.Request;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.workers.network.NetworkConfirmation;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.Workspace;

/** Takes an object of each collection through its life, with an empty plan after each stage. */
abstract class CollectionContract {
  static final List<ClusterCollection> ALL = ClusterCollections.ALL;

  /** By collection, an entry and the same entry after a change. None of them affects a guest. */
  private static final Map<String, List<String>> ENTRIES =
      Map.of(
          "storages",
          List.of(
              "'type': 'dir', 'path': '/var/tmp/pivm-contract', 'content': ['iso', 'backup'], 'prune-backups': {'keep-weekly': 2, 'keep-last': 3}, 'max-protected-backups': 4, 'create-subdirs': true",
              "'type': 'dir', 'path': '/var/tmp/pivm-contract', 'content': 'snippets;backup', 'prune-backups': null, 'shared': true, 'disable': false, 'bwlimit': 'restore=100,default=200'"),
          "metric-servers",
          List.of(
              "'type': 'graphite', 'server': 'localhost', 'port': 2003, 'disable': true, 'path': 'pve'",
              "'type': 'graphite', 'server': 'localhost', 'port': 2003, 'disable': true, 'path': null, 'mtu': 1400"),
          "pools",
          List.of("'comment': 'Für den Test: a & b, 100%'", "'comment': null"),
          "backup-jobs",
          List.of(
              "'schedule': 'sat 02:00', 'all': true, 'enabled': false, 'comment': 'Für den Test: a & b', 'exclude-path': ['/tmp/?*', '/var/my cache'], 'prune-backups': 'keep-last=3,keep-daily=7', 'fleecing': 'no', 'mode': 'stop'",
              "'schedule': '03:30', 'all': true, 'enabled': false, 'comment': null, 'exclude-path': ['/srv'], 'performance': {'max-workers': 2}, 'compress': 'zstd', 'repeat-missed': true, 'mode': null"));

  @TempDir Path folder;

  /** The variables that connect to the cluster. */
  abstract Map<String, String> connection();

  @ParameterizedTest
  @FieldSource("ALL")
  void anObjectIsCreatedChangedImportedAndRemoved(ClusterCollection row) throws Exception {
    List<String> entries =
        Objects.requireNonNull(ENTRIES.get(row.word()), "add two entries for " + row);
    SafeFile.write(folder.resolve(ResourceKinds.GUESTS.path()), "[]");
    try {
      apply(row, entries.getFirst(), ChangeAction.CREATE);
      apply(row, entries.getLast(), ChangeAction.CHANGE);

      Files.delete(folder.resolve(row.manifest()));
      try (ClusterManager manager = manager()) {
        ManifestTexts.write(
            manager.workspace(), ObjectAdoption.of(manager, List.of(row), List.of()).changes());
      }
      assertThat(folder.resolve(row.manifest())).content().contains("pivm-contract");
      assertThat(plan(row).changes()).isEmpty();
    } catch (Exception | AssertionError failure) {
      try {
        remove(row);
      } catch (Exception | AssertionError also) {
        failure.addSuppressed(also);
      }
      throw failure;
    }
    remove(row);
  }

  private void remove(ClusterCollection row) throws IOException, InterruptedException {
    apply(row, "'state': 'absent'", ChangeAction.DESTROY);
  }

  private ClusterManager manager() {
    var environment = new HashMap<>(connection());
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    return ClusterManager.open(
        new Workspace(folder, folder, folder, environment, Map.of(), _ -> {}),
        new ManagerCaller(new Actor.Human("test"), "test", NetworkConfirmation.NOBODY));
  }

  private Plan plan(ClusterCollection row) throws InterruptedException {
    try (ClusterManager manager = manager()) {
      Plan plan = manager.plan(Request.Reconcile.of(ResourceKinds.of(row))).planned().plan();
      assertThat(plan.obstacles()).isEmpty();
      assertThat(plan.coverage().unseen()).isEmpty();
      return plan;
    }
  }

  private void apply(ClusterCollection row, String fields, ChangeAction expected)
      throws IOException, InterruptedException {
    SafeFile.write(
        folder.resolve(row.manifest()),
        ("{'" + row.list() + "': [{'id': 'pivm-contract', " + fields + "}]}").replace('\'', '"'));
    assertThat(plan(row).changes()).extracting(Change::action).containsExactly(expected);
    try (ClusterManager manager = manager()) {
      Request request = Request.Reconcile.of(ResourceKinds.of(row));
      PreparedPlan prepared = manager.plan(request);
      manager.approvals().keep(prepared);
      List<String> answers =
          prepared.planned().reviewed().openConfirmations().stream().map(Question::id).toList();
      RunResult run = Objects.requireNonNull(manager.apply(request, answers, new Silent()).run());
      assertThat(run.steps()).allMatch(step -> step.status() == StepStatus.DONE);
    }
    assertThat(plan(row).changes()).isEmpty();
  }

  private record Silent() implements ApplyClient, ApplyClient.ProgressListener {
    @Override
    public void settled(List<RunResumer.Report> reports) {}

    @Override
    public PlanDecision decide(PreparedPlan prepared) {
      return new PlanDecision.Run();
    }

    @Override
    public ApplyClient.ProgressListener follow(StopSignal stop) {
      return this;
    }

    @Override
    public void on(RunEvent event) {}

    @Override
    public void close() {}
  }
}
