package pivm.gitops.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.answers.kind.ObjectAdoption;
import pivm.engine.kinds.datacenter.notification.NotificationRows;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingType;
import pivm.engine.model.settings.Settings;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.identity.IdentityCheck;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitDraft;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.procedures.kit.UndeclaredParts;
import pivm.gitops.agent.AgentState;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.git.RepositoryBundle;
import pivm.proxmox.ProxmoxException;

/**
 * Gathers a kit from the cluster, the manifests and this machine's settings.
 *
 * @param followed the cluster as the git agent knows it; null if the agent doesn't
 */
record KitSources(ClusterSession manager, @Nullable ManagedCluster followed) {
  private static final Set<SettingKey> PATHS =
      Set.of(GitKeys.KEY, GitKeys.HOSTS, GitKeys.SIGNERS, GitKeys.KEYRING, GitKeys.PUSH_KEY);

  /** These can name files outside the manifest folder. */
  private static final List<SettingKey> MANIFESTS =
      List.of(
          SettingKeys.MANIFEST,
          SettingKeys.IMAGE_MANIFEST,
          SettingKeys.NETWORK_MANIFEST,
          SettingKeys.LXC_MANIFEST,
          SettingKeys.HOST_MANIFEST);

  Kit gather() throws IOException, InterruptedException {
    IdentityCheck identity = manager.identityCheck();
    requireEstablished(identity);
    var draft = new KitDraft(manager.context().store(), manager.books().holds().values());
    if (followed != null) {
      agentFiles(draft, followed);
    }
    if (followed != null && AgentState.of(manager.context().store()).applied() != null) {
      appliedCommit(draft, followed.settings());
    } else {
      manifestFolder(draft);
    }
    namedFiles(draft, manager.workspace());
    undeclared(draft);
    return draft.finish(
        manager.connection().proxmox(),
        manager.connection().shell(),
        identity.fingerprint(),
        manager.caller().version(),
        manager.context().time().now());
  }

  /** The keys matter more, so nothing here keeps the kit from being written. */
  private void undeclared(KitDraft draft) {
    try {
      ObjectAdoption found = ObjectAdoption.of(manager, UndeclaredParts.collections());
      // The kit has whole copies of webhooks.
      Stream.concat(
              found.unread().stream(),
              found.leftOut().stream()
                  .filter(part ->
                      !part.subject().startsWith(NotificationRows.TARGETS.kind().noun() + " ")))
          .forEach(part -> draft.lacks("undeclared " + part.subject() + ": " + part.reason()));
      var firewalls = new TreeMap<String, List<String>>();
      Consumer<String> leftOut = what -> draft.lacks("an entry for the " + what);
      new FirewallAdoption(manager)
          .readAll(manager.connection().observer().outline(), List.of(), leftOut)
          .forEach(one -> firewalls.put(one.owner().word(), one.undeclared(leftOut)));
      firewalls.values().removeIf(List::isEmpty);
      draft.undeclared(new UndeclaredParts(found.changes(), firewalls));
    } catch (PivmException | ProxmoxException failed) {
      draft.unread("entries for the undeclared objects: " + failed.getMessage());
    }
  }

  private static void requireEstablished(IdentityCheck identity) {
    List<String> lines = new ArrayList<>(identity.problem());
    if (!lines.isEmpty()) {
      lines.set(0, "No kit was written: " + lines.getFirst());
      throw new PivmException(ExitCode.BLOCKED, lines, null);
    }
  }

  private void manifestFolder(KitDraft draft) throws IOException, InterruptedException {
    Workspace workspace = manager.workspace();
    Path folder = workspace.manifests();
    if (workspace.borrowsSources() || !Files.isDirectory(folder)) {
      draft.unread("the manifests: run pivm kit in their folder");
      return;
    }
    // In a clone, the new file would be in the way of the next pull.
    if (!RepositoryBundle.ofFolder(draft, folder) && followed == null) {
      recordIdentity();
    }
    Stream.concat(
            MANIFESTS.stream().flatMap(key -> Stream.ofNullable(workspace.settings().text(key))),
            Stream.ofNullable(workspace.option("--variables")))
        .map(name -> workspace.directory().resolve(name).normalize())
        .filter(file -> !file.startsWith(folder) && Files.exists(file))
        .forEach(draft::namedFile);
    draft
        .manifests(folder, StateFolder.of(workspace))
        .forEach(secret -> draft.secret(secret, folder));
  }

  private void recordIdentity() {
    try {
      if (manager.identityCheck().record()) {
        manager
            .workspace()
            .remark(
                "cluster/identity.json now names this cluster, so that a new one is recognized.");
      }
    } catch (PivmException | UncheckedIOException readOnly) {
      manager.workspace().remark("warning: " + readOnly.getMessage());
    }
  }

  private void appliedCommit(KitDraft draft, Workspace settings)
      throws IOException, InterruptedException {
    RepositorySettings repository = RepositorySettings.of(settings);
    FollowedManifests.CommitWorkspace applied =
        new FollowedManifests(settings, manager.context().store()).applied();
    // A commit doesn't choose which files of this machine are read; gitops.secrets does.
    draft.manifests(applied.folder(), StateFolder.of(settings));
    String url =
        RepositoryBundle.withoutLogin(String.valueOf(settings.settings().text(GitKeys.URL)));
    RepositoryBundle.ofMirror(
        draft,
        repository.mirrorFolder(),
        new KitSummary.Repository(
            url, repository.branch(), applied.commit().id(), repository.below(), true, List.of()));
  }

  private static void agentFiles(KitDraft draft, ManagedCluster cluster) {
    Path state = StateFolder.of(cluster.settings());
    draft.agentFile(state, cluster.file());
    Stream.of("key", "key.pub", "known_hosts")
        .map(state.resolve("gitops")::resolve)
        .filter(Files::exists)
        .forEach(file -> draft.agentFile(state, file));
    namedFiles(draft, cluster.settings());
  }

  private static void namedFiles(KitDraft draft, Workspace workspace) {
    for (Settings.Value value : workspace.settings().all()) {
      String text = value.text();
      // The new cluster has another token, and a shared database also has other clusters' secrets.
      if (text == null
          || value.key().equals(SettingKeys.TOKEN)
          || value.key().section().equals("store")) {
        continue;
      }
      if (PATHS.contains(value.key())) {
        draft.namedFile(workspace.directory().resolve(text));
      } else if (value.key().equals(GitKeys.SECRETS)) {
        Stream.of(text.split("[,\\s]+")).forEach(one -> secret(draft, workspace, one));
      } else if (value.key().value() instanceof SettingType.Secret) {
        secret(draft, workspace, text);
      }
    }
  }

  private static void secret(KitDraft draft, Workspace workspace, String text) {
    SecretReference reference = SecretReference.parse(text);
    if (reference != null) {
      draft.secret(reference, workspace.directory());
    }
  }
}
