package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.ApiError;

/** {@code --apply} and {@code --dry-run}. */
class EditAndApplyTest {
  @TempDir Path folder;
  private RestoreScene scene;

  @BeforeEach
  void start() throws IOException {
    scene = new RestoreScene(Shape.ZFS, folder, "Sys.Modify", "Datastore.Allocate");
    scene.run("import");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private Map<Path, String> manifests() throws IOException {
    var texts = new TreeMap<Path, String>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file :
          files
              .filter(one -> Files.isRegularFile(one) && !one.startsWith(folder.resolve("state")))
              .toList()) {
        texts.put(file, Files.readString(file));
      }
    }
    return texts;
  }

  @Test
  void onlyTheTypedFieldIsAppliedEvenIfItWasDeclaredBefore() {
    scene.run("guest set wiki cores=3 swap=64");
    assertThat(scene.run("guest set wiki cores=3 --apply --yes")).endsWith("exit DONE");
    assertThat(scene.<String>guest(101, one -> one.config().get("cores", ""))).isEqualTo("3");
    assertThat(scene.run("plan")).contains("swap").doesNotContain("cores");
  }

  @Test
  void anEditThatDoesNotRunIsTakenBackAndItsConfirmationWorks() throws IOException {
    Map<Path, String> before = manifests();
    for (String line :
        List.of(
            "guest set wiki memory=900G --apply --yes",
            "pool add lab --apply",
            "guest set wiki state=stopped --apply --yes")) {
      assertThat(scene.run(line)).contains("taken back").doesNotContain("pivm approve");
      assertThat(manifests()).isEqualTo(before);
    }
    assertThat(scene.approved("guest set wiki state=stopped --apply")).endsWith("exit DONE");
  }

  @Test
  void anEditThatProxmoxRefusesIsTakenBack() throws IOException {
    Map<Path, String> before = manifests();
    scene
        .simulation
        .cluster()
        .intercept((request, answer) ->
            request.isWrite() && request.path().equals("/storage")
                ? SimResponse.error(ApiError.die("not today"))
                : answer.apply(request));

    assertThat(scene.run("storage add lab type=dir path=/srv/lab --apply --yes"))
        .contains("not today", "taken back");
    assertThat(manifests()).isEqualTo(before);
  }

  @Test
  void listsShowStateAndAnImageIsNamedAfterItsUrl() {
    assertThat(scene.run("replication list")).contains("last success");
    assertThat(scene.run("certificate list")).contains("expires");
    scene.api(
        "POST",
        "/cluster/ha/rules",
        "rule=near",
        "type=node-affinity",
        "resources=vm:102",
        "nodes=pve-2");
    assertThat(scene.run("ha-rule list")).contains("started on pve-");
    assertThat(scene.run("images add https://127.0.0.1:1/cd/rescue-1.2.iso")).endsWith("exit DONE");
    assertThat(scene.run("images remove rescue-1.2")).endsWith("exit DONE");
  }

  @Test
  void aDryRunChangesNothing() throws IOException {
    scene.run("guest set wiki swap=64 --apply --yes");
    scene.run("snapshot wiki one --yes");
    Map<Path, String> before = manifests();
    List<String> writes = new CopyOnWriteArrayList<>();
    scene
        .simulation
        .cluster()
        .intercept((request, answer) -> {
          if (!request.method().equals("GET") && !request.path().contains("/agent/")) {
            writes.add(request.path());
          }
          return answer.apply(request);
        });
    for (String line :
        List.of(
            "guest add new --image debian-13 storage=local-zfs:4 --yes",
            "guest clone db copy --yes",
            "guest set wiki cores=3 --apply --yes",
            "guest resize wiki rootfs +1G",
            "guest forget wiki",
            "guest remove wiki --yes",
            "guest backup wiki --yes",
            "guest recreate wiki --yes",
            "snapshot wiki two --yes",
            "rollback wiki one --yes",
            "guest hold wiki",
            "pool add lab --apply --yes",
            "firewall set wiki enable=true",
            "import --all",
            "init other",
            "config set rails.ramBasis=used",
            "resume --yes",
            "undo --yes")) {
      assertThat(scene.run(line + " --dry-run"))
          .as(line)
          .doesNotEndWith("WRONG_USAGE")
          .doesNotEndWith("FAILED");
      assertThat(manifests()).as(line).isEqualTo(before);
      assertThat(writes).as(line).isEmpty();
    }
    assertThat(scene.run("status")).doesNotContain("hold");
  }

  @Test
  void aCorrectedDeviceIsAddedAlthoughItsFirstValueNeverWas() {
    scene.run("guest set wiki net3=name=eth3,bridge=vmbr77");
    assertThat(scene.run("guest set wiki net3=name=eth3,bridge=vmbr0 --apply --yes"))
        .contains("Verified");
    assertThat(scene.<String>guest(101, one -> one.config().get("net3", "")))
        .contains("bridge=vmbr0");
  }
}
