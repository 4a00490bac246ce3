package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;

/** The verbs list, show, add, set and remove, judged by the simulated cluster. */
class NounCommandsTest {
  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess as(String actor) {
    return InProcess.in(folder)
        .with(
            InProcess.over(
                simulation,
                "PIVM_SETUP_STATE_DIR",
                folder.resolve("state").toString(),
                "PIVM_ACTOR",
                actor));
  }

  private String done(String line) {
    InProcess.Result result = as("human").confirmed(line.split(" (?!AAAA)"));
    assertThat(result.exit()).as(line + ": " + result).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  private String refused(String line) {
    InProcess.Result result = as("human").run(line.split(" "));
    assertThat(result.exit()).as(line + ": " + result).isNotEqualTo(ExitCode.DONE);
    return result.err();
  }

  private String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(vmid)).config().get(key, "none"));
  }

  @Test
  void objectsAreAddedShownAndRemoved() {
    for (ClusterCollection row : ClusterCollections.featured()) {
      String noun = ResourceKinds.of(row).command();
      List<String> example = List.of(row.example().split(" "));
      String id = example.getFirst();
      assertThat(refused(noun + " set " + row.example())).contains("was found");
      done(noun + " add " + row.example());
      assertThat(done(noun + " show " + id)).contains("to be created");
      done("apply --yes " + row.word());
      assertThat(done(noun + " show --json " + id))
          .contains(example.getLast().replace("=", "\":\""));
      assertThat(done(noun + " list --json")).contains('"' + id + '"');
      assertThat(refused(noun + " add " + row.example())).contains("already exists");
      done(noun + " remove " + id);
      assertThat(refused(noun + " set " + row.example())).contains("is to be removed");
      assertThat(done("approvals")).contains(id, "pivm plan");
      done("apply --yes " + row.word());
      assertThat(done(noun + " list --json")).doesNotContain('"' + id + '"');
      done(noun + " add " + row.example());
      assertThat(done(noun + " show " + id)).contains("to be created");
    }
  }

  @Test
  void anExistingInterfaceOnlyGetsTheFieldThatWasSet() {
    assertThat(done("network list pve-1"))
        .contains("pve-1/vmbr0", "not declared")
        .doesNotContain("pve-2");
    assertThat(refused("network show vmbr0")).contains("did you mean pve-1/vmbr0?");
    done("network set pve-1/vmbr0 --mtu 1400");
    done("network add pve-1/vmbr9 type=bridge");
    assertThat(as("human").run("network", "plan").out())
        .contains("1400", "vmbr9")
        .doesNotContain("cidr", "bridge_ports");
    done("network remove pve-1/vmbr9");
    assertThat(as("human").run("network", "plan").out()).contains("1400").doesNotContain("vmbr9");
  }

  @Test
  void anImageIsDeclaredByItsName() throws IOException {
    Path manifest = folder.resolve(ResourceKinds.IMAGES.path());
    assertThat(as("human").onScreen().run("storages", "ceph").err()).contains("TiB free");
    assertThat(done("image list")).contains("local:vztmpl/debian-13");
    done("image add alpine keep=2");
    done("image set alpine keep=3");
    assertThat(Files.readString(manifest)).contains("alpine", "\"keep\": 3");
    done("image remove alpine");
    assertThat(Files.readString(manifest)).doesNotContain("alpine");
  }

  @Test
  void anAssistantsShellOnlyReadsObjects() {
    done("import 100");
    assertThat(as("assistant").run("pool", "list").exit()).isEqualTo(ExitCode.DONE);
    assertThat(as("assistant").run("create", "pool", "shop").err()).contains("plan_change");
    assertThat(as("assistant").run("state", "rm", "100").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(folder.resolve("cluster/pools.json")).doesNotExist();
  }

  @Test
  void snapshotsAndBackupsAreListedForTheirGuest() {
    done("snapshot add ct100 before --description Upgrade --yes");
    done("backup add ct100 --storage local --yes");
    assertThat(done("snapshot list ct100")).contains("before", "Upgrade");
    assertThat(done("snapshot list 102")).contains("No snapshots");
    assertThat(done("backup list 102 --json")).isEqualTo("[]\n");
    done("guest destroy ct100 --yes");
    assertThat(done("backup list 100")).contains("local:backup/vzdump-lxc-100-", "protected");
  }

  @Test
  void listsSayWhatAnOfflineNodeHides() {
    assertThat(done("node show pve-2")).contains("pve-manager/9", "vm101").doesNotContain("ct100");
    done("sim fault node-off pve-2");
    for (String noun : List.of("snapshot", "backup", "network")) {
      assertThat(refused(noun + " list")).containsOnlyOnce("is offline");
    }
  }

  @Test
  void aScriptStillTakesASnapshotOfAGuestNamedList() {
    as("human").confirmed("guest set 100 name=list --direct --yes".split(" "));
    // The list of guests shows a new name after the node's next report.
    simulation.cluster().advance(Duration.ofMinutes(1));
    done("snapshot list nightly --yes");
    assertThat(value(100, "parent")).isEqualTo("nightly");
  }

  @Test
  void aCloneStaysStoppedAndNeverTakesOverAnotherGuest() {
    assertThat(refused("guest clone vm101 103 --name copy --yes")).contains("VMID 103 is taken");
    done("guest set 101 onboot=1 --direct --yes");
    done("qm clone vm101 500 --name copy --yes");
    assertThat(value(500, "onboot")).isEqualTo("0");
    assertThat(value(500, "name")).isEqualTo("copy");
    assertThat(done("guest list copy")).contains("stopped");
    done("guest forget copy");
    assertThat(done("guest list --foreign")).contains("copy");
  }

  @Test
  void fieldsTakeTheNamesThatPlansPrint() {
    done("import 100 101");
    done("guest set 100 tags=web ONBOOT=1 name=web-1 disk=10G vlan=30 --memory 1G");
    done("guest set 101 scsi0.size=64G power=stopped");
    done("guest resize 100 rootfs +2G");
    done("apply --ask-restarts --yes");
    assertThat(List.of("tags", "onboot", "hostname", "memory"))
        .map(key -> value(100, key))
        .containsExactly("web", "1", "web-1", "1024");
    assertThat(value(100, "rootfs")).contains("size=12G");
    assertThat(value(100, "net0")).contains("tag=30");
    assertThat(value(101, "scsi0")).contains("size=64G");
  }

  @Test
  void thePrintedFieldsOfAPlanGiveTheSamePlanAgain() throws IOException {
    done("import 101");
    done(
        "guest set 101 cloud_init.user=ops cloud_init.ipconfig0=ip=dhcp options.startup=order=1 state=stopped");
    done("apply --yes");
    Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
    String before = Files.readString(manifest);
    done(
        "guest set 101 hostname=db memory=3072 cpu=host storage=local:80,discard=on net0.tag=7 options.startup=order=2 options.scsi1=local-lvm:4 cloud_init.user=dev cloud_init.ipconfig0=ip=10.9.0.2/24 ha.state=started state=running");
    List<String> printed = plannedFields();
    assertThat(printed).hasSizeGreaterThan(10);
    SafeFile.write(manifest, before);
    done("guest set 101 " + String.join(" ", printed));
    assertThat(plannedFields()).containsExactlyInAnyOrderElementsOf(printed);
  }

  private List<String> plannedFields() {
    return JsonText.read(as("human").run("plan", "--json").out())
        .asObject()
        .get("changes")
        .objects()
        .stream()
        .flatMap(change -> change.get("fields").objects().stream())
        .map(field -> field.text("path") + "=" + field.text("to", ""))
        .toList();
  }

  @Test
  void anUnknownFieldNamesTheNearestOneAndNoUnsavedLine() throws IOException {
    done("import 100");
    assertThat(refused("guest set 100 onbot=1"))
        .contains("did you mean options.onboot?")
        .doesNotContainPattern("json:\\d");
    SafeFile.write(
        folder.resolve("other.json"),
        "[{\"type\": \"lxc\", \"vmid\": 100, \"image\": 1, \"disk\": 1, \"name\": 1, \"tags\": 1}]");
    assertThat(as("human").run("validate", "--manifest", "other.json").screen())
        .contains("mean template?", "mean storage?", "mean hostname?", "mean options.tags?");
  }

  @Test
  void aForgottenGuestStaysInItsBackupJob() {
    done("import 100");
    done("backup-job add nightly storage=local schedule=02:00 vmid=102");
    done("guest set 100 backup_job=nightly");
    done("apply --yes");
    done("guest forget 100");
    done("apply --yes");
    assertThat(done("backup-job show nightly")).contains("100,102");
  }

  @Test
  void aRestoredGuestIsNotDestroyedAgain() {
    done("import 100");
    done("backup add 100 --storage local --yes");
    done("guest set 100 state=absent");
    done("apply --yes");
    done("backup restore 100 --start --yes");
    done("apply --yes");
    assertThat(done("guest list ct100")).contains("running");
  }

  @Test
  void editingAPartOfAnUndeclaredValueKeepsItsOtherParts() {
    done(
        "guest set 101 scsi0.discard=on scsi1=local-lvm:4,backup=0 net0.firewall=1 state=stopped --direct --yes");
    done("guest clone 101 500 name=big scsi0.size=80G vlan=30 --yes");
    assertThat(value(500, "scsi0")).contains("vm-500-", "discard=on", "size=80G");
    assertThat(value(500, "net0"))
        .contains("firewall=1", "tag=30")
        .doesNotContain(value(101, "net0").substring(0, 24));
    done("guest resize big scsi1 +2G");
    done("apply --yes");
    assertThat(value(500, "scsi1")).contains("backup=0", "size=6G");
    assertThat(done("clone 101 --name bare scsi1=local-lvm:8 --yes"))
        .contains("without its source's scsi1.backup");
    done("guest clone 105 600 name=plain --yes");
    done("guest resize plain scsi0 +1G");
    done("apply --yes");
    assertThat(value(600, "scsi0")).contains("size=33G");
  }

  @Test
  void aPlanShowsTheChangedWordOfALongTextAsText() {
    String text =
        "description=" + "Some words. ".repeat(20) + "Then %s it. " + "More words. ".repeat(20);
    done("import 100");
    as("human").run("guest", "set", "100", text.formatted("check").strip());
    done("apply --yes");
    as("human").run("guest", "set", "100", text.formatted("__erase__").strip());
    assertThat(done("plan")).contains("…Then check it.… → …Then __erase__ it.…");
    assertThat(done("plan --markdown")).contains("Then \\_\\_erase").doesNotContain("Some words");
  }

  @Test
  void theExampleOfEachCollectionIsAValidEntry() throws IOException {
    SafeFile.write(folder.resolve("host/exporter.sh"), "true");
    for (ClusterCollection row : ClusterCollections.ALL) {
      String noun = ResourceKinds.of(row).command();
      String example = row.isOnly() ? row.example().split(" ", 2)[1] : row.example();
      done(noun + (row.isPermanent() ? " set " : " add ") + example.replace("'", ""));
      assertThat(done("validate")).contains(CountedNouns.of(1, row.kind().noun()));
    }
  }

  @Test
  void theDatacentersOptionsNeedNoId() {
    done("datacenter options set keyboard=fr");
    done("apply --yes cluster/");
    assertThat(done("options --json")).contains("\"keyboard\":\"fr\"");
    assertThat(refused("datacenter-options set state=absent")).contains("can only be changed");
  }

  @Test
  void aRepeatedFieldBecomesAList() {
    done("backup-job add nightly all=true schedule=02:00 exclude-path=/a exclude-path=/b");
    assertThat(folder.resolve("cluster/backup-jobs.json")).content().contains("[\"/a\", \"/b\"]");
  }

  @Test
  void aGuestThatIsNamedLikeAFamilyIsStillSelected() {
    done("sdn zone add lab type=simple");
    assertThat(done("plan sdn")).contains("1 SDN zone");
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            777,
            "pve-1",
            "hostname: sdn\nmemory: 512\nrootfs: local-lvm:vm-777-disk-0,size=4G\n",
            false);
    done("import 777");
    done("guest set 777 memory=768");
    assertThat(done("plan sdn")).contains("777").doesNotContain("1 SDN zone");
  }

  @Test
  void aSnapshotIsTakenAndDeletedForAWholePool() {
    done("import 100 101");
    done("pool add dev");
    done("guest set 100,101 pool=dev");
    done("apply --yes");
    done("snapshot pool:dev before-test --yes");
    assertThat(done("snapshot list 100")).contains("before-test");
    assertThat(done("snapshot list 101")).contains("before-test");
    assertThat(done("snapshot list 102")).doesNotContain("before-test");
    done("snapshot pool:dev before-test --delete --yes");
    assertThat(done("snapshot list 101")).doesNotContain("before-test");
  }

  @Test
  void aNounOnlyActsOnItsOwnKind() {
    assertThat(refused("qm stop 100 --yes"))
        .contains("100 is a container, not a VM", "pivm guest stop 100");
    for (String line :
        List.of(
            "pct stop 100 vm101 --yes",
            "stop container 101",
            "pct set 101 --memory 640",
            "pct snapshot 101 new --yes",
            "pct destroy 101")) {
      assertThat(refused(line)).contains("101 is a VM, not a container");
    }
    done("pct snapshot 100 vm101 --yes");
    assertThat(refused("backup remove local-lvm:vm-900-disk-0 --yes")).contains("is not a backup");
    assertThat(refused("delete backup local:iso/debian.iso")).contains("is not a backup");
    done("guest backup 100 --storage local --yes");
    String backup =
        done("backup list 100 --json").replaceFirst("(?s).*\"(local:backup/[^\"]+).*", "$1");
    done("backup remove " + backup + " --yes");
    assertThat(done("backup list 100 --json")).doesNotContain(backup);
  }

  @Test
  void anImportOnlySpeaksForItsGuests() {
    done("import 100");
    done("guest set 100 memory=640");
    assertThat(done("import 102")).contains("no differences for this guest.");
  }

  @Test
  void aHeldGuestIsSkippedInOneLine() {
    done("import 100 102");
    done("guest set 100,102 memory=640");
    done("guest hold 100");
    InProcess.Result result = as("human").run("apply", "--yes");

    assertThat(result.err()).containsOnlyOnce("skipped for 100").doesNotContain("100/");
    assertThat(value(102, "memory")).isEqualTo("640");
  }

  @Test
  void whatAManifestAllowsIsNotCalledApproved() {
    done("import 101");
    done("guest set 101 cores=3 restart=allowed");
    assertThat(done("plan --markdown"))
        .contains("No approval needed", "restart")
        .doesNotContain("Already approved");
  }

  @Test
  void markdownForAPullRequestFitsInAComment() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        IntStream.range(300, 320)
            .mapToObj(vmid ->
                "{\"type\": \"vm\", \"vmid\": %d, \"hostname\": \"new%<d\", \"template\": \"101\", \"memory\": 64, \"options\": {\"description\": \"%s\"}}"
                    .formatted(vmid, (vmid + "x").repeat(1000)))
            .collect(Collectors.joining(",", "[", "]")));

    InProcess.Result whole = as("human").run("plan", "--output", "markdown");
    assertThat(whole.err()).as(whole.out()).contains("65,536");
    assertThat(whole.out().length()).isGreaterThan(65_536);
    InProcess.Result comment = as("human").run("plan", "--markdown");
    assertThat(comment.out()).hasSizeLessThan(65_536).contains("## Plan", "Shortened to fit");
    assertThat(comment.err()).contains("was shortened");
  }

  @Test
  void aDisksFirstDeclaredOptionKeepsItsOthers() {
    done("guest set 101 scsi0.backup=0 scsi0.cache=writeback state=stopped --direct --yes");
    done("import --minimal 101");
    done("guest set 101 scsi0.discard=on scsi0.cache=");
    done("apply --yes");
    assertThat(value(101, "scsi0")).contains("backup=0", "discard=on").doesNotContain("cache");
  }

  @Test
  void aPartialEditIsRefusedIfTheOtherPartsCannotBeRead() {
    done("import --minimal 101");
    failReadsOf("/101/");
    for (String field : List.of("scsi0.discard=on", "tags=+a")) {
      InProcess.Result edit = as("human").run("guest", "set", "101", field);
      assertThat(edit.exit()).isEqualTo(ExitCode.WRONG_USAGE);
      assertThat(edit.err()).contains("so this would remove the others");
    }
  }

  @Test
  void aOneTimeChangeThatCannotBePlannedIsNotCalledDone() {
    done("guest set 101 ha.state=started --direct --yes");
    failReadsOf("/cluster/ha/rules");
    InProcess.Result result =
        as("human").run("guest set 101 cpuunits=80 --direct --yes --json".split(" "));
    assertThat(result.exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(result.out()).contains("its HA state could not be read");
  }

  private void failReadsOf(String path) {
    simulation
        .cluster()
        .intercept((request, answer) ->
            !request.isWrite() && request.path().contains(path)
                ? SimResponse.empty(500, "got timeout")
                : answer.apply(request));
  }
}
