package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.simulator.api.call.SimRequest;

/** Undoes a run, including the manifest's changes, and reports changes that can't be undone. */
@Tag("long")
class UndoTest extends UndoFixture {

  @Test
  void memoryGoesBackAndTheManifestWithItToTheLetter() throws IOException {
    declare(BEFORE.replace("640", "768"));
    done("apply", "--yes");
    assertThat(value(100, "memory")).isEqualTo("768");

    InProcess.Result shown = ends(ExitCode.DONE, "undo", "--dry-run");
    assertThat(shown.out()).contains("100, 102: \"memory\": 640");
    assertThat(value(100, "memory")).isEqualTo("768");

    assertThat(done("undo", "100").out()).doesNotContain("Can't be undone");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(102, "memory")).isEqualTo("768");
    assertThat(Files.readString(manifest()))
        .isEqualTo(BEFORE.replace("640", "768").replaceFirst("768", "640"));
    nothingIsLeft();
  }

  @Test
  void aGuestThatWasBroughtBackIsLostAgainAndKeepsItsEntry() throws IOException {
    done("guest", "backup", "100");
    done("guest", "shutdown", "100");
    var _ =
        simulation
            .cluster()
            .handle(SimRequest.of("DELETE", "/nodes/" + node(100) + "/lxc/100").root());
    simulation.cluster().advance(Duration.ofMinutes(1));
    String entries =
        Files.readString(manifest())
            .replaceFirst(
                "EXISTING", "debian-13-standard_13.1-2_amd64.tar.zst\", \"hostname\": \"web");
    declare(entries);
    for (String action : List.of("restore", "recreate")) {
      InProcess.Result back = pivm.confirmed("guest", action, "100", "--yes");
      assertThat(back.exit()).as(back.toString()).isEqualTo(ExitCode.DONE);

      InProcess.Result undone = pivm.confirmed("undo", "--yes");

      assertThat(undone.exit()).as(undone.toString()).isEqualTo(ExitCode.DONE);
      assertThat(Files.readString(manifest())).isEqualTo(entries);
      assertThat(pivm.run("plan", "--json").out()).contains("no longer exists");
    }
  }

  @Test
  void aBackupAndARestartAreListedAsStaying() {
    for (var action :
        Map.of("backup", "it was backed up to", "reboot", "it was restarted").entrySet()) {
      Matcher run =
          Pattern.compile("Run (\\d\\S+):")
              .matcher(done("guest", action.getKey(), "100").toString());
      assertThat(run.find()).isTrue();
      assertThat(done("undo", run.group(1)).out()).contains("Can't be undone", action.getValue());
    }
  }

  @Test
  void anAddedCardGoesAndAChangedPartOfAnotherComesBack() throws IOException {
    String card = value(100, "net0");
    declare(
        BEFORE.replace(
            "640}, // web",
            "640, \"net0\": \"name=eth0,bridge=vmbr0,ip=dhcp,rate=10\", \"net1\":"
                + " \"name=eth1,bridge=vmbr0\"}, // web"));
    done("apply", "--yes");
    assertThat(value(100, "net1")).contains("name=eth1");
    assertThat(value(100, "net0")).contains("rate=10");

    done("undo");
    assertThat(value(100, "net1")).isEqualTo("unset");
    assertThat(value(100, "net0")).isEqualTo(card);
    assertThat(Files.readString(manifest())).contains("// web").doesNotContain("net1", "rate");
    nothingIsLeft();
  }

  @Test
  void aGuestThatAnotherEntryNeedsIsNotDestroyed() throws IOException {
    String entries =
        BEFORE.replace(
            "\n]",
            "\n  {\"type\": \"lxc\", \"vmid\": 900, \"hostname\": \"new\", \"storage\":"
                + " \"local-lvm:4\", \"memory\": 128, \"template\":"
                + " \"local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst\"},\n]");
    declare(entries);
    done("apply", "--yes");
    declare(entries.replace("640}, // web", "640, \"needs\": [\"new\"]}, // web"));

    assertThat(ends(ExitCode.BAD_MANIFEST, "undo", "--yes").toString())
        .contains("the needs field refers to new", "Nothing was changed");
    assertThat(value(900, "hostname")).isEqualTo("new");
  }

  @Test
  void aGuestThatTheRunMadeIsDestroyedOnlyWhenThatIsApproved() throws IOException {
    declare(
        BEFORE.replace(
            "\n]",
            "\n  {\"type\": \"lxc\", \"vmid\": 900, \"hostname\": \"new\", \"storage\":"
                + " \"local-lvm:4\", \"memory\": 128, \"template\":"
                + " \"local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst\"},\n]"));
    done("apply", "--yes");
    assertThat(value(900, "hostname")).isEqualTo("new");

    InProcess.Result asked = pivm.run("undo", "--yes");
    assertThat(asked.exit()).as(asked.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(value(900, "hostname")).isEqualTo("new");
    assertThat(Files.readString(manifest())).contains("900");

    done("undo");
    assertThat(value(900, "hostname")).isEqualTo("gone");
    assertThat(Files.readString(manifest())).isEqualTo(BEFORE);
    nothingIsLeft();

    // An undo can't restore the guest, and reports that.
    assertThat(done("undo").out()).contains("Can't be undone", "lxc 900: it was destroyed");
    assertThat(value(900, "hostname")).isEqualTo("gone");
  }

  @Test
  void aMovedGuestComesBackToItsNode() {
    String before = node(102);
    done("guest", "migrate", "102", "pve-2");
    assertThat(node(102)).isEqualTo("pve-2").isNotEqualTo(before);

    done("undo");
    assertThat(node(102)).isEqualTo(before);
  }

  @Test
  void powerComesBackAndAnUndoCanBeUndone() {
    boolean ran = runs(100);
    done("guest", ran ? "stop" : "start", "100");
    assertThat(runs(100)).isNotEqualTo(ran);

    done("undo");
    assertThat(runs(100)).isEqualTo(ran);
    done("undo");
    assertThat(runs(100)).isNotEqualTo(ran);
  }

  @Test
  void whatSomebodyHasChangedSinceStaysAndIsNamed() throws IOException {
    declare(BEFORE.replace("640}", "768, \"cores\": 3}"));
    done("apply", "--yes");
    change(100, guest -> guest.config().put("memory", "896"));

    InProcess.Result undone = done("undo");
    assertThat(undone.out()).contains("memory stays 896: it has been changed", "pivm import 100");
    assertThat(manifest()).hasContent(BEFORE);
    assertThat(value(100, "memory")).isEqualTo("896");
    assertThat(value(100, "cores")).isNotEqualTo("3");
    assertThat(value(102, "memory")).isEqualTo("640");
  }

  @Test
  void ofAPartlyFailedRunWhatWasDoneGoesBack() {
    int stubborn = List.of(101, 103, 105).stream().filter(this::runs).findFirst().orElseThrow();
    change(stubborn, guest -> guest.cooperative(false));
    ends(ExitCode.FAILED, "guest", "shutdown", "100", "" + stubborn, "--timeout", "5");
    assertThat(runs(100)).isFalse();
    assertThat(runs(stubborn)).isTrue();

    assertThat(done("undo").out()).doesNotContain("Can't be undone");
    assertThat(runs(100)).isTrue();
    assertThat(runs(stubborn)).isTrue();
  }

  @Test
  void anUndoThatDidNotFinishGoesOn() throws IOException {
    declare(BEFORE.replace("640", "768"));
    done("apply", "--yes");
    done("guest", "hold", "102");
    ends(ExitCode.PARTLY_DONE, "undo", "--yes");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(102, "memory")).isEqualTo("768");
    assertThat(Files.readString(manifest())).contains("640}, // web", "768}");

    done("guest", "release", "102");
    done("undo");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(102, "memory")).isEqualTo("640");
    assertThat(Files.readString(manifest())).isEqualTo(BEFORE);
  }

  @Test
  void anUndoThatWasKilledIsCompletedAndTakenBackAsOne() throws IOException {
    String changed = BEFORE.replace("640", "768");
    declare(changed);
    done("apply", "--yes");
    done("undo");
    killedBehind100(changed);
    change(102, guest -> guest.config().put("memory", "768"));

    done("undo");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(102, "memory")).isEqualTo("640");
    assertThat(Files.readString(manifest())).isEqualTo(BEFORE);
    nothingIsLeft();

    done("undo");
    assertThat(value(100, "memory")).isEqualTo("768");
    assertThat(value(102, "memory")).isEqualTo("768");
    assertThat(Files.readString(manifest())).isEqualTo(changed);
  }

  @Test
  void anUndoThatCouldNotWriteTheManifestDoesSoTheNextTime() throws IOException {
    String changed = BEFORE.replace("640", "768");
    declare(changed);
    done("apply", "--yes");
    assertThat(manifest().toFile().setWritable(false)).isTrue();
    ends(ExitCode.PARTLY_DONE, "undo", "--yes");
    assertThat(value(100, "memory")).isEqualTo("640");

    assertThat(manifest().toFile().setWritable(true)).isTrue();
    done("undo");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(Files.readString(manifest())).isEqualTo(BEFORE);
    nothingIsLeft();
  }

  @Test
  void aRunThatWasKilledIsUndoneAsFarAsItCame() throws IOException {
    String changed = BEFORE.replace("640", "768");
    declare(changed);
    done("apply", "--yes");
    killedBehind100(changed);
    change(102, guest -> guest.config().put("memory", "640"));

    done("undo");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(102, "memory")).isEqualTo("640");
    assertThat(Files.readString(manifest())).isEqualTo(BEFORE);
  }

  @Test
  void theUndoOfAResumedRunNamesTheKilledOne() throws IOException {
    String changed = BEFORE.replace("640", "768");
    declare(changed);
    done("apply", "--yes");
    killedBehind100(changed);
    change(102, guest -> guest.config().put("memory", "640"));
    done("apply", "--yes");

    InProcess.Result undo = pivm.run("undo", "--yes");
    String text = (undo.out() + undo.err()).replaceAll("\\s+", " ");
    assertThat(text).contains("finished the work of an earlier one");
    done("undo", text.replaceFirst(".*Afterwards, pivm undo (\\S+).*", "$1"), "--yes");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(102, "memory")).isEqualTo("640");
  }

  @Test
  void aGrownDiskStaysAndIsNamed() throws IOException {
    declare(BEFORE.replace("640}, // web", "640, \"storage\": \"local-lvm:20\"}, // web"));
    done("apply", "--yes");

    assertThat(done("undo").out()).contains("rootfs stays 20G", "disks can't shrink");
    assertThat(value(100, "rootfs")).contains("size=20G");
  }

  @Test
  void theMemoryOfAVmComesBackAsTheNumberItWas() throws IOException {
    done("import", "101");
    String imported = Files.readString(manifest());
    done("guest", "set", "101", "memory=1536");
    pivm.run("apply", "--yes");
    assertThat(Files.readString(manifest())).contains("\"memory\": 1536").isNotEqualTo(imported);

    pivm.run("undo", "--yes");
    assertThat(Files.readString(manifest())).isEqualTo(imported);
  }

  @Test
  void whatDefaultsSayIsNotSaidAgain() throws IOException {
    String text =
        """
        {"defaults": {"memory": 640}, "guests": [
          {"type": "lxc", "vmid": 100, "template": "local:vztmpl/EXISTING"},
          {"type": "lxc", "vmid": 102, "template": "local:vztmpl/EXISTING"}]}
        """;
    declare(text);
    done("guest", "set", "100", "memory=768", "options.description=hello");
    done("apply", "--yes");

    done("undo");
    assertThat(value(100, "memory")).isEqualTo("640");
    assertThat(value(100, "description")).isEqualTo("unset");
    assertThat(Files.readString(manifest())).isEqualTo(text);
  }

  @Test
  void aDiskThatWasTakenAwayComesBackWithWhatIsOnIt() throws IOException {
    declare(BEFORE.replace("640},\n]", DATA + "},\n]"));
    done("apply", "--yes");
    String disk = value(102, "mp0");
    assertThat(disk).contains("mp=/data");
    declare(BEFORE.replace("640},\n]", "640, \"options\": {\"mp0\": null}},\n]"));
    done("apply");
    assertThat(value(102, "mp0")).isEqualTo("unset");

    done("undo");
    assertThat(value(102, "mp0").split(",")[0]).isEqualTo(disk.split(",")[0]);
    assertThat(Files.readString(manifest())).contains("local-lvm:1,mp=/data");
    nothingIsLeft();
  }

  @Test
  void aDiskThatTheRunAddedIsDetachedAndNotDeclaredAnyMore() throws IOException {
    declare(BEFORE.replace("640},\n]", DATA + "},\n]"));
    done("apply", "--yes");

    done("undo");
    assertThat(value(102, "mp0")).isEqualTo("unset");
    assertThat(value(102, "unused0")).contains("vm-102-disk");
    assertThat(Files.readString(manifest())).isEqualTo(BEFORE);
    nothingIsLeft();
  }

  @Test
  void whatAnEarlierVersionDidNotRecordIsNamed() throws IOException {
    declare(BEFORE.replace("640", "768"));
    done("apply", "--yes");
    try (Stream<Path> files = Files.walk(folder.resolve("state"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".jsonl")).toList()) {
        List<String> lines = Files.readAllLines(file);
        Files.write(file, lines.stream().filter(line -> !line.contains("\"changing\"")).toList());
      }
    }

    assertThat(done("undo").out()).contains("Can't be undone", "didn't record");
    assertThat(value(100, "memory")).isEqualTo("768");
  }

  @Test
  void anAssistantsUndoWaitsForAPersonsApproval() {
    done("guest", "stop", "100");
    done("guest", "start", "100");
    var assistant = new HashMap<>(pivm.environment());
    assistant.put("PIVM_ACTOR", "assistant:helper");
    InProcess other = pivm.with(Map.copyOf(assistant));
    InProcess.Result asked = other.run("undo", "--yes");
    assertThat(asked.exit()).as(asked.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(asked.err());
    assertThat(id.find()).as(asked.toString()).isTrue();

    InProcess person = pivm.on(new Terminal(true, true, true, 120, false));
    InProcess.Result approved =
        new InProcess(person.directory(), person.environment(), person.terminal(), "yes\n")
            .run("approve", id.group(1));
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    InProcess.Result undone = other.run("undo", "--yes");
    assertThat(undone.exit()).as(undone.toString()).isEqualTo(ExitCode.DONE);
    assertThat(runs(100)).isFalse();
  }

  @Test
  void aSnapshotThatAnUndoPassesOverIsNamed() {
    done("snapshot", "100", "mine", "--yes");
    String said = "left nothing to undo";
    assertThat(pivm.run("undo", "--dry-run").err()).as("plain").contains(said);
    assertThat(pivm.run("undo", "102", "--dry-run").err()).doesNotContain(said);
    assertThat(pivm.run("undo", "100", "--dry-run").err()).as("named").contains(said);
    assertThat(done("undo", "--yes", "--quiet").err()).contains(said, "snapshot");
    assertThat(value(100, "memory")).isEqualTo("512");
  }
}
