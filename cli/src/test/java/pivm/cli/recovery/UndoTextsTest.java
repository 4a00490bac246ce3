package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** An undo leaves the manifests' bytes as they were before the request. */
@Tag("long")
class UndoTextsTest extends CollectionsFixture {
  private static final String GUESTS =
      """
      {
        "defaults": {"type": "lxc", "template": "EXISTING"},
        "profiles": {"small": {"memory": "0.5G"}},
        "guests": [
          // The databases.
          {"vmid": "101-102", "profile": "small", "state": "stopped", "node": "pve-1",
           "storage": "local-lvm:4", "net0": "name=eth0,bridge=vmbr0,ip=dhcp"}
        ]
      }
      """;

  private String root = "";

  @BeforeEach
  void applyGuests() throws IOException {
    write(GUESTS);
    done("apply");
  }

  @Override
  public InProcess here() {
    try {
      var all = new HashMap<>(super.here().environment());
      root = root.isEmpty() ? String.valueOf(simulation.offerRoot(folder.resolve("bin"))) : root;
      all.put("PIVM_SIMULATOR", root);
      return super.here().with(all);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "guest set 102 net0.mtu=1400 restart=allowed --apply",
        "guest set 102 memory=600; guest set 102 memory=700 cores=2; apply",
        "guest start 101",
        "guest migrate 101 pve-2",
        "pool add web comment=shop --apply",
        "pool add web; guest set 101 pool=web; apply",
        "storage set local content=iso,vztmpl,backup,import,snippets,images --apply",
        "backup-job add nightly storage=local schedule=2099-01-01; guest set 101 backup_job=nightly; apply",
        "firewall set cluster aliases.office=10.9.0.0/24 --apply",
        "firewall set 101 enable=true; apply"
      })
  void aCommandIsUndoneAndSoIsItsUndo(String commands) throws IOException {
    Map<Path, String> before = files();
    Stream.of(commands.split("; ")).forEach(this::done);
    goesBackAndForth(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0.5G | 1G",
        "\"lxc\", | \"lxc\", \"cores\": 2,",
        "dhcp\"} | dhcp,mtu=1400\", \"restart\": \"allowed\"} // for the tunnel"
      })
  void aHandEditIsUndoneAndSoIsItsUndo(String from, String to) throws IOException {
    Map<Path, String> before = files();
    write(GUESTS.replace(from, to));
    done("apply");
    goesBackAndForth(before);
  }

  @Test
  void anEntryGoesOnFollowingItsHook() throws IOException {
    SafeFile.write(folder.resolve("hook.sh"), "#!/bin/sh\r\necho old\r\n");
    done("storage set local content=iso,vztmpl,backup,snippets --apply");
    done("guest set 101 hook=hook.sh --apply");
    Map<Path, String> before = files();
    SafeFile.write(folder.resolve("hook.sh"), "#!/bin/sh\necho new\n");
    done("apply");
    assertThat(pivm("undo", "--dry-run"))
        .contains("hook.sh: its earlier text")
        .doesNotContain("\"hook\"");
    goesBackAndForth(before);
  }

  @Test
  void aClonesEntryGoes() throws IOException {
    Map<Path, String> before = files();
    done("guest clone 101 copy");
    done("undo");
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void aSettingForEveryNodeGoesAlthoughOneNodeNeverGotIt() throws IOException {
    simulation.close();
    simulation = Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(500));
    root = "";
    write("[]");
    done("plan");
    Map<Path, String> before = files();
    simulation.cluster().change(all -> all.node("pve-2").online(false));
    declare("sysctls", "{'id': '*/vm.swappiness', 'value': 10}");
    assertThat(here().confirmed("apply", "--yes").exit()).isEqualTo(ExitCode.PARTLY_DONE);
    String said = here().confirmed("undo", "--yes").toString();
    assertThat(files()).as(said).isEqualTo(before);
  }

  @Test
  void otherEditsStayWhetherTheyWereMadeBeforeOrAfterwards() throws IOException {
    String unapplied = GUESTS.replace("dhcp", "dhcp,tag=7");
    write(unapplied);
    done("guest set 102 net0.mtu=1400 --apply");
    write(Files.readString(manifest()).replace("0.5G", "1G"));
    done("undo");
    assertThat(manifest()).hasContent(unapplied.replace("0.5G", "1G"));
  }

