package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.kinds.guest.restore.FormerTies;
import pivm.engine.kinds.guest.restore.RecreationPlanner;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.RestorePlanner;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.SavedConfig;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * If a declared guest no longer exists, the user is asked; a command that names the guest answers
 * the question.
 */
class GoneGuestTest {
  private static final int SPARE = 999;

  private Manager manager;

  @BeforeEach
  void start(@TempDir Path state) {
    manager = new Manager(Manager.cluster().build(), state);
  }

  private static String container(int vmid, String more) {
    return """
    {"type": "lxc", "vmid": %d, "hostname": "web-%d", "node": "pve-01", "memory": 512,
     "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
     "storage": "local-lvm:1", "net0": "name=eth0,bridge=vmbr0", "state": "running"%s}
    """
        .formatted(vmid, vmid, more);
  }

  private static String all(String... entries) {
    return "[" + String.join(",", entries) + "]";
  }

  private void applied(String manifest) throws InterruptedException {
    RunResult result = manager.apply(manifest);
    assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
    manager.proxmox.sleep(Duration.ofMinutes(1));
  }

  private void done(ApiCall call) {
    manager.proxmox.call(call);
    manager.proxmox.sleep(Duration.ofMinutes(5));
  }

  private void destroyedByOther(int vmid) {
    done(ApiCall.post("/nodes/pve-01/lxc/" + vmid + "/status/stop"));
    done(ApiCall.delete("/nodes/pve-01/lxc/" + vmid));
  }

  private static List<String> held(PlanningResult planned) {
    return planned.reviewed().verdicts().stream()
        .filter(one -> one.rail() == Rail.DECISION)
        .map(Verdict::message)
        .toList();
  }

  private @Nullable String value(int vmid, String key) {
    return manager.config("/nodes/pve-01/lxc/" + vmid, key);
  }

  private boolean isThere(int vmid) {
    return manager.proxmox.call(ApiCall.get("/cluster/resources")).objects().stream()
        .anyMatch(one -> one.integer("vmid", 0) == vmid);
  }

  @Test
  void itIsNotMadeAgainUnaskedAndHoldsUpNobodyElse() throws Exception {
    applied(all(container(210, "")));
    destroyedByOther(210);

    String more = all(container(210, ""), container(211, ""));
    PlanningResult planned = manager.plan(more);
    assertThat(held(planned))
        .singleElement()
        .asString()
        .contains(
            "no longer exists (PIVM last changed it",
            "pivm guest recreate 210",
            "pivm guest remove 210")
        .doesNotContain("restore");
    assertThat(planned.reviewed().blocked()).isFalse();

    manager.run(planned);
    assertThat(isThere(211)).isTrue();
    assertThat(isThere(210)).isFalse();
  }

