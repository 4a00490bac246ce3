package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.simulator.config.Kind;
import pivm.simulator.state.HostSystem;

/** The nodes' folders, shares and datasets. */
class NodeMountsTest extends NodeSystemFixture {
  private static final String UNMOUNTED = "/mnt/photos is on a share or dataset that isn't mounted";
  private static final String PHOTOS = "{'id': 'pve-1/mnt/photos', 'share': 'nas:/photos'}";

  @Test
  void parentsComeFirstAndAnUndoOnlyRemovesWhatIsEmpty() throws IOException {
    declare(
        "node-mounts",
        """
        'datasets': [{'id': 'pve-1/rpool/a/media', 'quota': '1.5GB', 'atime': 'off', 'xattr': 'on'},
                     {'id': 'pve-1/rpool/spare', 'compression': 'on'}],
        'folders': [{'id': 'pve-1/rpool/a/media/films', 'owner': 101000}, {'id': 'pve-1/rpool/spare/b'},
                    {'id': 'pve-1/mnt/my-nas/new/', 'mode': 770}],
        'files': [{'id': 'pve-1/rpool/spare/b/note', 'text': 'a'}],
        """,
        "{'id': 'pve-1/mnt/my-nas', 'share': '//nas/My Photos/', 'username': 'me', 'password': {'secret': 'env:NAS'}}");
    assertThat(run("apply")).contains("Verified", "quota 1536M").doesNotContain("hunter2");
    assertThat(host(1).lines("/etc/cifs-credentials/")).containsExactly("password=hunter2");
    assertThat(host(1).lines("/etc/systemd/system/mnt-my\\x2dnas.mount"))
        .contains("What=//nas/My Photos");

    host(1).write("/rpool/a/media/films/holiday.mkv", "data");
    assertThat(run("undo"))
        .contains("it stays, because it holds holiday.mkv", "because it holds films");
    assertThat(host(1).mounts().datasets())
        .containsKey("rpool/a/media")
        .doesNotContainKey("rpool/spare");
    assertThat(host(1).mounts().shares()).isEmpty();
    assertThat(host(1).lines("/etc/cifs-credentials/")).isEmpty();
  }

