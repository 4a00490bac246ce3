package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.request.Request;
import pivm.gitops.agent.CommitWork;
import pivm.gitops.agent.FollowPreview;
import pivm.gitops.agent.Following;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;

/** {@code pivm gitops enable}: starts applying commits to the cluster. */
public final class GitopsEnableCommand implements Command {
  private static final String NAME = "--name";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("URL", 1, 1, "git@HOST:OWNER/NAME.git, https://… or a folder")
        .value(NAME, "NAME", "add another cluster with this name")
        .value("--branch", "NAME", "the branch to follow (default: main)")
        .value(
            "--folder",
            "DIR",
            "manifest folder in the repository (default: its root, or clusters/NAME)")
        .value(
            "--git-token",
            "WHERE",
            "token for reading the repository over https: file:PATH or env:NAME")
        .value(
            "--look-token",
            "WHERE",
            "a read-only Proxmox token; if given, the main token is only used to make changes")
        .value("--signers", "FILE", "only apply commits signed with an ssh key in this file")
        .value("--keyring", "DIR", "only apply commits signed with a GPG key in this folder")
        .value(
            "--after",
            "NAMES",
            "only apply commits that succeeded on these clusters; use 'none' to turn this off")
        .value(
            "--rest",
            "TIME",
            "with --after: how long to wait after a commit has succeeded on those clusters (default: 1h)")
        .flag("--merge", "let administrators merge and discard proposals on the web page")
        .flag("-y --yes", "don't ask; required without a terminal")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "have a cluster follow a repository");
    if (call.settings().flag(SettingKeys.DRY_RUN)) {
      throw new PivmException(
          ExitCode.FAILED,
          "variables.json restricts this cluster to dry runs (proxmox_dsc.DRY_RUN).",
          "Remove that first.");
    }
    checkSetupFolder(call);
    var clusters = new ManagedClusters(call.workspace());
    String name = name(call, clusters);
    var settings = new AgentSettings(call, clusters, name);
    Path draft = settings.draft(given(call));
    var prompt = new Prompt(call);
    RepositorySettings repository = RepositorySettings.of(settings.as(draft).settings());
    if (repository.address().ssh()
        && !new ServerKeys(call, prompt).accepted(repository.address(), repository.access())) {
      return ExitCode.UNCONFIRMED;
    }
    FollowPreview preview = preview(call, settings, draft, prompt);
    try (Manager manager = Manager.open(preview.workspace(), call.caller())) {
      requireNoOtherAgent(clusters, manager.ask(ConnectionQuery.FINGERPRINT), name);
      PreparedPlan shown = manager.plan(request(call, preview, clusters, name, manager));
      PlanningResult planned = shown.planned();
      preview.check(planned.inventory());
      show(call, planned);
      call.printProgress("\nNewest commit: " + preview.commit().title());
      call.stopIfDryRun("follow " + repository.address().name() + ", starting with this plan");
      if (!prompt.confirmPlan(
          "Let this cluster follow "
              + repository.address().name()
              + " from now on, starting with this plan?")) {
        return ExitCode.UNCONFIRMED;
      }
      var confirmed = CommitWork.confirmed(preview.commit(), shown, preview.workspace());
      settings.take(draft);
      manager.carryOut(new Following.Begin(clusters.find(name), repository, shown, confirmed));
    }
    begin(call, repository, clusters.find(name));
    return ExitCode.DONE;
  }

  /** The plan for a switch only covers what differs between the two commits. */
  private static void show(CommandCall call, PlanningResult planned) {
    Set<Integer> shown =
        planned.plan().changes().stream()
            .flatMap(one -> Stream.ofNullable(one.vmid()))
            .collect(Collectors.toSet());
    List<DesiredGuest> missing =
        planned.desired().guests().stream()
            .filter(entry ->
                entry.power() != DesiredGuest.Power.ABSENT && !shown.contains(entry.vmid()))
            .filter(entry ->
                planned.inventory().guest(entry.vmid()) == null
                    && planned.inventory().wouldShow(entry.vmid()))
            .toList();
    if (!missing.isEmpty() && planned.report().inSync() && !call.output().json()) {
      call.output().line("This plan changes nothing.");
    } else {
      PlanPrinter.ofMerge(call, planned);
    }
    missing.forEach(entry ->
        call.printReason(
            "warning: "
                + entry.subject()
                + " is declared, but doesn't exist. To restore it: "
                + call.workspace().command("guest restore " + entry.vmid())));
  }

  private static Request request(
      CommandCall call,
      FollowPreview preview,
      ManagedClusters clusters,
      String name,
      Manager manager)
      throws InterruptedException {
    try {
      return manager.ask(new Following.FirstRequest(preview, clusters, name));
    } catch (PivmException unreadable) {
      call.printReason(
          "warning: the applied commit can't be read, so this plan also reverts any manual changes.");
      return preview.request();
    }
  }

  /**
   * If the command ran in another folder, it wouldn't see the settings that {@code pivm setup}
   * created.
   */
  private static void checkSetupFolder(CommandCall call) {
    Path installed = call.workspace().installed();
    if (call.settings().text(SettingKeys.ENDPOINT) == null
        && installed != null
        && !installed.equals(call.workspace().tree())
        && call.workspace().at(installed, Map.of()).settings().text(SettingKeys.ENDPOINT) != null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "This folder has no settings for a cluster. PIVM is installed on this machine, in "
              + installed
              + ".",
          "Run the command there: cd " + installed);
    }
  }

  private static String name(CommandCall call, ManagedClusters clusters) {
    String fresh = call.parsed().text(NAME);
    if (fresh == null) {
      return call.parsed().text(Workspace.CLUSTER, ManagedClusters.FIRST);
    }
    if (Files.exists(clusters.place(fresh))) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          fresh + " follows git already.",
          "To change the repository that the cluster follows: pivm gitops enable URL --cluster "
              + fresh);
    }
    return fresh;
  }

  /** Two agents for the same cluster would revert each other's changes. */
  private static void requireNoOtherAgent(ManagedClusters clusters, String identity, String name) {
    String known = clusters.known(identity, name);
    if (known != null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "This cluster already follows git as " + known + ".",
          "To add another cluster: --endpoint https://NODE:8006 --token file:PATH --fingerprint SHA256");
    }
  }

  private static Map<SettingKey, String> given(CommandCall call) {
    var given = new HashMap<SettingKey, String>();
    given.put(GitKeys.URL, place(call, call.parsed().parameters().getFirst()));
    Map.of(
            "--branch", GitKeys.BRANCH,
            "--folder", GitKeys.FOLDER,
            "--git-token", GitKeys.TOKEN,
            "--look-token", SettingKeys.READ_ONLY_TOKEN,
            "--signers", GitKeys.SIGNERS,
            "--keyring", GitKeys.KEYRING,
            "--after", GitKeys.AFTER,
            "--rest", GitKeys.REST)
        .forEach((option, key) -> {
          String text = call.parsed().given(option);
          if (text != null) {
            boolean path = key.equals(GitKeys.SIGNERS) || key.equals(GitKeys.KEYRING);
            given.put(key, path ? call.shell().directory().resolve(text).toString() : text);
          }
        });
    if (call.parsed().has("--merge")) {
      given.put(GitKeys.MERGE, "true");
    }
    String name = call.parsed().text(NAME);
    if (name != null) {
      given.putIfAbsent(GitKeys.FOLDER, "clusters/" + name);
    }
    return given;
  }

  /** The path of a local repository may be relative to the current folder. */
  private static String place(CommandCall call, String url) {
    Path folder = url.contains(":") ? null : call.shell().directory().resolve(url);
    return folder != null && Files.isDirectory(folder) ? folder.normalize().toString() : url;
  }

  /**
   * Fetches the repository. If the server doesn't know PIVM's ssh key yet, shows the key to add.
   */
  private static FollowPreview preview(
      CommandCall call, AgentSettings settings, Path draft, Prompt prompt)
      throws IOException, InterruptedException {
    while (true) {
      RepositorySettings repository = RepositorySettings.of(settings.as(draft).settings());
      RepositoryAddress address = repository.address();
      String key = address.ssh() ? new ServerKeys(call, prompt).own(repository.access()) : "";
      try {
        return FollowPreview.of(settings.as(draft).settings());
      } catch (GitException refused) {
        if (refused.kind() != GitException.Kind.REFUSED || !address.ssh()) {
          throw new PivmException(
              refused.kind() == GitException.Kind.UNREACHABLE
                  ? ExitCode.UNREACHABLE
                  : ExitCode.FAILED,
              refused,
              address.name() + " can't be followed: " + refused.reason() + ".",
              "Nothing was changed.");
        }
        new ServerKeys(call, prompt)
            .awaitDeployKey(
                address.name()
                    + " can't be read yet. Add this key to the repository as a read-only deploy key:",
                key,
                address,
                refused);
      }
    }
  }

  private static void begin(CommandCall call, RepositorySettings repository, ManagedCluster cluster)
      throws IOException {
    String follows =
        (cluster.alone() ? "This cluster" : "Cluster " + cluster.name())
            + " now follows "
            + repository.address().name();
    if (!AgentService.fits(call)) {
      call.output().line(follows + ", as long as the agent is running.");
      call.printProgress("Next: pivm gitops run");
      return;
    }
    boolean own =
        cluster.name().equals(ManagedClusters.FIRST)
            || call.settings().source(SettingKeys.ENDPOINT) instanceof SettingSource.File;
    List<String> off = AgentService.of(call).begin(own);
    call.output().line(follows + ".");
    if (!off.isEmpty()) {
      call.printProgress(
          "Disabled these timers, because the agent replaces them: " + String.join(", ", off));
    }
    call.printProgress("Next: pivm gitops status");
  }
}
