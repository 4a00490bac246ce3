package pivm.engine.run.workers.oci;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.rails.Actor;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.simulator.LocalRegistry;

/** Containers follow their image under a timer. */
class ContainerImagesTest extends ImageFixture {
  private void inSync() throws InterruptedException {
    var plan = world.plan().plan();
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.unknown()).isEmpty();
  }

  @Test
  void aNewerImageReplacesOnlyWhatCameFromTheOldOne() throws InterruptedException {
    inSync();
    world.env = "";
    world.set("env", world.config().get("env") + "\0BY_HAND=1");
    Map<String, String> before = world.config();
    world.push("2", "/two", "");
    RunResult result = world.apply();
    assertThat(world.config())
        .as("%s", result)
        .containsEntry("entrypoint", "/two")
        .containsEntry("mp0", before.get("mp0"))
        .containsEntry("net0", before.get("net0"))
        .doesNotContainEntry("rootfs", before.get("rootfs"));
    assertThat(world.config().get("env"))
        .contains("VERSION=2", "TZ=CET", "BY_HAND=1")
        .doesNotContain("ONLY_1");
    assertThat(world.running()).isTrue();
    inSync();
  }

  @Test
  void onlyOnePreviousRootDiskStaysOnceTheSnapshotsHaveServed() throws InterruptedException {
    for (String version : List.of("2", "3", "4")) {
      world.proxmox.sleep(Duration.ofDays(8));
      world.push(version, "/run", "");
      world.apply();
    }
    assertThat(world.volumes()).hasSize(3);
    world.fields = "\"others\": \"remove\",";
    inSync();
  }

  @Test
  void aVariableThatIsNoLongerDeclaredGetsTheImagesValue() throws InterruptedException {
    world.env = "NEW=1";
    world.push("2", "/two", "");
    world.apply();
    assertThat(world.config().get("env")).contains("TZ=UTC", "NEW=1", "VERSION=2");
    inSync();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\"ha\": {\"state\": \"started\"},"})
  void aFailingImageIsTakenBackAndNotTriedAgain(String ha) throws InterruptedException {
    world.fields += ha;
    world.apply();
    Map<String, String> before = world.config();
    world.push("2", "/bin/false", "");
    assertThat(world.apply().toString()).contains("taken back");
    assertThat(world.config()).isEqualTo(before);
    assertThat(world.running()).isTrue();
    assertThat(world.volumes()).hasSize(2);
    assertThat(world.plan().reviewed().openConfirmations()).hasSize(1);
    world.push("3", "/three", "");
    world.apply();
    inSync();
  }

  @Test
  void anImageThatTheApiCannotSetUpNeverStopsTheContainer() throws InterruptedException {
    world.push("2", "/two", "lxc.init.uid: 1000\n");
    world.around = _ -> assertThat(world.running()).isTrue();
    assertThat(world.apply().toString()).contains("lxc.init.uid", "pivm guest recreate 210");
    assertThat(world.volumes()).hasSize(2);
  }

  @Test
  void aTagThatMovesDuringThePullIsNotUsed() throws InterruptedException {
    world.push("2", "/two", "");
    world.around =
        call -> {
          if (call.path().endsWith("oci-registry-pull")) {
            registry.index("stable", "3", "arm");
          }
        };
    assertThat(world.apply().toString()).contains("points to another image");
    assertThat(world.config()).containsEntry("entrypoint", "/one");
  }

  @Test
  void permissionToRestartIsNoPermissionToReplace() throws InterruptedException {
    world.fields = "\"restart\": \"allowed\",";
    world.push("2", "/two", "");
    assertThat(world.plan().reviewed().openConfirmations()).hasSize(1);
  }

  @Test
  void aContainerWithAnUnknownImageAlwaysNeedsApproval() throws InterruptedException {
    world.set("env", "TZ=CET");
    assertThat(world.plan().reviewed().openConfirmations()).hasSize(1);
  }

  @Test
  void aProtectedContainerOnlyReportsItsNewerImage() throws InterruptedException {
    world.set("protection", "1");
    world.push("2", "/two", "");
    assertThat(world.plan().plan().steps()).isEmpty();
    assertThat(world.plan().plan().changes()).hasSize(1);
  }

  @Test
  void archivesAndPinnedImagesNeedNoRegistry() throws InterruptedException {
    world.push("2", "/two", "");
    registry.refuse(503);
    world.template += "@" + LocalRegistry.digest("1");
    inSync();
    world.template = "local:vztmpl/other.tar";
    inSync();
  }

  @Test
  void anotherArchitecturesNewImageIsNoDifference() throws InterruptedException {
    String index = registry.index("stable", "1", "newer arm");
    world.later();
    inSync();
    world.template += "@" + index;
    inSync();
  }

  @Test
  void timersSpareTheRegistry() throws InterruptedException {
    registry.requests().clear();
    world.later();
    inSync();
    inSync();
    assertThat(registry.requests()).containsExactly("HEAD");
    registry.refuse(429);
    world.later();
    assertThat(world.plan().plan().unknown().toString()).contains("rate limit");
  }

  @Test
  void aPrivateImageIsComparedWithTheStoredLogin() throws InterruptedException, IOException {
    registry.demand("Basic dTpw");
    world.later();
    assertThat(world.plan().plan().unknown().toString()).contains("needs a login");
    Path logins =
        Files.writeString(
            folder.resolve("auth"),
            "{\"auths\": {\"" + registry.host() + "\": {\"auth\": \"dTpw\"}}}");
    world.environment = Map.of("REGISTRY_AUTH_FILE", logins.toString());
    world.later();
    inSync();
  }

  @Test
  void nothingRunsOutsideTheWindow() throws InterruptedException {
    world.fields = "\"image_updates\": \"window\",";
    world.push("2", "/two", "");
    assertThat(world.plan().reviewed().runnable()).isEmpty();
  }

  @Test
  void anAssistantNeedsApprovalDespiteThePermission() throws InterruptedException {
    world.actor = new Actor.Assistant("test");
    world.push("2", "/two", "");
    assertThat(world.plan().reviewed().runnable()).isEmpty();
  }

  @Test
  void snapshotsAndBindMountsStay() throws InterruptedException {
    world.fields += "\"snapshot\": \"unavailable-accepted\",";
    world.proxmox.call(ApiCall.post(ImageWorld.PATH + "/snapshot").with("snapname", "mine"));
    world.push("2", "/two", "");
    world.cluster.change(
        all -> Objects.requireNonNull(all.findGuest(210)).config().put("mp1", "/srv,mp=/media"));
    world.apply();
    assertThat(world.config())
        .containsEntry("entrypoint", "/two")
        .containsEntry("mp1", "/srv,mp=/media");
    assertThat(world.proxmox.call(ApiCall.get(ImageWorld.PATH + "/snapshot")).toString())
        .contains("mine");
  }

  @Test
  void aBindMountMustBeAcceptedAndTheOtherDisksAreBackedUp() throws InterruptedException {
    world.push("2", "/two", "");
    world.cluster.change(
        all -> Objects.requireNonNull(all.findGuest(210)).config().put("mp1", "/srv,mp=/media"));
    assertThat(world.plan().reviewed().blocked()).isTrue();

    world.fields += "\"snapshot\": \"unavailable-accepted\",";
    assertThat(world.plan().reviewed().verdicts().toString())
        .contains("is backed up to", "doesn't contain mp1");
    assertThat(world.apply().toString()).contains("210/backup");
    assertThat(world.config()).containsEntry("entrypoint", "/two");
  }

  @Test
  void aTimerFindsTheLoginsWithoutHome() {
    assertThat(RegistryLogins.file(Map.of("INVOCATION_ID", "1")))
        .isEqualTo(System.getProperty("user.home") + "/.config/containers/auth.json");
  }

  @Test
  void aWrongTagIsBlockedButADroppedOneIsNot() throws InterruptedException {
    registry.refuse(404);
    world.later();
    assertThat(world.plan().plan().obstacles()).isEmpty();
    world.template += "x";
    assertThat(world.plan().plan().obstacles().toString()).contains("doesn't exist");
  }
}
