package pivm.gitops.git;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.PrintableText;
import pivm.engine.store.Document;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.json.Json;

/**
 * Records who requested the commits that PIVM has proposed. The commit message can't be trusted for
 * this, because anyone with push access can write one.
 *
 * @param file has a line for each commit: its id, the id of its patch, and the user
 * @param shared takes the file's place if several managers share a database
 */
public record ProposedCommits(Path file, @Nullable Document shared) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MOST = 1_000;
  private static final int MOST_COMMITS = 100;
  private static final Pattern LINE =
      Pattern.compile("([0-9a-f]{40,64}) ([0-9a-f]{40,64}) ((?:human|assistant|timer):.{1,100})");

  /** Two proposals can be sent at the same time. */
  private static final Object TURN = new Object();

  private record ProposedPatch(String commit, String patch, String by) {}

  /** Records who requested a commit, before it is pushed. */
  public void note(RepositoryMirror mirror, Commit commit, String by) throws InterruptedException {
    // An assistant chooses its own name, so make sure that the name can't inject an extra line into
    // the file.
    String requester = PrintableText.line(by);
    try {
      Set<String> patches = patches(mirror, List.of("-1", commit.id()));
      add(patches.stream().map(patch -> commit.id() + " " + patch + " " + requester).toList());
    } catch (GitException | IOException | StoreUnavailable unwritable) {
      // The proposal is valid even without this record.
    }
  }

  private void add(List<String> lines) throws IOException {
    if (shared != null) {
      shared.change(before -> Json.of(String.join("\n", newest(linesOf(before), lines))));
      return;
    }
    synchronized (TURN) {
      OwnerOnly.replace(file, String.join("\n", newest(lines(), lines)) + "\n");
    }
  }

  private static List<String> linesOf(Json document) {
    return Objects.requireNonNullElse(document.asText(), "").lines().toList();
  }

  private static List<String> newest(List<String> old, List<String> added) {
    List<String> all = Stream.concat(old.stream(), added.stream()).distinct().toList();
    return all.subList(Math.max(0, all.size() - MOST), all.size());
  }

  /** Adds these records to another log. */
  public void copyTo(ProposedCommits other) throws IOException {
    List<String> lines = lines();
    if (!lines.isEmpty()) {
      other.add(lines);
    }
  }

  private List<String> lines() throws IOException {
    if (shared != null) {
      return linesOf(shared.read());
    }
    return Files.isRegularFile(file) ? Files.readAllLines(file, StandardCharsets.UTF_8) : List.of();
  }

  private List<ProposedPatch> known() {
    try {
      return lines().stream()
          .map(LINE::matcher)
          .filter(line -> line.matches())
          .map(line -> new ProposedPatch(line.group(1), line.group(2), line.group(3)))
          .toList();
    } catch (IOException | StoreUnavailable unreadable) {
      return List.of();
    }
  }

  /** Returns who requested a commit that PIVM has pushed; empty for other commits. */
  public String by(Commit sent) {
    return known().stream()
        .filter(one -> one.commit().equals(sent.id()))
        .map(ProposedPatch::by)
        .findFirst()
        .orElse("");
  }

  /**
   * Looks up who requested a commit's changes, and adds those users to the commit. A forge either
   * merges the proposed commit or creates a new commit with the same patch.
   *
   * @param earlier the previous commit of the branch; null for the first parent
   */
  public Commit with(RepositoryMirror mirror, Commit commit, @Nullable String earlier)
      throws InterruptedException {
    List<ProposedPatch> known = known();
    if (known.isEmpty()) {
      return commit;
    }
    try {
      String since = earlier == null ? commit.id() + "^" : earlier;
      Set<String> newPatches =
          patches(mirror, List.of("-" + MOST_COMMITS, "--no-merges", since + ".." + commit.id()));
      return commit.with(
          known.stream()
              .filter(one -> newPatches.contains(one.patch()))
              .map(ProposedPatch::by)
              .distinct()
              .toList());
    } catch (GitException firstOrTooLong) {
      // Failing to find the requester's name must not delay the commit.
      return commit;
    }
  }

  private static Set<String> patches(RepositoryMirror mirror, List<String> commits)
      throws GitException, InterruptedException {
    var words =
        new ArrayList<>(
            List.of(
                "log",
                "-p",
                "--format=commit %H",
                "--no-color",
                "--no-renames",
                "--no-ext-diff",
                "--no-textconv"));
    words.addAll(commits);
    words.add("--");
    byte[] log = mirror.local(words).output();
    String ids = mirror.git().run(TIMEOUT, log, List.of("patch-id", "--stable")).text();
    var patches = new HashSet<String>();
    ids.lines().forEach(line -> patches.add(line.replaceFirst(" .*", "")));
    return patches;
  }
}
