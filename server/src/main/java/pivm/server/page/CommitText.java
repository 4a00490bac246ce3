package pivm.server.page;

import pivm.server.service.CommitLine;

/** Formats commits. */
final class CommitText {

  /** {@code 9c41e7a “More memory” by priya, merged by jonas today 08:50}. */
  static Html of(CommitLine commit) {
    return commit.at() == null
        ? id(commit)
        : Html.of(
            "{} “{}” by {} {}",
            id(commit),
            commit.title(),
            people(commit),
            MomentText.past(commit.at()));
  }

  /** {@code priya, merged by jonas}. */
  static String people(CommitLine commit) {
    return commit.by() + (commit.mergedBy().isEmpty() ? "" : ", merged by " + commit.mergedBy());
  }

  static Html id(CommitLine commit) {
    return Html.of("<code>{}</code>", commit.id());
  }

  private CommitText() {}
}
