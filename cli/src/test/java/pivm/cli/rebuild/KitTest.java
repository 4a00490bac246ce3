package pivm.cli.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.Typist;
import pivm.cli.fixture.Webhook;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.NotificationKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitFiles;
import pivm.engine.procedures.kit.KitLocation;
import pivm.engine.procedures.kit.KitRestore;
import pivm.engine.procedures.kit.OfflineKey;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.run.history.History;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.gitops.agent.AgentState;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.CommandRunner;
import pivm.simulator.Simulation;
import pivm.simulator.state.User;

@Tag("user")
class KitTest extends CollectionsFixture {
  private static final String PBS =
      "storage add pbs type=pbs server=pbs.example datastore=d username=a@pbs password=env:PBS encryption-key=env:KEY --apply --yes";

  @TempDir Path outside;
  private final Map<String, String> variables = new HashMap<>();

  @Override
  public InProcess here() {
    var all = new HashMap<>(super.here().environment());
    all.putAll(variables);
    return InProcess.in(folder).with(all);
  }

  @BeforeEach
  void prepare() throws IOException {
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(outside.resolve("sim"))));
    variables.put("PIVM_KIT_TO", Files.createDirectory(outside.resolve("kits")).toString());
    Files.writeString(outside.resolve("key"), pivm("secret", "init"));
  }

  private String at(String name) {
    return outside.resolve(name).toString();
  }

  private Kit written() throws Exception {
    InProcess.Result result = here().run("kit");
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return KitLocation.find("kits", outside)
        .open(OfflineKey.parse(Files.readString(outside.resolve("key"))));
  }

  private void loseCluster() throws IOException {
    simulation.close();
    simulation =
        Simulation.start(Simulation.Options.standard().withNodes(2).withGuests(0).withSeed(77));
    variables.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(outside.resolve("new"))));
  }

  private ClusterManager manager() {
    return manager(new Actor.Timer("test"));
  }

  private User mara() {
    return simulation
        .cluster()
        .with(cluster -> Objects.requireNonNull(cluster.access().users().get("mara@pve")));
  }

  @Test
  void keysLoginsAndHistoryComeBackOnANewCluster() throws Exception {
    simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("hers");
          cluster.access().addUser("gone@pve").password("his");
          cluster.privateFiles().put("priv/realm/ad.pw", "bind");
        });
    mara().factors().add("totp:123456");
    mara().tokens().put("ci", new User.Token("former", true, 0, null));
    guests(existing(101, "'memory': 1024"));
    applied(here().run("apply", "--yes"));
    var hold = new Hold(101, Instant.EPOCH, Hold.Cause.HELD, "why", "entry");
    try (ClusterManager old = manager()) {
      old.books().hold(hold);
      old.connection()
          .proxmox()
          .call(
              ApiCall.post("/storage")
                  .with("storage", "pbs")
                  .with("type", "pbs")
                  .with("server", "pbs.example")
                  .with("datastore", "d")
                  .with("username", "a@pbs")
                  .with("password", "hunter3")
                  .with("encryption-key", "autogen"));
      Store store = old.context().store();
      try (Store.Lines killed = store.append("20200101T000000Z-killed")) {
        killed.write(
            store.journal(store.journals().getLast()).lines().findFirst().orElseThrow(), true);
      }
    }
    Kit kit = written();
    assertThat(kit.holds()).map(one -> one.on(null)).containsExactly(hold);
    assertThat(kit.config(kit.guests().getLast())).containsEntry("hostname", "db-102");
    assertThat(kit.files().below(""))
        .contains("nodes/pve-2/etc/network/interfaces", "manifests/cluster/identity.json")
        .noneMatch(name -> name.endsWith(".key") || name.startsWith("manifests/state"));
    assertThat(pivm("kit", "--sheet"))
        .contains("pbs.example", kit.summary().recipient())
        .doesNotContain("hunter3");

    loseCluster();
    assertThat(pivm("kit")).contains("No kit was written", "pivm rebuild");
    simulation.cluster().change(cluster -> cluster.access().addUser("mara@pve"));
    var restore = new KitRestore(kit);
    try (ClusterManager fresh = manager()) {
      Store store = fresh.context().store();
      for (boolean first : List.of(true, false)) {
        restore.store(store);
        assertThat(restore.storage(fresh.connection().proxmox(), "pbs", names -> names))
            .isEqualTo(first);
        assertThat(restore.serviceSecrets(fresh.connection().shell(), "pve-1"))
            .hasSize(first ? 1 : 0);
        assertThat(
                restore.logins(
                    fresh.connection().shell(),
                    "pve-1",
                    Set.of(simulation.token().split("=", 2)[0])))
            .anyMatch(line -> line.contains("gone@pve"));
      }
      assertThat(store.journals()).hasSize(2);
      assertThat(store.journal(store.journals().getFirst()).lines()).hasSize(2);
      assertThat(new History(store).unfinished()).isEmpty();
      fresh.identityCheck().beginRebuild(kit.summary().cluster());
      assertThat(pivm("kit", "renew")).contains("only partly rebuilt");
      fresh.identityCheck().endRebuild();
    }
    assertThat(mara().password()).isEqualTo("hers");
    assertThat(mara().factors().answers()).containsExactly("totp:123456");
    assertThat(mara().tokens()).containsEntry("ci", new User.Token("former", true, 0, null));
    assertThat(pivm("kit")).contains("password and encryption key of pbs");
    assertThat(pivm("kit", "verify", "--key", at("key"))).contains("Your key opens");
    assertThat(pivm("kit", "verify", at("kits"))).contains("kits of several clusters");
  }

  @Test
  void onlyAChangeOrDamageRenewsIt() throws IOException {
    assertThat(pivm("kit", "renew")).contains("Wrote");
    assertThat(pivm("kit", "renew")).contains("is up to date").doesNotContain("Wrote");
    job("nightly", "schedule", "01:00");
    Path file =
        Path.of(here().run("kit", "renew", "--quiet").out().strip().substring("Wrote ".length()));
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 999));
    assertThat(pivm("kit", "verify", "--key", at("key"))).contains("damaged or incomplete");
    assertThat(pivm("kit", "renew")).contains("Wrote");
    variables.put("PIVM_KIT_TO", at("unmounted") + ", " + at("kits"));
    assertThat(pivm("kit", "renew")).contains("is up to date", "mount or create it");
  }

  @Test
  void aTokensKitSaysWhatItLacks() throws Exception {
    variables.remove("PIVM_SIMULATOR");
    Kit kit = written();
    assertThat(kit.config(kit.guests().getFirst())).containsEntry("memory", "512");
    assertThat(pivm("kit", "renew")).contains("-token.tar.age is up to date");
    var person =
        new Typist(new Typist.Line("Offline key", Files.readString(outside.resolve("key"))));
    assertThat(
            here()
                .on(new Terminal(true, true, true, 200, false))
                .run(person, "kit", "verify")
                .out())
        .contains("It lacks", "backup encryption keys");
    assertThat(pivm("kit", "--sheet", "--json")).contains("\"verified\":\"2");
  }

  @Test
  void aClusterThatIsPartlyReadGetsAPartialKit() throws Exception {
    written();
    simulation.cluster().change(cluster -> cluster.node("pve-2").online(false));
    assertThat(pivm("kit", "renew")).contains("-partial.tar.age", "the network of pve-2");
    assertThat(pivm("kit", "verify", at("kits"), "--key", at("key")))
        .contains("Z.tar.age, and it is intact");
  }

  @Test
  void theTimerNotifiesOfAFailure() throws IOException {
    try (var hook = new Webhook()) {
      variables.putAll(
          Map.of(
              "PIVM_KIT_TO",
              at("unmounted"),
              "PIVM_ACTOR",
              "timer:pivm-kit",
              NotificationKeys.WEBHOOK.variable(),
              hook.address()));
      assertThat(here().run("kit", "renew", "--quiet").exit()).isEqualTo(ExitCode.FAILED);
      assertThat(hook.received()).singleElement().asString().contains("recovery kit", "unmounted");
    }
  }

  @Test
  void setupAddsATimerThatMayWriteThere() throws IOException {
    Path units = Files.createDirectories(outside.resolve("machine/etc/systemd/system"));
    String said = pivm("setup", "--yes", "--root", at("machine"));
    assertThat(units.resolve("timers.target.wants/pivm-kit.timer")).as(said).isSymbolicLink();
    assertThat(units.resolve("pivm-kit.service"))
        .content()
        .contains("kit renew", "ProtectSystem=strict", "\"-" + at("kits"));
  }

  @Test
  void aWorkingCopyComesBackWithItsEdits() throws Exception {
    GitFolder git = GitFolder.in(outside.resolve("work"));
    git.write("site/" + ResourceKinds.GUESTS.path(), "[]");
    git.write("site/old.txt", "old");
    git.write("README", "above");
    git.commit("First");
    git.write("site/" + ResourceKinds.GUESTS.path(), "[ ]");
    Files.delete(git.folder().resolve("site/old.txt"));
    assertThat(
            InProcess.in(git.folder().resolve("site")).with(here().environment()).run("kit").out())
        .contains("at commit")
        .doesNotContain("lacks");
    for (int time = 0; time < 2; time++) {
      assertThat(pivm("kit", "unpack", at("kits"), at("back"), "--key", at("key")))
          .endsWith("back/site. ");
    }
    assertThat(
            CommandRunner.local(null)
                .run(List.of("git", "-C", at("back"), "status", "-s"))
                .output()
                .lines())
        .containsExactly(" M site/" + ResourceKinds.GUESTS.path(), " D site/old.txt");
    assertThat(pivm("kit", "unpack", at("kits"), ".", "--key", at("key"))).contains("isn't empty");
  }

  @Test
  void theAgentsClusterComesWithItsCommitSettingsAndSecrets() throws Exception {
    GitFolder git = GitFolder.in(outside.resolve("work"));
    git.write(ResourceKinds.GUESTS.path(), "[]");
    git.commit("First");
    Path secret = Files.writeString(outside.resolve("password"), "hunter4");
    variables.put(GitKeys.SECRETS.variable(), "file:" + secret + ",env:OTHER");
    pivm("gitops", "enable", git.folder().toString(), "--yes");
    variables.remove(GitKeys.SECRETS.variable());
    pivm("gitops", "run", "--once");
    Kit kit = written();
    pivm("gitops", "run", "--once");
    assertThat(pivm("kit", "renew")).containsOnlyOnce("is up to date").doesNotContain("Wrote");
    assertThat(kit.summary().missing()).singleElement().asString().contains("env:OTHER");

    var restore = new KitRestore(kit);
    var store = new FileStore(outside.resolve("store"));
    Files.delete(secret);
    assertThat(restore.namedFiles()).containsExactly(secret);
    restore.agent(store, outside.resolve("state"));
    restore.repository(outside.resolve("back"), _ -> {});
    assertThat(outside.resolve("state/gitops/variables.json")).content().contains(at("work"));
    assertThat(
            CommandRunner.local(null)
                .run(List.of("git", "-C", at("back"), "rev-parse", "HEAD"))
                .output()
                .strip())
        .isEqualTo(AgentState.of(store).applied());
    assertThat(
            CommandRunner.local(null)
                .run(List.of("git", "-C", at("back"), "status", "-s"))
                .output())
        .isEmpty();
  }

  @Test
  void aKitWithAFormerBackupKeyIsNeverDeleted() throws Exception {
    variables.put("PIVM_KIT_KEEP", "2");
    variables.put("PBS", "hunter3");
    variables.put("KEY", "autogen");
    pivm(PBS.split(" "));
    written();
    Path former = kits().getFirst();
    // Names have whole seconds, and the last kit of a day stays anyway.
    Path older = Path.of(former.toString().replaceFirst("\\d{8}T\\d{6}Z", "20200101T000000Z"));
    Files.move(former, older);
    for (String month : List.of("02", "03", "04")) {
      Files.copy(older, Path.of(older.toString().replace("202001", "2020" + month)));
    }
    simulation
        .cluster()
        .change(cluster -> cluster.privateFiles().put("priv/storage/pbs.enc", "another key"));
    written();
    assertThat(kits()).contains(older).hasSize(5);
  }

  @Test
  void aReplacedBackupKeyIsInEveryLaterKit() throws Exception {
    variables.put("PBS", "hunter3");
    variables.put("KEY", "autogen");
    pivm(PBS.split(" "));
    String former = written().files().text("pve/priv/storage/pbs.enc");
    pivm("storage", "set", "pbs", "encryption-key=");
    Matcher asked = Pattern.compile("--confirm (\\w+)").matcher(pivm("apply", "--yes"));
    assertThat(asked.find()).isTrue();
    applied(here().run("apply", "--yes", "--confirm", asked.group(1)));
    for (Path kit : kits()) {
      Files.delete(kit);
    }
    KitFiles files = written().files();
    assertThat(files.below("pve/priv/storage/pbs.enc"))
        .singleElement()
        .matches(
            end -> !end.isEmpty() && files.text("pve/priv/storage/pbs.enc" + end).equals(former));
  }

  private List<Path> kits() throws IOException {
    try (var files = Files.list(outside.resolve("kits"))) {
      return files.toList();
    }
  }
}
