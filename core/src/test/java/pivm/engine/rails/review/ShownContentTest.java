package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Described;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.World;
import pivm.proxmox.GuestType;

/** An approval is valid as long as the information shown with its question is unchanged. */
class ShownContentTest {

  private static World world() {
    return new World()
        .node("pve-01", 100, 10)
        .node("pve-02", 100, 10)
        .storage("zfs", "zfspool", "images", "rootdir")
        .lxc(210, "web", "pve-01", true, "rootfs: zfs:subvol-210-disk-0")
        .lxc(211, "db", "pve-01", true, "rootfs: zfs:subvol-211-disk-0");
  }

  private static ReviewedPlan review(World world) {
    return Rails.review(
        world.request().with(draft -> draft.shells = new TreeSet<>(List.of("pve-01", "pve-02"))));
  }

  /** True if an approval of the earlier question is still valid. */
  private static boolean holds(World then, World now) {
    Question asked = review(then).openConfirmations().getFirst();
    now.given.add(Answer.byId(asked).withBackup(false));
    return review(now).openConfirmations().isEmpty();
  }

  private static Change change(
      ObjectKind kind, String subject, String node, String value, String... notes) {
    var field = new FieldChange("what", null, value, ChangeEffect.LIVE, "");
    return new Change(
        kind,
        Described.subject(subject),
        node,
        ChangeAction.CHANGE,
        "asked",
        List.of(field),
        Arrays.asList(notes));
  }

  private static World reboot(Change... changes) {
    var reboot = new HostOperation.Reboot("pve-01", true, null, List.of(), 60, false);
    World world = world().on("pve-01", "reboot", reboot, ChangeEffect.NONE, 0);
    world.changes.addAll(Arrays.asList(changes));
    return world;
  }

  private static Change host(String... notes) {
    return change(HostOperation.KIND, "node pve-01", "pve-01", "reboot", notes);
  }

  private static World noted(String note, String fact) {
    return reboot(host(note).withFacts(List.of(fact)));
  }

  @Test
  void rewordedNotesVoidNoApprovalButOtherFactsDo() {
    World then = noted("held packages: none", "held []");

    assertThat(holds(then, noted("no package is held back", "held []"))).isTrue();
    assertThat(holds(then, noted("held packages: none", "held [linux]"))).isFalse();
  }

  private static boolean approves(Question stored, World now) {
    now.approvals.add(new Answer(stored, Answer.When.NEXT_RUN, "eva", World.NOW, false));
    return review(now).openConfirmations().isEmpty();
  }

  private static Question stored(Question asked, String subject, String words, String content) {
    return Described.question(
        asked.id(),
        subject,
        words,
        asked.steps(),
        asked.binding(),
        content,
        asked.issued(),
        asked.loss());
  }

  @Test
  void aRewordedQuestionVoidsNoApprovalOrDecline() {
    Question asked = review(destroyed(2, 2)).openConfirmations().getFirst();
    Question reworded = stored(asked, "container web", "wipe out web", asked.content());

    assertThat(approves(reworded, destroyed(2, 2))).isTrue();
    assertThat(approves(reworded, destroyed(4, 2))).isFalse();
    assertThat(reworded.key()).isEqualTo(asked.key());
    assertThat(Answer.decline(reworded, new Actor.Human("eva"), World.NOW).answers(asked)).isTrue();
  }

  @Test
  void whatIsDoneToOtherNodesAndOfAnotherKindDoesNotVoidIt() {
    Change other = change(HostOperation.KIND, "node pve-02", "pve-02", "upgrade");
    Change network = change(NetworkOperation.KIND, "vmbr5", "pve-01", "10.5.0.1/24");
    assertThat(holds(reboot(host()), reboot(host(), other, network))).isTrue();
    assertThat(holds(reboot(host()), reboot())).isFalse();
  }

  private static World network(Change change) {
    World world =
        world()
            .on(
                "pve-01",
                "apply",
                new NetworkOperation.Apply("pve-01", 90, false),
                ChangeEffect.NONE,
                0);
    world.changes.add(change);
    return world;
  }

  @Test
  void theNetworkOfANodeIsShownAsAWhole() {
    World then = network(change(NetworkOperation.KIND, "vmbr5 on pve-01", "pve-01", "10.5.0.1/24"));
    assertThat(
            holds(
                then,
                network(change(NetworkOperation.KIND, "vmbr5 on pve-01", "pve-01", "10.5.0.1/24"))))
        .isTrue();
    assertThat(
            holds(
                then,
                network(change(NetworkOperation.KIND, "vmbr5 on pve-01", "pve-01", "10.6.0.1/24"))))
        .isFalse();
  }

  private static World image(String obsolete, String other) {
    World world =
        world()
            .on(
                "pve-01",
                "delete",
                new ImageOperation.Delete("local", "local:iso/old.iso", false),
                ChangeEffect.NONE,
                0);
    world.changes.add(change(ImageOperation.KIND, "image local:iso/old.iso", "pve-01", obsolete));
    world.changes.add(change(ImageOperation.KIND, "image local:iso/new.iso", "pve-01", other));
    return world;
  }

  @Test
  void ofImagesOnlyTheOneThatIsAskedAboutCounts() {
    assertThat(holds(image("1 GiB", "2 GiB"), image("1 GiB", "3 GiB"))).isTrue();
    assertThat(holds(image("1 GiB", "2 GiB"), image("9 GiB", "2 GiB"))).isFalse();
  }

  private static Operation cores(int vmid, int cores) {
    return new Operation.Configure(
        GuestType.LXC, vmid, World.settings("cores=" + cores), new TreeSet<>());
  }

  /** Destroys a container after changes to it and to another container. */
  private static World destroyed(int own, int other) {
    return world()
        .on("pve-01", "configure", cores(210, own), ChangeEffect.NONE, 0)
        .on("pve-01", "configure", cores(211, other), ChangeEffect.NONE, 0)
        .on(
            "pve-01",
            "destroy",
            new Operation.Destroy(GuestType.LXC, 210),
            ChangeEffect.NONE,
            0,
            "configure",
            "211/configure");
  }

  @ParameterizedTest
  @CsvSource({"2, 2, true", "2, 4, true", "4, 2, false"})
  void ofWhatIsDoneToGuestsBeforeOnlyItsOwnCounts(int own, int other, boolean holds) {
    assertThat(holds(destroyed(2, 2), destroyed(own, other))).isEqualTo(holds);
  }

  /** Restarts a node after its upgrade, that of another node, and a change to a guest. */
  private static World behind(int free, int otherFree, int cores) {
    var reboot = new HostOperation.Reboot("pve-01", true, null, List.of(), 60, false);
    return world()
        .on("pve-01", "upgrade", upgrade("pve-01", free), ChangeEffect.NONE, 0)
        .on("pve-02", "upgrade-other", upgrade("pve-02", otherFree), ChangeEffect.NONE, 0)
        .on("pve-01", "configure", cores(210, cores), ChangeEffect.NONE, 0)
        .on(
            "pve-01",
            "reboot",
            reboot,
            ChangeEffect.NONE,
            0,
            "upgrade",
            "upgrade-other",
            "210/configure");
  }

  private static Operation upgrade(String node, int free) {
    return new HostOperation.Upgrade(node, false, List.of(), free, 60);
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1, true", "2, 1, 1, false", "1, 2, 1, true", "1, 1, 2, true"})
  void ofWhatIsDoneBeforeANodeRestartsOnlyItsOwnCounts(
      int free, int otherFree, int cores, boolean holds) {
    assertThat(holds(behind(1, 1, 1), behind(free, otherFree, cores))).isEqualTo(holds);
  }
}
