package pivm.gitops.git;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.procedures.kit.KitDraft;
import pivm.engine.procedures.kit.KitSummary;

/** Adds a repository's history to a recovery kit. */
public final class RepositoryBundle {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String HISTORY = "the repository's history: ";

  private RepositoryBundle() {}

  /** Adds the repository that tracks a manifest folder; returns false if there is none. */
  public static boolean ofFolder(KitDraft draft, Path folder) throws InterruptedException {
    GitCommand git = GitCommand.in(folder);
    if (Stream.iterate(folder, Objects::nonNull, Path::getParent)
        .noneMatch(above -> Files.exists(above.resolve(".git")))) {
      return false;
    }
    try {
      String below = text(git, "rev-parse", "--show-prefix").replaceFirst("/$", "");
      if (optional(git, "ls-tree", "HEAD").isEmpty()) {
        return false;
      }
      String branch = optional(git, "symbolic-ref", "--short", "HEAD");
      List<String> deleted =
          Stream.of(
                  text(
                          git,
                          "diff-index",
                          "--relative",
                          "--name-only",
                          "-z",
                          "--diff-filter=D",
                          "HEAD",
                          "--")
                      .split("\0"))
              .filter(name -> !name.isEmpty())
              .toList();
      // Below the top, git 2.39 writes the bundle to a file named "-".
      add(
          draft,
          GitCommand.in(folder.resolve(text(git, "rev-parse", "--show-cdup"))),
          new KitSummary.Repository(
              withoutLogin(optional(git, "config", "remote.origin.url")),
              branch.isEmpty() ? "main" : branch,
              text(git, "rev-parse", "HEAD"),
              below,
              false,
              deleted),
          "HEAD");
    } catch (GitException failed) {
      draft.unread(HISTORY + failed.reason());
    }
    return true;
  }

  /** Adds the git agent's copy of a repository, without the branches of pull requests. */
  public static void ofMirror(KitDraft draft, Path mirror, KitSummary.Repository described)
      throws InterruptedException {
    try {
      add(
          draft,
          new GitCommand(mirror, Map.of()),
          described,
          "--glob=refs/kept",
          "--glob=refs/watched");
    } catch (GitException failed) {
      draft.unread(HISTORY + failed.reason());
    }
  }

  /** An address is printed, so it must not contain a token. */
  public static String withoutLogin(String url) {
    return url.replaceFirst("(?i)^(https?://)[^/]*@", "$1");
  }

  private static void add(
      KitDraft draft, GitCommand git, KitSummary.Repository described, String... refs)
      throws GitException, InterruptedException {
    draft.repository(described, new byte[0]);
    if (text(git, "rev-parse", "--is-shallow-repository").equals("true")) {
      draft.lacks(HISTORY + "the clone is shallow");
    } else if (Long.parseLong(text(git, with("rev-list --objects --disk-usage", refs)))
        > KitDraft.MOST_BUNDLE) {
      draft.lacks(HISTORY + "it is larger than 48 MiB");
    } else {
      draft.repository(described, run(git, with("bundle create --quiet -", refs)).output());
    }
  }

  private static String optional(GitCommand git, String... words)
      throws GitException, InterruptedException {
    return git.run(LIMIT, new byte[0], List.of(words)).text().strip();
  }

  private static String text(GitCommand git, String... words)
      throws GitException, InterruptedException {
    return run(git, words).text().strip();
  }

  private static GitCommand.Result run(GitCommand git, String... words)
      throws GitException, InterruptedException {
    GitCommand.Result result = git.run(LIMIT, new byte[0], List.of(words));
    if (!result.done()) {
      throw new GitException(
          GitException.Kind.FAILED, result.errors().lines().findFirst().orElse("git failed"));
    }
    return result;
  }

  private static String[] with(String command, String[] refs) {
    return Stream.concat(Stream.of(command.split(" ")), Stream.of(refs)).toArray(String[]::new);
  }
}
