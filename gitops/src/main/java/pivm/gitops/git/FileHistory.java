package pivm.gitops.git;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.edit.FieldSource;

/** The history of a manifest up to a commit. */
public final class FileHistory {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MOST_STEPS = 100;
  private static final int MOST_TEXTS = 6;

  /** A placeholder commit id for repositories that have no commits. */
  private static final String NO_COMMIT = "0".repeat(40);

  private static final byte[] NOTHING = new byte[0];

  private final GitCommand git;
  private final String commit;
  private final String path;

  private final Map<String, Origin> origins = new HashMap<>();

  /**
   * Caches the last few versions that were read, because all fields of an entry need the same
   * versions.
   */
  private final Map<Version, GitCommand.Result> texts = new HashMap<>();

  /** A version of the file. */
  private record Version(String commit, String path) {}

  /**
   * The origin of a value.
   *
   * @param merge the merge that added the commit to the branch; null if there was none
   */
  public record Origin(Commit commit, @Nullable Commit merge) {}

  private FileHistory(GitCommand git, String commit, String path) {
    this.git = git;
    this.commit = commit;
    this.path = path;
  }

  /** Reads the history from the local copy of a followed repository. */
  public static FileHistory of(RepositoryMirror mirror, Commit commit, String path) {
    return new FileHistory(mirror.git(), commit.id(), path);
  }

