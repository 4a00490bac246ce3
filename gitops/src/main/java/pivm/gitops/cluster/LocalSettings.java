package pivm.gitops.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.VariablesFile;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.secret.SecretSource;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;

/**
 * This machine's copy of a cluster's shared settings.
 *
 * @param keys the folder with the keys that are used unless the settings name others
 */
record LocalSettings(Path folder, Path keys, Map<String, String> environment) {
  /** The file that tells that these settings are, or once were, in a database. */
  static final String MARK = "shared-digest";

  private static final String VERSION = "shared-version";

  private static final Map<SettingKey, String> USUAL_FILES =
      Map.of(GitKeys.KEY, "key", GitKeys.HOSTS, "known_hosts", GitKeys.PUSH_KEY, "proposals-key");

  /** The files in which GPG's versions keep public keys. */
  private static final List<String> KEYRING =
      List.of("pubring.kbx", "pubring.gpg", "common.conf", "public-keys.d/pubring.db");

  /** The other settings describe a machine. */
  private static final List<SettingKey> SHARED =
      SettingKeys.ALL.stream()
          .filter(key -> !Set.of("store", "setup").contains(key.section()))
          .filter(key -> !key.equals(SettingKeys.PMXCFS))
          .toList();

  Path file() {
    return ManagedClusters.file(folder);
  }

  /** Returns the digest of the settings that were last exchanged; empty if there were none. */
  String exchanged() throws IOException {
    return Files.exists(mark()) && Files.exists(file()) ? Files.readString(mark()) : "";
  }

  void exchanged(PortableSettings settings) throws IOException {
    OwnerOnly.replace(mark(), settings.digest());
  }

  boolean isShared() {
    return Files.exists(mark());
  }

  /**
   * Returns the version that was last exchanged, even if it removed the cluster; 0 if there is
   * none.
   */
  long version() throws IOException {
    Path file = folder.resolve(VERSION);
    String text = Files.exists(file) ? Files.readString(file).strip() : "";
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  void version(long version) throws IOException {
    OwnerOnly.replace(folder.resolve(VERSION), Long.toString(version));
  }

  void identify(@Nullable String note) throws IOException {
    Path file = folder.resolve(ManagedCluster.IDENTITY);
    if (note != null && !(Files.exists(file) && Files.readString(file).equals(note))) {
      OwnerOnly.replace(file, note);
    }
  }

  private Path mark() {
    return folder.resolve(MARK);
  }

  /**
   * Returns null if the file is missing or has errors.
   *
   * @param known stands in for the secrets and files that this process can't read
   */
  @Nullable PortableSettings read(PortableSettings known) throws IOException {
    VariablesFile variables = variables();
    if (variables == null) {
      return null;
    }
    var values = new TreeMap<String, String>();
    var contents = new TreeMap<String, String>();
    for (SettingKey key : SHARED) {
      String text = text(variables, key);
      Map<String, String> found = contents(key, text);
      contents.putAll(found.isEmpty() && text != null ? known.contentsOf(key) : found);
      // A reference without content is shared as it is: a missing list of signers must not turn
      // into no list.
      if (text != null && found.isEmpty() && known.contentsOf(key).isEmpty()) {
        values.put(key.path(), text);
      }
    }
    return new PortableSettings(values, contents);
  }

  private @Nullable VariablesFile variables() throws IOException {
    if (!Files.exists(file())) {
      return null;
    }
    var variables = VariablesFile.read(file().toString(), SafeFile.read(file()));
    return Settings.resolve(Map.of(), Map.of(), variables).findings().stream()
            .anyMatch(Finding::isError)
        ? null
        : variables;
  }

  private static @Nullable String text(@Nullable VariablesFile variables, SettingKey key) {
    VariablesFile.Entry entry = variables == null ? null : variables.entries().get(key.path());
    return entry == null ? null : entry.text();
  }

  private Map<String, String> contents(SettingKey key, @Nullable String text) throws IOException {
    var found = new TreeMap<String, String>();
    String usual = USUAL_FILES.get(key);
    if (text == null) {
      if (usual != null) {
        add(found, key.path(), keys.resolve(usual));
      }
    } else if (key.secret()) {
      return secret(key, text);
    } else if (usual != null || key.equals(GitKeys.SIGNERS)) {
      add(found, key.path(), Path.of(text));
    } else if (key.equals(GitKeys.KEYRING)) {
      for (String name : KEYRING) {
        add(found, key.path() + "/" + name, Path.of(text, name));
      }
    }
    return found;
  }

  private Map<String, String> secret(SettingKey key, String reference) {
    try {
      String secret =
          new SecretSource(environment, folder)
              .read(Objects.requireNonNull(SecretReference.parse(reference)));
      return Map.of(
          key.path(),
          Base64.getEncoder().encodeToString((secret + "\n").getBytes(StandardCharsets.UTF_8)));
    } catch (SecretUnavailable notInThisProcess) {
      return Map.of();
    }
  }

  private static void add(Map<String, String> contents, String name, Path file) throws IOException {
    if (Files.isRegularFile(file) && Files.isReadable(file)) {
      contents.put(name, Base64.getEncoder().encodeToString(Files.readAllBytes(file)));
    }
  }

  /** Edits only what differs. Files outside the cluster's folder are never overwritten. */
  void write(PortableSettings wanted) throws IOException {
    VariablesFile before = variables();
    String text = before == null ? "{}\n" : SafeFile.read(file());
    for (SettingKey key : SHARED) {
      String old = text(before, key);
      Map<String, String> contents = wanted.contentsOf(key);
      String value =
          contents.isEmpty()
              ? wanted.values().get(key.path())
              : contents.equals(contents(key, old)) ? old : copy(key, contents);
      if (!Objects.equals(old, value)) {
        text =
            SectionEditor.set(
                text, key.section(), key.name(), value == null ? Json.Null.NULL : key.json(value));
      }
    }
    OwnerOnly.replace(file(), before == null ? ManifestFormatter.format(text) : text);
    exchanged(wanted);
  }

  /** Returns the value that refers to the copy. */
  private String copy(SettingKey key, Map<String, String> contents) throws IOException {
    Path copy = folder.resolve("shared").resolve(key.path());
    for (String name : key.equals(GitKeys.KEYRING) ? KEYRING : List.of("")) {
      String content = contents.get(name.isEmpty() ? key.path() : key.path() + "/" + name);
      if (content == null) {
        Files.deleteIfExists(copy.resolve(name));
      } else {
        OwnerOnly.replace(copy.resolve(name), Base64.getDecoder().decode(content));
      }
    }
    return (key.secret() ? "file:" : "") + copy;
  }

  /** Removes the settings and the copied secrets. */
  void remove() throws IOException {
    Files.deleteIfExists(file());
    Files.deleteIfExists(mark());
    for (SettingKey key : SHARED) {
      copy(key, Map.of());
    }
  }
}
