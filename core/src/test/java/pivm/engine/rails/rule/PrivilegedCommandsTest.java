package pivm.engine.rails.rule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.AppUpdate;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.PivmRole;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.World;
import pivm.engine.rails.review.Rails;
import pivm.proxmox.GuestType;

class PrivilegedCommandsTest {
  private static final Actor COMMIT = new Actor.Commit("abc1234");
  private static final Actor PERSON = new Actor.Human("anna");
  private static final Actor TIMER = new Actor.Timer("pivm-containers");

  private static World world() {
    World world =
        new World()
            .node("pve-01", 100, 10)
            .lxc(210, "nas", "pve-01", true)
            .lxc(211, "web", "pve-01", true, "unprivileged: 1")
            .lxc(212, "source", "pve-01", false);
    var privileges = World.set(PivmRole.PRIVILEGES.toArray(new String[0]));
    privileges.add("VM.Console");
    world.rights = RightsRailTest.rights("/", privileges.toArray(new String[0]));
    return world;
  }

  private static Set<String> ofRoot(World world, Actor actor, boolean fromGit) {
    world.actor = actor;
    return Rails.review(
            world
                .request()
                .with(draft -> draft.shells = World.set("pve-01"))
                .with(draft -> draft.fromGit = fromGit))
        .personal()
        .root();
  }

  private static Operation setup(int vmid) {
    return new SetupOperation(GuestType.LXC, vmid, List.of(), "s.sh", "00", false);
  }

  @Test
  void theSetupOfACommitOrAnAssistantWaitsForRootOnlyInAPrivilegedContainer() {
    World world = world().step("setup", setup(210)).step("setup", setup(211));
    assertThat(ofRoot(world, COMMIT, true)).containsExactly("210/setup");
    assertThat(ofRoot(world, new Actor.Assistant("a"), false)).containsExactly("210/setup");
    assertThat(ofRoot(world, PERSON, true)).as("who approves it").containsExactly("210/setup");
    assertThat(ofRoot(world, PERSON, false)).isEmpty();
    assertThat(ofRoot(world, TIMER, false)).isEmpty();
  }

  @Test
  void theCloneOfAPrivilegedContainerIsPrivileged() {
    World world =
        world()
            .step(
                "clone",
                new Operation.Clone(
                    GuestType.LXC, 400, 212, true, "copy", null, null, null, null, null, null))
            .step("setup", setup(400), "clone");
    assertThat(ofRoot(world, COMMIT, true)).containsExactly("400/setup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"entrypoint=/bin/sh -c id", "env=LD_PRELOAD=/a"})
  void whatItsFirstProcessRunsIsACommandToo(String setting) {
    World world = world().configure(212, setting).configure(211, setting).configure(210, "swap=1");
    world.step(
        "create",
        new Operation.Create(GuestType.LXC, 400, World.settings(setting, "unprivileged=0")));
    world.step("create", new Operation.Create(GuestType.LXC, 401, World.settings(setting)));
    assertThat(ofRoot(world, COMMIT, true)).containsExactly("212/configure", "400/create");
    assertThat(ofRoot(world, PERSON, false)).isEmpty();
  }

  @Test
  void aHealthCheckOnlyCountsIfItIsACommand() {
    Duration within = Duration.ofMinutes(1);
    var command = new GuestHealth(null, null, false, "true", within);
    var port = new GuestHealth(22, null, false, null, within);
    World world =
        world()
            .step("command", new HealthOperation(GuestType.LXC, 210, command))
            .step("port", new HealthOperation(GuestType.LXC, 210, port));
    assertThat(ofRoot(world, COMMIT, true)).containsExactly("210/command");
  }

  @Test
  void aCommitsUpdateWaitsButAScheduledOneRuns() {
    var terms = new PatchOperation.Terms("true", false, true, 60, 30);
    World world = world().step("upgrade", new PatchOperation.Upgrade(210, "apt", false, terms));
    assertThat(ofRoot(world, COMMIT, true)).containsExactly("210/upgrade");
    assertThat(ofRoot(world, TIMER, true)).isEmpty();
  }

  private static World updating(int vmid, String text, boolean ofCommit) {
    var terms = new PatchOperation.Terms(null, false, true, 60, 30, new AppUpdate(text, ofCommit));
    return world().step("upgrade", new PatchOperation.Upgrade(vmid, "apt", false, terms));
  }

  private static ReviewRequest request(World world, Actor actor, List<Answer> approvals) {
    world.actor = actor;
    return world
        .request()
        .with(draft -> draft.shells = World.set("pve-01"))
        .withApprovals(approvals);
  }

  @Test
  void onlyAPersonsOwnUpdateCommandRunsWithoutAnApprovalOfItsText() {
    ReviewRequest own = request(updating(211, "update", false), PERSON, List.of());
    assertThat(Rails.review(own).openConfirmations()).isEmpty();
    List<Answer> approved =
        Rails.permissions(own).stream()
            .map(one -> Answer.standing(one, PERSON, own.now()))
            .toList();
    for (Actor actor : List.of(PERSON, TIMER, new Actor.Assistant("a"))) {
      World world = updating(211, "update", true);
      assertThat(Rails.review(request(world, actor, List.of())).openConfirmations()).hasSize(1);
      assertThat(Rails.review(request(world, actor, approved)).openConfirmations()).isEmpty();
      assertThat(
              Rails.review(request(updating(211, "update; id", true), actor, approved))
                  .openConfirmations())
          .hasSize(1);
    }
  }

  /** The page checks its users like a commit without an id. */
  @Test
  void onlyRootApprovesAnUpdateCommandForAPrivilegedContainer() {
    for (Actor actor : List.of(new Actor.Commit(""), new Actor.Assistant("a"))) {
      assertThat(ofRoot(updating(210, "update", false), actor, false))
          .containsExactly("210/upgrade");
      assertThat(ofRoot(updating(211, "update", false), actor, false)).isEmpty();
    }
  }
}
