package pivm.engine.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.ManifestVersion;
import pivm.engine.memory.ManifestVersion.Cause;
import pivm.engine.memory.ManifestVersion.Event;

@Tag("user")
class ManifestVersionsTest {
  private static final Event COMPARED = Event.of(Cause.COMPARISON, FieldSet.ALL);

  @TempDir Path folder;

  @Test
  void onlyTheirOwnerCanReadThem() throws IOException {
    commented("infra", "hunter2").add(COMPARED);
    assertThat(stored()).contains("hunter2");
    for (Path path : paths()) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
          .endsWith("------");
    }
  }

  @Test
  void aRemovedCommentExpiresWithoutAnotherEdit() throws IOException {
    commented("infra", "hunter2").add(COMPARED);
    ManifestVersions versions = commented("infra", "harmless");
    String present = versions.add(COMPARED);
    passDays(29);
    versions.add(COMPARED);
    assertThat(stored()).contains("hunter2");
    passDays(2);
    versions.add(COMPARED);
    passDays(1);
    assertThat(versions.add(COMPARED)).isEqualTo(present);
    assertThat(stored()).contains("harmless").doesNotContain("hunter2");
  }

  @Test
  void onlyAFolderThatIsStillUsedKeepsItsLastVersion() throws IOException {
    commented("abandoned", "hunter2").add(COMPARED);
    ManifestVersions used = commented("infra", "harmless");
    used.add(COMPARED);
    passDays(20);
    used.add(COMPARED);
    passDays(20);
    commented("third", "").add(COMPARED);
    passDays(1);
    commented("third", "").add(COMPARED);
    assertThat(stored()).contains("harmless").doesNotContain("hunter2");
  }

  @Test
  void whatAKilledProcessLeftExpires() throws IOException {
    ManifestVersions versions = commented("infra", "");
    versions.add(COMPARED);
    Files.writeString(paths().getLast().resolveSibling(".new-1.tmp"), "hunter2");
    passDays(31);
    versions.add(COMPARED);
    passDays(1);
    versions.add(COMPARED);
    assertThat(stored()).doesNotContain("hunter2");
  }

  @Test
  void nothingExpiresWhenTheClockLeapsAhead() throws IOException {
    commented("other", "unused").add(COMPARED);
    commented("infra", "first").add(COMPARED);
    commented("infra", "second").add(COMPARED);
    passDays(730);
    commented("infra", "third").add(COMPARED);
    commented("infra", "fourth").add(COMPARED);
    assertThat(stored()).contains("unused", "first");
  }

  @Test
  void anEditDuringAPlanDoesNotCountAsCompared() throws IOException {
    ManifestVersions.Pending plan = commented("infra", "compared").begin(COMPARED);
    ManifestVersions versions = commented("infra", "later");
    ManifestVersion recorded = versions.including(plan.end(FieldSet.ALL)).getFirst();
    assertThat(recorded.texts().toString()).contains("compared");
    assertThat(recorded.event().differing()).isEqualTo(FieldSet.ALL);
  }

  @Test
  void aSlowPlanDoesNotPutOlderTextsAfterAnotherCommandsEdit() throws IOException {
    ManifestVersions.Pending plan = commented("infra", "outdated").begin(COMPARED);
    commented("infra", "later").add(Event.of(Cause.EDIT));
    assertThat(plan.end(FieldSet.NONE)).isEmpty();
    assertThat(stored()).doesNotContain("outdated");
  }

  @Test
  void aSlowPlanDoesNotBringBackWhatWasForgotten() throws IOException {
    ManifestVersions versions = commented("infra", "hunter2");
    versions.add(COMPARED);
    ManifestVersions.Pending plan = versions.begin(COMPARED);
    commented("infra", "").forget();
    plan.end(FieldSet.NONE);
    assertThat(stored()).isEmpty();
  }

  private ManifestVersions commented(String name, String comment) throws IOException {
    Path tree = folder.resolve(name);
    SafeFile.write(tree.resolve(ResourceKinds.GUESTS.path()), "[\n// " + comment + "\n]\n");
    var environment = Map.of("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    return new ManifestVersions(
        new Workspace(tree, folder, folder, environment, Map.of(), _ -> {}));
  }

  private void passDays(int days) throws IOException {
    for (Path path : paths()) {
      Files.setLastModifiedTime(
          path,
          FileTime.from(Files.getLastModifiedTime(path).toInstant().minus(Duration.ofDays(days))));
    }
  }

  private String stored() throws IOException {
    List<String> texts = new ArrayList<>();
    for (Path file : paths().stream().filter(Files::isRegularFile).toList()) {
      texts.add(Files.readString(file));
    }
    return String.join("\n", texts);
  }

  private List<Path> paths() throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve("state/manifest-versions"))) {
      return all.toList();
    }
  }
}
