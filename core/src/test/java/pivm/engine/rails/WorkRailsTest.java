package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.said;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/** Updates of nodes and images are checked by the same safety rails as changes to guests. */
class WorkRailsTest {

  private static World world(Operation... operations) {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .storage("zfs", "zfspool", "images", "rootdir")
            .lxc(210, "web", "pve-01", true, "rootfs: zfs:subvol-210-disk-0");
    for (Operation operation : operations) {
      world.steps.add(
          new Step(
              "work/" + world.steps.size(),
              new TreeSet<>(),
              operation,
              "pve-01",
              ChangeEffect.NONE,
              0,
              new TreeSet<>()));
    }
    return world;
  }

  @Test
  void whatIsDeletedIsAskedForByName() {
    ReviewedPlan reviewed =
        world(new ImageOperation.Delete("local", "local:iso/old.iso", false)).review();
    assertThat(reviewed.openConfirmations())
        .singleElement()
        .satisfies(question ->
            assertThat(question.question()).isEqualTo("delete image local:iso/old.iso"));
    assertThat(reviewed.runnable()).isEmpty();
  }

  private static World network(String address, boolean keep) {
    ApiCall bridge =
        ApiCall.post("/nodes/pve-01/network").with("iface", "vmbr5").with("cidr", address);
    World world =
        world(
            new NetworkOperation.Stage("pve-01", List.of(bridge), "basis"),
            new NetworkOperation.Apply("pve-01", 90, keep));
    world.steps.set(1, world.steps.get(1).withAfter(new TreeSet<>(Set.of("work/0"))));
    return world;
  }

  private static ReviewedPlan onNode(World world) {
    return Rails.review(
        world.request().with(draft -> draft.shells = new TreeSet<>(Set.of("pve-01"))));
  }

  @Test
  void anAnswerHoldsForWhatWasShownAndForNothingElse() {
    Question asked = onNode(network("10.5.0.1/24", false)).openConfirmations().getFirst();
    var given = Answer.byId(asked);

    World same = network("10.5.0.1/24", true);
    same.given.add(given);
    assertThat(onNode(same).openConfirmations()).isEmpty();

    World other = network("10.6.0.1/24", false);
    other.given.add(given);
    ReviewedPlan reviewed = onNode(other);
    assertThat(reviewed.openConfirmations()).hasSize(1);
    assertThat(said(reviewed, Rail.DESTRUCTIVE, "work/1"))
        .contains("the plan has changed since it was shown");
  }

  /** An assistant could otherwise approve its own work by editing the manifest. */
  @Test
  void whatAManifestAgreesToCountsForAnAssistantOnceAPersonAgreed() {
    World world =
        world(
            new HostOperation.Reboot("pve-01", true, "the manifest says so", List.of(), 60, false));
    assertThat(onNode(world).openConfirmations()).isEmpty();

    world.actor = new Actor.Assistant("gemini-cli");
    ReviewedPlan reviewed = onNode(world);
    assertThat(reviewed.openConfirmations()).hasSize(1);
    assertThat(said(reviewed, Rail.DESTRUCTIVE, "work/0"))
        .contains("once a person has approved this entry");

    ReviewRequest request =
        world.request().with(draft -> draft.shells = new TreeSet<>(Set.of("pve-01")));
    var agreed = Rails.permissions(request);
    assertThat(agreed).hasSize(1);
    assertThat(Rails.review(request.withApprovals(World.standing(agreed))).openConfirmations())
        .isEmpty();

    World changed =
        world(
            new HostOperation.Reboot(
                "pve-01", true, "the manifest says so", List.of("x"), 60, false));
    changed.actor = world.actor;
    assertThat(
            Rails.review(
                    changed
                        .request()
                        .with(draft -> draft.shells = new TreeSet<>(Set.of("pve-01")))
                        .withApprovals(World.standing(agreed)))
                .openConfirmations())
        .hasSize(1);
  }

