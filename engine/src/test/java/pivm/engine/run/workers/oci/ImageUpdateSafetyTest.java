package pivm.engine.run.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.proxmox.ApiCall;
import pivm.simulator.LocalRegistry;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.ApiError;

/** Updates of a container's image next to other changes, people and machines. */
class ImageUpdateSafetyTest extends ImageFixture {
  private void update(String... versions) throws InterruptedException {
    for (String version : versions) {
      world.push(version, "/run", "");
      assertThat(world.apply().steps())
          .isNotEmpty()
          .allMatch(step -> step.status() == StepStatus.DONE);
    }
  }

  private void post(String path) {
    world.byHand(ApiCall.post(ImageWorld.PATH + path));
  }

  private void snapshot() {
    world.byHand(ApiCall.post(ImageWorld.PATH + "/snapshot").with("snapname", "mine"));
  }

  @Test
  void aRememberedAnswerNeverRevertsAnotherMachinesUpdate() throws InterruptedException {
    Store own = world.store;
    world.store = new FileStore(folder.resolve("other"));
    registry.push(world.cluster, "stable", "2", "/two", "");
    world.apply();
    world.store = own;
    assertThat(world.config()).containsEntry("entrypoint", "/two");
    assertThat(world.plan().plan().changes()).isEmpty();
  }

  @Test
  void anUpdateThatWasRolledBackNeedsApproval() throws InterruptedException {
    snapshot();
    update("2");
    post("/snapshot/mine/rollback");
    assertThat(world.plan().reviewed().openConfirmations()).hasSize(1);
  }

  @Test
  void aRootDiskThatASnapshotNeedsIsDeletedLater() throws InterruptedException {
    snapshot();
    update("2");
    world.proxmox.sleep(Duration.ofDays(8));
    update("3");
    assertThat(world.volumes()).hasSize(4);
    world.byHand(ApiCall.delete(ImageWorld.PATH + "/snapshot/mine"));
    world.proxmox.sleep(Duration.ofDays(8));
    update("4");
    assertThat(world.volumes()).hasSize(3);
  }

  @Test
  void onlyThePresentAndThePreviousArchiveStay() throws InterruptedException {
    List<String> others =
        world.volumes("local").stream().filter(one -> !one.contains("/web_")).toList();
    update("2");
    world.proxmox.sleep(Duration.ofHours(25));
    update("3");
    assertThat(world.volumes("local"))
        .containsAll(others)
        .filteredOn(one -> one.contains("/web_"))
        .hasSize(2)
        .noneMatch(one -> one.contains(LocalRegistry.digest("1").substring(7, 19)));
  }

  @Test
  void anArchiveWithAnotherImageIsNotUsedWhenItsTagComesBack() throws InterruptedException {
    world.push("2", "/two", "");
    world.around =
        call -> {
          if (call.path().endsWith("oci-registry-pull")) {
            registry.push(world.cluster, "stable", "3", "/three", "");
          }
        };
    world.apply();
    world.around = _ -> {};
    update("2");
    assertThat(world.config().get("env")).contains("VERSION=2");
  }

  @Test
  void aContainerThatShouldRunGetsStartedWithItsOldImage() throws InterruptedException {
    for (String more : List.of("", "lxc.init.uid: 1000\n")) {
      post("/status/stop");
      world.push("v" + more.length(), "/bin/false", more);
      world.apply();
      assertThat(world.config()).containsEntry("entrypoint", "/one");
      assertThat(world.running()).isTrue();
    }
  }

  @Test
  void aContainerThatSomebodyStopsMeanwhileStaysStopped() throws InterruptedException {
    world.push("2", "/two", "");
    world.around =
        call -> {
          if (call.path().endsWith("move_volume")) {
            world.edit(guest -> guest.stopped());
          }
        };
    assertThat(world.apply().toString()).contains("was stopped after");
    assertThat(world.running()).isFalse();
    assertThat(world.volumes()).hasSize(2);
  }

  @Test
  void otherChangesDoNotWaitForTheImagesWindow() throws InterruptedException {
    world.fields = "\"image_updates\": \"window\", \"memory\": 768,";
    post("/status/stop");
    world.push("2", "/two", "");
    assertThat(world.plan().reviewed().runnable())
        .extracting(Step::operation)
        .hasAtLeastOneElementOfType(Operation.Configure.class)
        .hasAtLeastOneElementOfType(Operation.Start.class)
        .noneMatch(ContainerImageOperation.class::isInstance);
  }

  @Test
  void aVariableThatTheApiRefusesNeverStopsTheContainer() throws InterruptedException {
    world.push("2", "/two", "lxc.environment.runtime: node.name=a\n");
    world.around = _ -> assertThat(world.running()).isTrue();
    assertThat(world.apply().toString()).contains("node.name");
  }

