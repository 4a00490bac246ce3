package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.LxcLines;
import pivm.simulator.state.Guest;

/** A container's raw lines in its entry. */
@Order(1)
class RawLinesTest extends GuestFilesScene {
  private static final String MOUNT =
      "lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file";
  private static final String DROP = "lxc.cap.drop: sys_time";

  private List<String> lines(int vmid) {
    return guest(
        vmid,
        one ->
            LxcLines.of(one.config().values()).stream()
                .map(pair -> String.join(": ", pair).strip())
                .toList());
  }

  @Test
  void linesKeepTheirOrderAndOnlyChangeWithARestart() throws IOException {
    container("'lxc': ['" + MOUNT + "', 'lxc.cap.drop =']");
    done("apply", "--yes");
    done("guest", "set", "210", "lxc=" + DROP + "," + MOUNT);
    assertThat(said("plan", "--diff")).contains("+ " + DROP);
    said("apply", "--yes");
    assertThat(lines(210)).containsExactly(MOUNT, "lxc.cap.drop:");
    done("guest", "set", "210", "restart=allowed");
    done("apply", "--yes");
    assertThat(lines(210)).containsExactly(DROP, MOUNT);
    assertThat(value("parent")).startsWith("pre_automation_backup");
    done("undo", "--yes");
    assertThat(lines(210)).containsExactly(MOUNT, "lxc.cap.drop:");
    assertInSync();
  }

  @Test
  void aLineAndTheValuesThatWaitWithItTakeEffectAtOneReboot() throws IOException {
    container("'options': {'mp0': '/srv,mp=/srv'}");
    done("apply", "--yes");
    assertThat(said("guest", "set", "210", "mp0=null", "lxc=" + MOUNT, "--apply", "--yes"))
        .doesNotContain("taken back");
    assertThat(this.<String>guest(210, one -> one.config().text())).doesNotContain("delete");
    done("guest", "set", "210", "cpuunits=70");
    done("guest", "reboot", "210", "--yes");
    assertThat(lines(210)).containsExactly(MOUNT);
    assertThat(this.<String>guest(210, one -> one.config().text()))
        .doesNotContain("mp0", "cpuunits");

    simulation.cluster().addRawLine(210, DROP);
    assertThat(done("guest", "reboot", "210", "--yes")).contains("stay as they are");
    assertThat(lines(210)).containsExactly(MOUNT, DROP);
  }

  @Test
  void aStartOnlyReplacesLinesThatItKnowsToBeItsOwn() throws IOException {
    container("'lxc': []");
    done("apply", "--yes");
    done("guest", "stop", "210", "--yes");
    done("guest", "set", "210", "lxc=" + MOUNT);
    assertThat(done("guest", "start", "210", "--yes")).contains("pivm apply 210 --ask-restarts");
    assertThat(lines(210)).isEmpty();
  }

  @Test
  void aStartAppliesWhatWaitsOrSaysThatItStays() throws IOException {
    container("'lxc': ['" + DROP + "']");
    done("apply", "--yes");
    done("guest", "set", "210", "lxc=" + MOUNT, "tty=3", "cpuunits=70");
    String waits = "pivm apply 210 --ask-restarts";
    assertThat(said("guest", "migrate", "210", "pve-2", "--dry-run")).contains(waits);
    write("compute/guest/proxmox_lxc_autoupdate.json", "{\"reboot\": \"if-required\"}");
    assertThat(said("update", "containers", "210", "--dry-run")).contains(waits);
    assertThat(said("node", "reboot", "pve-1", "--dry-run")).contains(waits);
    assertThat(done("guest", "stop", "210", "--yes")).doesNotContain(waits);
    var asRoot = new HashMap<>(environment);
    withTokenOnly();
    assertThat(said("guest", "start", "210", "--yes")).contains(waits);
    assertThat(guest(210, Guest::isRunning)).isTrue();

    environment = asRoot;
    done("guest", "stop", "210", "--yes");
    assertThat(done("guest", "start", "210", "--yes")).doesNotContain(waits, "manual change");
    assertThat(lines(210)).containsExactly(MOUNT);
    assertThat(List.of(value("tty"), value("cpuunits"))).containsExactly("3", "");
    assertThat(guest(210, Guest::isRunning)).isTrue();
    assertThat(manifest()).content().contains("running");

    done("undo", "--yes");
    assertThat(lines(210)).containsExactly(DROP);
    assertThat(guest(210, Guest::isRunning)).isFalse();
  }

  @Test
  void undeclaredLinesSurviveARecreation() throws IOException {
    container("'others': 'remove'");
    done("apply", "--yes");
    simulation.cluster().addRawLine(210, MOUNT + "\n" + DROP);
    assertInSync();
    assertThat(done("guest", "recreate", "210", "--yes")).doesNotContain("loses its raw");
    assertThat(lines(210)).containsExactly(MOUNT, DROP);
  }

