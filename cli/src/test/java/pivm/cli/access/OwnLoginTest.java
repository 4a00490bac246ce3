package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.AssistantScene;
import pivm.cli.fixture.GitFolder;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.store.FileStores;
import pivm.gitops.agent.FollowedManifests;
import pivm.proxmox.ApiCall;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.ClusterApi;
import pivm.server.service.LoggedInUser;
import pivm.server.service.PageRequest;
import pivm.server.service.PlanService.Submission;
import pivm.server.service.PlanView;
import pivm.simulator.api.call.SimRequest;

/** On every route, only the approver's own login widens access. */
class OwnLoginTest extends GrantingFixture {
  private static final String GRANT = "eva@pve PUT /access/acl";
  private static final String START_AND_STOP =
      """
      {'changes': [
        {'action': 'create', 'kind': 'role', 'id': 'Operator', 'set': ['privs=VM.Audit,VM.PowerMgmt']},
        {'action': 'create', 'kind': 'permission', 'id': 'maria@pve:/pool/shop', 'set': ['roles=Operator']}]}
      """;

  @TempDir Path repository;

  @AfterEach
  void noLoginIsStored() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
            .doesNotContain("PVE:eva", PASSWORD);
      }
    }
  }

  private InProcess.Result person(String typed, String... words) {
    return typing(service("human"), typed, words);
  }

  private Workspace workspace() {
    return workspace(Map.of());
  }

  private Workspace workspace(Map<String, String> more) {
    var variables = new HashMap<>(service("human").environment());
    variables.putAll(more);
    return new Workspace(folder, folder, folder, variables, Map.of(), _ -> {});
  }

  private ClusterApi page(Workspace workspace) {
    return new ClusterApi(
        actor ->
            ClusterManager.open(
                workspace, new ManagerCaller(actor, "test", NetworkConfirmation.NOBODY)),
        ConfiguredEndpoints.named(workspace),
        "test",
        TimeSource.system());
  }

  private static LoggedInUser login(ClusterApi page, String user) {
    return Objects.requireNonNull(page.login(user, PASSWORD, "").visitor());
  }

  private static List<Submission> yesToAll(PlanView shown) {
    return shown.questions().stream()
        .map(one -> new Submission(one.id(), Answer.When.NOW, "yes", false))
        .toList();
  }

  private void applyOnPage(Workspace workspace) throws InterruptedException {
    var written = new CountDownLatch(1);
    afterWrite =
        (_, _) -> {
          if (!writes.isEmpty()) {
            written.countDown();
          }
        };
    try (ClusterApi page = page(workspace)) {
      LoggedInUser eva = login(page, "eva@pve");
      PlanView shown = page.plans().plan(eva, PageRequest.ALL);
      List<Submission> all = yesToAll(shown);
      LoggedInUser otto = login(page, "otto@pve");
      assertThat(
              page.plans()
                  .apply(
                      otto,
                      PageRequest.ALL,
                      shown.id(),
                      yesToAll(page.plans().plan(otto, PageRequest.ALL)),
                      false)
                  .sentence())
          .contains("may not do this", "Permissions.Modify");
      assertThat(page.plans().approve(eva, PageRequest.ALL, shown.id(), all).sentence())
          .contains("can't be approved for later");
      assertThat(page.plans().apply(eva, PageRequest.ALL, shown.id(), all, false).sentence())
          .contains("has started");
      assertThat(written.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  private static String tool(AssistantTools tools, String name, String arguments)
      throws InterruptedException {
    return tools
        .call("gemini-cli", name, JsonText.read(arguments.replace('\'', '"')).asObject())
        .text();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAssistantLetsMariaStartAndStopGuestsOnceAPersonApproves(boolean onPage) throws Exception {
    try (var tools = new AssistantTools(workspace(), "test", TimeSource.system());
        ClusterApi page = page(workspace())) {
      String planned = tool(tools, "plan_change", START_AND_STOP);
      assertThat(planned)
          .contains("needs: person", "start and stop", "own login")
          .doesNotContain("pveum");
      String id = AssistantScene.plan(planned);
      String plan = "{'plan': '" + id + "'}";
      assertThat(tool(tools, "apply_plan", plan)).contains("Nothing was done");
      if (onPage) {
        LoggedInUser eva = login(page, "eva@pve");
        String seen = Objects.requireNonNull(page.assistantPlan(eva, id).effect()).seen();
        assertThat(
                page.answerAssistant(login(page, "otto@pve"), id, seen, List.of(), false)
                    .sentence())
            .contains("Nothing was approved");
        assertThat(page.answerAssistant(eva, id, seen, List.of(), false).sentence())
            .contains("at once");
      } else {
        ended(ExitCode.NOT_PERMITTED, person("yes\notto@pve\n" + PASSWORD + "\n", "approve", id));
        ended(ExitCode.DONE, person("yes\n" + AS_EVA, "approve", id));
      }
      assertThat(tool(tools, "apply_plan", plan)).contains(id + ": done").doesNotContain("needs:");
      assertThat(tool(tools, "show_plan", plan)).contains(id + ": done");
    }
    assertThat(writes).containsExactly("eva@pve POST /access/roles", GRANT);
    assertThat(privileges("maria@pve", "/vms/101")).containsOnly("VM.Audit", "VM.PowerMgmt");
    assertThat(privileges("maria@pve", "/vms/102")).isEmpty();
  }

  @Test
  void applyAsksForALoginEvenIfPivmsTokenMayDoEverything() throws Exception {
    grant("pivm@pve", "Administrator", "/");
    writes.clear();
    declare("permissions", MARIA);
    assertThat(ended(ExitCode.UNCONFIRMED, person("yes\n\n", "apply"))).contains("own login");
    assertThat(ended(ExitCode.NOT_PERMITTED, person("yes\notto@pve\n" + PASSWORD + "\n", "apply")))
        .contains("otto@pve may not do this: missing Permissions.Modify on /pool/shop");
    applied(person("yes\n" + AS_EVA, "apply"));
    assertThat(writes).containsExactly(GRANT);
  }

  @Test
  void aPersonalTokenNeedsNoPassword() throws Exception {
    InProcess ben = as("ben@pve");
    writes.clear();
    declare("permissions", MARIA);
    applied(typing(ben, "yes\n", "apply"));
    assertThat(writes).containsExactly("ben@pve!cli PUT /access/acl");
  }

  @Test
  void aRealmIsSentWithTheLogin() throws Exception {
    declare(
        "realms",
        "{'id': 'corp', 'type': 'ad', 'domain': 'example.com', 'server1': 'dc.example.com'}");
    applied(person("yes\n" + AS_EVA, "apply"));
    assertThat(writes).containsExactly("eva@pve POST /access/domains");
  }

  @Test
  void noStoredAnswerLetsAnAllPowerfulTokenWidenAccess() throws Exception {
    grant("pivm@pve", "Administrator", "/");
    writes.clear();
    declare("permissions", MARIA);
    Question question;
    try (ClusterManager manager = manager(new Actor.Human("eva@pve"))) {
      PreparedPlan plan = manager.plan(Request.Reconcile.usual());
      manager.approvals().keep(plan);
      question = plan.planned().reviewed().openConfirmations().getFirst();
      manager
          .answers()
          .answer(
              List.of(
                  Answer.approval(question, manager.context().actor(), question.issued())
                      .inPerson()),
              question.issued());
    }
    for (String actor : List.of("timer:nightly", "assistant:gemini-cli", "human")) {
      ended(ExitCode.UNCONFIRMED, service(actor).run("apply", "--yes"));
      ended(ExitCode.UNCONFIRMED, service(actor).run("apply", "--yes", "--confirm", question.id()));
    }
    assertThat(asked(new Actor.Commit("5c398cc"))).hasSize(1);
    assertThat(writes).isEmpty();
  }

  @Test
  void aTimerNarrowsAccessIfItsTokenMayButNeverUndoesThat() throws Exception {
    declare("users", "{'id': 'anna@pve', 'groups': []}");
    InProcess timer = service("timer:nightly");
    assertThat(ended(ExitCode.UNCONFIRMED, timer.run("apply", "--yes")))
        .contains("Once a person approves")
        .doesNotContain("pveum");
    grant("pivm@pve", "Administrator", "/");
    writes.clear();
    applied(timer.run("apply", "--yes"));
    String undo = ended(ExitCode.UNCONFIRMED, timer.run("undo", "--yes"));
    ended(ExitCode.DONE, person("yes\n" + AS_EVA, "approve", AssistantScene.plan(undo)));
    assertThat(writes)
        .containsExactly(
            "pivm@pve!cli PUT /access/users/anna@pve", "eva@pve PUT /access/users/anna@pve");
  }

  @Test
  void aFailedRunIsNotResumedWithoutThePerson() throws Exception {
    grant("pivm@pve", "Administrator", "/");
    declare("permissions", MARIA);
    afterWrite = (_, proxmox) -> byRoot(proxmox, SimRequest.of("DELETE", "/access/users/eva@pve"));
    ended(ExitCode.FAILED, person("yes\n" + AS_EVA, "apply"));
    ended(ExitCode.UNCONFIRMED, service("timer:nightly").run("resume", "--yes"));
    assertThat(privileges("maria@pve", "/vms/101")).isEmpty();
  }

  @Test
  void approveSendsTheGrantAndLeavesTheRestToTheTimer() throws Exception {
    declare("permissions", MARIA);
    guests(existing(102, "'memory': 1024"));
    String id = AssistantScene.plan(text(service("timer:nightly").run("apply")));
    assertThat(ended(ExitCode.DONE, person("yes\n" + AS_EVA, "approve", id)))
        .contains("other changes are approved");
    assertThat(writes).containsExactly(GRANT);
    assertThat(pivm("plan")).contains("memory");
  }

  @Test
  void anAssistantsCommandIsAppliedByItsApprover() throws Exception {
    declare("permissions", MARIA);
    String id = AssistantScene.plan(text(service("assistant:gemini-cli").run("apply", "--yes")));
    applied(person("yes\n" + AS_EVA, "approve", id));
    assertThat(writes).containsExactly(GRANT);
  }

  @Test
  void aMoveThatWidensAccessNeedsAnApproverWhoMayMakeIt() throws Exception {
    guests(existing(102, "'pool': 'shop'"));
    InProcess timer = service("timer:nightly");
    String confirmation =
        text(service("human").run("apply")).replaceFirst(".*--confirm (\\w+).*", "$1");
    String id =
        AssistantScene.plan(
            ended(ExitCode.UNCONFIRMED, timer.run("apply", "--yes", "--confirm", confirmation)));
    assertThat(
            ended(
                ExitCode.NOT_PERMITTED, person("yes\notto@pve\n" + PASSWORD + "\n", "approve", id)))
        .contains("Pool.Allocate");
    ended(ExitCode.DONE, person("yes\n" + AS_EVA, "approve", id));
    applied(timer.run("apply", "--yes"));
  }

  @Test
  void thePageSendsTheSessionsLogin() throws Exception {
    declare("permissions", MARIA);
    applyOnPage(workspace());
    assertThat(writes).containsExactly(GRANT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"page", "terminal", "reverted"})
  void aCommitsGrantWaitsForAPersonWhileTheRestIsApplied(String route) throws Exception {
    GitFolder git = GitFolder.in(repository.resolve("work"));
    String guests = "[" + existing(102, "'memory': 512").replace('\'', '"') + "]";
    git.write(ResourceKinds.GUESTS.path().toString(), guests);
    git.commit("Start");
    InProcess agent = service("human");
    ended(ExitCode.DONE, agent.run("gitops", "enable", git.folder().toString(), "--yes"));
    ended(ExitCode.DONE, agent.run("gitops", "run", "--once"));
    git.write(ResourceKinds.GUESTS.path().toString(), guests.replace("512", "1024"));
    git.write("cluster/permissions.json", ("{'permissions': [" + MARIA + "]}").replace('\'', '"'));
    git.commit("Let Maria in");
    String status = text(agent.run("gitops", "run", "--once"));
    assertThat(status).contains("needs approval for 1 change").doesNotContain("pveum");
    assertThat(api(ApiCall.get("/nodes/pve-1/lxc/102/config")).asObject().integer("memory", 0))
        .isEqualTo(1024);
    if (route.equals("reverted")) {
      git.write("cluster/permissions.json", "{\"permissions\": []}");
      git.commit("Keep Maria out");
      agent.run("gitops", "run", "--once");
    }
    if (route.equals("page")) {
      Files.writeString(folder.resolve("variables.json"), "{}");
      applyOnPage(
          new FollowedManifests(
                  workspace(Map.of("PIVM_GITOPS_URL", git.folder().toString())),
                  FileStores.all(folder.resolve("state")).getFirst())
              .shown());
    } else {
      ended(ExitCode.DONE, person("yes\n" + AS_EVA, "approve", AssistantScene.plan(status)));
    }
    assertThat(writes).isEqualTo(route.equals("reverted") ? List.of() : List.of(GRANT));
    ended(ExitCode.DONE, agent.run("gitops", "run", "--once"));
  }

  @Test
  void anApproverNarrowsTheirOwnAccessOnThePage() throws Exception {
    declare("permissions", "{'path': '/vms/102', 'user': 'eva@pve', 'roles': ['PVEAuditor']}");
    applyOnPage(workspace());
    assertThat(writes).containsExactly(GRANT);
  }

  @Test
  void approvingWithAPersonalTokenSendsWhatTheTimersTokenCannot() throws Exception {
    InProcess ben = as("ben@pve");
    writes.clear();
    declare("users", "{'id': 'anna@pve', 'groups': []}");
    applied(
        typing(
            ben,
            "yes\n",
            "approve",
            AssistantScene.plan(text(service("timer:nightly").run("apply", "--yes")))));
    assertThat(writes).containsExactly("ben@pve!cli PUT /access/users/anna@pve");
  }
}