  @Test
  void withoutARootShellWhatTakesOneIsNotPermitted() {
    World world =
        world(
            new NetworkOperation.Apply("pve-01", 90, false),
            new HostOperation.Reboot("pve-01", true, null, List.of(), 60, false));
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.notPermitted()).isTrue();
    assertThat(said(reviewed, Rail.RIGHTS, "work/0"))
        .startsWith("blocked: network of pve-01 needs a root shell on pve-01");
    assertThat(said(reviewed, Rail.RIGHTS, "work/1"))
        .startsWith("blocked: node pve-01 needs a root shell on pve-01");
  }

  @Test
  void aMissingPrivilegeIsNamedWithWhatGrantsIt() {
    World world =
        world(
            new ImageOperation.Download(
                "local",
                "iso",
                "a.iso",
                new ImageOperation.Origin(
                    "a", "", "https://mirror.example/a.iso", null, "", null, -1)));
    world.rights =
        new AccessRights(
            false,
            new TreeMap<>(
                Map.of("/", new TreeSet<>(Set.of("Sys.Audit", "VM.Audit", "VM.Backup")))));
    assertThat(said(world.review(), Rail.RIGHTS, "work/0"))
        .contains("missing Datastore.AllocateTemplate on /storage/local");
  }

  @Test
  void theRightToDeleteFilesIsGrantedOnTheirStorageAlone() {
    World world = world(new ImageOperation.Delete("local", "local:iso/old.iso", true));
    world.rights =
        new AccessRights(
            false,
            new TreeMap<>(
                Map.of("/", new TreeSet<>(Set.of("Sys.Audit", "VM.Audit", "VM.Backup")))));
    assertThat(said(world.review(), Rail.FILE_RIGHTS, "work/0"))
        .contains("missing Datastore.Allocate on /storage/local to delete a file there")
        .contains("pveum role add PIVM-", "--privs Datastore.Allocate;")
        .contains("pveum acl modify /storage/local", "--roles PIVM-");
  }

  @Test
  void aFileThatMayNotBeReplacedLeavesOutItselfAlone() {
    var origin =
        new ImageOperation.Origin("a", "", "https://mirror.example/a.iso", null, "", null, -1);
    World world =
        world(
            new ImageOperation.Transfer("local", "iso", "a.iso", origin, true, true),
            new ImageOperation.Transfer("local", "iso", "b.iso", origin, false, false));
    world.rights =
        new AccessRights(
            false,
            new TreeMap<>(
                Map.of(
                    "/",
                    new TreeSet<>(Set.of("Sys.Audit", "VM.Audit", "Datastore.AllocateTemplate")))));
    ReviewedPlan reviewed = world.review();
    assertThat(reviewed.notPermitted()).isFalse();
    assertThat(reviewed.blocked()).isFalse();
    assertThat(reviewed.runnable()).extracting(Step::id).containsExactly("work/1");
    assertThat(said(reviewed, Rail.FILE_RIGHTS, "work/0"))
        .contains("pveum acl modify /storage/local", "--roles PIVM-");
  }

  @Test
  void aContainerIsSavedBeforeItsPackagesAreUpgraded() {
    World world =
        world(
            new PatchOperation.Upgrade(
                210, "apt", false, new PatchOperation.Terms(null, false, false, 60, 60)));
    ReviewedPlan reviewed =
        Rails.review(world.request().with(draft -> draft.shells = new TreeSet<>(Set.of("pve-01"))));
    assertThat(reviewed.runnable()).extracting(Step::id).containsExactly("210/snapshot", "work/0");
  }

  @Test
  void anUpgradeWithoutProtectionHasToBeAcceptedInItsManifest() {
    for (boolean accepted : new boolean[] {true, false}) {
      World world =
          world(
              new PatchOperation.Upgrade(
                  210, "apt", false, new PatchOperation.Terms(null, false, accepted, 60, 60)));
      world.lxc(210, "web", "pve-01", true, "rootfs: zfs:subvol-210-disk-0", "mp0: /srv,mp=/srv");
      assertThat(said(onNode(world), Rail.SNAPSHOT, "work/0"))
          .startsWith(accepted ? "allowed: 210 is changed without protection" : "blocked: ");
    }
  }

  @Test
  void nothingIsDoneToANodeThatIsNotThere() {
    World world = world(new ImageOperation.Delete("local", "local:iso/old.iso", false));
    world.offline("pve-01");
    assertThat(said(world.review(), Rail.QUORUM, "work/0"))
        .isEqualTo("blocked: image local:iso/old.iso can't be changed: the node pve-01 is offline");
  }

  private static ReviewedPlan patched(World world) {
    return onNode(world.preflight(210));
  }

  @Test
  void whatTheManifestOfPatchesAgreesToNeedsNoAnswer() {
    var back = new PatchOperation.Terms(null, true, false, 60, 60);
    var only = new PatchOperation.Terms(null, false, false, 60, 60);
    World world =
        world(
            new PatchOperation.Upgrade(210, "apt", false, back),
            new PatchOperation.RebootIfRequired(210, only));
    assertThat(said(patched(world), Rail.DESTRUCTIVE, "work/0"))
        .isEqualTo(
            "allowed: roll back (to this run's snapshot, if its update fails) lxc 210 web; the patching"
                + " manifest says rollback_on_failure: true");
    assertThat(said(patched(world), Rail.DESTRUCTIVE, "work/1"))
        .isEqualTo(
            "allowed: restart if required (killed if it has not ended after 180 s) lxc 210 web;"
                + " the patching manifest says reboot:"
                + " if-required");
    world.preflights.clear();
    assertThat(said(onNode(world), Rail.DESTRUCTIVE, "work/0")).startsWith("confirm: ");
  }

  private static World rebooting(int timeout, String... settings) {
    var terms = new PatchOperation.Terms(null, false, false, 60, timeout);
    World world = world(new PatchOperation.RebootIfRequired(210, terms));
    world.actor = new Actor.Assistant("gemini-cli");
    return world.declare(210, DesiredGuest.Power.UNMANAGED, settings).preflight(210);
  }

  private static boolean stillAgreed(World then, World now) {
    ReviewRequest request =
        now.request().with(draft -> draft.shells = new TreeSet<>(Set.of("pve-01")));
    return Rails.review(request.withApprovals(World.standing(Rails.permissions(then.request()))))
        .openConfirmations()
        .isEmpty();
  }

  /** The guest's own entry doesn't affect the approval of its updates. */
  @Test
  void whatAPersonAgreedToForAnAssistantHoldsWhileItsEntryIsTheSame() {
    assertThat(stillAgreed(rebooting(60), rebooting(60, "cores=2"))).isTrue();
    assertThat(stillAgreed(rebooting(60), rebooting(90))).isFalse();

    List<World> restarts = new ArrayList<>();
    for (String cores : List.of("cores=2", "cores=2", "cores=4")) {
      World world = rebooting(60, cores);
      world.steps.clear();
      restarts.add(world.step("reboot", new Operation.Reboot(GuestType.LXC, 210, 60)));
    }
    assertThat(stillAgreed(restarts.get(0), restarts.get(1))).isTrue();
    assertThat(stillAgreed(restarts.get(0), restarts.get(2))).isFalse();
  }

  @Test
  void whetherANodeIsRestartedInAnyCaseIsSaid() {
    for (boolean always : new boolean[] {true, false}) {
      World world = world(new HostOperation.Reboot("pve-01", always, null, List.of(), 60, false));
      assertThat(onNode(world).openConfirmations())
          .singleElement()
          .satisfies(question ->
              assertThat(question.question())
                  .isEqualTo((always ? "reboot" : "if required, reboot") + " node pve-01"));
    }
  }
}
