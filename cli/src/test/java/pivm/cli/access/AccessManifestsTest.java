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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.Workspace;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;
import pivm.server.manager.ClusterApi;
import pivm.server.service.DatacenterView;
import pivm.server.socket.Asker;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Access;

/** Users, roles, tokens and permissions in manifests. */
class AccessManifestsTest extends CollectionsFixture {
  private static final String CI = "maria@pve!ci";

  @BeforeEach
  void people() {
    access(all -> {
      all.addUser("maria@pve");
      all.groups().put("ops", null);
      all.roles().put("Power", new TreeSet<>(Set.of("VM.PowerMgmt")));
    });
  }

  private void access(Consumer<Access> change) {
    simulation.cluster().change(cluster -> change.accept(cluster.access()));
  }

  private void grant(String path, String user, String role, boolean propagate) {
    access(all -> all.grant(new Access.Entry(path, "user", user, role, propagate)));
  }

  private List<String> held(String holder) {
    return simulation
        .cluster()
        .with(cluster ->
            cluster.access().entries().stream()
                .filter(one -> one.who().equals(holder))
                .map(one -> one.path() + " " + one.role())
                .toList());
  }

  private Set<String> users() {
    return simulation.cluster().with(cluster -> Set.copyOf(cluster.access().users().keySet()));
  }

