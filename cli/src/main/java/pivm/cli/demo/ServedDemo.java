package pivm.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/**
 * A demo of the web page and the git agent. The demo builds up the cluster's history by running
 * real commits and commands. When the user logs in, a simulated colleague restarts the web servers.
 */
final class ServedDemo {
  private static final String REGISTRY =
      """
      {"type": "lxc", "vmid": 117, "hostname": "registry", "node": "pve-2", "state": "running",
       "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
       "memory": 2048, "cores": 2, "storage": "ceph:32", "pool": "production",
       "net0": "name=eth0,bridge=vmbr0,ip=192.0.2.117/24,gw=192.0.2.1", "options": {"onboot": 1}}
      """;

  private static final int NOT_FOUND = 127;

  private final DemoStage stage;
  private final DemoManifests manifests;
  private final CommandRunner commands = CommandRunner.local(null);

  ServedDemo(DemoStage stage) {
    this.stage = stage;
    this.manifests = new DemoManifests(stage);
  }

  /**
   * Runs the demo until the user stops it.
   *
   * @param pace the {@linkplain DemoStage#pace pace} once the page is served
   */
  ExitCode play(int port, double pace) throws IOException, InterruptedException {
    prepare();
    stage.pace(pace);
    stage.printHeading("To turn the registry into a running container, run this in another shell:");
    stage.show(
        "  cd "
            + NodeCommand.quoted(stage.folder().toString())
            + "\n  git merge --no-edit pivm/registry\n");
    stage.printLogin();
    return serve(port);
  }

  /** Serves the page until the user stops the demo. */
  private ExitCode serve(int port) {
    var visited = new AtomicBoolean();
    stage
        .simulation()
        .cluster()
        .intercept((request, cluster) -> {
          var answer = cluster.apply(request);
          if (answer.isOk()
              && request.path().equals("/access/ticket")
              && !visited.getAndSet(true)) {
            Thread.ofVirtual().name("colleague").start(new OpeningRun(stage));
          }
          return answer;
        });
    return stage.serve(port);
  }

  /** Gives every tab a past, and something that waits for the user. */
  private void prepare() throws IOException, InterruptedException {
    stage.pace(0);
    stage.printHeading("This cluster is invented. It follows a git repository");
    followGit();
    maintain();
    leaveDecisions();
  }

  private void followGit() throws IOException, InterruptedException {
    stage.show("  Anna imports the cluster, and adds images and a storage network.\n");
    git("Anna", "init", "-q", "-b", "main", "--template=");
    // The user can commit here even if git doesn't know their name.
    git("Anna", "config", "user.name", "You");
    git("Anna", "config", "user.email", "demo@localhost");
    Files.writeString(stage.folder().resolve(".gitignore"), "state\n" + DemoStage.NODES + "\n");
    manifests.create();
    stage.silently(ExitCode.DONE, "import", "--all");
    manifests.declareHealthChecks();
    manifests.declarePromises();
    commit("Anna", "Import what runs today");
    manifests.declareImages();
    manifests.declareStorageNetwork(1, 2, 3);
    commit("Anna", "Add images and a storage network");
    stage.approved("network", "apply", "--confirm-when-reachable");
    stage.silently(
        ExitCode.DONE, "gitops", "enable", stage.folder().toString(), "--merge", "--yes");
    stage.silently(ExitCode.DONE, "gitops", "run", "--once");
  }

  private void maintain() throws IOException, InterruptedException {
    stage.show("  Jonas rehearses last night's backups, and installs updates.\n");
    stage.silently(ExitCode.DONE, "rehearse", "postgres", "tag:office", "tag:web", "--yes");
    stage.silently(ExitCode.DONE, "update", "containers", "tag:web", "--yes");
    stage.approved("update", "hosts");

    stage.show("  Anna tries more cores on copies of the monitoring servers, then commits.\n");
    manifests.set(DemoCluster.MONITORING, "cores", Json.of(4));
    stage.silently(ExitCode.DONE, "plan", "--try");
    merge("Anna", "More cores for monitoring");
    stage.silently(ExitCode.DONE, "gitops", "run", "--once");
  }

  private void leaveDecisions() throws IOException, InterruptedException {
    stage.show("  Priya gives postgres more memory. Its restart needs your approval.\n");
    manifests.set(List.of(DemoCluster.POSTGRES), "memory", Json.of(16_384));
    merge("Priya", "More memory for reports");
    stage.show("  Somebody changes jellyfin and the network of pve-3 manually.\n");
    DemoCluster.changeJellyfin(stage.simulation());
    DemoCluster.changeNetwork(stage.simulation());
    stage.silently(ExitCode.UNCONFIRMED, "gitops", "run", "--once");

    stage.show("  Jonas proposes a registry, and a move that would end the wiki's backups.\n");
    manifests.set(List.of(DemoCluster.WIKI), "pool", Json.of("lab"));
    propose("pivm/wiki", "Move the wiki to the lab");
    manifests.add(REGISTRY);
    propose("pivm/registry", "Add a registry");
    stage.show("  He also proposes a firewall rule that would open postgres to the internet.\n");
    manifests.setRules(DemoCluster.POSTGRES, DemoFirewall.MISTAKE);
    propose("pivm/reports", "Let the reports reach postgres");
    stage.show("  postgres is slow, paperless is full and down, and a new kernel is out.\n");
    stage.simulation().cluster().change(DemoCluster::trouble);
    stage.simulation().cluster().change(DemoCluster::publishUpdates);
    stage.silently(ExitCode.DIFFERENCES, "health", "--no-outages");
  }

  private void commit(String author, String subject) throws IOException, InterruptedException {
    git(author, "add", "-A");
    git(author, "commit", "-q", "-m", subject);
  }

  private void propose(String branch, String subject) throws IOException, InterruptedException {
    git("Jonas", "switch", "-q", "-c", branch);
    commit("Jonas", subject);
    git("Jonas", "switch", "-q", "main");
  }

  /** Commits on a branch, which Jonas then merges. */
  private void merge(String author, String subject) throws IOException, InterruptedException {
    git(author, "switch", "-q", "-C", "change");
    commit(author, subject);
    git("Jonas", "switch", "-q", "main");
    git("Jonas", "merge", "-q", "--no-ff", "-m", "Merge branch 'change'", "change");
  }

  /**
   * Runs git without the user's hooks, settings and variables, which may name another repository.
   */
  private void git(String author, String... words) throws IOException, InterruptedException {
    var command =
        new ArrayList<>(List.of("env", "-i", "PATH=" + stage.path(), "GIT_CONFIG_NOSYSTEM=1"));
    command.addAll(List.of("git", "-C", stage.folder().toString(), "-c", "user.name=" + author));
    command.addAll(List.of(words));
    NodeShell.Result result = commands.run(command);
    if (result.exitCode() != 0) {
      throw new PivmException(
          ExitCode.FAILED,
          result.exitCode() == NOT_FOUND
              ? "This demo needs git. On Debian: apt install git"
              : "git can't create a repository: " + result.errors().strip());
    }
  }
}
