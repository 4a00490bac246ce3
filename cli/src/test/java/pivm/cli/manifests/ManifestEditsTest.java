package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;

/** Several users edit manifests at the same time. */
@Tag("user")
class ManifestEditsTest {

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void declare() throws IOException {
    file = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    List<String> entries = new ArrayList<>();
    for (int vmid = 201; vmid <= 212; vmid++) {
      entries.add(
          """
          {"type": "lxc", "vmid": %d, "hostname": "ct%d", "template": "local:vztmpl/x.tar.zst"}\
          """
              .formatted(vmid, vmid));
    }
    SafeFile.write(file, "[" + String.join(",\n ", entries) + "]\n");
  }

  private InProcess.Result run(String... words) {
    return InProcess.in(folder)
        .with(
            Map.of(
                "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString(), "PIVM_ACTOR", "human"))
        .run(words);
  }

  private DesiredState declared() throws IOException {
    return ManifestReader.read(file.toString(), Files.readString(file)).value();
  }

  @Test
  void noneOfManyEditsIsLost() throws Exception {
    List<Callable<InProcess.Result>> edits = new ArrayList<>();
    for (int vmid = 201; vmid <= 212; vmid++) {
      String id = Integer.toString(vmid);
      edits.add(() -> run("guest", "set", id, "memory=" + id));
      edits.add(() -> run("guest", "set", id, "cores=2"));
      edits.add(() ->
          run(
              "guest",
              "add",
              "1" + id,
              "type=lxc",
              "hostname=n" + id,
              "template=local:vztmpl/x.tar.zst"));
      edits.add(() -> run("fmt"));
    }
    try (var threads = Executors.newFixedThreadPool(8)) {
      for (var edit : threads.invokeAll(edits)) {
        assertThat(edit.get().exit()).as("%s", edit.get()).isEqualTo(ExitCode.DONE);
      }
    }
    assertThat(declared().guests()).hasSize(24);
    for (int vmid = 201; vmid <= 212; vmid++) {
      DesiredGuest guest = Objects.requireNonNull(declared().guest(vmid));
      assertThat(guest.settings()).containsKeys("memory", "cores");
    }
  }

  @Test
  void whatAPersonSavesInBetweenIsKept() throws Exception {
    var reads = new AtomicInteger();
    ManifestEditLock.withoutOverwriting(() -> {
      String read = Files.readString(file);
      if (reads.getAndIncrement() == 0) {
        Files.writeString(file, read.replace("ct202", "by-hand"));
      }
      SafeFile.replace(file, read, read.replace("ct201", "edited"));
      return reads;
    });
    assertThat(reads).hasValue(2);
    assertThat(Files.readString(file)).contains("by-hand", "edited");
  }

  @Test
  void aLinkStaysALinkAndPermissionsStay() throws IOException {
    Path real = folder.resolve("elsewhere.json");
    Files.move(file, real);
    Files.createSymbolicLink(file, real);
    Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r-----"));

    assertThat(run("guest", "set", "201", "memory=512").exit()).isEqualTo(ExitCode.DONE);

    assertThat(file).isSymbolicLink();
    assertThat(Files.readString(real)).contains("\"memory\": 512");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(real)))
        .isEqualTo("rw-r-----");
  }

  @Test
  void aReadOnlyFileIsNotWritten() throws IOException {
    String before = Files.readString(file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));

    InProcess.Result refused = run("guest", "set", "201", "memory=512");

    assertThat(refused.exit()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains(GuestManifests.FILE, "read-only");
    assertThat(Files.readString(file)).isEqualTo(before);
  }
}
