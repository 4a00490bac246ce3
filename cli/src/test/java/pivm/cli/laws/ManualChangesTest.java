package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.kinds.ResourceKinds;

/** Explaining, keeping, ignoring or reverting one change leaves everything else alone. */
class ManualChangesTest {
  private static final String APPLY = "pivm apply --yes";
  private static final String APPLY_NETWORK = "pivm network apply --yes --confirm-when-reachable";
  private static final String JOB =
      "pivm backup-job add weekly vmid=120 storage=local schedule=sat";

  @TempDir Path folder;
  private SimulatedTestbed testbed;
  private Scene scene;

  @BeforeEach
  void begin() throws IOException {
    testbed = new SimulatedTestbed(null, folder);
    scene = new Scene(testbed, folder);
    new Walk(List.of(), List.of()).prepare(scene, new Tally());
    Files.writeString(folder.resolve("variables.json"), "{}");
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  private String pivm(String line) {
    InProcess.Result result = scene.pivm(Words.split(line));
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  @Test
  void anImagesLoginIsNotShown() {
    scene.prepare("pivm images add own url=https://me:hunter2@127.0.0.1:9/own.iso?token=hunter3");
    assertThat(pivm("why image/own url")).contains("/own.iso").doesNotContain("hunter");
  }

  @Test
  void aGuestJoinsAJobWhoseListIsIgnored() {
    scene.prepare(JOB + " ignore=vmid", APPLY, "pivm guest set 101 backup_job=weekly", APPLY);
    assertThat(testbed.get("/cluster/backup/weekly").asObject().text("vmid")).isEqualTo("101,120");
  }

  @Test
  void aJobDiffersThatOnlyAGuestNames() throws IOException {
    scene.prepare(
        JOB,
        "pivm guest set 101 backup_job=weekly",
        APPLY,
        "pvesh set /cluster/backup/weekly --vmid 120");
    Files.delete(scene.manifests.resolve("cluster/backup-jobs.json"));
    assertThat(pivm("why backup-job/weekly")).contains("differs");
  }

  @Test
  void resettingAnImageLeavesTheOthers() {
    scene.prepare(
        "pivm images add alpine",
        APPLY,
        "pivm images add own url=https://127.0.0.1:9/own.iso",
        "follow");
    assertThat(pivm("gitops reset image/alpine --yes")).contains("in sync").doesNotContain("own");
  }

  @Test
  void anEntryThatSharesItsNameIsNotGuessed() throws IOException {
    scene.prepare("pivm images add alpine", APPLY);
    Path manifest = scene.manifests.resolve(ResourceKinds.IMAGES.path());
    String file = Words.all("pveam:([^\"]+)", Files.readString(manifest)).getFirst();
    String entry = "{\"os\": \"own\", \"url\": \"pveam:" + file + "\", \"node\": \"%s\"}";
    Files.writeString(
        manifest, List.of(entry.formatted("pve-1"), entry.formatted("pve-2")).toString());
    scene.prepare("follow", "alter remove local:vztmpl/" + file);
    assertThat(pivm("gitops update image/own")).contains("Several entries");
  }

  @Test
  void anObjectThatWasBroughtBackIsKeptWithItsValues() throws Exception {
    scene.prepare(
        "pivm pool add lab comment=Old",
        "pivm pool remove lab",
        "follow",
        "pvesh create /pools --poolid lab --comment New");
    assertThat(scene.proposed(pivm("gitops update pool/lab")))
        .containsPattern("(?m)^\\+.*New")
        .containsPattern("(?m)^-.*absent");
  }

  @Test
  void aPermissionIsNotRemovedForAnUnknownName() {
    scene.prepare(
        "qm create 7000 --name other",
        "pveum user add anna@pve",
        "pivm permission add anna@pve:other roles=PVEVMUser",
        APPLY,
        "follow",
        "qm set 7000 --name renamed",
        "alter wait 1");
    assertThat(pivm("gitops update permission/anna@pve:other")).contains("It is unknown whether");
  }

  @Test
  void anUndoKeepsABridgeThatHasGotAnAddress() {
    scene.prepare(
        "pivm network add pve-1/vmbr8 type=bridge",
        APPLY_NETWORK,
        "pvesh set /nodes/pve-1/network/vmbr8 --type bridge --cidr 192.0.2.1/24",
        "pvesh set /nodes/pve-1/network",
        "alter wait 1");
    assertThat(pivm("undo --yes")).contains("changed since the run");
    assertThat(testbed.get("/nodes/pve-1/network").toString()).contains("vmbr8");
  }

  @Test
  void anUndoRemovesABridgeThatIsAsTheRunLeftIt() {
    scene.prepare(
        "pivm network add pve-1/vmbr8 type=bridge cidr=192.0.2.1/24 comments=Lab bridge_vlan_aware=true",
        APPLY_NETWORK,
        "pivm undo --yes",
        "pivm plan --detailed-exitcode");
    assertThat(testbed.get("/nodes/pve-1/network").toString()).doesNotContain("vmbr8");
  }

  @Test
  void anUndoKeepsALaterEdit() {
    scene.prepare(
        "pivm network add pve-1/vmbr8 type=bridge mtu=1400",
        APPLY_NETWORK,
        "pivm network set pve-1/vmbr8 mtu=1300",
        APPLY_NETWORK,
        "pivm network set pve-1/vmbr8 comments=Later",
        "pivm undo --yes");
    assertThat(scene.manifests.resolve(ResourceKinds.NETWORK.path()))
        .content()
        .as(scene.transcript(3))
        .contains("1400", "Later");
  }

  @Test
  void twoNodesAreNotWrittenIntoOneList() {
    scene.prepare(
        "write "
            + ResourceKinds.NETWORK.path()
            + " '[{\"iface\": \"vmbr0\", \"type\": \"bridge\"}]'");
    assertThat(List.of(pivm("import network"), pivm("network set pve-2/vmbr0 mtu=1400")))
        .allMatch(said -> said.contains("only works for a single node"));
  }
}
