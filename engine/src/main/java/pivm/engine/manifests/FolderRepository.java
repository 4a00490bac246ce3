package pivm.engine.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.AppliedTexts;
import pivm.engine.report.PrintableText;
import pivm.engine.text.UserText;
import pivm.proxmox.command.NodeShell;

/**
 * The git repository of a manifest folder. Git runs as it would for the user, with their name,
 * hooks and signing. Nothing here changes a file of the folder, or pushes.
 */
public final class FolderRepository {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Map<String, String> UNFINISHED =
      Map.of(
          "MERGE_HEAD",
          "a merge",
          "rebase-merge",
          "a rebase",
          "rebase-apply",
          "a rebase",
          "CHERRY_PICK_HEAD",
          "a cherry-pick",
          "REVERT_HEAD",
          "a revert",
          "SQUASH_MSG",
          "a merge");

  /** The first would make root run another user's hooks; the others name another repository. */
  private static final List<String> UNWANTED =
      List.of("SUDO_UID", "GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR");

  private final Workspace workspace;
  private final Path root;
  private final Path gitFolder;

  /** The folder's path in the repository, with a slash at its end; empty at the top. */
  private final String prefix;

  /** Empty before the first commit. */
  private final String head;

  private final Map<String, Blob> committed = new HashMap<>();

  private record Blob(String mode, String id) {}

  private FolderRepository(Workspace workspace, Path root)
      throws IOException, InterruptedException {
    this.workspace = workspace;
    this.root = root;
    List<String> places =
        git("", "rev-parse", "--absolute-git-dir", "--show-prefix").lines().toList();
    this.gitFolder = Path.of(places.getFirst());
    this.prefix = places.getLast();
    this.head = head();
    if (!head.isEmpty()) {
      committed.putAll(blobs(git("", "ls-tree", "-rz", head), 2));
    }
  }

  /**
   * Returns null without a repository, or if the folder merely lies in one that doesn't track it.
   */
  public static @Nullable FolderRepository of(FolderTexts folder)
      throws IOException, InterruptedException {
    if (Stream.iterate(folder.root(), Objects::nonNull, Path::getParent)
        .noneMatch(one -> Files.exists(one.resolve(".git")))) {
      return null;
    }
    var repository = new FolderRepository(folder.workspace(), folder.root());
    return repository.prefix.isEmpty() || !repository.committed.isEmpty() ? repository : null;
  }

  private String head() throws IOException, InterruptedException {
    return run(Map.of(), "", List.of("rev-parse", "--quiet", "--verify", "HEAD")).output().strip();
  }

  private static Map<String, Blob> blobs(String listing, int idColumn) {
    return names(listing)
        .map(row -> row.split("[ \t]", 4))
        .collect(
            Collectors.toMap(
                row -> row[3], row -> new Blob(row[0], row[idColumn]), (one, _) -> one));
  }

  private static Stream<String> names(String listing) {
    return Stream.of(listing.split("\0")).filter(name -> !name.isEmpty());
  }

  /** Returns the files of the last commit. */
  public Set<String> files() {
    return Set.copyOf(committed.keySet());
  }

  /** Returns the files that may differ from the last commit, without links and what git ignores. */
  public List<String> changedFiles() throws IOException, InterruptedException {
    return names(
            git("", "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all", "."))
        .map(row -> row.substring(3 + prefix.length()))
        .filter(file -> !Files.isSymbolicLink(root.resolve(file)))
        .toList();
  }

  /** Returns a file as a checkout of the last commit would write it; null if that lacks it. */
  public @Nullable String text(String file) throws IOException, InterruptedException {
    Blob blob = committed.get(file);
    return blob == null ? null : text(file, blob);
  }

  private String text(String file, Blob blob) throws IOException, InterruptedException {
    return git("", "cat-file", "--filters", "--path=" + prefix + file, blob.id());
  }

