package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.FileRole;

/** Cloud-init files and hookscripts from the manifest folder. */
@Order(1)
class GuestFilesTest extends GuestFilesScene {
  private static final String VENDOR =
      "'cloud_init': {'vendor_data': 'a.yaml'}, 'restart': 'allowed'";

  @BeforeEach
  void files() throws IOException {
    write("a.yaml", "#cloud-config\nfirst: hunter2\n");
    write("hook.sh", "#!/bin/sh\necho {vmid}\n");
  }

  private String volume(FileRole role) {
    return Objects.requireNonNull(role.volumeIn(value(role.key())));
  }

  private String text(FileRole role, String node) {
    String id = volume(role);
    return simulation
        .cluster()
        .with(cluster ->
            Optional.ofNullable(cluster.storages().find(node, id))
                .flatMap(one -> Optional.ofNullable(one.data()))
                .map(data -> new String(data, StandardCharsets.UTF_8))
                .orElse("missing"));
  }

  @Test
  void everyNodeGetsTheFilesSoTheGuestStartsAfterAMove() throws IOException {
    write("a.yaml", "{hostname} {vmid} ${hostname} {{hostname}} $(id) 'ü' ");
    vm(VENDOR + ", 'hook': 'hook.sh'");
    done("apply", "--yes");
    assertThat(text(FileRole.VENDOR, "pve-3"))
        .isEqualTo("web-1 210 ${hostname} {{hostname}} $(id) 'ü' ");
    assertThat(text(FileRole.HOOK, "pve-2")).contains("{vmid}");
    done("guest", "migrate", "210", "pve-2", "--yes");
    done("guest", "reboot", "210", "--yes");
    write("hook.sh", "#!/bin/sh\necho new\n");
    done("guest", "recreate", "210", "--yes");
    assertThat(text(FileRole.HOOK, "pve-1")).contains("new");
    assertInSync();
  }

  @Test
  void anEditIsOnlyShownOnRequestAndAnUndoNamesTheOldFile() throws IOException {
    vm(VENDOR);
    done("apply", "--yes");
    String old = volume(FileRole.VENDOR);
    write("a.yaml", "#cloud-config\nsecond: hunter2\n");
    assertThat(pivm("plan", "--json").out() + pivm("plan", "--markdown").out())
        .doesNotContain("hunter2");
    assertThat(said("plan", "--diff"))
        .contains("a.yaml, for vm 210 web-1: - first: hunter2 + second: hunter2");
    assertThat(pivm("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    // A file that was edited again keeps its text.
    write("a.yaml", "#cloud-config\nthird: 3\n");
    done("undo", "--yes");
    assertThat(text(FileRole.VENDOR, "pve-1")).contains("first");
    assertThat(manifest()).content().contains(old).doesNotContain("a.yaml\",");
    assertInSync();
  }

  @Test
  void changedUserDataNeedsApprovalEvenIfRestartsAreAllowed() throws IOException {
    vm(VENDOR.replace("vendor", "user"));
    assertThat(pivm("apply", "--yes").exit()).isEqualTo(ExitCode.DONE);
    write("a.yaml", "#cloud-config\n");
    assertThat(said("apply", "--yes")).containsIgnoringCase("repeat the first boot");
    assertThat(text(FileRole.USER, "pve-1")).contains("first");
    done("apply", "--yes");
    assertInSync();
  }

  @Test
  void aNodeThatWasOfflineAndAnEditedCopyAreRepaired() throws IOException {
    vm(VENDOR);
    simulation.cluster().change(cluster -> cluster.node("pve-3").online(false));
    assertThat(said("apply", "--yes")).contains("can't start on pve-3");
    simulation.cluster().change(cluster -> cluster.node("pve-3").online(true));
    simulation
        .cluster()
        .putSnippet("pve-2", volume(FileRole.VENDOR), "#cloud-config\nfirst: hunter3\n");
    assertThat(said("drift")).contains("edited on pve-2, missing on pve-3");
    assertThat(said("apply", "--keep", "--yes")).contains("web-1");
    assertThat(said("drift")).contains("edited on pve-2");
    done("apply", "--yes");
    assertInSync();
  }

  @Test
  void nullRemovesOneFileAndASetupKeepsTheOthers() throws IOException {
    vm(
        "'cloud_init': {'network_data': 'a.yaml', 'meta_data': 'a.yaml'}, 'hook': 'hook.sh', 'setup': {'packages': ['nginx']}, 'options': {'agent': 1}, 'restart': 'allowed'");
    done("apply", "--yes");
    assertThat(value("cicustom")).contains("network=", "meta=").doesNotContain("vendor");
    done("guest", "set", "210", "cloud_init.meta_data=null", "hook=null");
    done("apply", "--yes");
    assertThat(value("cicustom")).startsWith("network=").doesNotContain("meta");
    assertThat(value("hookscript")).isEmpty();
    assertInSync();
  }

  @Test
  void anImportNamesTheSnippetThatTheGuestHas() throws IOException {
    container("'hook': 'hook.sh'");
    done("apply", "--yes");
    done("import", "210");
    assertThat(manifest()).content().contains("hook.sh");
    write("hook.sh", "#!/bin/sh\n");
    done("import", "210", "--discard-edits");
    assertThat(manifest()).content().contains(volume(FileRole.HOOK));
    assertInSync();
  }

  @Test
  void aTokenPlansAChangeButDoesNotMakeIt() throws IOException {
    vm(VENDOR);
    done("apply", "--yes");
    withTokenOnly();
    assertInSync();
    write("a.yaml", "#cloud-config\n");
    assertThat(said("apply", "--yes")).contains("root");
    assertThat(text(FileRole.VENDOR, "pve-1")).contains("first");
  }

  @Test
  void aFileThatOnlyABackupNamesIsNotDeleted() throws IOException {
    vm(VENDOR);
    done("apply", "--yes");
    String old = volume(FileRole.VENDOR);
    write("a.yaml", "#cloud-config\n");
    done("guest", "recreate", "210", "--yes");
    assertThat(said("volume", "delete", new VolumeName(old, "pve-1").toString(), "--yes"))
        .contains("can't start without it");
    assertThat(said("volume", "delete", volume(FileRole.VENDOR) + "@pve-2", "--yes"))
        .contains("blocked");
    String unused = "local:snippets/pivm-" + "0".repeat(32) + ".sh";
    simulation.cluster().putSnippet("pve-1", unused, "old");
    done("volume", "delete", unused, "--yes");
    write("a.yaml", "#cloud-config\n\n");
    assertThat(said("volume", "delete", volume(FileRole.VENDOR) + "@pve-2", "--yes"))
        .contains("blocked", "cicustom");
  }

  @Test
  void mistakesAreErrors() throws IOException {
    write("big.yaml", "x".repeat((1 << 20) + 1));
    write("b.yaml", "x".repeat(1 << 20));
    Files.createSymbolicLink(folder.resolve("out.sh"), Path.of("/bin/sh"));
    for (String row :
        """
        'hook': '../hook.sh' | a path in the manifest folder
        'hook': 'out.sh' | outside the manifest folder
        'hook': 'none.sh' | there is no file none.sh
        'hook': 'a.yaml' | #!/bin/sh
        'hook': 'hook.sh', 'options': {'hookscript': 'local:snippets/x'} | remove one
        'cloud_init': {'user_data': 'big.yaml'} | larger than 1 MiB
        'cloud_init': {'user_data': 'b.yaml', 'meta_data': 'b.yaml', 'network_data': 'b.yaml', 'vendor_data': 'a.yaml'} | 3 MiB
        'cloud_init': {'user_data': 'a.yaml'}, 'password': {'secret': 'env:A'} | use vendor_data
        'cloud_init': {'vendor_data': 'a.yaml'}, 'setup': {'packages': ['a']} | combined with setup
        'lxc': [] | only applies to containers
        """
            .lines()
            .toList()) {
      String[] cells = row.split(" \\| ", 2);
      vm(cells[0]);
      InProcess.Result result = pivm("validate");
      assertThat(result.toString()).contains(cells[1]);
      assertThat(result.exit()).as(row).isEqualTo(ExitCode.BAD_MANIFEST);
    }
  }

  @Test
  void aFileThatIsEditedDuringTheRunIsNotCopied() throws IOException {
    container("'hook': 'hook.sh'");
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (!request.method().equals("GET")) {
            assertThatCode(() -> write("hook.sh", "#!/bin/sh\nother\n")).doesNotThrowAnyException();
          }
          return answer.apply(request);
        });
    assertThat(said("apply", "--yes")).contains("was changed after the plan was made");
    simulation.cluster().change(all -> assertThat(all.findGuest(210)).isNull());
  }