  @Test
  void anUndoIsNotVerifiedIfAFolderHasGotAFileSinceItsPlan() throws IOException {
    declare("node-folders", "{'id': 'pve-1/srv/films'}");
    run("apply");
    HostSystem host = host(1);
    // An undo takes the cluster's lock once it is planned and approved.
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.method().equals("POST") && request.path().equals("/pools")) {
            host.write("/srv/films/holiday.mkv", "data");
          }
          return answer.apply(request);
        });

    assertThat(run("undo"))
        .contains("it holds holiday.mkv", "What was left out stays as it is.")
        .doesNotContain("Verified");
    assertThat(host.files()).containsKey("/srv/films/holiday.mkv");
  }

  @Test
  void aContainerOnlyStartsOnceItsShareIsBack() throws IOException {
    declare("node-mounts", PHOTOS);
    run("apply");
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            210,
            "pve-1",
            "hostname: gallery\nrootfs: local-lvm:vm-210-disk-0,size=1G\nmp0: /mnt/photos,mp=/photos\n",
            false);
    host(1).mounts().down().add("nas:/photos");
    assertThat(pivm("plan", "nodes")).contains("nas:/photos doesn't answer");
    reboot();
    assertThat(pivm("guest", "start", "210", "--yes"))
        .contains("the share at /mnt/photos isn't mounted");

    host(1).mounts().down().clear();
    assertThat(run("apply")).contains("Verified");
    assertThat(host(1).mounts().shares()).containsKey("/mnt/photos");
    declare("node-mounts", "{'id': 'pve-1/mnt/photos', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("gallery uses /mnt/photos");
  }

  @Test
  void aSilentShareIsNoReasonToRebootAndBlocksARestart() throws IOException {
    declare("node-mounts", PHOTOS);
    run("apply");
    String config = "rootfs: local-lvm:vm-210-disk-0,size=1G\nmp0: /mnt/photos,mp=/photos\n";
    simulation.cluster().addGuest(Kind.LXC, 210, "pve-1", config, true);
    host(1).mounts().down().add("nas:/photos");
    assertThat(run("apply"))
        .contains("doesn't answer")
        .doesNotContain("reboot", "restart", "Verified");
    assertThat(pivm("guest", "reboot", "210")).contains("/mnt/photos doesn't answer on pve-1");
  }

  private void vmWithPhotos() throws IOException {
    declare("node-mounts", PHOTOS);
    Files.writeString(
        folder.resolve("cluster/mappings.json"),
        "{'directories': [{'id': 'photos', 'map': [{'node': 'pve-1', 'path': '/mnt/photos'}]}]}"
            .replace('\'', '"'));
    assertThat(run("apply")).contains("Verified");
    simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            310,
            "pve-1",
            "name: viewer\nmemory: 128\nscsi0: local-lvm:vm-310-disk-0,size=1G\nvirtiofs0: photos\n",
            false);
  }

  @Test
  void neitherAVmNorARunningContainerGetsAnUnmountedFolder() throws IOException {
    vmWithPhotos();
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            210,
            "pve-1",
            "hostname: gallery\nrootfs: local-lvm:vm-210-disk-0,size=1G\n",
            true);
    host(1).mounts().shares().clear();
    pivm("import", "210", "310");
    pivm("guest", "set", "210", "mp0=/mnt/photos,mp=/photos");
    pivm("guest", "set", "310", "state=running");

    assertThat(pivm("plan", "210", "310"))
        .contains("can't start: " + UNMOUNTED, "can't get its mp0: " + UNMOUNTED);
    assertThat(run("apply"))
        .contains("Verified")
        .containsSubsequence("✓ node-system/pve-1/apply", "✓ 310/start");
  }

  @Test
  void aShareThatGoesAfterThePlanKeepsItsVmOff() throws IOException {
    vmWithPhotos();
    pivm("import", "310");
    pivm("guest", "set", "310", "state=running", "memory=256");
    HostSystem host = host(1);
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.isWrite() && request.path().endsWith("/310/config")) {
            host.mounts().shares().clear();
          }
          return answer.apply(request);
        });

    assertThat(run("apply")).contains(UNMOUNTED).doesNotContain("✓ 310/start");
  }

  @Test
  void everyNodeMountsTheShareOfANewGuestWhoseDiskNeedsADataset() throws IOException {
    declare(
        "node-mounts",
        "'datasets': [{'id': 'pve-2/rpool/disks'}], ",
        "{'id': '*/mnt/a', 'share': 'filer:/a'}");
    pivm(
        "storage",
        "add",
        "disks",
        "type=dir",
        "path=/rpool/disks",
        "content=images",
        "nodes=pve-2");
    pivm(
        "guest",
        "add",
        "310",
        "type=vm",
        "hostname=filer",
        "node=pve-2",
        "state=running",
        "memory=128",
        "storage=disks:1");

    assertThat(run("apply"))
        .contains("Verified")
        .containsSubsequence(
            "✓ node-system/pve-2/apply ",
            "✓ 310/start",
            "✓ node-system/pve-1/apply-after-310",
            "✓ node-system/pve-2/apply-after-310");
  }

  @Test
  void anExistingDatasetGetsItsGuardAndThoseWhoWouldMissAShareAreNamed() throws IOException {
    host(1).mounts().datasets().put("rpool/old", Map.of());
    simulation
        .cluster()
        .addGuest(Kind.LXC, 210, "pve-1", "hostname: gallery\nmp0: /mnt,mp=/all\n", false);
    declare("node-mounts", "'datasets': [{'id': 'pve-1/rpool/old'}], ", PHOTOS);
    assertThat(run("apply")).contains("gallery only gets an empty folder", "Verified");
    assertThat(host(1).lines("/etc/lxc/zz-pivm.mounts")).contains("/rpool/old dataset rpool/old");
  }

  @Test
  void thePlanSaysWhatADatasetInheritsAgain() throws IOException {
    host(1).mounts().datasets().put("rpool/old", Map.of("compression", "zstd", "quota", "1048576"));
    declare("node-datasets", "{'id': 'pve-1/rpool/old', 'compression': null, 'quota': null}");
    assertThat(pivm("plan", "nodes")).contains("inherits compression again");
  }

  @Test
  void aFolderMayBelongToTheAnonymousUserOfAnNfsServer() throws IOException {
    declare("node-folders", "{'id': 'pve-1/srv/a', 'owner': '4294967294:4294967294'}");
    assertThat(run("apply")).contains("Verified");
  }

  @Test
  void aFolderOfANewShareKeepsItsOwnerUntilAPlanHasShownIt() throws IOException {
    declare("node-mounts", "'folders': [{'id': 'pve-1/mnt/photos', 'owner': 101000}], ", PHOTOS);
    assertThat(run("apply")).contains("with another owner or mode", "is as it was before");
    here().confirmed("apply", "node-mounts", "--yes");
    assertThat(run("apply")).contains("root:root → 101000:101000", "Verified");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          node-mounts   | mnt/a', 'share': 'nosuch:/a'                         | is as it was before
          node-mounts   | srv/old', 'share': 'nas:/a'                          | holds letter, which mounting would hide
          node-mounts   | mnt/a', 'share': '//nas/a', 'options': 'pass=hunter2' | use the field password
          node-datasets | tank/a'                                              | no ZFS pool tank, only rpool
          node-datasets | rpool/a', 'mountpoint': '/srv/old'                   | which mounting would hide
          node-datasets | rpool', 'readonly': 'on'                             | own system
          node-folders  | srv/old', 'state': 'absent'                          | never deletes data
          """)
  void aMistakeLeavesTheNodeAsItWas(String kind, String entry, String reason) throws IOException {
    host(1).write("/srv/old/letter", "data");
    var before = Map.copyOf(host(1).files());
    declare(kind, "{'id': 'pve-1/" + entry + "}");
    assertThat(run("apply")).contains(reason).doesNotContain("hunter2");
    assertThat(host(1).files()).isEqualTo(before);
    assertThat(host(1).folders()).isEmpty();
  }
}
