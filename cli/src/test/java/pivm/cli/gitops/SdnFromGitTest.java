package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.cli.fixture.GitScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.simulator.settings.Pending;

/** The agent applies SDN's changes together, or not at all. */
class SdnFromGitTest extends GitScene {
  @Override
  public int speed() {
    return 500;
  }

  private void commit(String vnets, String bridge) throws IOException, InterruptedException {
    git.write(
        "cluster/sdn.json",
        ("{'zones': [{'id': 'lan', 'type': 'vlan', 'bridge': 'vmbr0'}], 'vnets': [" + vnets + "]}")
            .replace('\'', '"'));
    git.write(
        ResourceKinds.GUESTS.path(),
        ("[" + CollectionsFixture.existing(100, "'net1': 'name=eth1,bridge=" + bridge + "'") + "]")
            .replace('\'', '"'));
    git.commit("Use " + bridge);
  }

  private Set<String> vnets() {
    return simulation
        .cluster()
        .with(cluster -> Set.copyOf(Pending.running(cluster.settings(), "vnets").keySet()));
  }

  @Test
  void aTransactionAndItsGuestsWaitForTheApprovalOfOneChange() throws Exception {
    commit("{'id': 'shop', 'zone': 'lan', 'tag': 20}", "shop");
    run(ExitCode.DONE, "gitops", "enable", git.folder().toString(), "--yes");
    run(ExitCode.DONE, "gitops", "run", "--once");
    commit(
        "{'id': 'shop', 'zone': 'lan', 'tag': 30}, {'id': 'next', 'zone': 'lan', 'tag': 21}",
        "next");
    InProcess.Result asks = pivm().run("gitops", "run", "--once");
    assertThat(vnets()).containsOnly("shop");
    approve(asks, "yes");
    assertThat(vnets()).containsOnly("shop", "next");
    commit(
        "{'id': 'shop', 'zone': 'lan', 'tag': 30}, {'id': 'next', 'state': 'absent'}, {'id': 'last', 'zone': 'lan', 'tag': 22}",
        "last");
    approve(pivm().run("gitops", "run", "--once"), "yes");
    assertThat(vnets()).containsOnly("shop", "last");
  }

  private void approve(InProcess.Result asks, String answer) {
    Matcher id = Pattern.compile("pivm approve ([0-9a-f]{12})").matcher(asks.out());
    assertThat(id.find()).as(asks.toString()).isTrue();
    InProcess.Result approved =
        new InProcess(
                folder, environment(), new Terminal(true, true, true, 120, false), answer + "\n")
            .run("approve", id.group(1));
    assertThat(approved.out()).doesNotContain("sdn/apply");
    assertThat(approved.exit()).as(approved.toString()).isEqualTo(ExitCode.DONE);
    run(ExitCode.DONE, "gitops", "run", "--once");
  }
}