  @Test
  void aTokenImportsLinesAndSeesTheirDrift() throws IOException {
    container("'cores': 1");
    done("apply", "--yes");
    simulation.cluster().addRawLine(210, MOUNT + "\nlxc.signal.halt: SIGTERM");
    SafeFile.write(manifest(), "[]");
    withTokenOnly();
    done("import", "210");
    assertThat(manifest()).content().contains(MOUNT).doesNotContain("halt");
    done("guest", "set", "210", "cores=2");
    done("apply", "--yes");
    simulation.cluster().addRawLine(210, DROP);
    assertThat(said("drift")).contains("sys_time");
    done("import", "210");
    assertThat(manifest()).content().contains(DROP);
    assertInSync();
  }

  @Test
  void aCloneGetsItsOwnLinesAndKeepsTheIdMap() throws IOException {
    container("'cores': 1");
    done("guest", "set", "210", "state=template");
    done("apply", "--yes");
    String map = "lxc.idmap: u 0 100000 65536";
    simulation.cluster().addRawLine(210, map + "\n" + MOUNT);
    done("guest", "add", "211", "type=lxc", "hostname=copy", "template=210", "lxc=" + DROP);
    assertThat(said("plan")).contains("lxc.idmap can't be added, changed or removed");
    done("guest", "set", "211", "lxc=" + map + "," + DROP);
    done("apply", "--yes");
    assertThat(lines(211)).containsExactly(map, DROP);
  }

  @Test
  void aNewContainerGetsItsIdMapAndEveryNodeTheRanges() throws IOException {
    String map = "'lxc.idmap: g 0 100000 65536', 'lxc.idmap: u 0 100000 1000', 'lxc.idmap: u ";
    container("'lxc': [" + map + "999 1000 1']");
    assertThat(said("plan")).contains("maps an id twice");
    container("'lxc': [" + map + "1000 1000 1']");
    assertThat(done("apply", "--yes")).contains("root:1000:1 in /etc/subuid");
    assertThat(lines(210)).hasSize(3);
    for (String node : List.of("pve-1", "pve-2", "pve-3")) {
      assertThat(
              simulation
                  .cluster()
                  .<List<String>>with(all -> all.node(node).host().lines("/etc/sub").toList()))
          .containsExactly("root:1000:1");
    }
    assertInSync();
    assertThat(said("undo")).contains("they keep root:1000:1 in /etc/subuid");
  }

  @Test
  void anInterruptedCreationGetsItsIdMapLater() throws IOException {
    createWithoutItsMap();
    done("resume", "--yes");
    assertThat(lines(210)).hasSize(3);
    assertThat(guest(210, Guest::isRunning)).isTrue();
    assertInSync();
  }

  @Test
  void aContainerThatHasRunSinceGetsNoIdMap() throws IOException {
    createWithoutItsMap();
    for (String verb : List.of("start", "stop")) {
      simulation
          .cluster()
          .complete(SimRequest.of("POST", "/nodes/pve-1/lxc/210/status/" + verb).root());
    }
    assertThat(said("resume", "--yes")).contains("lxc.idmap can't be added");
    assertThat(lines(210)).isEmpty();
  }

