package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.rails.Answer;
import pivm.proxmox.TimeSource;
import pivm.server.manager.ClusterApi;
import pivm.server.service.PageRequest;
import pivm.server.service.PlanService;
import pivm.server.service.PlanView;
import pivm.server.service.RequestResult;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.HostSystem;

/** The nodes' packages, kernel settings, keys, files and scripts. */
class NodeSystemTest extends NodeSystemFixture {
  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
  private static final String SWAPPINESS = "/proc/sys/vm/swappiness";
  private static final String SYSCTL = "'sysctls': [{'id': '*/vm.swappiness', 'value': 10}], ";

  @Test
  void everyKindIsAppliedOnceAndUndoneAsFarAsItCanBe() throws IOException {
    host(1).write("/etc/motd", "old\n");
    host(2).write("/etc/motd", "older\n");
    List<?> before = List.of(etc(1), etc(2));
    SafeFile.write(folder.resolve("host/motd"), "\uFEFFWelcome\r\n");
    declare(
        "node-files",
        SYSCTL
            + "'packages': [{'id': '*/fail2ban'}], 'modules': [{'id': '*/vfio-pci'}], 'kernel_args': [{'id': 'pve-2/iommu', 'value': 'pt'}], 'scripts': [{'id': '*/once', 'text': 'true'}], 'root_keys': [{'id': 'ops', 'key': '"
            + KEY
            + " a@b'}], ",
        "{'id': '*/etc/motd', 'source': 'host/motd'}");
    assertThat(pivm("plan"))
        .contains("can't be compared or undone", "no automatic way back")
        .doesNotContain("older");
    assertThat(pivm("plan", "nodes", "--diff")).contains("- older + Welcome");
    assertThat(run("apply")).contains("pivm node reboot pve-2").doesNotContain("Verified");
    assertThat(host(2).running()).doesNotContain("iommu");
    reboot();
    applied(here().run("apply", "--yes"));
    assertThat(host(2).running()).isEqualTo("root=ZFS=rpool/ROOT/pve-1 boot=zfs quiet iommu=pt");
    assertThat(etc(2))
        .containsEntry("/etc/motd", new HostSystem.File("Welcome\n", "644", "root:root"));

    assertThat(run("undo")).contains("stays installed", "did stays");
    assertThat(List.of(etc(1), etc(2))).isEqualTo(before);
    assertThat(host(1).sysctl(SWAPPINESS)).isEqualTo("60");
    reboot();
    applied(here().run("apply", "--yes"));
    assertThat(host(1).scripts()).containsExactly("true\n");
  }

  @Test
  void anAssistantDoesNotSeeTheTextThatANodeHas() throws IOException {
    host(1).write("/etc/postfix/sasl_passwd", "relay me:hunter2\n");
    declare("node-files", "{'id': 'pve-1/etc/postfix/sasl_passwd', 'text': 'another relay'}");
    assertThat(
            with(here(), "PIVM_ACTOR", "assistant:gemini-cli")
                .run("plan", "nodes", "--diff")
                .toString())
        .contains("only a person may see", "+ another relay")
        .doesNotContain("hunter2");
    assertThat(with(here(), "CI", "true").run("plan", "nodes", "--diff").toString())
        .doesNotContain("hunter2");
    assertThat(pivm("plan", "nodes", "--diff")).contains("hunter2");
    String refused = with(here(), "PIVM_ACTOR", "assistant:gemini-cli").run("apply", "--yes").err();
    assertThat(
            here()
                .on(new Terminal(true, true, true, 100, false))
                .run(
                    new Typist(new Typist.Line("Type yes", () -> "")),
                    "approve",
                    refused.replaceFirst("(?s).*pivm approve (\\w+).*", "$1"),
                    "--diff")
                .toString())
        .contains("- relay me:hunter2", "1 | another relay");
  }

