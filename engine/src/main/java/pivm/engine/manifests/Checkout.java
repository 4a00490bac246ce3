package pivm.engine.manifests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import pivm.engine.PivmException;
import pivm.engine.memory.ManifestParts;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.store.OwnerOnly;

/** The manifest folder that a base belongs to, and its commit. */
public final class Checkout {
  private static final String REFERENCE = "ref: ";

  private final Workspace workspace;
  private final Path selected;
  private final Path root;
  private final Map<String, Boolean> descents = new ConcurrentHashMap<>();

  /** A copy of the manifests belongs to its original. */
  public Checkout(Workspace workspace) {
    this.workspace = workspace;
    String original = workspace.option(Workspace.ORIGINAL);
    this.selected = real(original == null ? workspace.selectedManifests() : Path.of(original));
    this.root = Objects.requireNonNullElse(Workspace.treeAbove(selected), selected);
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      return path.toAbsolutePath().normalize();
    }
  }

  public Path root() {
    return root;
  }

  /** A short name for files. */
  public String name() {
    return TextDigest.of(root.toString(), 8);
  }

  /** False if only some of the folder's manifests are read. */
  public boolean isWhole() {
    return selected.equals(root);
  }

  /** True for a copy whose edits may never be saved. */
  public boolean isDraft() {
    return !selected.equals(real(workspace.selectedManifests()));
  }

  /** Notes that the folder was just created empty, so all its entries will be somebody's edits. */
  public void markNew() {
    try {
      OwnerOnly.replace(mark(), "");
    } catch (IOException | PivmException unwritable) {
      // Its first apply then asks about the entries of objects that exist already.
    }
  }

  /** True for a folder that was created empty, and has no base yet. */
  public boolean isNew() {
    return Files.exists(mark());
  }

  public void markUsed() {
    try {
      Files.deleteIfExists(mark());
    } catch (IOException unwritable) {
      throw new UncheckedIOException("cannot delete " + mark(), unwritable);
    }
  }

  private Path mark() {
    return StateFolder.of(workspace).resolve("new-folders").resolve(name());
  }

  /**
   * Returns the checked-out commit; empty if there is none. Starting git would slow down every
   * plan.
   */
  public String head() {
    Path top = root;
    while (top != null && !Files.exists(top.resolve(".git"))) {
      top = top.getParent();
    }
    try {
      return top == null ? "" : head(top.resolve(".git"));
    } catch (IOException | InvalidPathException unreadable) {
      return "";
    }
  }

  /** See gitrepository-layout(5). */
  private String head(Path link) throws IOException {
    Path own =
        Files.isDirectory(link) ? link : link.resolveSibling(line(link).replace("gitdir: ", ""));
    Path common = own.resolve(line(own.resolve("commondir")));
    if (Files.exists(common.resolve("reftable"))) {
      return git("rev-parse", "--quiet", "--verify", "HEAD");
    }
    String head = line(own.resolve("HEAD"));
    if (!head.startsWith(REFERENCE)) {
      return head;
    }
    String branch = head.substring(REFERENCE.length());
    String loose = line(common.resolve(branch));
    return !loose.isEmpty()
        ? loose
        : line(common.resolve("packed-refs"))
            .lines()
            .filter(one -> one.endsWith(" " + branch))
            .map(one -> one.substring(0, one.indexOf(' ')))
            .findFirst()
            .orElse("");
  }

  private static String line(Path file) throws IOException {
    return Files.isRegularFile(file) ? Files.readString(file).strip() : "";
  }

  /**
   * True if a commit is known to be another one or its descendant, also after a rebase, or to have
   * the same files apart from documents.
   */
  public boolean descends(String commit, String earlier) {
    return earlier.isEmpty()
        || earlier.equals(commit)
        || descents.computeIfAbsent(
            commit + earlier,
            both ->
                both.matches("[0-9a-f]{80,}")
                    && (lacking(commit, earlier).equals("0") || hasSameFiles(commit, earlier)));
  }

  /** Counts the commits of an earlier history whose changes a later one doesn't have. */
  private String lacking(String commit, String earlier) {
    return git("rev-list", "--count", "--cherry-pick", "--right-only", commit + "..." + earlier);
  }

  private boolean hasSameFiles(String commit, String other) {
    List<String> files = files(commit);
    return !files.isEmpty() && files.equals(files(other));
  }

  private List<String> files(String commit) {
    return git("ls-tree", "-r", commit).lines().filter(one -> !one.endsWith(".md")).toList();
  }

  /** True if a committed manifest has edits that git couldn't bring back. */
  public boolean hasUncommittedEdits() {
    return git("diff", "--name-only", "--relative", "HEAD", "--")
        .lines()
        .anyMatch(ManifestParts::isManifest);
  }

  /** Returns an empty text if git fails. */
  private String git(String... words) {
    try {
      return FolderRepository.run(
              workspace,
              Files.isDirectory(root) ? root : root.resolveSibling(""),
              Map.of(),
              "",
              List.of(words))
          .output()
          .strip();
    } catch (IOException failed) {
      return "";
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return "";
    }
  }
}
