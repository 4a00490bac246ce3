package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.edit.EntryFields;

/** Manifests and circumstances at the edge of what PIVM handles. */
class ManifestLimitsTest extends CollectionsFixture {

  @Test
  void aHugeManifestIsRefusedByItsSize() throws IOException {
    try (var file =
        new RandomAccessFile(folder.resolve(ResourceKinds.GUESTS.path()).toFile(), "rw")) {
      file.setLength(200L << 20);
    }
    for (String command : List.of("validate", "plan", "fmt", "import", "guest set 101 memory=64")) {
      InProcess.Result result = here().run(command.split(" "));
      assertThat(result.exit()).as(command).isEqualTo(ExitCode.BAD_MANIFEST);
      assertThat(result.out() + result.err()).contains("is larger than 64 MiB");
    }
  }

  @Test
  void aLongCycleIsAbbreviated() throws IOException {
    guests(
        IntStream.range(0, 10_000)
            .mapToObj(i ->
                existing(
                    1000 + i, "'hostname': 'g%d', 'needs': 'g%d'".formatted(i, (i + 1) % 10_000)))
            .collect(Collectors.joining(",\n")));

    assertThat(pivm("validate")).contains("g0 → g1 → g2 → … 9996 more … → g9999 → g0;");
  }

  @Test
  void theAdviceForAnEmptyFileIsValid() throws IOException {
    SafeFile.write(folder.resolve("cluster/backup-jobs.json"), "// later\n");
    assertThat(pivm("validate")).contains("is empty; write {\"backup_jobs\": []}");
  }

  @Test
  void mentionsAndReferencesStayTextInMarkdown() throws IOException {
    declare("pools", "{'id': 'shop', 'comment': 'ask @ann or root@pam about #1'}");
    assertThat(pivm("plan", "--markdown")).contains("ask `@ann` or root@pam about `#1`");
  }

  @Test
  void anImportFromCopiedFilesNamesWhatNeedsTheApi() throws IOException {
    Path copy = Files.createDirectories(folder.resolve("copy"));
    SafeFile.write(copy.resolve("nodes/pve-1/lxc/101.conf"), "hostname: db\nmemory: 512\n");
    InProcess.Result result =
        InProcess.in(folder)
            .with(Map.of("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()))
            .run("import", "--all", "--pmxcfs", "copy");

    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(result.out() + result.err()).contains("left out: storages", "Imported 1 guest");
  }

  @Test
  void oneOptionOfADiskCanBeSet() {
    String text =
        """
        [{"type": "vm", "vmid": 300, "template": "EXISTING", "storage": "local-lvm:8",
          "options": {"scsi1": "local-lvm:4,backup=1,discard=on"}}]
        """;
    assertThat(EntryFields.set(text, 300, List.of("options.scsi1.backup=0", "options.scsi0.ssd=1")))
        .contains("\"local-lvm:4,discard=on,backup=0\"", "\"storage\": \"local-lvm:8,ssd=1\"");
  }

  @Test
  void aShallowCloneDoesNotBlameItsOldestCommit() throws Exception {
    guests(existing(101, "'memory': 512"));
    git("init", "-q");
    git("add", "compute");
    git("commit", "-qm", "Declare it");
    git("commit", "-qm", "Something else", "--allow-empty");
    assertThat(pivm("why", "101", "memory")).contains("Declare it");

    git("fetch", "-q", "--depth=1", "--update-shallow", folder.toUri().toString());
    assertThat(pivm("why", "101", "memory")).contains("cut off").doesNotContain("Something else");
  }

  private void git(String... words) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("git", "-c", "user.name=Ann", "-c", "user.email=a@b.c"));
    command.addAll(List.of(words));
    assertThat(new ProcessBuilder(command).directory(folder.toFile()).start().waitFor()).isZero();
  }
}
