package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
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
    assertThat(reaching(FrontEndsTest::isFrontEnd)).isEmpty();
  }

  /** The agent's own state, which says which commit is applied, is in the cluster's store. */
  @Test
  void theGitAgentAppliesCommitsThroughTheManager() {
    assertThat(
            reaching(name ->
                name.matches("pivm\\.gitops\\.agent\\.(AgentLoop|CommitRun|DriftWatch)\\b.*")))
        .isNotEmpty()
        .allMatch(use -> use.endsWith(" → Store"));
  }

  private static Set<String> reaching(Predicate<String> isFrontEnd) {
    Set<String> reaching = new TreeSet<>();
    for (JavaClass one : ArchitectureTest.ALL) {
      if (isFrontEnd.test(one.getName())) {
        Stream.concat(
                one.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass),
                one.getMethodCallsFromSelf().stream()
                    .map(call -> call.getTarget().getRawReturnType()))
            .filter(used -> used.getName().startsWith("pivm.") && !isFrontEnd.test(used.getName()))
            .map(JavaClass::getSimpleName)
            .filter(INSIDE::contains)
            .forEach(used -> reaching.add(one.getSimpleName() + " → " + used));
      }
    }
    return reaching;
  }

  /**
   * Setup, login and doctor work before there is a manager, and the demo builds its own cluster.
   */
  private static boolean isFrontEnd(String name) {
    return name.matches("pivm\\.(cli|server|assistant)\\..*")
        && !name.matches("pivm\\.cli\\.(install\\.|demo\\.|terminal\\.PersonalLogin).*");
  }
}