  /**
   * Commits some files with the given texts. What the user has staged stays staged.
   *
   * @param texts lacks the files that are deleted
   * @return the commit's id; null if git finds no difference
   * @throws IOException with the reason why nothing was committed
   */
  public @Nullable String commit(
      Collection<String> files, Map<String, String> texts, String message)
      throws IOException, InterruptedException {
    requireIdle();
    var blobs = new HashMap<String, Blob>();
    for (String file : files) {
      if (texts.containsKey(file)) {
        blobs.put(file, store(file, texts.get(file)));
      }
    }
    if (files.stream().allMatch(file -> Objects.equals(blobs.get(file), committed.get(file)))) {
      return null;
    }
    Map<String, Blob> index = blobs(git("", "ls-files", "--stage", "-z"), 1);
    // The other way round, a kill would leave the commit's reversal staged.
    stage(Map.of(), files, following(index, files, blobs));
    try {
      commitOnly(files, blobs, message);
    } catch (IOException failed) {
      if (head().equals(head)) {
        stage(Map.of(), files, index);
      }
      throw failed;
    }
    String id = head();
    followHooks(id, index, files, blobs);
    return id;
  }

  /** A hook may have formatted or added files, which the index would otherwise take back. */
  private void followHooks(
      String id, Map<String, Blob> index, Collection<String> files, Map<String, Blob> sent)
      throws IOException, InterruptedException {
    Map<String, Blob> made = blobs(git("", "ls-tree", "-rz", id), 2);
    List<String> changed =
        made.keySet().stream()
            .filter(file ->
                !Objects.equals(
                    made.get(file), (files.contains(file) ? sent : committed).get(file)))
            .toList();
    if (!changed.isEmpty()) {
      stage(Map.of(), changed, following(index, changed, made));
    }
  }

  private void commitOnly(Collection<String> files, Map<String, Blob> blobs, String message)
      throws IOException, InterruptedException {
    Path index = gitFolder.resolve("pivm-index-" + UUID.randomUUID());
    Map<String, String> own = new HashMap<>(identity());
    own.put("GIT_INDEX_FILE", index.toString());
    try {
      checked(run(own, "", List.of("read-tree", head.isEmpty() ? "--empty" : head)));
      stage(own, files, blobs);
      if (!head().equals(head)) {
        throw new IOException("somebody else has just committed");
      }
      NodeShell.Result result = run(own, message, List.of("commit", "--quiet", "--file=-"));
      if (!result.ok()) {
        throw new IOException("git or one of its hooks refused the commit" + reason(result));
      }
    } finally {
      Files.deleteIfExists(index);
    }
  }

  /** Returns the index with the commit's changes, so that the user's next commit keeps them. */
  private Map<String, Blob> following(
      Map<String, Blob> index, Collection<String> files, Map<String, Blob> blobs)
      throws IOException, InterruptedException {
    var result = new HashMap<>(index);
    for (String file : files) {
      Blob staged = index.get(file);
      Blob was = committed.get(file);
      Blob now = blobs.get(file);
      if (Objects.equals(staged, was)) {
        result.compute(file, (_, _) -> now);
      } else if (staged != null && was != null && now != null) {
        String text = text(file, staged);
        result.put(
            file,
            store(
                file,
                AppliedTexts.merged(
                        Map.of(file, text),
                        Map.of(file, text(file, was)),
                        Map.of(file, text(file, now)))
                    .getOrDefault(file, text)));
      }
    }
    return result;
  }

  private void requireIdle() throws IOException, InterruptedException {
    for (var mark : new TreeMap<>(UNFINISHED).entrySet()) {
      if (Files.exists(gitFolder.resolve(mark.getKey()))) {
        throw new IOException(mark.getValue() + " is in progress");
      }
    }
    if (!git("", "ls-files", "--unmerged").isEmpty()) {
      throw new IOException("git has unresolved conflicts");
    }
    if (run(Map.of(), "", List.of("symbolic-ref", "--quiet", "HEAD")).exitCode() != 0) {
      throw new IOException("no branch is checked out");
    }
  }