  @Test
  void rootReadsWhatItIsAskedAboutAndAPlanDoesNot() throws IOException {
    SafeFile.write(folder.resolve("host/s.sh"), "set -e\necho '<b>'\n");
    declare(
        "node-files",
        "'packages': [{'id': '*/cockpit'}], 'scripts': [{'id': '*/s', 'source': 'host/s.sh'}], ",
        "{'id': '*/etc/login', 'text': 'hunter2', 'mode': '0600'}");
    assertThat(pivm("plan"))
        .contains("apt also installs cockpit-ws and network-manager", "apt also upgrades libc6")
        .doesNotContain("hunter2", "echo");
    assertThat(here().run("apply").toString())
        .contains("2 lines")
        .doesNotContain("hunter2", "echo");
    InProcess.Result asked =
        here()
            .on(new Terminal(true, true, true, 100, false))
            .run(new Typist(new Typist.Line("Type yes", () -> "")), "apply");
    assertThat(asked.err())
        .containsOnlyOnce("1 | set -e\n      2 | echo '<b>'\n")
        .contains("1 | hunter2", "pve-1 and pve-2: apt also installs cockpit-ws and")
        .containsSubsequence("package cockpit", "apt also", "node file /etc/login");
    assertThat(asked.out()).doesNotContain("hunter2");
    assertThat(run("apply")).contains("Verified");
    assertThat(run("undo")).doesNotContain("hunter2");
    assertThat(etc(1)).doesNotContainKey("/etc/login");
  }

