package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.Cluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;

/** A person's "no" binds the changes that they saw, whoever comes to apply them next. */
class RefusalsTest {
  private static final Terminal PERSON = new Terminal(true, true, true, 200, false, true, false);
  private static final String APPLY = "apply guests --yes";

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(1000));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
    run("human", "laptop", "import 100 101 102 103 104 105");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess as(String actor, String machine) {
    var environment = new HashMap<>(InProcess.over(simulation, "PIVM_ACTOR", actor));
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve(machine).toString());
    return InProcess.in(folder).with(environment);
  }

  private InProcess.Result run(String actor, String machine, String line) {
    return as(actor, machine).run(line.split(" "));
  }

  private InProcess.Result timer() {
    return run("timer", "laptop", APPLY);
  }

  private InProcess.Result type(String machine, String line, String answers) {
    return new InProcess(folder, as("human", machine).environment(), PERSON, answers)
        .run(line.split(" "));
  }

  private InProcess.Result type(String line, String answers) {
    return type("laptop", line, answers);
  }

  private void edit(String change, int... vmids) {
    for (int vmid : vmids) {
      InProcess.Result set = run("human", "laptop", "guest set " + vmid + " " + change);
      assertThat(set.exit()).as(set.screen()).isEqualTo(ExitCode.DONE);
    }
  }

  private String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(vmid)).config().get(key, "").strip());
  }

  private List<Integer> described() {
    return IntStream.rangeClosed(100, 105)
        .filter(vmid -> value(vmid, "description").equals("new"))
        .boxed()
        .toList();
  }

  private List<String> pools() {
    return simulation.cluster().with(all -> List.copyOf(all.pools().keySet()));
  }

  private static String id(String command, InProcess.Result result) {
    assertThat(result.screen()).contains(command);
    return Pattern.compile(command + " ([0-9a-f]{8,})")
        .matcher(result.screen())
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  @Test
  void declinedChangesStayWhenTheirNumberNoLongerAsks() {
    edit("description=new", 100, 101, 102, 103, 104, 105);
    String plan = id("pivm approve", timer());
    type("approve --decline " + plan, "");

    assertThat(type("apply 100 101 102 103", "yes\n").exit()).isEqualTo(ExitCode.DONE);
    assertThat(timer().screen()).contains("Declined by");
    run("human", "laptop", APPLY);
    assertThat(described()).containsExactly(100, 101, 102, 103);

    type("approve --withdraw " + plan, "");
    timer();
    assertThat(described()).hasSize(6);
  }

  @Test
  void aNoToAnApplyBindsEveryMachineUntilAPersonSaysYes() {
    edit("memory=640", 100);
    type("apply", "n\n");
    edit("description=new", 102);

    assertThat(run("timer", "node", APPLY).exit()).isEqualTo(ExitCode.PARTLY_DONE);
    timer();
    assertThat(value(100, "memory")).isEqualTo("512");
    assertThat(described()).containsExactly(102);

    InProcess.Result again = type("apply", "y\n");
    assertThat(again.exit()).as(again.screen()).isEqualTo(ExitCode.DONE);
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(pools()).noneMatch(pool -> pool.startsWith(Cluster.REFUSAL_POOLS));
    assertThat(run("human", "node", "approve").screen()).doesNotContain("Declined");
  }

  /** Runs a command whose person does something else before each answer. */
  private InProcess.Result hesitate(String line, Runnable meanwhile, String... answers) {
    var person =
        new Typist(
            Stream.of(answers)
                .map(answer ->
                    new Typist.Line(
                        "",
                        () -> {
                          meanwhile.run();
                          return answer;
                        }))
                .toArray(Typist.Line[]::new));
    return as("human", "laptop").on(PERSON).run(person, line.split(" "));
  }

  private String manifests() {
    try (Stream<Path> files = Files.walk(folder)) {
      var all = new StringBuilder();
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        if (file.startsWith(folder.resolve("compute"))
            || file.startsWith(folder.resolve("cluster"))) {
          all.append(Files.readString(file));
        }
      }
      return all.toString();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** What the manifests have at the question is also what a killed process leaves. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "guest set 100 memory=640",
        "guest resize 100 rootfs +1G",
        "firewall set 100 log_level_in=info",
        "pool add tools",
        "guest add big --image debian-13 storage=local-lvm:8192"
      })
  void anEditIsNotWrittenWhileItsQuestionIsOpen(String line) {
    String before = manifests();
    var asked = new ArrayList<String>();

    InProcess.Result declined = hesitate(line, () -> asked.add(manifests()), "");

    assertThat(asked).as(declined.screen()).containsExactly(before);
  }

  @Test
  void aTimerDuringTheQuestionOrAfterTheNoChangesNothing() {
    hesitate("guest set 100 memory=640", this::timer, "n");
    timer();

    assertThat(value(100, "memory")).isEqualTo("512");
    assertThat(manifests()).contains("640");
  }

  @Test
  void anotherEditDuringTheQuestionStays() {
    hesitate("guest set 100 memory=640", () -> edit("description=new", 102), "y");
    timer();

    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(described()).containsExactly(102);
  }

  @Test
  void aNoToOneGuestOfAnEditHoldsAndIsAskedOnce() {
    InProcess.Result picked = type("guest set 100,102 state=stopped", "pick\nyes\n\ny\n");

    assertThat(picked.screen()).doesNotContain("plan has changed");
    assertThat(timer().screen()).as(picked.screen()).contains("1 guest to stop", "Declined by");
  }

  @ParameterizedTest
  @CsvSource({
    "firewall set 100, log_level_in=info, log_level_out=info",
    "firewall set cluster, aliases.aa=10.0.0.1, aliases.bb=10.0.0.2",
    "firewall set node:pve-1, log_level_in=info, log_level_out=info",
    "guest set 100, memory=640, cores=2",
    "guest set 100, firewall.log_level_in=info, cores=2",
    "storage set local, prune-backups=keep-all=1, bwlimit=default=100",
    "datacenter set, keyboard=de, language=de"
  })
  void aDeclinedFieldIsAppliedWhenItIsTypedAgainWithAnother(
      String command, String first, String second) {
    assertThat(type(command + " " + first, "n\n").screen()).contains("The edit stays");

    InProcess.Result again =
        as("human", "laptop")
            .on(PERSON)
            .run(Typist.agreeing(), String.join(" ", command, first, second).split(" "));

    InProcess.Result plan = run("human", "laptop", "plan");
    assertThat(plan.screen()).as(again.screen()).contains("in sync").doesNotContain("→");
    assertThat(pools()).noneMatch(pool -> pool.startsWith(Cluster.REFUSAL_POOLS));
  }

  @Test
  void aNoToTheOptionApplyBindsWhatTheManifestHasAlready() {
    edit("state=stopped", 100);
    type("guest set 100 state=stopped --apply", "\n");

    assertThat(timer().screen()).contains("Declined by");
  }

  @Test
  void aNoToAnOfferOutlastsOtherEditsButNotAnotherValue() {
    type("guest set 100 memory=640", "n\n");
    edit("description=new", 100);
    assertThat(timer().screen()).contains("declined by");
    assertThat(value(100, "memory")).isEqualTo("512");

    edit("memory=768", 100);
    timer();
    assertThat(value(100, "memory")).isEqualTo("768");
  }

  @Test
  void whoeverTypesADeclinedChangeOrItsGuestIsNotAskedAgain() {
    type("guest set 100 memory=640", "n\n");
    type("guest set 102 description=new", "n\n");

    assertThat(type("guest set 100 memory=640 --apply", "").exit()).isEqualTo(ExitCode.DONE);
    assertThat(type("apply --yes", "").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(type("apply 102 --yes", "").exit()).isEqualTo(ExitCode.DONE);
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(described()).containsExactly(102);
  }

  @Test
  void aDeclineIsListedAndTakenBackOnAnotherMachine() {
    type("pool add tools", "n\n");
    run("timer", "laptop", "apply --yes");
    assertThat(pools()).doesNotContain("tools");

    type("node", "approve --withdraw " + id("--withdraw", type("node", "approve", "")), "");
    run("timer", "laptop", "apply --yes");
    assertThat(pools()).contains("tools").noneMatch(pool -> pool.startsWith(Cluster.REFUSAL_POOLS));
  }

  @Test
  void aDeclineEndsWhenAPersonsApplyFindsItsChangeGone() {
    type("guest set 100 memory=640", "n\n");
    edit("memory=512", 100);
    type("apply", "");

    edit("memory=640", 100);
    timer();
    assertThat(value(100, "memory")).isEqualTo("640");
  }

  @Test
  void aWithdrawnApprovalHoldsWhenItsQuestionVanishes() {
    edit("description=new", 100, 101, 102, 103);
    String plan = id("pivm approve", timer());
    type("approve " + plan, "yes\n");
    type("approve --withdraw " + plan, "");
    type("apply 100 101", "y\n");

    timer();
    assertThat(described()).containsExactly(100, 101);
  }

  @Test
  void decliningAnAssistantsPlanBindsTheTimer() {
    edit("memory=640", 100);
    type("approve --decline " + id("pivm approve", run("assistant", "laptop", APPLY)), "");

    timer();
    assertThat(value(100, "memory")).isEqualTo("512");
  }

  @Test
  void aHoldOutlastsATimerWhoseFolderHasAnotherEntry(@TempDir Path other) throws IOException {
    SafeFile.write(
        other.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"EXISTING\", \"memory\": 640}]");
    run("human", "nodes", "guest hold 100");

    InProcess.Result timer =
        InProcess.in(other).with(as("timer", "nodes").environment()).run(APPLY.split(" "));

    assertThat(value(100, "memory")).as(timer.screen()).isEqualTo("512");
    assertThat(pools()).anyMatch(pool -> pool.startsWith("pivm-lock-holds-"));

    edit("description=new", 100);
    run("timer", "nodes", APPLY);
    assertThat(described()).containsExactly(100);
  }

  @Test
  void whatTheEmergencyStopEndsIsNotFinishedOnAnyMachine() {
    run("timer", "node", APPLY);
    edit("memory=640", 100);
    type("approve " + id("pivm approve", run("assistant", "laptop", APPLY)), "yes\n");
    var stopped = new AtomicBoolean();
    var noticed = new AtomicBoolean();
    Instant patience = Instant.now().plusSeconds(20);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.isWrite()
              && request.path().endsWith("/snapshot")
              && !stopped.getAndSet(true)) {
            run("human", "laptop", "assistant stop");
          }
          if (request.parameters().toString().contains(Cluster.REFUSAL_POOLS)) {
            noticed.set(true);
          }
          return stopped.get()
                  && !noticed.get()
                  && Instant.now().isBefore(patience)
                  && request.path().matches(".*/tasks/.*/status")
              ? SimResponse.ok(Map.of("status", "running"))
              : answer.apply(request);
        });
    run("assistant", "laptop", APPLY);
    run("human", "laptop", "assistant resume");

    assertThat(run("timer", "node", APPLY).screen()).contains("left out by the emergency stop");
    timer();
    assertThat(value(100, "memory")).isEqualTo("512");
    type("apply", "y\n");
    assertThat(value(100, "memory")).isEqualTo("640");
  }

  @Test
  void aPlanNamesTheBackupBeforeADestructionThatIsNotApprovedYet() {
    edit("state=absent", 100);

    for (String line : List.of("plan", "plan --json", "plan --markdown")) {
      assertThat(run("human", "laptop", line).out()).contains("is first backed up to local");
    }
    assertThat(run("human", "laptop", "plan 100").out()).doesNotContain("without a backup");
  }

  @Test
  void theListShowsAHoldOfAnotherMachine() {
    run("human", "laptop", "guest forget 102");
    run("human", "node", "guest hold 100");
    run("human", "node", "guest hold 102");

    assertThat(run("human", "laptop", "guest list").out())
        .containsPattern("ct100 .* held")
        .containsPattern("ct102 .* held");
  }

  @Test
  void aRunWithoutATerminalLeavesAnAssistantsEditForAPerson() {
    run("assistant", "laptop", "guest set 100 memory=640 --no-apply");

    assertThat(run("human", "laptop", APPLY).screen()).contains("has edited its entry");
    assertThat(value(100, "memory")).isEqualTo("512");
    type("apply", "y\n");
    assertThat(value(100, "memory")).isEqualTo("640");
  }
}
