package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A front end parses, asks and shows. All else is behind the manager. */
class FrontEndsTest {
  private static final Path EXCEPTIONS = Path.of("src/test/resources/pivm/cli/reaching-inside.txt");

  /** What calls Proxmox, opens the store, writes a manifest, commits, proposes or holds. */
  private static final Set<String> INSIDE =
      Set.of(
          "Proxmox",
          "ApiCall",
          "Observer",
          "NodeShell",
          "ClusterConnection",
          "PipelineContext",
          "ClusterSession",
          "Store",
          "Documents",
          "Stores",
          "History",
          "ClusterBooks",
          "AnswerStore",
          "PlanApprovals",
          "PlanRecords",
          "ManifestTexts",
          "FolderCommits",
          "GitProposals");

  private static final Set<String> OF_THE_SESSION =
      Set.of(
          "workspace",
          "declared",
          "caller",
          "time",
          "guest",
          "guests",
          "guestsToEdit",
          "plan",
          "with",
          "close");

  @Test
  void onlyTheListedClassesReachPastTheManager() throws IOException {
    Map<String, Set<String>> reaching = new TreeMap<>();
    for (JavaClass one : ArchitectureTest.ALL) {
      if (isFrontEnd(one.getName())) {
        Stream.concat(
                one.getDirectDependenciesFromSelf().stream()
                    .map(Dependency::getTargetClass)
                    .filter(
                        used -> used.getName().startsWith("pivm.") && !isFrontEnd(used.getName()))
                    .map(JavaClass::getSimpleName)
                    .filter(INSIDE::contains),
                one.getAccessesFromSelf().stream()
                    .filter(FrontEndsTest::takesAPart)
                    .map(use -> use.getName() + "()"))
            .forEach(used ->
                reaching
                    .computeIfAbsent(one.getName().replaceAll("\\$.*", ""), _ -> new TreeSet<>())
                    .add(used));
      }
    }
    var listed = new TreeSet<>(Files.readAllLines(EXCEPTIONS));
    listed.removeIf(line -> line.isBlank() || line.startsWith("#"));

    assertThat(reaching.keySet()).as("remove from the list what is mended").containsAll(listed);
    reaching.keySet().removeAll(listed);
    assertThat(reaching).isEmpty();
  }

  /**
   * Setup, login and doctor work before there is a manager, and the demo builds its own cluster.
   */
  private static boolean isFrontEnd(String name) {
    return name.matches("pivm\\.(cli|server|assistant)\\..*")
        && !name.matches("pivm\\.cli\\.(install\\.|demo\\.|terminal\\.PersonalLogin).*");
  }

  private static boolean takesAPart(JavaAccess<?> use) {
    return use.getTargetOwner().getSimpleName().equals("ClusterManager")
        && !OF_THE_SESSION.contains(use.getName())
        && use.getTarget()
            .resolveMember()
            .filter(member -> member.getOwner().getSimpleName().equals("ClusterSession"))
            .isPresent();
  }
}