  private void createWithoutItsMap() throws IOException {
    container(
        "'lxc': ['lxc.idmap: g 0 100000 65536', 'lxc.idmap: u 0 100000 1000', 'lxc.idmap: u 1000 1000 1']");
    simulation
        .cluster()
        .intercept((request, answer) ->
            request.path().endsWith("/lxc/210/config")
                ? SimResponse.empty(500, "no answer")
                : answer.apply(request));
    assertThat(pivm("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);
    simulation.cluster().intercept((request, answer) -> answer.apply(request));
    assertThat(lines(210)).isEmpty();
  }

  @Test
  void aNodeThatMissesTheRangesIsNamed() throws IOException {
    container(
        "'lxc': ['lxc.idmap: g 0 100000 65536', 'lxc.idmap: u 0 100000 1000', 'lxc.idmap: u 1000 1000 1']");
    simulation.cluster().change(cluster -> cluster.node("pve-3").online(false));
    assertThat(said("apply", "--yes")).contains("it can't run on pve-3 until you add root:1000:1");
  }

  @Test
  void passwordsStayOutOfPlansAndHistory() throws IOException {
    container("'lxc': ['lxc.environment: PASSWORD=hunter2']");
    assertThat(pivm("plan", "--json").out()).doesNotContain("hunter2");
    String run = done("apply", "--yes").replaceFirst(".*Run (\\S+):.*", "$1");
    assertThat(pivm("history", run, "--json").out())
        .contains("raw-lines")
        .doesNotContain("hunter2");
    SafeFile.write(manifest(), "[]");
    done("import", "210");
    assertThat(manifest()).content().doesNotContain("hunter2");
  }

  @Test
  void mistakesAreRefused() throws IOException {
    for (var mistake :
        Map.of(
                "lxc.cap.dorp: x",
                "lxc.cap.drop",
                "lxc.cap.drop: x\\n[snapshot]",
                "single lines",
                "memory: 1",
                "single lines",
                "lxc.init.uid: 0",
                "image",
                "lxc.idmap: u 0 5 5",
                "idmap= on the mount point")
            .entrySet()) {
      container("'lxc': ['" + mistake.getKey() + "']");
      InProcess.Result result = pivm("apply", "--yes");
      assertThat(result.exit()).isNotEqualTo(ExitCode.DONE);
      assertThat(result.toString().replaceAll("\\s+", " ")).contains(mistake.getValue());
    }
  }

  @Test
  void aLineThatSomebodyAddsDuringTheRunStaysAndTheContainerRunsAgain() throws IOException {
    container("'restart': 'allowed'");
    done("apply", "--yes");
    done("guest", "set", "210", "lxc=" + DROP);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/status/shutdown")) {
            simulation.cluster().addRawLine(210, MOUNT);
          }
          return answer.apply(request);
        });
    assertThat(said("apply", "--yes")).contains("somebody changed");
    assertThat(lines(210)).containsExactly(MOUNT);
    assertThat(this.<Boolean>guest(210, Guest::isRunning)).isTrue();
  }

  @Test
  void aLineThatBreaksTheHealthCheckIsTakenBack() throws IOException {
    container("'restart': 'allowed', 'health': {'command': 'true', 'within': '1s'}");
    done("apply", "--yes");
    done("guest", "set", "210", "lxc=" + DROP);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/status/start")) {
            boolean well = lines(210).isEmpty();
            simulation
                .cluster()
                .change(all -> Objects.requireNonNull(all.findGuest(210)).system().healthy(well));
          }
          return answer.apply(request);
        });
    assertThat(said("apply", "--yes")).contains("being reverted");
    assertThat(lines(210)).isEmpty();
    assertThat(this.<Boolean>guest(210, Guest::isRunning)).isTrue();
  }

  @Test
  void anUndoKeepsTheLinesCompared() throws IOException {
    container("'lxc': [], 'restart': 'allowed'");
    done("apply", "--yes");
    done("guest", "set", "210", "lxc=" + DROP);
    done("apply", "--yes");
    done("undo", "--yes");
    assertThat(lines(210)).isEmpty();
    assertThat(manifest()).content().contains("\"lxc\": []");
  }

  @Test
  void aContainerIsNotDestroyedForASuccessorWhoseDeviceIsMissing() throws IOException {
    container("'options': {'dev0': '/dev/net/tun'}");
    done("apply", "--yes");
    done("guest", "recreate", "210", "--yes");
    container("'options': {'dev0': 'gid=44,path=/dev/dri/card9'}");
    assertThat(said("guest", "recreate", "210", "--yes"))
        .contains("/dev/dri/card9 doesn't exist on pve-1")
        .doesNotContain("--confirm");
  }

  @Test
  void anUpdateSaysThatItReliesOnAnEarlierBackup() throws IOException {
    container("'options': {'mp0': '/srv,mp=/srv'}, 'net0': 'name=eth0,bridge=vmbr0,ip=dhcp'");
    done("apply", "--yes");
    done("update", "containers", "210", "--yes");
    assertThat(said("update", "containers", "210", "--dry-run"))
        .contains("the way back is a backup that is");
  }

  @Test
  void undeclaredLinesSurviveARestore() throws IOException {
    container("'cores': 1");
    done("apply", "--yes");
    simulation.cluster().addRawLine(210, DROP);
    done("guest", "backup", "210", "--yes");
    assertThat(done("guest", "restore", "210", "--yes")).doesNotContain("drops its raw");
    assertThat(lines(210)).containsExactly(DROP);
    done("guest", "restore", "210", "--as", "777", "--yes");
    assertThat(lines(777)).containsExactly(DROP);
  }

  @Test
  void aResumedStartDoesNotWriteItsLinesAgain() throws IOException {
    container("'lxc': ['" + DROP + "']");
    done("apply", "--yes");
    done("guest", "stop", "210", "--yes");
    done("guest", "set", "210", "lxc=" + MOUNT);
    guest(
        210,
        guest -> {
          guest.failsToStartIf(_ -> true);
          return guest;
        });
    said("guest", "start", "210", "--yes");
    assertThat(lines(210)).containsExactly(MOUNT);
    guest(
        210,
        guest -> {
          guest.failsToStartIf(_ -> false);
          return guest;
        });
    done("guest", "set", "210", "lxc=" + DROP);
    done("resume", "--yes");
    assertThat(lines(210)).containsExactly(MOUNT);
    assertThat(guest(210, Guest::isRunning)).isTrue();
  }
}