  @Test
  void anAssistantsFileNeedsAPerson() throws IOException {
    vm(VENDOR);
    done("apply", "--yes");
    write("a.yaml", "#cloud-config\n");
    environment.remove("PIVM_ACTOR");
    environment.put("GEMINI_CLI", "1");
    assertThat(pivm("apply", "guests", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(text(FileRole.VENDOR, "pve-1")).contains("first");
  }

  @Test
  void aCloneOnAnotherNodeIsRecreatedWithItsFileAndItsMacAddress() throws IOException {
    SafeFile.write(
        manifest(),
        """
        [{"type": "vm", "vmid": 9600, "hostname": "base", "node": "pve-1", "state": "template",
          "template": "local:import/debian-13-cloud.qcow2", "storage": "local-lvm:8",
          "net0": "virtio,bridge=vmbr0", "cloud_init": {"ipconfig0": "ip=dhcp"}},
         {"type": "vm", "vmid": 210, "hostname": "web-1", "node": "pve-2", "template": 9600,
          "state": "running", "cloud_init": {"user_data": "a.yaml"}}]
        """);
    done("apply", "--yes");
    String card = value("net0");
    write("a.yaml", "#cloud-config\nsecond: 2\n");

    assertThat(done("guest", "recreate", "210", "--yes")).doesNotContain("doesn't declare");
    assertThat(value("net0")).isEqualTo(card);
    assertThat(text(FileRole.USER, "pve-2")).contains("second");
    assertInSync();
  }

  @Test
  void anUndoLeavesARangeItsFileForLaterGuests() throws IOException {
    vm(VENDOR);
    Files.writeString(
        manifest(),
        Files.readString(manifest()).replace("210", "\"210-211\"").replace("web-1", "web-{vmid}"));
    done("apply", "--yes");
    write("a.yaml", "#cloud-config\nsecond: 2\n");
    done("apply", "--yes");
    write("a.yaml", "#cloud-config\nsecond: 2\nthird: 3\n");
    done("undo", "--yes");
    assertInSync();
    Files.writeString(manifest(), Files.readString(manifest()).replace("210-211", "210-212"));
    assertThat(said("plan", "212", "--diff")).contains("+ second: 2");
  }
}
