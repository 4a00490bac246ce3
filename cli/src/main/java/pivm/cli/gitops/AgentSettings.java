package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.KitKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.SettingType;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.StoreKeys;
import pivm.engine.model.settings.VariablesFile;
import pivm.engine.store.OwnerOnly;
import pivm.engine.text.ManifestFormatter;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.files.AtomicFile;
import pivm.proxmox.json.Json;

/**
 * The agent's {@code variables.json}. It is outside the repository, so that a commit can't select
 * another cluster or relax a safety rail.
 */
final class AgentSettings {

  /**
   * The settings that the agent doesn't need, either because the repository's manifests replace
   * them or because only the timers and {@code pivm setup} use them.
   */
  private static final Set<SettingKey> LEFT_OUT =
      Set.of(
          SettingKeys.MANIFEST,
          SettingKeys.IMAGE_MANIFEST,
          SettingKeys.NETWORK_MANIFEST,
          SettingKeys.LXC_MANIFEST,
          SettingKeys.HOST_MANIFEST,
          KitKeys.TO,
          SettingKeys.INSTALL_DIR,
          SettingKeys.REPO_URL,
          SettingKeys.STATE_DIR,
          StoreKeys.URL,
          StoreKeys.PASSWORD,
          StoreKeys.KEY);

  /** Settings that also apply to other clusters that follow the same repository. */
  private static final Set<SettingKey> OF_REPOSITORY =
      Set.of(
          GitKeys.BRANCH,
          GitKeys.INTERVAL,
          GitKeys.KEY,
          GitKeys.HOSTS,
          GitKeys.TOKEN,
          GitKeys.SIGNERS,
          GitKeys.KEYRING,
          GitKeys.FORGE,
          GitKeys.FORGE_TOKEN,
          GitKeys.PUSH_KEY);

  private final CommandCall call;
  private final ManagedClusters clusters;
  private final String name;
  private final Path file;

  /**
   * @param name the name of the cluster, which doesn't have to exist yet
   */
  AgentSettings(CommandCall call, ManagedClusters clusters, String name) {
    this.call = call;
    this.clusters = clusters;
    this.name = name;
    this.file = clusters.place(name);
  }

  /** Returns the cluster as configured in a draft settings file. */
  ManagedCluster as(Path draft) {
    return clusters.draft(name, draft);
  }

  /** Replaces the agent's settings with the contents of a draft file. */
  void take(Path draft) throws IOException {
    AtomicFile.rename(draft, file);
    clusters.share(name);
  }

  private Path draft() {
    return file.resolveSibling("variables.new.json");
  }

  /**
   * Writes the current settings and the repository's details to a draft file.
   *
   * @param git values of the section {@code gitops} by name
   */
  Path draft(Map<SettingKey, String> git) throws IOException {
    Map<SettingKey, String> before = before(git.get(GitKeys.URL));
    String text = "{}\n";
    for (Settings.Value value : call.settings().all()) {
      SettingKey key = value.key();
      String set = value.source() instanceof SettingSource.Default ? null : value.text();
      String settingValue =
          git.containsKey(key) ? git.get(key) : set == null ? before.get(key) : set;
      if (settingValue != null && !LEFT_OUT.contains(key)) {
        text = SectionEditor.set(text, key.section(), key.name(), json(key, settingValue));
      }
    }
    OwnerOnly.replace(draft(), ManifestFormatter.format(text));
    return draft();
  }

  /**
   * Returns the settings to keep. Settings that don't depend on the repository are always kept. The
   * git settings are only kept if the repository hasn't changed; they may also be copied from
   * another cluster that follows the same repository.
   */
  private Map<SettingKey, String> before(@Nullable String url) throws IOException {
    var before = new HashMap<SettingKey, String>();
    for (ManagedCluster other : clusters.all()) {
      boolean own = other.name().equals(name);
      var variables =
          VariablesFile.read(other.file().toString(), SafeFile.read(other.file())).entries();
      VariablesFile.Entry followed = variables.get(GitKeys.URL.path());
      boolean same = followed != null && followed.text().equals(url);
      for (SettingKey key : SettingKeys.ALL) {
        VariablesFile.Entry entry = variables.get(key.path());
        if (entry != null && isCarriedOver(key, own, same) && (own || !before.containsKey(key))) {
          before.put(key, entry.text());
        }
      }
    }
    return before;
  }

  private static boolean isCarriedOver(SettingKey key, boolean own, boolean same) {
    boolean ofRepository = OF_REPOSITORY.contains(key);
    return key.section().equals("gitops")
        && (same ? own || ofRepository : own && !ofRepository && !key.equals(GitKeys.FOLDER));
  }

  /** Writes a draft of the settings that contains the changed values. */
  Path changed(Map<SettingKey, String> values) throws IOException {
    String text = SafeFile.read(file);
    for (var one : values.entrySet()) {
      SettingKey key = one.getKey();
      text = SectionEditor.set(text, key.section(), key.name(), json(key, one.getValue()));
    }
    OwnerOnly.replace(draft(), text);
    return draft();
  }

  private Json json(SettingKey key, String text) throws IOException {
    if (key.value() instanceof SettingType.Secret secret) {
      return key.json(reference(key, secret, text));
    }
    return key.json(
        key.equals(SettingKeys.PMXCFS) ? call.shell().directory().resolve(text).toString() : text);
  }

  /** If the token is only in the shell's environment, it is saved to a file for the agent. */
  private String reference(SettingKey key, SettingType.Secret secret, String text)
      throws IOException {
    if (secret.fault(text) != null) {
      Path secretFile = file.resolveSibling(key.section() + "-" + key.name());
      OwnerOnly.replace(secretFile, text + "\n");
      return "file:" + secretFile;
    }
    return text.startsWith("file:")
        ? "file:" + call.shell().directory().resolve(text.substring("file:".length()))
        : text;
  }
}