  @Test
  void aptInstallsNothingThatRootWasNotShown() throws IOException {
    declare("node-packages", "{'id': 'pve-1/cockpit'}");
    host(1).publish("cockpit", "cockpit-ws", "exim4");
    assertThat(question()).doesNotContain("exim4", "can't be listed");
    assertThat(run("apply")).contains("also install or upgrade exim4", "It is as it was before");
    assertThat(host(1).packages()).doesNotContainKey("cockpit");
    assertThat(question()).contains("pve-1: apt also installs cockpit-ws and exim4");
    assertThat(run("apply")).contains("Verified");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "\"\" | lists are out of date",
        "'files': [{'id': 'pve-1/etc/apt/sources.list.d/a.list', 'text': 'deb x'}], | its sources",
        "'package_sources': [{'id': 'pve-1/no-subscription', 'enabled': true}], | its sources"
      })
  void rootIsToldIfAptsListCannotBeKnownAndOneApplyIsEnough(String more, String reason)
      throws IOException {
    declare("node-packages", more, "{'id': 'pve-1/app'}");
    host(1).publish("app", "library");
    host(1).outdateLists();
    assertThat(question()).contains("further packages, which can't be listed", reason);
    assertThat(here().run(confirming(question())).toString()).contains("Verified");
  }

  @Test
  void anotherValueOfASecretIsAnotherQuestion() throws IOException {
    declare("node-files", "{'id': 'pve-1/etc/login', 'content': {'secret': 'env:LOGIN'}}");
    InProcess first = with(here(), "LOGIN", "hunter2");
    InProcess second = with(here(), "LOGIN", "hunter3");
    InProcess elsewhere = with(first, "PIVM_SETUP_STATE_DIR", folder.resolve("other").toString());
    assertThat(
            Stream.of(first, second, elsewhere)
                .map(one -> one.run("apply").err().replaceFirst("(?s).*, mark (\\w+).*", "$1")))
        .allMatch(mark -> mark.length() == 16)
        .doesNotHaveDuplicates();

    assertThat(second.run(confirming(first.run("apply").err())).toString())
        .contains("a secret has another value");
    assertThat(etc(1)).doesNotContainKey("/etc/login");
    applied(second.run(confirming(second.run("apply").err())));
  }

  @Test
  void aSecretThatChangesWhileRootIsAskedIsNotSent() throws IOException {
    Path secret = folder.resolve("login");
    SafeFile.write(secret, "hunter2");
    declare("node-files", "{'id': 'pve-1/etc/login', 'content': {'secret': 'file:login'}}");
    SafeFile.write(folder.resolve("next"), "hunter3");
    var yes =
        new Typist.Line(
            "Type yes",
            () -> folder.resolve("next").toFile().renameTo(secret.toFile()) ? "yes" : "");
    assertThat(
            here()
                .on(new Terminal(true, true, true, 100, false))
                .run(new Typist(yes), "apply")
                .toString()
                .replaceAll("\\s+", " "))
        .contains("not started: it needs approval");
    assertThat(etc(1)).doesNotContainKey("/etc/login");
  }

  @Test
  void aPrivateFilesTextIsInNoJournal() throws IOException {
    for (String text : List.of("hunter2", "hunter3")) {
      declare("node-files", "{'id': 'pve-1/etc/login', 'text': '" + text + "', 'mode': '0600'}");
      assertThat(run("apply")).contains("Verified");
    }
    assertThat(run("undo")).contains("Verified");
    assertThat(host(1).lines("/etc/login")).containsExactly("hunter2");
    try (Stream<Path> files = Files.walk(folder.resolve("state/clusters"))) {
      assertThat(files.filter(Files::isRegularFile))
          .isNotEmpty()
          .allSatisfy(file ->
              assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("hunter"));
    }
  }

  private String question() {
    return here().run("apply").err().replaceAll("\\s+", " ");
  }

  private static String[] confirming(String question) {
    return ("apply --yes" + question.replaceFirst("(?s).*?(( --confirm \\w+)+).*", "$1"))
        .split(" ");
  }

  @Test
  void gitsOwnFilesAreNoSource() throws IOException {
    SafeFile.write(folder.resolve(".git/config"), "[core]\n");
    declare("node-files", "{'id': '*/etc/motd', 'source': '.git/config'}");
    assertThat(here().run("validate").toString()).contains("one of git's own files");
  }

  @ParameterizedTest
  @CsvSource({
    "PermitRootLogin no, pve-2 can't log in to pve-1",
    "AllowTcpForwarding no, migration's tunnel",
    "nosuch yes, sshd refuses"
  })
  void aNodeThatBreaksGoesBackAndTheNextIsLeftAlone(String line, String reason) throws IOException {
    var before = etc(1);
    declare(
        "node-files",
        SYSCTL + "'scripts': [{'id': '*/once', 'text': 'true'}], ",
        "{'id': '*/etc/ssh/sshd_config.d/10.conf', 'text': '" + line + "'}");
    assertThat(run("apply")).contains(reason, "is as it was before");
    assertThat(etc(1)).isEqualTo(before);
    assertThat(host(1).sysctl(SWAPPINESS)).isEqualTo("60");
    assertThat(host(1).scripts()).isEmpty();
    assertThat(host(2).changes().results()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
                   node-packages  | nosuch'                                            | Unable to locate
                   node-packages  | ifupdown'                                          | proxmox-ve, which the node needs
                   node-packages  | ntpsec'                                            | also remove chrony
                   sysctls        | vm.nosuch', 'value': 1                             | no such sysctl
                   sysctls        | vm.nr_hugepages', 'value': 900000                  | sets aside
          node-scripts   | post', 'text': 'reboot'                            | under its guests
                   kernel-args    | module_blacklist', 'value': 'a,nvme'               | nvme for the root disk
                   kernel-args    | vfio-pci.ids', 'value': '1af4:1041'                | the network of vmbr0
                   kernel-modules | e1000e', 'blacklist': true                         | the network of vmbr0
                   kernel-modules | vfio-pci', 'options': 'ids=10de:1b81,1AF4:1041'    | the network of vmbr0
                   kernel-modules | zfs', 'options': 'zfs_arc_max=8G'                  | number of bytes
                   kernel-modules | nosuch'                                            | no such module
                   node-files     | etc/modprobe.d/a.conf', 'text': 'blacklist e1000e' | the network of vmbr0
                   node-files     | etc/a', 'source': 'host/a'                         | there is no file
                   node-services  | ssh', 'enabled': false                             | can't be turned off
          """)
  void aMistakeIsNamedAndChangesNothing(String kind, String entry, String reason)
      throws IOException {
    declare(kind, "{'id': 'pve-1/" + entry + "}");
    assertThat(pivm("apply", "--yes")).contains(reason);
    assertThat(host(1).changes().results()).isEmpty();
  }

  @Test
  void aBinaryFileAServiceAndAModuleWithOptionsOnOneNode() throws IOException {
    byte[] key = {(byte) 0x99, 2, '\r', '\n', 0, (byte) 0xff};
    Files.write(folder.resolve("vendor.gpg"), key);
    declare(
        "node-files",
        "'services': [{'id': '*/postfix.service', 'enabled': false}], 'modules': [{'id': '*/vfio_pci'}, {'id': 'pve-2/vfio_pci', 'options': 'disable_vga=1'}], ",
        "{'id': '*/usr/share/keyrings/vendor.gpg', 'source': 'vendor.gpg'}");
    assertThat(run("apply")).contains("Verified");
    assertThat(
            HostSystem.File.bytesOf(
                Objects.requireNonNull(etc(2).get("/usr/share/keyrings/vendor.gpg")).text()))
        .isEqualTo(key);
    assertThat(host(2).modules()).contains("vfio_pci");
    assertThat(host(2).services()).doesNotContain("postfix");
    run("undo");
    assertThat(host(2).services()).contains("postfix");
  }

  @Test
  void aCheckOnlyRunsOnceApprovedAndThenBringsItsScriptBack() throws IOException {
    String script = "{'id': 'pve-1/a', 'text': 'mkdir /srv/a', 'check': 'test -d /srv/%s'}";
    declare("node-scripts", script.formatted("a"));
    pivm("plan");
    assertThat(host(1).checks()).isEmpty();
    assertThat(run("apply")).contains("Verified");
    host(1).folders().remove("/srv/a");
    assertThat(run("apply")).containsIgnoringCase("its check fails").contains("Verified");
    assertThat(host(1).scripts()).hasSize(2);

    declare("node-scripts", script.formatted("a/"));
    pivm("plan");
    assertThat(host(1).checks()).containsOnly("test -d /srv/a");
    assertThat(run("apply")).contains("Verified");
    assertThat(host(1).scripts()).hasSize(2);
  }

  @Test
  void aCommentThatTwoKeysShareNamesNeither() throws IOException {
    host(1).write(HostSystem.KEYS, KEY + " ops\n" + KEY.replace("HR4f", "HR4g") + " ops\n");
    declare("root-keys", "{'id': 'ops', 'state': 'absent'}");
    assertThat(run("apply")).contains("several keys have this comment");
    assertThat(host(1).lines(HostSystem.KEYS)).hasSize(2);
  }

  @Test
  void aVersionOnlyStaysWhileTheFolderLacksItsText() throws IOException {
    host(1).write("/etc/motd", "old\n");
    host(2).write("/etc/motd", "old\n");
    declare("node-files", "{'id': '*/etc/motd', 'text': 'new'}");
    run("apply");
    run("undo");
    assertThat(pivm("rebuild", "--dry-run"))
        .contains("only the node has this version", "pve-2 1 node file");
    run("undo");
    host(2).write("/etc/motd", "by hand\n");
    pivm("import", "node-file/pve-2/etc/motd");
    assertThat(folder.resolve("cluster/nodes.json"))
        .content()
        .contains("host/pve-2/etc/motd")
        .doesNotContain("version");
    applied(here().run("validate"));
  }

  @Test
  void likelyMistakesOfAPassthroughAreNamed() throws IOException {
    declare(
        "kernel-modules",
        "'kernel_args': [{'id': 'pve-1/vfio-pci-ids'}, {'id': '*/intel_pstate'}], ",
        "{'id': 'pve-1/vfio-pci', 'options': 'ids=10de:ffff'}");
    assertThat(pivm("plan"))
        .contains("did you mean vfio_pci.ids?", "pve-1 has no device 10de:ffff")
        .doesNotContain("intel_iommu");
  }

  @Test
  void onThePageOnlyRootCanApprove() throws IOException {
    declare("node-files", SYSCTL, "");
    simulation
        .cluster()
        .handle(
            SimRequest.of("POST", "/access/users")
                .with("userid", "eva@pve")
                .with("password", Simulation.PASSWORD)
                .root());
    simulation
        .cluster()
        .handle(
            SimRequest.of("PUT", "/access/acl")
                .with("users", "eva@pve")
                .with("path", "/")
                .with("roles", "Administrator")
                .root());
    var site = new Workspace(folder, folder, folder, here().environment(), Map.of(), _ -> {});
    try (var page =
        new ClusterApi(
            this::manager, ConfiguredEndpoints.named(site), "test", TimeSource.system())) {
      for (String user : List.of("eva@pve", "root@pam")) {
        var visitor = Objects.requireNonNull(page.login(user, Simulation.PASSWORD, "").visitor());
        PlanView plan = page.plans().plan(visitor, PageRequest.ALL);
        assertThat(plan.asRoot().isEmpty()).isEqualTo(!user.equals("root@pam"));
        assertThat(plan.parts())
            .extracting(PlanView.Part::kind)
            .containsExactly(PlanView.Kind.OTHER, PlanView.Kind.ASKS);
        RequestResult result =
            page.plans()
                .apply(
                    visitor,
                    PageRequest.ALL,
                    plan.id(),
                    plan.questions().stream()
                        .map(
                            one -> new PlanService.Submission(one.id(), Answer.When.NOW, "", false))
                        .toList(),
                    false);
        assertThat(result.begun()).as("%s", result).isEqualTo(user.equals("root@pam"));
      }
      assertThat(
              Stream.generate(() -> pivm("plan"))
                  .limit(1000)
                  .anyMatch(plan -> plan.contains("in sync")))
          .as(() -> pivm("history"))
          .isTrue();
    }
  }

  @Test
  void oneEncryptedSecretServesEveryNodeWithoutATextOfItsOwn() throws IOException {
    declare("node-files", "{'id': '*/etc/nas'}, {'id': 'pve-2/etc/nas', 'text': 'own'}");
    pivm("secret", "init");
    pivm("secret", "encrypt", "node-file", "*/etc/nas", "content", "--from", "env:NAS");
    assertThat(run("apply")).contains("Verified").doesNotContain("env:NAS");
    assertThat(Stream.of(1, 2).flatMap(node -> host(node).lines("/etc/nas")))
        .containsExactly("hunter2", "own");
  }

  @Test
  void aContainerThatSharesTheGraphicsCardIsNamed() throws IOException {
    simulation
        .cluster()
        .addGuest(Kind.LXC, 210, "pve-1", "hostname: media\ndev0: /dev/dri/renderD128\n", false);
    declare("kernel-modules", "{'id': 'pve-1/i915', 'blacklist': true}");
    assertThat(pivm("plan")).contains("media uses a graphics card");
  }

  @Test
  void theSizeOfHugePagesPrecedesTheirNumber() throws IOException {
    declare(
        "kernel-args", "{'id': '*/hugepages', 'value': 2}, {'id': '*/hugepagesz', 'value': '1G'}");
    run("apply");
    reboot();
    assertThat(host(1).running()).endsWith("hugepagesz=1G hugepages=2");
  }

  @Test
  void aFullBootPartitionBlocksANewInitramfs() throws IOException {
    host(1).bootFree(20_000);
    declare("kernel-modules", "{'id': 'pve-1/nouveau', 'blacklist': true}");
    assertThat(pivm("plan")).contains("/boot has 19 MiB free");
  }

  @Test
  void theRunningValueCountsAndSoDoesTheFile() throws IOException {
    declare("node-files", SYSCTL, "");
    run("apply");
    host(1).sysctls().put(SWAPPINESS, "30");
    host(2).write("/etc/sysctl.d/zz-pivm.conf", "vm.swappiness = 40\n");
    assertThat(pivm("plan")).contains("30 → 10", "40 → 10");
    applied(here().confirmed("apply", "--yes"));
  }

  @Test
  void withoutAShellNothingIsInSync() throws IOException {
    declare("node-files", SYSCTL, "");
    InProcess.Result plan = withoutRoot().run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(plan.out()).contains("root shell");
    assertThat(withoutRoot().run("import", "nodes").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void anotherToolsFilesStayAsTheyAre() throws IOException {
    host(1).write("/etc/sysctl.d/99-ansible.conf", "vm.swappiness=1\nvm.dirty_ratio=5\n");
    host(1)
        .write(
            "/etc/modprobe.d/zfs.conf", "options zfs zfs_arc_max=9000000000 zfs_txg_timeout=9\n");
    reboot();
    var before = etc(1);
    declare(
        "kernel-modules",
        "'others': 'remove', " + SYSCTL,
        "{'id': 'pve-1/zfs', 'options': 'zfs_arc_max=100000000'}");
    assertThat(run("apply")).contains("99-ansible.conf", "zfs.conf", "zfs_arc_min");
    assertThat(etc(1)).containsAllEntriesOf(before);
    run("undo");
    assertThat(etc(1)).isEqualTo(before);
    declare("sysctls", "{'id': 'pve-1/vm.dirty_ratio', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("take it out of that file");
  }

  @Test
  void anImportLeavesSecretsOutAndNamesDifferences() throws IOException {
    for (int node : List.of(1, 2)) {
      host(node)
          .write(
              "/etc/ssh/sshd_config.d/keys.conf",
              "PasswordAuthentication no\nPermitRootLogin prohibit-password\n");
      host(node).write(HostSystem.KEYS, KEY + " root@pve-1\n");
    }
    host(1).write("/etc/cron.d/report", "API_TOKEN=hunter2\n");
    host(1).write("/etc/cron.d/tell", "@daily root curl https://example.org/bot12:ab/send\n");
    host(2).packages().put("htop", false);
    pivm("import", "--all");
    assertThat(folder.resolve("host")).doesNotExist();
    assertThat(pivm("import", "nodes"))
        .contains(
            "only on pve-2: htop",
            "doesn't look at",
            "before you commit",
            "seems to hold a secret");
    assertThat(folder.resolve("host/etc/ssh/sshd_config.d/keys.conf"))
        .content()
        .startsWith("PasswordAuthentication no");
    assertThat(folder.resolve("cluster/nodes.json"))
        .content()
        .contains("*/etc/ssh")
        .doesNotContain("cron.d", "root@", "quiet", "nano");
    applied(here().run("validate"));
  }

  @Test
  void aSecretIsPrivateAndShowsNowhere() throws IOException {
    declare("node-files", "{'id': 'pve-1/etc/nas', 'content': {'secret': 'env:NAS'}}");
    assertThat(run("apply") + pivm("node-file", "list", "--json"))
        .contains("Verified")
        .doesNotContain("hunter2", TextDigest.of("hunter2\n", 4));
    assertThat(etc(1))
        .containsEntry("/etc/nas", new HostSystem.File("hunter2\n", "600", "root:root"));
    host(1).write("/etc/nas", "other\n");
    applied(here().confirmed("apply", "--yes"));
    assertThat(host(1).lines("/etc/nas")).containsExactly("hunter2");
  }

  @Test
  void anEditAfterThePlanIsNotOverwritten() throws IOException {
    host(1).write("/etc/motd", "old\n");
    declare("node-files", "{'id': 'pve-1/etc/motd', 'text': 'new'}");
    meanwhile(cluster -> cluster.node("pve-1").host().write("/etc/motd", "theirs\n"));
    run("apply");
    assertThat(host(1).lines("/etc/motd")).containsExactly("theirs");
  }

  @Test
  void aTimerOnlyPlansEvenAsRoot() throws IOException {
    declare("node-files", SYSCTL, "");
    assertThat(
            with(here(), "PIVM_ACTOR", "timer:pivm-apply.timer")
                .run("apply", "--yes", "--via", "cli")
                .toString())
        .contains("needs a person's approval");
    assertThat(host(1).changes().results()).isEmpty();
  }

  @Test
  void aFailedScriptRunsAgainAndStopsTheOtherNodes() throws IOException {
    declare("node-scripts", "{'id': '*/a', 'text': 'true'}, {'id': '*/b', 'text': 'exit 1'}");
    assertThat(run("apply")).contains("script b ended with 1");
    run("apply");
    assertThat(host(1).scripts()).containsExactly("true\n", "exit 1\n", "exit 1\n");
    assertThat(host(2).scripts()).isEmpty();
  }

  @Test
  void whatStaysAfterAFailedScriptIsNotCalledLeftOut() throws IOException {
    declare(
        "node-scripts",
        "'packages': [{'id': 'pve-1/jq'}], ",
        "{'id': 'pve-1/a', 'text': 'mkdir /srv/a', 'check': 'test -d /srv/b'}");
    assertThat(run("apply"))
        .contains("its check ended with 1", "so do its other changes")
        .doesNotContain("not started", "left out");
    assertThat(host(1).packages()).containsKey("jq");
  }

  @Test
  void aSimulatedNodeFollowsTheUsualStepsAfterAnInstallation() throws IOException {
    assertThat(host(1).services()).contains("pve-ha-lrm");
    declare(
        "node-scripts",
        "'services': [{'id': 'pve-1/pve-ha-lrm', 'enabled': false}], ",
        "{'id': 'pve-1/a', 'text': 'ssh-keygen -f /root/key', 'check': 'test -f /root/key'}");
    assertThat(run("apply")).contains("Verified: no differences");
    assertThat(host(1).services()).doesNotContain("pve-ha-lrm");
  }

  @Test
  void aReinstalledNodeHasEachCardOnce() throws IOException {
    try (var fresh =
        simulation.reinstalled(Simulation.Options.standard(), List.of("pve-1"), Set.of())) {
      fresh
          .cluster()
          .change(cluster ->
              assertThat(cluster.node("pve-1").hardware().pci()).doesNotHaveDuplicates());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "softdep amdgpu pre: vfio-pci, true",
    "blacklist nouveau, true",
    "options zfs zfs_txg_timeout=9 # not vfio, false"
  })
  void aVmWithACardWaitsForTheRebootThatAFileAboutDevicesNeeds(String text, boolean waits)
      throws IOException {
    declare("node-files", "{'id': 'pve-1/etc/modprobe.d/own.conf', 'text': '" + text + "'}");
    Files.writeString(
        Files.createDirectories(folder.resolve("compute/guest")).resolve("games.json"),
        """
        [{"type": "vm", "vmid": 777, "hostname": "games", "node": "pve-1", "storage": "local-lvm:8",
          "state": "running", "options": {"hostpci0": "0000:00:01.0"}}]
        """);
    for (int attempt = 0; attempt < 2; attempt++) {
      String said = run("apply");
      assertThat(said.contains("which puts node file")).as(said).isEqualTo(waits);
    }
    reboot();
    run("apply");
    assertThat(pivm("plan")).contains("in sync");
  }

  @Test
  void eachNodeThatNeedsARebootIsNamedAsTheNextStep() throws IOException {
    declare("kernel-args", "{'id': '*/nomodeset'}");
    String next = "Next: pivm node reboot pve-1 pivm node reboot pve-2";
    assertThat(run("apply").replaceAll("\\s+", " ")).contains(next);
    assertThat(pivm("plan")).contains(next);
  }

  @Test
  void aRunThatOnlyWaitsForARebootIsResumedOnce() throws IOException {
    String argument = "'kernel_args': [{'id': 'pve-1/nomodeset'}], ";
    declare("node-scripts", argument, "{'id': 'pve-1/a', 'text': 'exit 1'}");
    assertThat(run("apply")).contains("script a ended with 1");
    declare("node-scripts", argument, "");

    assertThat(run("resume")).contains("pivm node reboot pve-1");
    assertThat(run("resume")).contains("No interrupted run has anything left to do");
  }

  @Test
  void aVmWithoutAnIommuIsToldWhatMendsIt() {
    host(1).write(HostSystem.CMDLINE, "root=/dev/a amd_iommu=off\n");
    reboot();
    simulation
        .cluster()
        .addGuest(Kind.QEMU, 310, "pve-1", "name: render\nhostpci0: 0000:01:00\n", false);
    assertThat(pivm("guest", "start", "310", "--yes"))
        .contains("has no IOMMU", "pivm kernel-arg remove pve-1/amd_iommu");
    pivm("kernel-arg", "remove", "pve-1/amd_iommu");
    run("apply");
    reboot();
    assertThat(here().run("guest", "start", "310", "--yes").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void healthNamesADifferenceOnceHaMayMeetIt() {
    host(1).write("/etc/modules", "wireguard\ncoretemp\n");
    assertThat(pivm("health")).doesNotContain("wireguard");
    simulation
        .cluster()
        .handle(SimRequest.of("POST", "/cluster/ha/resources").with("sid", "ct:101").root());
    assertThat(pivm("health"))
        .contains("differs from pve-1 in the kernel module wireguard")
        .doesNotContain("coretemp");
  }

  @Test
  void aNodeThatIsDeclinedDoesNotHoldUpTheNext() throws IOException {
    declare("node-files", SYSCTL, "");
    InProcess.Result result =
        new InProcess(
                folder,
                here().environment(),
                new Terminal(true, true, true, 300, false),
                "pick\n\nyes\ny\n")
            .run("apply");
    assertThat(Stream.of(1, 2).map(node -> host(node).sysctl(SWAPPINESS)))
        .as("%s", result)
        .containsExactly("60", "10");
  }

  @Test
  void anUpdateSaysThatItsRestartAlsoChangesTheKernelArguments() throws IOException {
    simulation.cluster().change(cluster -> cluster.quorumDevice(Cluster.QuorumDevice.CONNECTED));
    declare("kernel-args", "{'id': 'pve-2/nomodeset'}");
    run("apply");
    SafeFile.write(
        folder.resolve("compute/host/proxmox_autoupdate.json"), "{\"reboot\": \"always\"}");
    assertThat(pivm("update", "hosts", "pve-2", "--dry-run")).contains("changed since it booted");
    reboot();
    assertThat(pivm("update", "hosts", "pve-2", "--dry-run"))
        .doesNotContain("changed since it booted");
  }

  @Test
  void anImportSaysThatItLacksAScriptsText() throws IOException {
    declare("node-scripts", "{'id': '*/once', 'text': 'true'}");
    run("apply");
    declare("node-scripts", "");
    assertThat(pivm("import", "node-scripts")).contains("for a rebuild, declare its text");
  }

  @Test
  void anIommuThatCannotBeReadIsUnknown() {
    simulation
        .cluster()
        .addGuest(Kind.QEMU, 310, "pve-1", "name: render\nhostpci0: 0000:01:00\n", false);
    simulation
        .cluster()
        .intercept((request, answer) ->
            answer.apply(
                request.path().endsWith("/hardware/pci")
                    ? SimRequest.of("GET", "/nosuch").root()
                    : request));
    assertThat(pivm("health")).contains("PCI devices of pve-1");
  }
}
