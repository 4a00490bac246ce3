package pivm.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.edit.ManifestEditor;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A demo of the web page and the git agent. The demo builds up the cluster's history by running
 * real commits and commands. When the user logs in, a simulated colleague commits another change.
 */
final class ServedDemo {
  private static final String REGISTRY =
      """
      {"type": "lxc", "vmid": 117, "hostname": "registry", "node": "pve-2", "state": "running",
       "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
       "memory": 2048, "cores": 2, "storage": "local-lvm:32",
       "net0": "name=eth0,bridge=vmbr0,ip=10.0.0.117/24,gw=10.0.0.1", "options": {"onboot": 1}}
      """;

  /**
   * Tasks are slowed down by this factor during the colleague's run, so that the user can watch it.
   */
  private static final int SLOW = 12;

  private static final Duration SLOW_FOR = Duration.ofSeconds(20);

  private final DemoStage stage;
  private final CommandRunner commands = CommandRunner.local(null);

  ServedDemo(DemoStage stage) {
    this.stage = stage;
  }

  /** Runs the demo until the user stops it. */
  ExitCode play() throws IOException, InterruptedException {
    prepare();
    stage.printHeading("To make a change yourself, run this in another shell:");
    stage.show(
        "  cd "
            + stage.folder()
            + "\n  sed -i '0,/\"cores\": 2/s//\"cores\": 3/' "
            + GuestManifests.FOLDER
            + "/"
            + GuestManifests.FILE
            + "\n  git commit -am 'One more core'\n");
    stage.printHeading("Open the page, and log in as root@pam with the password \"simulated\":");
    var login = new CountDownLatch(1);
    stage
        .simulation()
        .cluster()
        .intercept((request, cluster) -> {
          var answer = cluster.apply(request);
          if (answer.isOk() && request.path().equals("/access/ticket")) {
            login.countDown();
          }
          return answer;
        });
    Thread.ofVirtual().name("colleague").start(() -> commitAfter(login));
    return stage.serve();
  }

  /**
   * Sets up a finished run, a change that needs approval, some drift, a proposal and two guests
   * with problems.
   */
  void prepare() throws IOException, InterruptedException {
    stage.pace(0.05);
    stage.printHeading("A simulated cluster that follows a git repository");
    SafeFile.write(stage.manifest(), "[]\n");
    Files.writeString(stage.folder().resolve(".gitignore"), "state\n" + DemoStage.NODES + "\n");
    stage.silently(ExitCode.DONE, "import");

    git("Anna", "init", "-q", "-b", "main");
    git("Anna", "add", "-A");
    git("Anna", "commit", "-q", "-m", "Import what runs today");
    stage.silently(ExitCode.DONE, "gitops", "enable", stage.folder().toString(), "--yes");

    stage.show("  Anna gives the monitoring servers more cores.\n");
    merge("Anna", "More cores for monitoring", set(DemoCluster.MONITORING, "cores", Json.of(4)));
    stage.silently(ExitCode.DONE, "gitops", "run", "--once");

    stage.show("  Priya gives postgres more memory. Its restart needs your approval.\n");
    merge(
        "Priya",
        "More memory for reports",
        set(List.of(DemoCluster.POSTGRES), "memory", Json.of(16_384)));
    stage.show("  Somebody changes jellyfin manually.\n");
    stage.changeManually(DemoCluster.JELLYFIN, 6144);
    stage.silently(ExitCode.UNCONFIRMED, "gitops", "run", "--once");

    stage.show("  Jonas proposes a registry.\n");
    git("Jonas", "switch", "-q", "-c", "pivm/registry");
    commit(
        "Jonas",
        "Add a registry",
        text -> ManifestEditor.add(text, JsonText.read(REGISTRY).asObject()));
    git("Jonas", "switch", "-q", "main");
    stage.show("  postgres is slow, and paperless is running out of disk space.\n");
    stage.simulation().cluster().change(DemoCluster::trouble);
    stage.pace(1);
  }

  private void commitAfter(CountDownLatch login) {
    try {
      login.await();
      // The user may be editing the repository.
      if (git("Anna", "status", "--porcelain").isBlank()) {
        stage.pace(SLOW);
        commit(
            "Anna",
            "More room for the web servers",
            set(DemoCluster.WEB, "memory", Json.of(3072))
                .andThen(set(DemoCluster.WEB, "storage", Json.of("local-lvm:24"))));
        Thread.sleep(SLOW_FOR);
      }
    } catch (IOException | InterruptedException | RuntimeException changed) {
      // The user has changed the repository or ended the demo, so this commit is skipped.
    } finally {
      stage.pace(1);
    }
  }

  private static Function<String, String> set(List<Integer> vmids, String key, Json value) {
    return text -> ManifestEditor.set(text, Set.copyOf(vmids), List.of(key), value);
  }

  private void commit(String author, String subject, Function<String, String> edit)
      throws IOException, InterruptedException {
    SafeFile.write(stage.manifest(), edit.apply(Files.readString(stage.manifest())));
    git(author, "commit", "-q", "-a", "-m", subject);
  }

  /** Commits on a branch, which Jonas then merges. */
  private void merge(String author, String subject, Function<String, String> edit)
      throws IOException, InterruptedException {
    git(author, "switch", "-q", "-C", "change");
    commit(author, subject, edit);
    git("Jonas", "switch", "-q", "main");
    git("Jonas", "merge", "-q", "--no-ff", "-m", "Merge branch 'change'", "change");
  }

  private String git(String author, String... words) throws InterruptedException {
    var command = new ArrayList<>(List.of("git", "-C", stage.folder().toString()));
    command.addAll(List.of("-c", "user.name=" + author, "-c", "user.email=demo@localhost"));
    command.addAll(List.of("-c", "commit.gpgsign=false"));
    command.addAll(List.of(words));
    CommandRunner.Result result;
    try {
      result = commands.run(command);
    } catch (IOException absent) {
      throw new PivmException(
          ExitCode.FAILED, List.of("This demo needs git: apt install git"), absent);
    }
    if (result.exitCode() != 0) {
      throw new PivmException(
          ExitCode.FAILED, "git can't create a repository: " + result.errors().strip());
    }
    return result.output();
  }
}
