package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.plan.PlanSelection;
import pivm.simulator.Simulation;

/** A page that was opened before a manifest was edited applies nothing. */
class EditedManifestTest {
  private static final String ENTRY =
      "{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": 640}";

  @TempDir Path folder;

  @Test
  void theOldButtonIsRefusedAndTheNewOneWorks() throws Exception {
    try (var site = new Site(folder, ENTRY)) {
      Visitor root = site.root();
      String old = root.answers() + "&answer=rest";
      site.declare(ENTRY + "," + ENTRY.replace("100", "102"));

      var answer = root.post("/apply", old);
      site.awaitIdle();
      assertThat(site.value(100, "memory")).isEqualTo("512");
      assertThat(answer.body()).contains("The plan has changed since it was shown", "ct102");

      root.post("/apply", root.answers() + "&answer=rest");
      site.awaitIdle();
      assertThat(site.value(102, "memory")).isEqualTo("640");
    }
  }

  @Test
  void nothingIsAppliedWhileTheSettingsOnlyAllowPlans() throws Exception {
    try (var site =
        new Site(
            folder,
            ENTRY,
            Simulation.Options.standard(),
            false,
            Map.of("PIVM_PROXMOX_DSC_DRY_RUN", "true"))) {
      Visitor root = site.root();

      root.post("/apply", root.answers() + "&answer=rest");
      site.awaitIdle();

      assertThat(site.value(100, "memory")).isEqualTo("512");
      assertThat(root.get("/run").body()).contains("only allows plans");
    }
  }

  @Test
  void aWaitingRunNoticesOtherValuesOfNewGuestsAndObjects() throws Exception {
    String guest =
        "{\"type\": \"vm\", \"vmid\": 300, \"hostname\": \"new\", \"template\": \"101\", \"memory\": 640}";
    String pools = "{\"pools\": [{\"id\": \"dev\", \"comment\": \"one\"}]}";
    try (var site = new Site(folder, guest)) {
      site.write("cluster/pools.json", pools);
      PlanningResult shown = plan(site);
      var steps = new TreeSet<>(shown.plan().steps().stream().map(Step::id).toList());
      var selection = PlanSelection.of(shown, steps, new TreeMap<>());
      assertThat(selection.fits(plan(site))).isTrue();

      site.declare(guest.replace("640", "768"));
      assertThat(selection.fits(plan(site))).isFalse();

      site.declare(guest);
      site.write("cluster/pools.json", pools.replace("one", "two"));
      assertThat(selection.fits(plan(site))).isFalse();
    }
  }

  private static PlanningResult plan(Site site) throws Exception {
    var caller = new ManagerCaller(new Actor.Timer("test"), "test", NetworkConfirmation.NOBODY);
    try (var manager = ClusterManager.open(site.workspace(Map.of()), caller)) {
      return manager.plan(ClusterCache.ALL).planned();
    }
  }
}