  @Test
  void aFailedRunLeavesNothingForTheNextApply() throws IOException {
    write(GUESTS.replace("stopped", "running"));
    done("apply");
    Map<Path, String> before = files();
    simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(102)).cooperative(false));
    write(GUESTS.replace("0.5G", "1G"));
    assertThat(here().confirmed("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);

    String said = done("undo");
    assertThat(files()).as(said).isEqualTo(before);
    done("plan --detailed-exitcode");
  }

  @Test
  void anEditThatNeverTookEffectIsSaved() throws IOException {
    simulation
        .cluster()
        .change(all -> all.guests().forEach(guest -> guest.failsToStartIf(_ -> true)));
    String edited =
        GUESTS.replace("stopped", "running").replace("\"running\"", "\"running\" /* mine */");
    write(edited);
    assertThat(here().confirmed("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);

    assertThat(Path.of(done("undo").replaceFirst("(?s).*saved\\s+in\\s+(\\S+).*", "$1")))
        .hasContent(edited);
  }

  @Test
  void aNodesFirstInterfaceGoesWithItsList() throws IOException {
    Map<Path, String> before = files();
    done("network set pve-1/vmbr0 comments=LAN");
    done("network apply --confirm-when-reachable");
    String said = done("undo");
    assertThat(files()).as(said).isEqualTo(before);
  }

  @Test
  void aChangeInProxmoxDoesNotKeepTheUndoneValueDeclared() throws IOException {
    done("guest set 101 memory=600 --apply");
    simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(101)).config().put("memory", "700"));
    assertThat(done("undo")).contains("memory stays 700", "pivm import 101");
    assertThat(manifest()).hasContent(GUESTS);
  }

  @Test
  void aProfileGoesBackAlthoughOnlyOneGuestGotItsEdit() throws IOException {
    write(GUESTS.replace("\"0.5G\"", "\"1G\", \"cores\": 3"));
    done("apply 102");
    String said = done("undo");
    assertThat(manifest()).as(said).hasContent(GUESTS);
    assertThat(said).contains("101: the same edit", "is saved in");
  }

  @Test
  void aGrownDiskKeepsItsSize() throws IOException {
    write(GUESTS.replace("lvm:4", "lvm:5").replace("0.5G", "1G"));
    done("apply");
    done("undo");
    assertThat(manifest()).hasContent(GUESTS.replace("lvm:4", "lvm:5"));
  }

  @Test
  void anUndoInTwoPartsEndsWithTheEarlierText() throws IOException {
    write(GUESTS.replace("0.5G", "1G"));
    done("apply");
    pivm("guest", "hold", "102");
    assertThat(here().confirmed("undo", "--yes").exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(manifest()).content().contains("1G", "512");
    pivm("guest", "release", "102");
    done("undo");
    assertThat(manifest()).hasContent(GUESTS);
  }

  @Test
  void aDamagedVersionIsNamedAndOnlyFieldsGoBack() throws IOException {
    done("guest set 101 memory=600 --apply");
    try (Stream<Path> all = Files.walk(folder.resolve("state"))) {
      for (Path file : all.filter(one -> one.toString().endsWith(".texts")).toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .isEqualTo("rw-------");
        Files.writeString(file, Files.readString(file).replace("databases", "others"));
      }
    }
    assertThat(done("undo")).contains("manifest-versions", "damaged");
    assertThat(manifest()).content().contains("databases").doesNotContain("600");
  }

  @Test
  void unchangedManifestsAddNoVersionAndOldOnesExpire() throws IOException {
    done("plan");
    List<Path> versions = versions();
    done("plan");
    done("apply");
    assertThat(versions()).isEqualTo(versions);
    for (String memory : List.of("1G", "2G")) {
      for (Path file : versions()) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
      }
      write(GUESTS.replace("0.5G", memory));
      done("plan");
    }
    Files.setLastModifiedTime(
        folder.resolve("state/manifest-versions"),
        FileTime.from(Instant.now().minus(Duration.ofDays(2))));
    done("plan");
    assertThat(versions()).hasSize(4).doesNotContainAnyElementsOf(versions);
  }

  private List<Path> versions() throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve("state/manifest-versions"))) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private void goesBackAndForth(Map<Path, String> before) throws IOException {
    Map<Path, String> after = files();
    assertThat(after).isNotEqualTo(before);
    for (Map<Path, String> expected : List.of(before, after)) {
      String said = done("undo");
      assertThat(files()).as(said).isEqualTo(expected);
      done("plan --detailed-exitcode");
    }
  }

  private String done(String line) {
    InProcess.Result result =
        here().confirmed((line.startsWith("plan") ? line : line + " --yes").split(" "));
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(ExitCode.DONE);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  private Path manifest() {
    return folder.resolve(ResourceKinds.GUESTS.path());
  }

  private void write(String text) throws IOException {
    SafeFile.write(manifest(), text);
  }

  private Map<Path, String> files() throws IOException {
    var texts = new TreeMap<Path, String>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).map(folder::relativize).toList()) {
        if (!file.startsWith("state") && !file.startsWith("bin")) {
          texts.put(file, Files.readString(folder.resolve(file)));
        }
      }
    }
    return texts;
  }
}
