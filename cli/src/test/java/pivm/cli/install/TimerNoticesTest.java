package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.mail.MessagingException;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.state.Cluster;

/** Timers have no visible output, so pending decisions are sent by mail. */
class TimerNoticesTest {
  @TempDir Path folder;
  private Simulation simulation;
  private Path inbox;
  private String events = "approval drift done";

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    inbox = Files.createDirectory(folder.resolve("inbox"));
    Path program = folder.resolve("sendmail");
    Files.writeString(program, "#!/bin/sh\ncat > \"$(mktemp " + inbox + "/XXXXXX)\"\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess pivm(String actor) {
    return InProcess.in(folder)
        .with(
            new HashMap<>(
                InProcess.over(
                    simulation,
                    "PIVM_ACTOR",
                    actor,
                    "PIVM_NOTIFICATIONS_MAIL",
                    "ops@example.org",
                    "PIVM_NOTIFICATIONS_SENDMAIL",
                    folder.resolve("sendmail").toString(),
                    "PIVM_NOTIFICATIONS_EVENTS",
                    events,
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve("state").toString())));
  }

  private List<String> mails() throws IOException {
    try (Stream<Path> files = Files.list(inbox)) {
      return files.map(TimerNoticesTest::text).sorted().toList();
    }
  }

  private static String text(Path mail) {
    try {
      String whole = Files.readString(mail);
      String body = whole.substring(whole.indexOf("\n\n") + 2).replace("\n", "");
      return new String(Base64.getDecoder().decode(body), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  @Test
  void whatATimerDidAndWhatWaitsIsToldOnce() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"template\": \"local:vztmpl/EXISTING\", \"memory\":"
            + " 640},\n{\"type\": \"lxc\", \"vmid\": 102, \"template\":"
            + " \"local:vztmpl/EXISTING\", \"state\": \"absent\"}]");
    Path address = folder.resolve("state/serve/address");
    Files.createDirectories(address.resolveSibling(""));
    Files.writeString(address, ProcessHandle.current().pid() + " https://pve-1:8007\n");
    pivm("timer:pivm-drift").run("drift");
    pivm("timer:pivm-guests").run("apply", "--yes");
    pivm("timer:pivm-guests").run("apply", "--yes");
    assertThat(mails())
        .hasSize(3)
        .satisfiesExactlyInAnyOrder(
            drift -> assertThat(drift).startsWith("2 guests differ").contains("memory 512 → 640"),
            asked -> assertThat(asked).startsWith("1 change needs your approval").contains("ct102"),
            done ->
                assertThat(done)
                    .startsWith("1 guest done in ")
                    .contains("ct102 not started: it needs approval", "pivm history"));

    assertThat(mails()).allMatch(mail -> mail.endsWith("\nPlan: https://pve-1:8007/plan\n"));

    pivm("human").run("apply", "--yes");
    assertThat(mails()).hasSize(3);
  }

  @Test
  void anErrorThatEndsAServiceIsToldOnce() throws IOException {
    events = "failed";
    declare("[{");
    pivm("timer:cron").run("apply", "--yes");
    assertThat(mails()).isEmpty();
    var service = new HashMap<>(pivm("timer:pivm-guests").environment());
    service.put("INVOCATION_ID", "1");
    for (int run = 0; run < 2; run++) {
      assertThat(InProcess.in(folder).with(service).run("apply", "--yes").exit())
          .isEqualTo(ExitCode.BAD_MANIFEST);
    }
    assertThat(mails())
        .singleElement()
        .asString()
        .startsWith("pivm-guests can't do its work.")
        .contains(GuestManifests.FILE);
  }

  @Test
  void whatCouldNotBeCheckedIsToldOnceWithItsReason() throws IOException {
    events = "failed";
    declare("[{'type': 'lxc', 'vmid': 100, 'template': 'EXISTING', 'memory': 512}]");
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().contains("/lxc/100/")
                ? SimResponse.empty(500, "disk on fire")
                : answer.apply(request));
    pivm("timer:pivm-drift").run("drift");
    assertThat(mails())
        .singleElement()
        .asString()
        .contains("could not be checked", "lxc 100: its configuration");
    pivm("timer:pivm-guests").run("apply", "--yes");
    assertThat(mails()).hasSize(1);
  }

