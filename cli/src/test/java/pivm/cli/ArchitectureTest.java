package pivm.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import pivm.engine.answers.Query;

class ArchitectureTest {
  static final JavaClasses ALL =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("pivm");

  private static final String[] PURE = {
    "pivm.engine",
    "pivm.engine.text..",
    "pivm.engine.model..",
    "pivm.engine.rails..",
    "pivm.engine.kinds..",
    "pivm.engine.request..",
    "pivm.engine.memory..",
    "pivm.engine.report..",
    "pivm.proxmox.config..",
    "pivm.proxmox.tasklog..",
    "pivm.proxmox.json.."
  };

  @Test
  void theClientKnowsNothingOfPivm() {
    noClasses()
        .that()
        .resideInAPackage("pivm.proxmox..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("pivm.engine..", "pivm.simulator..", "pivm.cli..")
        .check(ALL);
  }

  @Test
  void theSimulatorSharesNothingWithTheClient() {
    noClasses()
        .that()
        .resideInAPackage("pivm.simulator..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("pivm.proxmox..", "pivm.engine..", "pivm.cli..")
        .check(ALL);
  }

  @Test
  void theEngineKnowsNeitherCommandsNorSimulator() {
    noClasses()
        .that()
        .resideInAPackage("pivm.engine..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("pivm.cli..", "pivm.simulator..")
        .check(ALL);
  }

  @Test
  void facesStandAboveTheEngine() {
    noClasses()
        .that()
        .resideInAnyPackage("pivm.engine..", "pivm.gitops..", "pivm.server..", "pivm.assistant..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("pivm.cli..", "pivm.simulator..")
        .check(ALL);
    noClasses()
        .that()
        .resideInAPackage("pivm.engine..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("pivm.gitops..", "pivm.server..", "pivm.assistant..")
        .check(ALL);
  }

  /** The tools are independent of the protocol, and other commands start faster without it. */
  @Test
  void onlyItsOwnPackageKnowsTheProtocolOfAssistants() {
    noClasses()
        .that()
        .resideOutsideOfPackage("pivm.assistant.mcp..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.modelcontextprotocol..", "reactor..", "tools.jackson.databind..")
        .check(ALL);
  }

  @Test
  void whatListensCanOnlyAskTheManager() {
    noClasses()
        .that()
        .resideInAnyPackage("pivm.server.web..", "pivm.server.page..", "pivm.server.service..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "pivm.server.manager..",
            "pivm.gitops..",
            "pivm.engine.orders..",
            "pivm.engine.plan..",
            "pivm.engine.connect..",
            "pivm.engine.run..",
            "pivm.engine.store..",
            "pivm.proxmox.https..",
            "pivm.proxmox.command..")
        .check(ALL);
    // It shows the engine's answers, which are plain records, but can't run the queries.
    noClasses()
        .that()
        .resideInAnyPackage("pivm.server.web..", "pivm.server.page..", "pivm.server.service..")
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "ask the cluster",
                (JavaClass one) ->
                    one.getPackageName().startsWith("pivm.engine.answers")
                        && (!(one.isRecord() || one.isEnum()) || one.isAssignableTo(Query.class))))
        .check(ALL);
  }

  @Test
  void noDependencyInTheEnginePointsUpwards() {
    List<String> order =
        List.of(
            "text",
            "model",
            "rails",
            "kinds",
            "request",
            "memory",
            "report",
            "store",
            "migration",
            "manifests",
            "http",
            "observe",
            "run",
            "connect",
            "procedures",
            "plan",
            "answers",
            "orders",
            "rebuild");
    Set<String> upwards = new TreeSet<>();
    for (JavaClass one : ALL) {
      String from = enginePackage(one);
      if (from.isEmpty()) {
        continue;
      }
      assertThat(order).as("the place of %s", one.getName()).contains(from);
      for (Dependency use : one.getDirectDependenciesFromSelf()) {
        if (order.indexOf(enginePackage(use.getTargetClass())) > order.indexOf(from)) {
          upwards.add(one.getName() + " → " + use.getTargetClass().getName());
        }
      }
    }
    assertThat(upwards).isEmpty();
  }

  @Test
  void noFolderOfTheEngineIsInACircle() {
    slices()
        .matching("pivm.engine.(**)")
        .should()
        .beFreeOfCycles()
        .check(ALL.that(not(JavaClass.Predicates.resideInAnyPackage(PURE))));
  }

  /** Returns the package directly below {@code pivm.engine}; empty for other classes. */
  private static String enginePackage(JavaClass one) {
    String name = one.getPackageName();
    return name.startsWith("pivm.engine.") ? name.split("\\.")[2] : "";
  }

  @Test
  void theWholeCoreIsCheckedForPurity() {
    assertThat(ALL)
        .filteredOn(one -> one.getSource().toString().matches(".*/core/target/.*"))
        .isNotEmpty()
        .allMatch(JavaClass.Predicates.resideInAnyPackage(PURE));
  }

  @Test
  void pureStagesUseNoFilesNetworkThreadsOrChance() {
    // java.net parses addresses, and a map may be concurrent; neither blocks or connects to a
    // server
    noClasses()
        .that()
        .resideInAnyPackage(PURE)
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            "java\\.nio\\.(file|channels)\\..*"
                + "|java\\.net\\.(http\\..*|.*Socket.*|URL.*)"
                + "|java\\.util\\.concurrent\\.(?!ConcurrentHashMap).*"
                + "|java\\.(lang\\.(Thread|Process.*)|util\\.(Random|UUID))")
        .check(ALL);
  }

  @Test
  void pureStagesNeverReadAClock() {
    noClasses()
        .that()
        .resideInAnyPackage(PURE)
        .should()
        .callMethod(java.time.Instant.class, "now")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .dependOnClassesThat()
        .areAssignableTo(java.time.Clock.class)
        .check(ALL);
  }

  @Test
  void onlyTheCommandLineWritesToTheProcessesStreams() {
    noClasses()
        .that()
        .resideOutsideOfPackages("pivm.cli..", "pivm.simulator.command..")
        .should()
        .accessField(System.class, "out")
        .orShould()
        .accessField(System.class, "err")
        .check(ALL);
  }

  @Test
  void everyPackageIsNullMarked() {
    Set<String> unmarked = new TreeSet<>();
    for (JavaClass one : ALL) {
      if (!one.getPackage().isAnnotatedWith(NullMarked.class)) {
        unmarked.add(one.getPackageName());
      }
    }
    assertThat(unmarked).isEmpty();
  }

  @Test
  void whatEveryCommandMeetsKnowsNoCommand() {
    noClasses()
        .that()
        .resideInAPackage("pivm.cli.terminal")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "pivm.cli",
            "pivm.cli.plan",
            "pivm.cli.guests",
            "pivm.cli.manifests",
            "pivm.cli.nodes",
            "pivm.cli.install",
            "pivm.cli.demo")
        .check(ALL);
  }

  /** Workers pass their calls about guests to {@code WorkContext.run}. */
  @Test
  void onlyOneClassSendsCallsThatChangeGuests() {
    assertThat(
            callers(
                call ->
                    call.getTargetOwner().getSimpleName().equals("OperationCalls")
                        && call.getName().equals("of"),
                "pivm."))
        .as("StepCommand only prints the calls; scheduled snapshots have no run and no journal")
        .containsExactly("CallSender", "SnapshotCalls", "StepCommand");
    assertThat(
            callers(
                call ->
                    call.getTargetOwner().getSimpleName().equals("ApiCall")
                        && Set.of("post", "put", "delete").contains(call.getName()),
                "pivm.engine.procedures.",
                "pivm.engine.run.workers.oci",
                "pivm.engine.run.workers.script",
                "pivm.engine.run.workers.firstboot"))
        .containsExactlyInAnyOrder(
            // These start replication jobs, and delete archives.
            "ImageContainer",
            "PulledArchives",
            // These switch nodes, HA and Ceph, or keep the record of a maintenance.
            "NodeRestart",
            "NodesPowerOff",
            "ClusterSwitches",
            "CephCluster",
            "MaintenancePools",
            // These ping the guest agent, or describe PIVM's own snapshot.
            "GuestSession",
            "InsideCheck",
            "UpdateCopy",
            // A rebuild puts back what no manifest describes.
            "DirectoryRestore",
            "LeaseRestore",
            "StorageRestore",
            "WebhookRestore",
            // It deletes volumes that belong to no configuration; unused disks go through the
            // sender.
            "VolumeWorker");
  }

  @Test
  void onlyLoginAndDoctorBuildCallsInAFrontEnd() {
    assertThat(
            callers(
                call ->
                    call.getTargetOwner().getSimpleName().equals("ApiCall")
                        && Set.of("get", "post", "put", "delete").contains(call.getName()),
                "pivm.cli.",
                "pivm.server.",
                "pivm.assistant.",
                "pivm.gitops."))
        .containsExactly("DoctorAccess", "LoginServer");
  }

  private static Set<String> callers(Predicate<JavaMethodCall> which, String... packages) {
    Set<String> names = new TreeSet<>();
    for (JavaClass one : ALL) {
      if (Stream.of(packages).anyMatch(one.getName()::startsWith)
          && one.getMethodCallsFromSelf().stream().anyMatch(which)) {
        names.add(one.getName().replaceAll(".*\\.|\\$.*", ""));
      }
    }
    return names;
  }
}
