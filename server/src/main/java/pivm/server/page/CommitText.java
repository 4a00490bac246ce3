package pivm.server.page;

import pivm.server.service.CommitLine;

/** Formats commits. */
final class CommitText {

  /** {@code 9c41e7a “More memory” by priya, merged by jonas today 08:50}. */
  static Html of(CommitLine commit) {
    return commit.at() == null
        ? id(commit)
        : Html.of("{} by {} {}", titled(commit), people(commit), MomentText.past(commit.at()));
  }

  /** Not everybody may read a commit's title. */
  private static Html titled(CommitLine commit) {
    return Html.all(id(commit), Html.ifAny(" “{}”", commit.title()));
  }

  /** {@code priya, merged by jonas}. */
  static String people(CommitLine commit) {
    return commit.by() + merger(commit);
  }

  static Html id(CommitLine commit) {
    Html id = Html.of("<code>{}</code>", commit.id());
    return commit.page().isEmpty()
        ? id
        : Html.of("<a href=\"{}\" rel=\"noopener\">{}</a>", commit.page(), id);
  }

  /**
   * Describes a commit whose timestamp shows when it was written rather than when it was merged.
   */
  static Html written(CommitLine commit) {
    return Html.of(
        "{} by {}{}{}",
        titled(commit),
        commit.by(),
        commit.at() == null ? "" : " " + MomentText.past(commit.at()),
        merger(commit));
  }

  private static String merger(CommitLine commit) {
    return commit.mergedBy().isEmpty() ? "" : ", merged by " + commit.mergedBy();
  }

  private CommitText() {}
}
