package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A front end parses, asks and shows. All else is behind the manager. */
class FrontEndsTest {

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
          "ClusterManager",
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

  @Test
  void noFrontEndReachesPastTheManager() {
    Set<String> reaching = new TreeSet<>();
    for (JavaClass one : ArchitectureTest.ALL) {
      if (isFrontEnd(one.getName())) {
        Stream.concat(
                one.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass),
                one.getMethodCallsFromSelf().stream()
                    .map(call -> call.getTarget().getRawReturnType()))
            .filter(used -> used.getName().startsWith("pivm.") && !isFrontEnd(used.getName()))
            .map(JavaClass::getSimpleName)
            .filter(INSIDE::contains)
            .forEach(used -> reaching.add(one.getSimpleName() + " → " + used));
      }
    }
    assertThat(reaching).isEmpty();
  }

  /**
   * Setup, login and doctor work before there is a manager, and the demo builds its own cluster.
   */
  private static boolean isFrontEnd(String name) {
    return name.matches("pivm\\.(cli|server|assistant)\\..*")
        && !name.matches("pivm\\.cli\\.(install\\.|demo\\.|terminal\\.PersonalLogin).*");
  }
}