  private String done(String line) {
    InProcess.Result result = here().run(line.split(" "));
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  private void apply() {
    applied(here().confirmed("apply", "--yes"));
  }

  private Path manifest(String name) {
    return folder.resolve("cluster/" + name + ".json");
  }

  private void directory() {
    done("realm add corp type=ad domain=a.example server1=a");
    apply();
    access(all -> {
      all.groups().put("dev-corp", null);
      all.addUser("ben@corp").groups().add("dev-corp");
      all.addUser("anna@corp").groups().addAll(List.of("dev-corp", "ops"));
      all.addUser("pivm@pve");
    });
    grant("/", "pivm@pve", "PVEAuditor", true);
  }

  @Test
  void anImportGivesAnEmptyPlanAndLeavesOutWhatOthersOwn() {
    directory();
    access(all -> all.addUser("o'n!é+x@a.org@pve"));
    grant("/vms/999", "o'n!é+x@a.org@pve", "Power", false);
    grant("/vms", "ben@corp", "Power", false);
    grant("/vms", "ben@corp", "PVEAuditor", true);
    grant("/nodes", "maria@pve", "PVEAuditor", true);
    done("import access permissions");
    assertThat(done("plan --detailed-exitcode")).doesNotContain("is not in");
    assertThat(manifest("access"))
        .content()
        .contains("anna@corp", "o'n!é")
        .doesNotContain("ben@corp", "dev-corp", "pivm@pve", "PVEAdmin", "\"root@pam\"");
    assertThat(manifest("permissions"))
        .content()
        .contains(
            "{ \"path\": \"/nodes\", \"user\": \"maria@pve\", \"roles\": [\"PVEAuditor\"] }",
            "not_propagated")
        .doesNotContain("pivm@pve");
    done("user set anna@corp groups=");
    apply();
    assertThat(done("user show anna@corp")).contains("dev-corp").doesNotContain("ops");
  }

  @Test
  void othersSparesDirectoriesAndPivmItself() throws IOException {
    directory();
    grant("/vms", "maria@pve", "Power", true);
    declare("users", "'others': 'remove', 'tokens': [], 'roles': [],", "");
    declare("permissions", "'others': 'remove',", "");
    here().confirmed("apply", "--yes");
    assertThat(done("plan")).contains("left alone", "anna@corp");
    assertThat(users())
        .contains("root@pam", "pivm@pve", "anna@corp", "ben@corp")
        .doesNotContain("maria@pve");
    assertThat(held("pivm@pve")).isNotEmpty();
  }

  @Test
  void onePlanCreatesAPermissionWithEverythingThatItNames() throws IOException {
    guests("{" + NEW_GUEST + ", 'storage': 'local-lvm:4'}");
    Stream.of(
            "pool add test",
            "role add See privs=VM.Audit",
            "group add qa",
            "user add eva@pve groups=qa",
            "token add eva@pve!ci",
            "permission add eva@pve!ci:web roles=See",
            "permission add qa:/pool/test/ roles=See")
        .forEach(this::done);
    assertThat(pivm("plan")).doesNotContain("doesn't exist");
    apply();
    assertThat(held("eva@pve!ci")).containsExactly("/vms/300 See");
    assertThat(held("qa")).containsExactly("/pool/test See");
  }

  @Test
  void editsImportAndUndoFindAnEntryThatNamesItsGuest() throws IOException {
    declare(
        "permissions",
        "'promises': ['only group:ops can delete tag:prod'],",
        "{'guest': 'db-101', 'user': 'maria@pve', 'roles': ['Power']}");
    apply();
    done("import permissions");
    done("permission set maria@pve:101 roles=PVEAuditor");
    apply();
    assertThat(held("maria@pve")).containsExactly("/vms/101 PVEAuditor");
    applied(here().confirmed("undo", "--yes"));
    assertThat(held("maria@pve")).containsExactly("/vms/101 Power");
    assertThat(manifest("permissions"))
        .content()
        .containsOnlyOnce("maria@pve")
        .contains("db-101", "tag:prod");
  }

  @Test
  void aRemovedUserTakesItsEntriesAlongAndUndoBringsThemBack() {
    done("token add " + CI);
    done("permission add maria@pve:/vms roles=Power");
    done("permission add " + CI + ":/vms roles=Power");
    apply();
    done("user remove maria@pve");
    assertThat(pivm("plan")).contains("second factors", "disable it instead");
    apply();
    assertThat(users()).doesNotContain("maria@pve");
    applied(here().confirmed("undo", "--yes"));
    assertThat(held(CI)).containsExactly("/vms Power");
  }

  @Test
  void whatProxmoxWouldSilentlyAcceptIsBlocked() throws IOException {
    grant("/vms/101", "maria@pve", "Power", true);
    declare(
        "roles",
        "'users': [{'id': 'x@nowhere'}],",
        "{'id': 'Power', 'state': 'absent'}, {'id': 'Old', 'privs': 'VM.Monitor'}");
    declare(
        "permissions",
        "{'guest': 'gone', 'group': 'ops', 'roles': 'PVEAuditor'}, {'path': '/vms/102', 'group': 'ops', 'roles': 'PVEAuditor'}, {'guest': 'db-102', 'group': 'ops', 'state': 'absent'}");
    assertThat(pivm("plan"))
        .contains(
            "maria@pve:/vms/101 uses it",
            "no privilege VM.Monitor",
            "no realm nowhere",
            "No guest is named gone",
            "Another entry declares ops:/vms/102");
  }

  @Test
  void validateNamesTheLineOfAMistake() throws IOException {
    declare(
        "users", "{'id': 'root@pam', 'state': 'absent'}, {'id': 'a@pve', 'expire': '1.3.2030'}");
    declare(
        "permissions",
        "'promises': [\n7],",
        "\n{'path': '/', 'user': 'maria', 'roles': 'Power'},\n{'group': 'ops'}");
    assertThat(pivm("validate"))
        .contains(
            "can't be removed",
            "a date such as",
            "permissions.json:2",
            "permissions.json:3",
            "user is 'maria'",
            "exactly one of path, guest");
  }

  @Test
  void anEntryThatSomebodyChangedMeanwhileIsLeftAlone() {
    done("permission add maria@pve:/vms roles=Power");
    meanwhile(cluster ->
        cluster.access().grant(new Access.Entry("/vms", "user", "maria@pve", "NoAccess", true)));
    assertThat(here().confirmed("apply", "--yes").exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(held("maria@pve")).containsExactly("/vms NoAccess");
  }

  @Test
  void thePageListsAnEntryThatNamesItsGuestOnce() throws Exception {
    grant("/vms/101", "maria@pve", "Power", true);
    declare("permissions", "{'guest': 'db-101', 'user': 'maria@pve', 'roles': 'PVEAuditor'}");
    var site = new Workspace(folder, folder, folder, here().environment(), Map.of(), _ -> {});
    try (var page =
        new ClusterApi(
            this::manager, ConfiguredEndpoints.named(site), "test", TimeSource.system())) {
      var visitor = Objects.requireNonNull(page.login("root@pam", "simulated", "").visitor());
      assertThat(new Asker(page, visitor).ask(DatacenterView.class, "permissions").toString())
          .contains("maria@pve:db-101, state=DIFFERS")
          .doesNotContain("maria@pve:/vms/101");
    }
  }

  private InProcess asMaria() {
    done("token add " + CI + " privsep=false");
    apply();
    return with(here(), "PIVM_TOKEN", done("token issue " + CI + " --yes").strip());
  }

  @Test
  void aFilteredListIsNotCompared() {
    done("permission add ops:/nodes roles=PVEAuditor");
    InProcess maria = asMaria();
    grant("/", "maria@pve", "PVEAuditor", true);
    grant("/access", "maria@pve", "NoAccess", true);
    assertThat(maria.run("plan").toString().replaceAll("\\s+", " "))
        .contains("Can't be read without Sys.Audit on /access");
    assertThat(maria.run("import", "--all").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aTimerThatMayNotChangeAccessDoesTheRestAndIsAdvisedNoGrant() {
    InProcess timer = with(asMaria(), "PIVM_ACTOR", "timer:apply");
    access(all -> all.roles().put("PIVM", new TreeSet<>(PivmRole.PRIVILEGES)));
    grant("/", "maria@pve", "PIVM", true);
    Stream.of(
            "permission add ops:db-101 roles=Power",
            "role add See privs=VM.Audit",
            "user add eva@pve",
            "pool add test")
        .forEach(this::done);
    String run = timer.run("apply", "guests", "cluster/", "--yes").toString();
    assertThat(run).doesNotContain("pveum");
    assertThat(held("ops")).isEmpty();
    assertThat(pools()).as(run).contains("test");
  }

  @Test
  void onlyAPersonGetsATokensSecretAndNoFileDoes() throws IOException {
    done("token add " + CI);
    apply();
    String first = secret();
    for (String actor : List.of("assistant:x", "timer:x")) {
      assertThat(with(here(), "PIVM_ACTOR", actor).run("token", "issue", CI, "--yes").exit())
          .isEqualTo(ExitCode.UNCONFIRMED);
    }
    assertThat(pivm("token", "issue", CI)).contains("--yes");
    assertThat(secret()).isEqualTo(first);
    assertThat(done("token issue " + CI + " --yes").strip())
        .isEqualTo(CI + "=" + secret())
        .doesNotContain(first);
    try (Stream<Path> files = Files.walk(folder)) {
      files
          .filter(Files::isRegularFile)
          .forEach(file ->
              assertThat(file)
                  .content(StandardCharsets.ISO_8859_1)
                  .doesNotContain(first, secret()));
    }
  }

  private String secret() {
    return simulation
        .cluster()
        .with(cluster ->
            Objects.requireNonNull(cluster.access().users().get("maria@pve"))
                .tokens()
                .values()
                .iterator()
                .next()
                .secret());
  }

  @Test
  void anAssistantPlansARoleAndItsPermissionsInOneCall() throws Exception {
    var site = new Workspace(folder, folder, folder, here().environment(), Map.of(), _ -> {});
    try (var tools = new AssistantTools(site, "test", TimeSource.system())) {
      String plan =
          tools
              .call(
                  "test",
                  "plan_change",
                  JsonText.read(
                          """
                          {"changes": [
                            {"action": "create", "kind": "role", "id": "Operator", "set": ["privs=VM.Audit,VM.PowerMgmt"]},
                            {"action": "create", "kind": "permission", "id": "maria@pve:db-101", "set": ["roles=Operator"]}]}
                          """)
                      .asObject())
              .text();
      assertThat(plan).contains("role Operator", "maria@pve:/vms/101", "needs: person");
    }
  }

  private static InProcess with(InProcess shell, String name, String value) {
    var environment = new HashMap<>(shell.environment());
    environment.put(name, value);
    return shell.with(environment);
  }

  @Test
  void aRemovedPoolOrStorageTakesItsEntriesAlong() throws IOException {
    declare("storages", NAS);
    Stream.of("pool add test", "pool add test2").forEach(this::done);
    Stream.of("/pool/test", "/pool/test2", "/storage/nas")
        .forEach(path -> done("permission add ops:" + path + " roles=Power"));
    apply();
    done("pool remove test");
    done("storage remove nas");
    apply();
    assertThat(held("ops")).containsExactly("/pool/test2 Power");
    assertThat(manifest("permissions")).content().containsOnlyOnce("ops");
  }

  @Test
  void aSecretIsShownAsSet() {
    done("realm add sso type=openid issuer-url=https://a.example client-id=c client-key=env:NAS");
    apply();
    assertThat(pivm("realm", "show", "sso")).contains("client-key set");
  }

  @Test
  void aNewGuestIsFoundBeforeTheClustersListHasItsName() throws IOException {
    declare("permissions", "{'guest': 'young', 'group': 'ops', 'roles': 'Power'}");
    Faults.in(simulation.cluster())
        .once(
            call -> call.path().equals("/cluster/resources"),
            new Fault.ConcurrentChange(
                "a new guest",
                _ ->
                    simulation
                        .cluster()
                        .addGuest(Kind.LXC, 103, "pve-1", "hostname: young\n", false)));
    assertThat(pivm("plan")).contains("1 permission to create").doesNotContain("blocked");
  }
}
