package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.simulator.config.Kind;

/** The nodes' folders, shares and datasets. */
class NodeMountsTest extends NodeSystemFixture {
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
  void aFolderOfANewShareKeepsItsOwnerUntilAPlanHasShownIt() throws IOException {
    declare("node-mounts", "'folders': [{'id': 'pve-1/mnt/photos', 'owner': 101000}], ", PHOTOS);
    assertThat(run("apply")).contains("with another owner or mode", "is as it was before");
    here().confirmed("apply", "node-mounts", "--yes");
    assertThat(run("apply")).contains("0:0 → 101000:101000", "Verified");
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
