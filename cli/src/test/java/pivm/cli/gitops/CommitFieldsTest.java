package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.FollowedScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.datacenter.backup.BackupRows;
import pivm.engine.testing.Longest;
import pivm.simulator.SimulatedCluster;

/** A commit changes the fields that it touches, in its own name, and asks once. */
@Longest
@Order(1)
class CommitFieldsTest extends FollowedScene {

  @Override
  public int speed() {
    return 2000;
  }

  private static String container(int vmid, String fields) {
    return CONTAINER.formatted(vmid, fields.replace('\'', '"'));
  }

  private static String vm(String fields) {
    return ("{'type': 'vm', 'vmid': 101, 'template': 'EXISTING', " + fields + "}")
        .replace('\'', '"');
  }

  private String value(int vmid, String key) {
    return simulation
        .cluster()
        .with(all -> Objects.requireNonNull(all.findGuest(vmid)).config().get(key, ""));
  }

  private void begin(String... entries) throws Exception {
    commit("Begin", entries);
    follow();
    look(ExitCode.DONE);
  }

  private static List<String> ids(InProcess.Result result) {
    return Pattern.compile("pivm approve ([0-9a-f]{12})")
        .matcher(result.out() + result.err())
        .results()
        .map(one -> one.group(1))
        .distinct()
        .toList();
  }

