package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A new directory storage stays offline while the disk or share below it is missing. */
class MountedStorageTest extends NodeSystemFixture {

  private static String storage(String id, String path, String more) {
    return "{'id': '%s', 'type': 'dir', 'path': '%s', 'content': 'backup'%s}"
        .formatted(id, path, more);
  }

  private String mountPoint(String id) {
    return simulation
        .cluster()
        .with(all -> all.storages().get(id).options().getOrDefault("is_mountpoint", "none"));
  }

  @Test
  void aShareOfTheSamePlanCounts() throws IOException {
    declare("node-mounts", "{'id': 'pve-1/mnt/nas', 'share': 'nas:/all'}");
    declare("storages", storage("dumps", "/mnt/nas/dumps", ", 'nodes': 'pve-1'"));

    assertThat(run("apply")).contains("Verified", "is_mountpoint").doesNotContain("won't notice");

    assertThat(mountPoint("dumps")).isEqualTo("/mnt/nas");
    applied(here().run("apply", "--yes"));
  }

  @Test
  void onlyNewStoragesThatAreMountedOnAllTheirNodesGetIt() throws IOException {
    String old = storage("old", "/mnt/nas/old", ", 'nodes': 'pve-1'");
    declare("storages", old);
    run("apply");
    host(1).mounts().shares().put("/mnt/nas", "nas:/all");
    // As in a service's sandbox.
    host(1).mounts().shares().put("/mnt/nas/bound", "nas:/all");
    declare(
        "storages",
        String.join(
            ",",
            old,
            storage("whole", "/mnt/nas", ", 'nodes': 'pve-1'"),
            storage("bound", "/mnt/nas/bound", ", 'nodes': 'pve-1'"),
            storage("both", "/mnt/nas/both", ""),
            storage("chosen", "/mnt/nas/chosen", ", 'nodes': 'pve-1', 'is_mountpoint': 'no'"),
            storage("plain", "/mnt/nasty", ", 'nodes': 'pve-1'")));

    assertThat(run("apply")).contains("Verified");

    assertThat(mountPoint("whole")).isEqualTo("/mnt/nas");
    assertThat(mountPoint("bound")).isEqualTo("/mnt/nas");
    assertThat(mountPoint("chosen")).isEqualTo("no");
    assertThat(new String[] {mountPoint("old"), mountPoint("both"), mountPoint("plain")})
        .containsOnly("none");
  }

  @Test
  void aCommandThatAddsOneGivesItToo() {
    host(1).mounts().shares().put("/mnt/nas", "nas:/all");

    applied(
        here()
            .run(
                "storages add usb type=dir path=/mnt/nas nodes=pve-1 --apply --yes"
                    .split(" ", -1)));

    assertThat(mountPoint("usb")).isEqualTo("/mnt/nas");
    assertThat(run("undo")).contains("Verified");
    assertThat(hasStorage("usb")).isFalse();
  }

  @Test
  void aShareThatProxmoxMountsIsKnownWithoutRoot() throws IOException {
    declare("storages", storage("daily", "/mnt/pve/nas/daily", "") + "," + NAS);

    applied(withoutRoot().run("apply", "--yes"));

    assertThat(mountPoint("daily")).isEqualTo("/mnt/pve/nas");
  }
}