  @Test
  void aStepThatTheRunLeavesOutIsToldWithItsReason() throws IOException {
    events = "blocked";
    declare("[]");
    SafeFile.write(
        folder.resolve("cluster/firewall.json"),
        "{'groups': {'web': ['IN HTTP(ACCEPT)']}, 'nodes': {'pve-1': ['GROUP web']}}"
            .replace('\'', '"'));
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.isWrite() && request.path().contains("/cluster/firewall/")) {
            simulation
                .cluster()
                .change(cluster ->
                    cluster.firewall().write("nodes/pve-1/host.fw", "[RULES]\nIN DNS(ACCEPT)\n"));
          }
          return answer.apply(request);
        });
    pivm("timer:pivm-guests").run("apply", "--yes");
    assertThat(mails())
        .singleElement()
        .asString()
        .contains("was left out", "pve-1 was changed by somebody else");
  }

  private void declare(String guests) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        guests.replace('\'', '"'));
  }

  @Test
  void guestsInNoBackupJobAreToldOnceAndAgainIfTheyBecomeOthers() throws IOException {
    events = "backup";
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
    pivm("human").run("drift");
    assertThat(mails()).isEmpty();
    pivm("timer:pivm-drift").run("drift");
    pivm("timer:pivm-drift").run("drift");
    assertThat(mails()).singleElement().asString().startsWith("6 guests are in no backup job.");

    simulation
        .cluster()
        .change(cluster ->
            cluster
                .backupJobs()
                .put(
                    "nightly",
                    new TreeMap<>(Map.of("schedule", "02:00", "all", "1", "exclude", "102"))));
    pivm("timer:pivm-drift").run("drift");
    assertThat(mails())
        .hasSize(2)
        .first()
        .asString()
        .startsWith("1 guest is in no backup job.")
        .contains("lxc 102 ct102");
  }

  @Test
  void aFailureIsLoggedAndShownUntilTheMailHasLeftWithTheClustersName() throws IOException {
    events = "backup";
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
    Path program = folder.resolve("sendmail");
    String working = Files.readString(program);
    Files.writeString(program, "#!/bin/sh\ncat >/dev/null; echo queue is full; exit 75\n");
    assertThat(pivm("timer:pivm-drift").run("drift", "--quiet").err())
        .contains("Not sent by mail", "queue is full");
    assertThat(pivm("human").run("doctor").out())
        .contains("1 notice could not be sent yet", "queue is full");
    assertThat(pivm("human").run("status").out()).contains("1 notice could not be sent yet");

    Files.writeString(program, working);
    pivm("human").run("notify");
    assertThat(pivm("human").run("doctor").out()).doesNotContain("could not be sent");
    String name = simulation.cluster().with(Cluster::name);
    try (Stream<Path> files = Files.list(inbox)) {
      assertThat(files.map(TimerNoticesTest::subject))
          .hasSize(2)
          .allMatch(subject -> subject.startsWith("[" + name + "] "));
    }
  }

  private static String subject(Path mail) {
    try (var text = Files.newInputStream(mail)) {
      return new MimeMessage(null, text).getSubject();
    } catch (IOException | MessagingException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  @Test
  void theWaysCanBeTried() throws IOException {
    InProcess.Result tried = pivm("human").run("notify");
    assertThat(tried.out()).isEqualTo("+ mail to ops@example.org\n");
    assertThat(mails()).singleElement().asString().startsWith("Test notification");
    assertThat(InProcess.in(folder).run("notify").exit()).isEqualTo(ExitCode.FAILED);
  }
}
