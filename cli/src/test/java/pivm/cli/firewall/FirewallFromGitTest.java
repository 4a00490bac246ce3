package pivm.cli.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.cli.fixture.GiteaStandIn;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.simulator.config.Kind;
import pivm.simulator.state.FirewallFiles;

/** The agent applies rules, watches them, and keeps promises. */
class FirewallFromGitTest extends FollowedScene {
  private static final String ON = "[OPTIONS]\nenable: 1\n";
  private static final String PROMISE = "'promises': ['never internet -> 203 22']";

  @Override
  public int speed() {
    return 500;
  }

  @Override
  public Map<String, String> environment() {
    var all = new HashMap<>(super.environment());
    all.put("PIVM_NOTIFICATIONS_MAIL", "ops@example.org");
    all.put("PIVM_NOTIFICATIONS_EVENTS", "drift");
    all.put("PIVM_NOTIFICATIONS_SENDMAIL", folder.resolve("sendmail").toString());
    return all;
  }

  @BeforeEach
  void addGuests() throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(
            folder.resolve("sendmail"), "#!/bin/sh\ncat >> " + folder.resolve("mails") + "\n"),
        PosixFilePermissions.fromString("rwx------"));
    for (int i : List.of(1, 3)) {
      simulation
          .cluster()
          .addGuest(
              Kind.LXC,
              200 + i,
              "pve-1",
              "hostname: app-%d\nnet0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:0%<d,ip=10.5.0.%<d/24,type=veth\nrootfs: local-lvm:vm-20%<d-disk-0,size=4G\n"
                  .formatted(i),
              true);
    }
    write(FirewallFiles.CLUSTER, ON);
    write(FirewallFiles.guest(203), ON);
  }

  private void write(String path, String text) {
    simulation.cluster().change(cluster -> cluster.firewall().write(path, text));
  }

  private String file(String path) {
    return simulation.cluster().with(cluster -> cluster.firewall().read(path));
  }

  private void cluster(String fields) throws Exception {
    git.write(ResourceKinds.FIREWALL.path(), "{" + fields.replace('\'', '"') + "}");
    git.commit("Firewall");
  }

  private void guests(String address, String rule) throws Exception {
    commit(
        "Guests",
        CONTAINER.formatted(
            201, "\"net0\": \"name=eth0,bridge=vmbr0,firewall=1,ip=" + address + "/24\""),
        CONTAINER.formatted(203, "\"firewall\": [\"" + rule + "\"]"));
  }

  @Test
  void theStatusSaysWhyAStepWasLeftOut() throws Exception {
    cluster("'groups': {'web': ['IN HTTP(DROP)']}, 'nodes': {'pve-1': ['GROUP web']}");
    follow();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.isWrite() && request.path().contains("/cluster/firewall/")) {
            write("nodes/pve-1/host.fw", "[RULES]\nIN DNS(ACCEPT)\n");
          }
          return answer.apply(request);
        });
    look(ExitCode.PARTLY_DONE);
    assertThat(pivm().run("gitops", "status", "--json").out())
        .contains("pve-1 was changed by somebody else");
  }

  @Test
  void theClustersRulesAreAppliedWatchedAndReset() throws Exception {
    cluster("'groups': {'web': ['IN HTTP(ACCEPT)']}");
    follow();
    look(ExitCode.DONE);
    cluster("'groups': {'web': ['IN HTTPS(ACCEPT)']}");
    look(ExitCode.DONE);
    String applied = file(FirewallFiles.CLUSTER);
    assertThat(applied).contains("HTTPS(").doesNotContain("HTTP(");
    write(FirewallFiles.CLUSTER, applied.replace("HTTPS", "Telnet"));
    assertThat(look(ExitCode.DIFFERENCES).out()).contains("Telnet", "pivm gitops reset firewall");
    run(ExitCode.DONE, "gitops", "reset", "firewall", "--yes");
    assertThat(file(FirewallFiles.CLUSTER)).isEqualTo(applied);
    look(ExitCode.DONE);
  }

  @Test
  void aGuestsRulesAndSetsFollowCommitsAndAreWatched() throws Exception {
    String path = FirewallFiles.guest(203);
    guests("10.5.0.1", "IN HTTP(ACCEPT) -source @201");
    cluster("'groups': {'web': ['IN HTTP(ACCEPT) -source @201']}");
    follow();
    look(ExitCode.DONE);
    guests("10.5.0.1", "IN HTTPS(ACCEPT) -source @201");
    look(ExitCode.DONE);
    assertThat(file(path)).contains("HTTPS(", "10.5.0.1").doesNotContain("HTTP(");
    guests("10.5.0.9", "IN HTTPS(ACCEPT) -source @201");
    look(ExitCode.DONE);
    assertThat(List.of(file(path), file(FirewallFiles.CLUSTER)))
        .allSatisfy(text -> assertThat(text).contains("10.5.0.9").doesNotContain("10.5.0.1"));
    write(path, file(path).replace("HTTPS", "Telnet"));
    assertThat(look(ExitCode.DIFFERENCES).out()).contains("Telnet", "pivm gitops reset 203");
    cluster("'groups': {'web': []}");
    pivm().run("gitops", "run", "--once");
    assertThat(file(path)).contains("Telnet");
    run(ExitCode.DONE, "gitops", "reset", "203", "--yes");
    assertThat(file(path)).doesNotContain("Telnet");
    look(ExitCode.DONE);
  }

  @Test
  void aCommitThatBreaksAPromiseIsBlocked() throws Exception {
    cluster(PROMISE);
    follow();
    look(ExitCode.DONE);
    guests("10.5.0.1", "IN SSH(ACCEPT)");
    InProcess.Result result = pivm().run("gitops", "run", "--once");
    assertThat(result.exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(result.out()).contains("never internet -> 203 22");
    assertThat(file(FirewallFiles.guest(203))).isEqualTo(ON);
    guests("10.5.0.1", "IN SSH(ACCEPT) -source @201");
    look(ExitCode.DONE);
    assertThat(file(FirewallFiles.guest(203))).contains("SSH");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPullRequestThatBreaksAPromiseFails(boolean hidden) throws Exception {
    cluster(PROMISE.replace("]", ", 'never internet -> 203 25']"));
    try (var gitea = new GiteaStandIn(folder.resolve("gitea"), git)) {
      gitea.hidden = hidden;
      String token = "file:" + Files.writeString(folder.resolve("token"), "deploy-bot\n");
      run(
          ExitCode.DONE,
          "gitops",
          "enable",
          gitea.address() + GiteaStandIn.NAME + ".git",
          "--git-token",
          token,
          "--yes");
      run(ExitCode.DONE, "gitops", "connect", "--forge-token", token);
      git.run("checkout", "-q", "-B", "ssh");
      cluster(PROMISE);
      guests("10.5.0.1", "IN SSH(ACCEPT)");
      git.run("push", "-q", gitea.git().folder().toString(), "ssh");
      gitea.pull("reviewer", "example/infra", "ssh", "Open SSH");
      look(ExitCode.DONE);
      assertThat(gitea.comments.values())
          .singleElement()
          .satisfies(one ->
              assertThat(one.text("body"))
                  .contains("blocked", "break a promise", "203 25\" is dropped"));
      assertThat(gitea.statuses.getLast().text("status")).isEqualTo("failure");
    }
  }

  @Test
  void aRepositoryOfOnlyPromisesNoticesAManualChange() throws Exception {
    cluster(PROMISE);
    follow();
    look(ExitCode.DONE);
    look(ExitCode.DONE);
    assertThat(folder.resolve("mails")).doesNotExist();
    write(FirewallFiles.guest(203), ON + "[RULES]\nIN SSH(ACCEPT)\n");
    assertThat(look(ExitCode.DIFFERENCES).out())
        .contains("1 promise is broken", "never internet -> 203 22");
    look(ExitCode.DIFFERENCES);
    assertThat(Files.readString(folder.resolve("mails"))).containsOnlyOnce("Subject:");
    write(FirewallFiles.guest(203), ON);
    look(ExitCode.DONE);
  }

  @Test
  void onlyAPersonDropsAPromise() throws Exception {
    cluster(PROMISE);
    follow();
    look(ExitCode.DONE);
    cluster("'promises': ['never internet -> 203 22, 23', 'never internet -> bd']");
    look(ExitCode.DONE);
    assertThat(look(ExitCode.DONE).out()).contains("nothing matches bd");

    cluster("'promises': ['never internet -> 203 23', 'never internet -> bd']");
    guests("10.5.0.1", "IN SSH(ACCEPT) -source @201");
    String refused = pivm().run("gitops", "run", "--once").out().replaceAll("\\s+", " ");
    assertThat(refused).contains("drops or weakens 1 promise", "never internet -> 203 22, 23");
    assertThat(file(FirewallFiles.guest(203))).isEqualTo(ON);

    run(ExitCode.DONE, "gitops", "resume", refused.replaceFirst(".*gitops resume (\\w+).*", "$1"));
    guests("10.5.0.1", "IN HTTP(ACCEPT) -source @201");
    look(ExitCode.DONE);
    assertThat(file(FirewallFiles.guest(203))).contains("HTTP");
  }

  @Test
  void whatARevertLeavesInForceIsNamedUntilTheNextCommit() throws Exception {
    git.write("cluster/pools.json", "{\"pools\": [{\"id\": \"support\"}]}");
    cluster("'nodes': {'pve-1': ['IN HTTP(ACCEPT) -source 10.9.9.9']}");
    commit("Support", CONTAINER.formatted(201, "\"pool\": \"support\""));
    follow();
    look(ExitCode.DONE);
    git.write("cluster/pools.json", "{\"pools\": []}");
    cluster("");
    commit("Revert", CONTAINER.formatted(201, "\"restart\": \"allowed\""));
    for (int i = 0; i < 2; i++) {
      assertThat(look(ExitCode.DONE).out().replaceAll("\\s+", " "))
          .containsOnlyOnce("pve-1: the list of firewall rules is no longer declared")
          .contains(
              "membership of the pool support",
              "\"state\": \"absent\"",
              "restarts no longer need approval");
    }
    cluster("'nodes': {'pve-1': []}");
    assertThat(look(ExitCode.DONE).out()).doesNotContain("no longer");
    assertThat(file(FirewallFiles.node("pve-1"))).doesNotContain("HTTP");
  }

  @Test
  void aRevertDoesNotNameWhatWasNeverApproved() throws Exception {
    String nas =
        "{\"storages\": [{\"id\": \"nas\", \"type\": \"nfs\", \"server\": \"10.0.0.5\", \"export\": \"/b\", \"content\": \"rootdir\"%s}]}";
    String file = ClusterCollections.get("storages").manifest();
    git.write(file, nas.formatted(""));
    cluster("");
    follow();
    look(ExitCode.DONE);
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            250,
            "pve-1",
            "hostname: files\nrootfs: nas:250/vm-250-disk-0.raw,size=4G\n",
            true);
    git.write(file, nas.formatted(", \"options\": \"vers=3\""));
    cluster("");
    assertThat(pivm().run("gitops", "run", "--once").out()).contains("approv");
    git.write(file, nas.formatted(""));
    cluster("");
    assertThat(look(ExitCode.DONE).out()).doesNotContain("no longer");
  }
}