  /**
   * Reads the history of a file in a repository's working tree.
   *
   * @throws GitException of kind {@link GitException.Kind#MISSING} if the file isn't in a
   *     repository; of another kind if git refuses to read the repository
   */
  public static FileHistory of(Path file) throws GitException, InterruptedException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    GitCommand here = GitCommand.in(folder);
    List<String> place =
        read(here, List.of("rev-parse", "--show-toplevel", "--show-prefix")).lines().toList();
    String prefix = place.size() > 1 ? place.get(1) : "";
    GitCommand.Result head =
        here.run(TIMEOUT, NOTHING, List.of("rev-parse", "--verify", "--quiet", "HEAD"));
    return new FileHistory(
        GitCommand.in(Path.of(place.getFirst())),
        head.done() ? head.text().strip() : NO_COMMIT,
        prefix + file.getFileName());
  }

  private static String read(GitCommand git, List<String> words)
      throws GitException, InterruptedException {
    GitCommand.Result result = git.run(TIMEOUT, NOTHING, words);
    if (!result.done()) {
      boolean none = result.errors().contains("not a git repository");
      throw new GitException(
          none ? GitException.Kind.MISSING : GitException.Kind.FAILED,
          GitErrors.last(result.errors()));
    }
    return result.text();
  }

  /**
   * Finds the commit that introduced a value that is currently in the file.
   *
   * @param value the field's current value
   * @param reader finds it in a version of the file; null if it isn't there
   * @return null if the value isn't committed
   * @throws GitException if the history can't be read, or is too long
   */
  public @Nullable Origin origin(String value, Function<String, @Nullable FieldSource> reader)
      throws GitException, InterruptedException {
    var version = new Version(commit, path);
    FieldSource found = find(version, reader);
    if (found == null || !found.value().equals(value)) {
      return null;
    }
    for (int step = 0; step < MOST_STEPS; step++) {
      Map<String, String> last = blame(version, found);
      var written = new Version(last.getOrDefault("commit", ""), last.getOrDefault("filename", ""));
      FieldSource then = find(written, reader);
      if (then == null || !then.value().equals(value)) {
        // The value comes from a later change elsewhere in the file, such as a removed line.
        return origin(between(version, written.commit(), value, reader));
      }
      String[] previous = last.getOrDefault("previous", "").split(" ", 2);
      if (previous.length < 2) {
        return origin(written.commit());
      }
      version = new Version(previous[0], previous[1]);
      found = find(version, reader);
      if (found == null || !found.value().equals(value)) {
        return origin(written.commit());
      }
    }
    throw tooLong();
  }

  /**
   * Returns the commits that changed the file or folder since a point in time, the newest first.
   */
  public List<Commit> commits(Instant since) throws GitException, InterruptedException {
    return commit.equals(NO_COMMIT)
        ? List.of()
        : RepositoryMirror.commits(
            read(
                git,
                List.of(
                    "log",
                    "-z",
                    "--no-show-signature",
                    "--max-age=" + since.getEpochSecond(),
                    RepositoryMirror.FORM,
                    commit,
                    "--",
                    path)));
  }

  /**
   * Returns the lines of a commit's diff of the file or folder, with enough context to show a whole
   * manifest entry.
   */
  public List<String> diff(Commit one) throws GitException, InterruptedException {
    return read(
            git,
            List.of(
                "show",
                "--format=",
                "--no-show-signature",
                "--no-color",
                "--no-ext-diff",
                "--no-textconv",
                "--first-parent",
                "-U60",
                one.id(),
                "--",
                path))
        .lines()
        .toList();
  }

  private static GitException tooLong() {
    return new GitException(
        GitException.Kind.UNUSABLE,
        "the manifest has been edited too many times to trace the value back to its commit");
  }

  private @Nullable FieldSource find(
      Version version, Function<String, @Nullable FieldSource> reader)
      throws GitException, InterruptedException {
    GitCommand.Result text = texts.get(version);
    if (text == null) {
      text =
          git.run(
              TIMEOUT,
              NOTHING,
              List.of("cat-file", "blob", version.commit() + ":" + version.path()));
      if (texts.size() >= MOST_TEXTS) {
        texts.clear();
      }
      texts.put(version, text);
    }
    try {
      return text.done() ? reader.apply(text.text()) : null;
    } catch (IllegalArgumentException noManifest) {
      return null;
    }
  }

  /**
   * Returns the last change to the given lines, as the git blame fields {@code commit}, {@code
   * filename} and {@code previous}.
   */
  private Map<String, String> blame(Version version, FieldSource lines)
      throws GitException, InterruptedException {
    String all =
        read(
            git,
            List.of(
                "blame",
                "--line-porcelain",
                "-L" + lines.line() + "," + lines.end(),
                version.commit(),
                "--",
                version.path()));
    Map<String, Map<String, String>> commits = new HashMap<>();
    Map<String, String> current = new HashMap<>();
    for (String line : all.split("\n")) {
      String[] words = line.split(" ", 2);
      if (words[0].matches("[0-9a-f]{40,64}")) {
        current = commits.computeIfAbsent(words[0], id -> new HashMap<>(Map.of("commit", id)));
      } else if (words.length == 2 && Set.of("filename", "previous").contains(words[0])) {
        current.putIfAbsent(words[0], words[1]);
      }
    }
    if (commits.size() == 1) {
      return current;
    }
    var newest = new ArrayList<>(List.of("rev-list", "--topo-order", "-1"));
    newest.addAll(commits.keySet());
    return commits.getOrDefault(read(git, newest).strip(), current);
  }

  /** Finds the first commit after the given one that contains the value. */
  private String between(
      Version later, String earlier, String value, Function<String, @Nullable FieldSource> reader)
      throws GitException, InterruptedException {
    Map<String, List<String>> parents = new HashMap<>();
    String next = null;
    for (String line :
        read(
                git,
                List.of(
                    "rev-list",
                    "--topo-order",
                    "--parents",
                    later.commit(),
                    "^" + earlier,
                    "--",
                    later.path()))
            .split("\n")) {
      List<String> ids = List.of(line.split(" "));
      next = next == null ? ids.getFirst() : next;
      parents.put(ids.getFirst(), ids.subList(1, ids.size()));
    }
    for (int step = 0; step < MOST_STEPS && next != null; step++) {
      String same = null;
      for (String parent : parents.getOrDefault(next, List.of())) {
        FieldSource before = find(new Version(parent, later.path()), reader);
        if (same == null && before != null && before.value().equals(value)) {
          same = parent;
        }
      }
      if (same == null) {
        return next;
      }
      next = same;
    }
    throw tooLong();
  }

  private Origin origin(String id) throws GitException, InterruptedException {
    Origin known = origins.get(id);
    if (known == null) {
      if (isCutOff(id)) {
        throw new GitException(
            GitException.Kind.UNUSABLE,
            "the history of this shallow clone is cut off before the value was written; to fetch the rest: git fetch --unshallow");
      }
      known = new Origin(commit(id), merge(id));
      origins.put(id, known);
    }
    return known;
  }

  /** A shallow clone hides the parents of its oldest commits, which then seem to add every line. */
  private boolean isCutOff(String id) throws GitException, InterruptedException {
    return read(git, List.of("rev-list", "--parents", "-1", id)).strip().equals(id)
        && read(git, List.of("cat-file", "commit", id))
            .lines()
            .takeWhile(line -> !line.isEmpty())
            .anyMatch(line -> line.startsWith("parent "));
  }

  private Commit commit(String id) throws GitException, InterruptedException {
    return RepositoryMirror.commit(
        read(git, List.of("log", "-1", "--no-show-signature", RepositoryMirror.FORM, id, "--")));
  }

  /**
   * Finds the merge that added a commit to the branch; null if it was committed directly to the
   * branch.
   */
  private @Nullable Commit merge(String id) throws GitException, InterruptedException {
    Set<String> later =
        new HashSet<>(
            read(git, List.of("rev-list", "--ancestry-path", id + ".." + commit)).lines().toList());
    String first = null;
    for (String line :
        read(git, List.of("rev-list", "--first-parent", "--parents", id + ".." + commit))
            .lines()
            .toList()) {
      List<String> ids = List.of(line.split(" "));
      if (later.contains(ids.getFirst())) {
        boolean brings = !ids.get(1).equals(id) && !later.contains(ids.get(1));
        first = brings ? ids.getFirst() : null;
      }
    }
    return first == null ? null : commit(first);
  }
}