  private String person(String typed, String... words) {
    var terminal = new Terminal(true, true, true, 200, false);
    InProcess.Result result = new InProcess(folder, environment(), terminal, typed).run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  @Test
  void anApprovedRestartNamesItsOwnCommitAndKeepsManualChanges() throws Exception {
    String declared = "'options': {'onboot': 0}, 'memory': ";
    begin(vm(declared + 2048), memory(100, 512));
    commit("More memory", vm(declared + 4096), memory(100, 512));
    String cause = git.head().substring(0, 7);
    commit("Something else", vm(declared + 4096), memory(100, 640));

    List<String> ids = ids(look(ExitCode.UNCONFIRMED));
    assertThat(ids).hasSize(1);
    assertThat(pivm().run("status").out()).startsWith("1 change needs your approval.");
    byHand(101, "onboot", "1");
    assertThat(person("yes\n", "approve", ids.getFirst()))
        .contains("A manual change stays: onboot 1");
    look(ExitCode.DONE);

    assertThat(value(101, "memory") + " " + value(101, "onboot")).isEqualTo("4096 1");
    assertThat(pivm().run("history").out().lines().filter(line -> line.contains("4 GiB")).toList())
        .anyMatch(line -> line.contains("commit:" + cause));
  }

  @Test
  void anAllowedRestartNeedsNoApprovalAlthoughServicesCannotBeRead() throws Exception {
    begin(vm("'restart': 'allowed', 'memory': 2048"));
    commit("More memory", vm("'restart': 'allowed', 'memory': 4096"));

    look(ExitCode.DONE);

    assertThat(value(101, "memory")).isEqualTo("4096");
  }

  @Test
  void aDeclinedChangeIsShownAsDeclinedUntilItIsAskedAgain() throws Exception {
    begin(memory(100, 512), memory(102, 512));
    String absent = container(100, "'state': 'absent'");
    commit("Retire it", absent, memory(102, 512));
    person("", "approve", "--decline", ids(look(ExitCode.UNCONFIRMED)).getFirst());

    String status = run(ExitCode.PARTLY_DONE, "gitops", "status").out();
    assertThat(status).contains("except for 1 declined change", "declined by ");
    assertThat(pivm().run("status").out())
        .startsWith("1 change was declined.")
        .doesNotContain("approval");
    commit("More memory", absent, memory(102, 640));
    assertThat(look(ExitCode.PARTLY_DONE).out()).contains("except for 1 declined change");
    assertThat(pivm().run("history").out()).contains("; 1 declined").doesNotContain("left for");

    person("", "approve", "--withdraw", status.replaceFirst("(?s).*--withdraw (\\w+).*", "$1"));
    look(ExitCode.UNCONFIRMED);
  }

  @Test
  void declinedChangesStayWhenALaterCommitMakesThemFew() throws Exception {
    String[] more = {memory(100, 640), memory(102, 640), memory(104, 640), vm("'memory': 2048")};
    begin(memory(100, 512), memory(102, 512), memory(104, 512), more[3]);
    commit("Many", more[0], more[1], more[2], vm("'options': {'description': 'new'}"));
    person("", "approve", "--decline", ids(look(ExitCode.UNCONFIRMED)).getFirst());

    commit("Fewer", more[0], memory(102, 512), memory(104, 768), more[3]);

    assertThat(look(ExitCode.PARTLY_DONE).out()).contains("except for 1 declined change");
    assertThat(value(100, "memory")).isEqualTo("512");
    assertThat(value(104, "memory")).isEqualTo("768");
    assertThat(person("", "approve")).doesNotContain("ct102", "ct104");
  }

  @Test
  void aJobKeepsTheMembersAndFieldsThatWereChangedByHand() throws Exception {
    String jobs =
        "{'backup_jobs': [{'id': 'nightly', 'schedule': '%s', 'storage': 'local', 'comment': 'a',"
            + " 'vmid': [%s]}]}";
    String file = BackupRows.BACKUP_JOBS.manifest();
    git.write(file, jobs.formatted("02:00", "100").replace('\'', '"'));
    begin(memory(100, 512));
    simulation
        .cluster()
        .change(all ->
            all.backupJobs()
                .put(
                    "nightly",
                    new TreeMap<>(
                        SimulatedCluster.options(
                            "schedule",
                            "02:00",
                            "storage",
                            "local",
                            "comment",
                            "b",
                            "vmid",
                            "100,101"))));
    git.write(file, jobs.formatted("03:00", "100, 102").replace('\'', '"'));
    git.commit("Later, and one more");

    look(ExitCode.DONE);

    Map<String, String> job =
        simulation
            .cluster()
            .with(all -> Map.copyOf(all.backupJobs().getOrDefault("nightly", Map.of())));
    assertThat(job)
        .containsEntry("schedule", "03:00")
        .containsEntry("comment", "b")
        .containsEntry("vmid", "100,101,102");
  }

  @Test
  void aRetryStartsTheGuestThatItsOwnRestartLeftStoppedAndKeepsManualChanges() throws Exception {
    String declared =
        "'state': 'running', 'restart': 'allowed', 'memory': 512, 'options': {'tty': %d}";
    begin(container(100, declared.formatted(2)));
    commit("More terminals", container(100, declared.formatted(3)));
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/status/start")) {
            simulation
                .cluster()
                .change(all ->
                    Objects.requireNonNull(all.findGuest(100)).config().put("lock", "mounted"));
          }
          return answer.apply(request);
        });
    look(ExitCode.FAILED);
    simulation.cluster().intercept((request, answer) -> answer.apply(request));
    simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.findGuest(100)).config().remove("lock"));
    byHand(100, 900);

    look(ExitCode.DONE);

    boolean running =
        simulation.cluster().with(all -> Objects.requireNonNull(all.findGuest(100)).isRunning());
    assertThat(running).isTrue();
    assertThat(value(100, "tty") + " " + memoryOf(100)).isEqualTo("3 900");
  }

  @Test
  void anOfflineNodeDoesNotKeepTheRestOfACommitOpen() throws Exception {
    commit("Begin");
    follow();
    look(ExitCode.DONE);
    simulation.cluster().change(all -> all.node("pve-2").online(false));
    git.write("cluster/nodes.json", "{\"dns\": [{\"id\": \"*\", \"search\": \"all.example\"}]}");
    git.write("cluster/datacenter-options.json", "{\"options\": {\"keyboard\": \"de\"}}");
    git.commit("Settings");
    look(ExitCode.PARTLY_DONE);
    String applied =
        simulation.cluster().with(all -> String.valueOf(all.options().put("keyboard", "fr")));
    assertThat(applied).isEqualTo("de");
    simulation.cluster().change(all -> all.node("pve-2").online(true));
    look(ExitCode.DONE);
    String now =
        simulation
            .cluster()
            .with(
                all -> all.options().get("keyboard") + " " + all.node("pve-2").dns().get("search"));
    assertThat(now).isEqualTo("fr all.example");
  }

  @Test
  void aChangeBeforeTheRunIsVerifiedIsManual() throws Exception {
    begin(memory(100, 512));
    String entry =
        "{'type': 'lxc', 'vmid': 230, 'hostname': 'new', 'memory': 256, 'state': 'running', 'storage': 'local-lvm:1', 'template': 'local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst'%s}";
    simulation
        .cluster()
        .intercept((request, answer) -> {
          if (request.path().endsWith("/230/status/start")) {
            byHand(230, 640);
          }
          return answer.apply(request);
        });
    commit("Add it", memory(100, 512), entry.formatted("").replace('\'', '"'));
    pivm().run("gitops", "run", "--once");
    commit(
        "Tag it",
        memory(100, 512),
        entry.formatted(", 'options': {'tags': 'a'}").replace('\'', '"'));
    pivm().run("gitops", "run", "--once");

    assertThat(value(230, "tags") + " " + value(230, "memory")).isEqualTo("a 640");
  }
}