  /** Returns the variables that fill in what git doesn't know about the user, if it allows that. */
  private Map<String, String> identity() throws IOException, InterruptedException {
    String user = System.getProperty("user.name", "pivm");
    String mail = user + "@localhost";
    for (Map<String, String> added :
        List.of(
            Map.<String, String>of(),
            Map.of("EMAIL", mail),
            Map.of("EMAIL", mail, "GIT_AUTHOR_NAME", user, "GIT_COMMITTER_NAME", user))) {
      if (run(added, "", List.of("var", "GIT_AUTHOR_IDENT")).exitCode() == 0) {
        return added;
      }
    }
    throw new IOException(
        "git doesn't know your name (git config --global user.name NAME, and user.email)");
  }

  private Blob store(String file, String text) throws IOException, InterruptedException {
    Blob was = committed.get(file);
    return new Blob(
        was != null ? was.mode() : Files.isExecutable(root.resolve(file)) ? "100755" : "100644",
        git(text, "hash-object", "-w", "--stdin", "--path=" + file).strip());
  }

  private void stage(Map<String, String> index, Collection<String> files, Map<String, Blob> blobs)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of("update-index", "--add", "--force-remove"));
    for (String file : files) {
      Blob blob = blobs.get(file);
      words.addAll(
          blob == null
              ? List.of("./" + file)
              : List.of("--cacheinfo", blob.mode() + "," + blob.id() + "," + prefix + file));
    }
    checked(run(index, "", words));
  }

  private String git(String input, String... words) throws IOException, InterruptedException {
    return checked(run(Map.of(), input, List.of(words)));
  }

  private static String checked(NodeShell.Result result) throws IOException {
    if (!result.ok()) {
      throw new IOException("git failed" + reason(result));
    }
    return result.output();
  }

  private static String reason(NodeShell.Result result) {
    String said =
        result
            .errors()
            .lines()
            .filter(line -> !line.isBlank())
            .limit(3)
            .collect(Collectors.joining(" "));
    return said.isEmpty() ? "" : " (" + PrintableText.line(said) + ")";
  }

  private NodeShell.Result run(Map<String, String> variables, String input, List<String> words)
      throws IOException, InterruptedException {
    return run(workspace, root, variables, input, words);
  }

  /** Uses files in place of pipes, which a hook's background process would keep open. */
  static NodeShell.Result run(
      Workspace workspace,
      Path root,
      Map<String, String> variables,
      String input,
      List<String> words)
      throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(Stream.concat(Stream.of("git"), words.stream()).toList())
            .directory(root.toFile());
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().putAll(workspace.environment());
    UNWANTED.forEach(builder.environment()::remove);
    builder.environment().put("GIT_OPTIONAL_LOCKS", "0");
    builder.environment().putAll(variables);
    Path streams = Files.createTempDirectory("pivm-git");
    Path in = streams.resolve("in");
    Path out = streams.resolve("out");
    Path errors = streams.resolve("errors");
    try {
      int code =
          await(
              builder
                  .redirectInput(Files.writeString(in, input).toFile())
                  .redirectOutput(out.toFile())
                  .redirectError(errors.toFile()));
      // The output may be a user's file.
      byte[] output = Files.readAllBytes(out);
      return new NodeShell.Result(
          code,
          new String(output, UserText.charset(output)),
          new String(Files.readAllBytes(errors), StandardCharsets.UTF_8));
    } finally {
      for (Path file : List.of(in, out, errors, streams)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static int await(ProcessBuilder builder) throws IOException, InterruptedException {
    Process process;
    try {
      process = builder.start();
    } catch (IOException absent) {
      throw new IOException("git is not installed", absent);
    }
    try {
      if (!process.waitFor(LIMIT)) {
        throw new IOException(
            "git or one of its hooks took more than " + LIMIT.toMinutes() + " minutes");
      }
      return process.exitValue();
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
      }
    }
  }
}