  @Test
  void anImageWithoutInitNeedsANetworkThatTheNodeManages() throws InterruptedException {
    world.push("init", "/sbin/init", "");
    world.apply();
    world.push("2", "/two", "");
    world.around = _ -> assertThat(world.running()).isTrue();
    assertThat(world.apply().toString()).contains("host-managed=1 to net0");
  }

  @Test
  void aRootDiskThatCannotBeHandedOverIsOnlyReported() throws InterruptedException {
    world.edit(
        guest -> guest.config().put("rootfs", "local-lvm:210/subvol-210-disk-0.subvol,size=2G"));
    world.push("2", "/two", "");
    var plan = world.plan().plan();
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.changes().toString()).contains("is a directory");
  }

  @Test
  void theOwnRoleUpdatesButNeedsMoreForHaAndPrivilegedContainers() throws InterruptedException {
    world.useOwnRole();
    update("2");
    world.byHand(ApiCall.post("/cluster/ha/resources").with("sid", "ct:210"));
    world.edit(guest -> guest.config().remove("unprivileged"));
    world.push("3", "/three", "");
    var reviewed = world.plan().reviewed();
    assertThat(reviewed.runnable()).isEmpty();
    assertThat(reviewed.verdicts().toString()).contains("Sys.Console", "Sys.Modify");
  }

  @Test
  void thePlanSaysThatPendingChangesTakeEffect() throws InterruptedException {
    world.set("tty", "4");
    world.edit(guest -> guest.config().putPending("mp1", "local-lvm:1,mp=/new"));
    world.push("2", "/two", "");
    var change = world.plan().plan().changes().getFirst();
    assertThat(change.fields())
        .anyMatch(field -> field.path().equals("tty") && field.effect() == ChangeEffect.RESTART);
    assertThat(change.notes().toString()).contains("the data on mp0 stays");
  }

  @Test
  void theSecondRootDiskIsPredicted() throws InterruptedException {
    world.push("2", "/two", "");
    var planned = world.plan();
    world.apply();
    var guest =
        Objects.requireNonNull(
            PredictedState.after(
                    planned.inventory(), planned.plan().steps(), planned.request().now())
                .guest(210));
    assertThat(Objects.requireNonNull(guest.config()).value("unused255"))
        .isNotNull()
        .isEqualTo(world.config().get("unused255"));
  }

  @Test
  void passwordsInVariablesAreNeitherShownNorStored() throws InterruptedException, IOException {
    world.set("env", world.config().get("env") + "\0DB_PASSWORD=open, sesame\0APP_KEY=sesame");
    assertThat(world.plan().plan().changes().toString())
        .contains("APP_KEY")
        .doesNotContain("sesame");
    world.env = "";
    update("2");
    assertThat(world.config().get("env")).contains("open, sesame");
    try (var files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile))
          .allSatisfy(file -> assertThat(file).content().doesNotContain("sesame"));
    }
  }

  @Test
  void theOldImageIsStartedAgainIfTheFailedOneWasStillEnding() throws InterruptedException {
    world.push("2", "/two", "");
    var starts = new AtomicInteger();
    world.around =
        call -> {
          if (call.path().endsWith("/start") && starts.incrementAndGet() <= 2) {
            throw ImageContainer.failure("unable to get PID for CT 210 (not running?)");
          }
        };
    assertThat(world.apply().toString()).contains("it keeps the image that it had");
    assertThat(world.running()).isTrue();
  }

  @Test
  void aTakeBackRepeatsTheStartUntilTheOldImageRuns() throws InterruptedException {
    world.push("2", "/two", "");
    var starts = new AtomicInteger();
    world.cluster.intercept((request, answer) ->
        request.path().endsWith("/status/start") && starts.incrementAndGet() <= 6
            ? SimResponse.error(ApiError.die("unable to get PID for CT 210 (not running?)"))
            : answer.apply(request));

    assertThat(world.apply().toString()).contains("taken back", "it keeps the image that it had");
    assertThat(world.config()).containsEntry("entrypoint", "/one");
    assertThat(world.running()).isTrue();
  }

  @Test
  void aTakeBackKeepsAnOwnVariableThatTheFailedImageHasToo() throws InterruptedException {
    world.env = "";
    world.set("env", world.config().get("env") + "\0DATA=/data");
    world.push("2", "/bin/false", "lxc.environment.runtime: DATA=/data\n");
    assertThat(world.apply().toString()).contains("taken back");
    assertThat(world.config().get("env")).contains("DATA=/data", "VERSION=1");
  }

  @Test
  void aTakeBackRestoresTheEntrypointThatItRanWith() throws InterruptedException {
    world.set("entrypoint", "/bin/false");
    world.push("2", "/two", "");
    assertThat(world.apply().toString()).contains("taken back");
    assertThat(world.config()).containsEntry("entrypoint", "/one");
    assertThat(world.running()).isTrue();
  }
}