  @Test
  void aBackupTellsOfItToo() throws Exception {
    done(
        ApiCall.post("/nodes/pve-01/lxc")
            .with("vmid", 210)
            .with("hostname", "web-210")
            .with("ostemplate", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
            .with("rootfs", "local-lvm:1"));
    done(ApiCall.post("/nodes/pve-01/vzdump").with("vmid", 210).with("storage", "local"));
    done(ApiCall.delete("/nodes/pve-01/lxc/210"));

    assertThat(held(manager.plan(all(container(210, "")))))
        .singleElement()
        .asString()
        .contains("its last backup is local:backup/vzdump-lxc-210", "pivm guest restore 210");

    assertThat(manager.run(restore(all(container(210, "")))).succeeded()).isTrue();
    assertThat(value(210, "hostname")).isEqualTo("web-210");
  }

  /** By default, Proxmox restores all disks of a container to one storage. */
  @Test
  void eachDiskOfAContainerIsRestoredToItsOwnStorage() throws Exception {
    applied(
        all(
            container(
                210,
                ", \"options\": {\"mp0\": \"local:2,mp=/data,backup=1\","
                    + " \"mp1\": \"local-lvm:0.5,mp=/cache\"}")));
    done(ApiCall.post("/nodes/pve-01/vzdump").with("vmid", 210).with("storage", "local"));
    destroyedByOther(210);

    PlanningResult planned = restore("[]");

    assertThat(planned.plan().changes().getFirst().notes())
        .contains("its disks are restored: mp0 on local; mp1, rootfs on local-lvm");
    assertThat(manager.run(planned).succeeded()).isTrue();
    assertThat(value(210, "rootfs")).startsWith("local-lvm:").contains("size=1G");
    assertThat(value(210, "mp0")).startsWith("local:").contains("mp=/data", "backup=1", "size=2G");
    assertThat(value(210, "mp1")).startsWith("local-lvm:").contains("mp=/cache", "size=512M");
  }

  private PlanningResult restore(String manifest) throws InterruptedException {
    return direct(
        manifest,
        (inventory, desired) ->
            new RestorePlanner(210, RestoreOptions.LATEST)
                .plan(
                    desired,
                    inventory,
                    manager.pipeline.options(),
                    (backup, type, node) -> SavedConfig.in(manager.proxmox, backup, type, node)));
  }

  private PlanningResult recreate(String manifest) throws InterruptedException {
    return direct(
        manifest,
        (inventory, desired) ->
            new RecreationPlanner(210, desired, inventory, manager.pipeline.options(), SPARE)
                .plan(FormerTies.NONE));
  }

  private PlanningResult direct(
      String manifest,
      java.util.function.BiFunction<
              pivm.engine.model.inventory.Inventory,
              pivm.engine.model.manifest.DesiredState,
              pivm.engine.model.plan.Plan>
          make)
      throws InterruptedException {
    var named = new TreeSet<>(List.of(210, SPARE));
    return manager.pipeline.planDirectly(
        Manager.read(manifest), named, make, Pipeline.ReviewInput.forGuests(named));
  }

  @Test
  void whatWasDestroyedOnPurposeIsMadeAgainWhenItIsDeclaredAgain() throws Exception {
    applied(all(container(210, "")));
    applied(all(container(210, "").replace("running", "absent")));

    assertThat(held(manager.plan(all(container(210, ""))))).isEmpty();
  }

  @Test
  void recreatedItIsAsItsManifestSaysAndKeepsItsData() throws Exception {
    applied(all(container(210, ", \"options\": {\"mp0\": \"local-lvm:2,mp=/data\"}")));
    long made = created("local-lvm:vm-210-disk-1");
    String card = value(210, "net0");
    String changed =
        all(
            container(210, ", \"options\": {\"mp0\": \"local-lvm:2,mp=/data\"}")
                .replace("web-210", "new"));

    PlanningResult planned = recreate(changed);
    RunResult result = manager.run(planned);

    assertThat(result.steps().stream().filter(step -> !step.done()).toList()).isEmpty();
    assertThat(result.succeeded()).as("%s", planned.plan().obstacles()).isTrue();
    assertThat(value(210, "hostname")).isEqualTo("new");
    assertThat(value(210, "net0")).isEqualTo(card).contains("hwaddr=");
    String data = String.valueOf(value(210, "mp0"));
    assertThat(data).contains("mp=/data");
    assertThat(created(data.split(",")[0])).isEqualTo(made);
    assertThat(isThere(SPARE)).isFalse();
    assertThat(manager.proxmox.call(ApiCall.get("/nodes/pve-01/storage/local/content")).objects())
        .anyMatch(one -> one.text("notes", "").contains("as it was before it was replaced"));
  }

  /** The steps at which a killed run may have ended. */
  @ParameterizedTest
  @ValueSource(strings = {"210/keep-mp0", "210/destroy", "210/create"})
  void cutOffItsDataAreNotReplacedByEmptyDisksAndComeBack(String last) throws Exception {
    String manifest = all(container(210, ", \"options\": {\"mp0\": \"local-lvm:2,mp=/data\"}"));
    applied(manifest);
    long made = created("local-lvm:vm-210-disk-1");
    for (Step step : recreate(manifest).plan().steps()) {
      done(new OperationCalls(_ -> "").of((Operation.Call) step.operation(), step.node(), null));
      if (step.id().equals(last)) {
        break;
      }
    }

    PlanningResult next = manager.plan(manifest);
    assertThat(next.reviewed().runnable()).isEmpty();
    assertThat(held(next)).isNotEmpty().allMatch(why -> why.endsWith("pivm guest recreate 210"));

    assertThat(manager.run(recreate(manifest)).succeeded()).isTrue();
    assertThat(created(String.valueOf(value(210, "mp0")).split(",")[0])).isEqualTo(made);
    assertThat(isThere(SPARE)).isFalse();
  }

  @Test
  void cutOffBeforeAnythingWasTakenFromItItIsNotSaidToBeAsDeclared() throws Exception {
    String manifest = all(container(210, ", \"options\": {\"mp0\": \"local-lvm:2,mp=/data\"}"));
    applied(manifest);
    for (Step step : recreate(manifest).plan().steps()) {
      if (step.id().equals(SPARE + "/create")) {
        done(new OperationCalls(_ -> "").of((Operation.Call) step.operation(), step.node(), null));
      }
    }

    PlanningResult next = manager.plan(manifest);

    assertThat(next.plan().coverage().complete()).isFalse();
    assertThat(next.plan().unknown())
        .anyMatch(one -> one.reason().endsWith("the re-creation: pivm guest recreate 210"));
    assertThat(next.plan().foreign()).isEmpty();

    RunResult result = manager.run(recreate(manifest));
    assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
    assertThat(value(210, "mp0")).contains("mp=/data");
    assertThat(isThere(SPARE)).isFalse();
  }

  private long created(String volume) {
    return manager
        .proxmox
        .call(ApiCall.get("/nodes/pve-01/storage/local-lvm/content"))
        .objects()
        .stream()
        .filter(one -> one.text("volid", "").equals(volume))
        .map(Json.Obj::asObject)
        .findFirst()
        .orElseThrow()
        .integer("ctime", 0);
  }

  @Test
  void aSuccessorWithItsNameAndMacAddressIsNotCutDownToTheEntry() throws Exception {
    String manifest = all(container(210, ""));
    applied(manifest);
    PlanningResult seen = manager.plan(manifest);
    manager
        .context
        .base()
        .change(next -> next.identified(seen.plan(), seen.inventory(), seen.request().now(), true));
    String card = String.valueOf(value(210, "net0"));
    destroyedByOther(210);
    done(
        ApiCall.post("/nodes/pve-01/lxc")
            .with("vmid", 210)
            .with("hostname", "web-210")
            .with("net0", card)
            .with("memory", 768)
            .with("ostemplate", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
            .with("rootfs", "local-lvm:1"));

    for (String state : List.of("running", "absent")) {
      PlanningResult planned = manager.plan(manifest.replace("running", state));
      assertThat(planned.plan().guests().with(Fate.REPLACED)).as(state).hasSize(1);
      assertThat(planned.plan().steps()).isEmpty();
    }
  }
}
