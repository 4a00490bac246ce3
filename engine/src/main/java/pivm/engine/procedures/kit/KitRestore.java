package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import pivm.engine.memory.JournalRecord;
import pivm.engine.model.plan.RunState;
import pivm.engine.run.history.History;
import pivm.engine.run.history.RunJournal;
import pivm.engine.store.Store;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeShell;

/** Puts a kit's contents onto a new cluster. Every part can be repeated after an interruption. */
public record KitRestore(Kit kit) {
  /**
   * The secrets of other servers. Those of the cluster's own Ceph and ssh belong to the old nodes.
   */
  private static final Pattern OF_SERVICES =
      Pattern.compile("priv/((realm|ldap|metricserver|zfs|import)/.*|notifications\\.cfg)");

  /**
   * Unpacks the repository, with its history if git is installed.
   *
   * @param target a folder that doesn't exist, is empty, or has this kit's manifests already
   * @param remarks told if the history can't be unpacked
   * @return the manifest folder, which may be below the target
   */
  public Path repository(Path target, Consumer<String> remarks)
      throws IOException, InterruptedException {
    return new RepositoryRestore(kit, remarks).into(target.toAbsolutePath().normalize());
  }

  /**
   * Restores PIVM's key and the history. Call it before anything settles runs. The caller stores
   * {@link Kit#holds} once the guests are back, since holds block changes.
   */
  public void store(Store store) {
    Optional.ofNullable(kit.key()).ifPresent(key -> key.restore(store));
    documents(store, KitDraft.DOCUMENTS);
    Set<String> present = Set.copyOf(store.journals());
    for (String file : kit.files().below(KitFiles.RUNS)) {
      String run = file.replaceFirst("\\.jsonl$", "");
      journal(
          store,
          run,
          kit.files().text(KitFiles.RUNS + file).lines().filter(line -> !line.isBlank()).toList(),
          present.contains(run) ? store.journal(run) : "");
    }
  }

  private void journal(Store store, String run, List<String> lines, String present) {
    int written = (int) present.lines().filter(Set.copyOf(lines)::contains).count();
    if (written < lines.size()) {
      try (Store.Lines journal = store.append(run)) {
        lines.subList(written, lines.size()).forEach(line -> journal.write(line, false));
      }
    }
    var history = new History(store);
    if (!lines.isEmpty() && history.named(run).ended() == null) {
      // Its steps were meant for the lost cluster, so nothing may resume them.
      try (RunJournal journal = history.open(run)) {
        journal.write(
            new JournalRecord.RunEnded(
                kit.summary().written(),
                RunState.SETTLED,
                "it hadn't ended when the kit was written"));
      }
    }
  }

  private void documents(Store store, List<String> names) {
    names.forEach(
        name -> store.change(name, present -> present.isNull() ? kit.document(name) : present));
  }

  /**
   * Writes the secret files that settings and manifests name to their former paths, where they are
   * missing, and returns them.
   */
  public List<Path> namedFiles() throws IOException {
    return kit.files().writeMissing(KitFiles.MACHINE, Path.of("/"));
  }

  /**
   * Returns what {@link #namedFiles} would write. Kits aren't signed, so a person must agree to it.
   */
  public List<Path> missingFiles() {
    return kit.files().below(KitFiles.MACHINE).stream()
        .map(Path.of("/")::resolve)
        .filter(file -> !Files.exists(file, LinkOption.NOFOLLOW_LINKS))
        .toList();
  }

  /**
   * Restores the git agent's state, settings and keys, where they are missing. Call it last: a
   * cluster that follows git refuses other manifests. The settings still have the old certificate's
   * fingerprint until {@code pivm gitops enable} is run.
   *
   * @param state this machine's state folder
   */
  public void agent(Store store, Path state) throws IOException {
    kit.files().writeMissing(KitFiles.AGENT, state);
    documents(store, KitDraft.GIT_DOCUMENTS);
  }

  /**
   * Adds a storage as it was, with its password and keys. If it exists, it only gets a missing
   * encryption key, content type or retention. Proxmox deletes the secrets' files when a storage is
   * added without them, so they go through the API (pve-storage, PBSPlugin.pm on_add_hook).
   *
   * @param nodes translates the list of nodes that the storage is limited to
   * @return true if something was changed
   * @throws PivmException if the storage exists with another encryption key
   */
  public boolean storage(Proxmox proxmox, String id, UnaryOperator<String> nodes) {
    return new StorageRestore(kit, proxmox, id, nodes).run();
  }

  /**
   * Writes the missing secrets of realms, notifications and metric servers. Call it after these
   * objects were created.
   *
   * @return the files below {@code /etc/pve} that were written
   */
  public List<String> serviceSecrets(NodeShell shell, String node)
      throws IOException, InterruptedException {
    return writeMissing(OF_SERVICES, shell, node);
  }

  /** Writes the missing ACME accounts and plugins. Call it before a plan registers them anew. */
  public void acme(NodeShell shell, String node) throws IOException, InterruptedException {
    writeMissing(Pattern.compile("priv/acme/.*"), shell, node);
  }

  /** Replaces files of {@code /etc/pve}, given by their paths within it. */
  public static void replace(NodeShell shell, String node, Map<String, String> texts)
      throws IOException, InterruptedException {
    var script = new KitScript(shell, node);
    KitFiles present = script.read("cluster");
    for (var file : texts.entrySet()) {
      if (!present.text(file.getKey()).equals(file.getValue())) {
        script.replace(
            file.getKey(),
            present.bytes(file.getKey()),
            file.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  private List<String> writeMissing(Pattern files, NodeShell shell, String node)
      throws IOException, InterruptedException {
    var script = new KitScript(shell, node);
    KitFiles present = script.read("cluster");
    List<String> missing =
        kit.files().below(KitFiles.PVE).stream()
            .filter(files.asMatchPredicate())
            .filter(name ->
                present.text(name).isBlank() && !kit.files().text(KitFiles.PVE + name).isBlank())
            .toList();
    for (String name : missing) {
      script.replace(name, present.bytes(name), kit.files().bytes(KitFiles.PVE + name));
    }
    return missing;
  }

  /** Returns the users that have a password, and all tokens. */
  public static List<String> presentLogins(NodeShell shell, String node)
      throws IOException, InterruptedException {
    return LoginRestore.all(new KitScript(shell, node).read("cluster"));
  }

  /**
   * Restores the passwords, second factors and tokens of the users that exist. Skip it for fresh
   * secrets.
   *
   * @param inUse users and full token ids whose present login must keep working
   * @return a sentence for each login that wasn't restored
   */
  public List<String> logins(NodeShell shell, String node, Set<String> inUse)
      throws IOException, InterruptedException {
    return kit.summary().root()
        ? new LoginRestore(kit.files(), new KitScript(shell, node), inUse).run()
        : List.of(
            "The kit has no passwords, second factors or token secrets: it was written with a token.");
  }
}
