package pivm.cli.terminal;

import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;

/**
 * Adds the cluster's name to the commands suggested in a text, so that those commands don't act on
 * a different cluster.
 *
 * @param cluster the name given with {@code --cluster}; null to leave texts unchanged
 */
public record ClusterHints(@Nullable String cluster) {
  /** The commands and command groups that operate on a cluster. */
  private static final String COMMANDS =
      "status|plan|apply|drift|undo|resume|approve|why|changes|history|import|guest|rollback|snapshot|rehearse|preflight"
          + "|nodes|node|storages|health|backups|metrics|network|images|update|cluster|gitops|doctor|assistant|next-id"
          + "|approvals|backup|volume";

  /**
   * Returns the text with the cluster added to each command: {@code pivm plan} becomes {@code pivm
   * --cluster berlin plan}.
   */
  public String in(String text) {
    return cluster == null
        ? text
        : text.replaceAll(
            "(?<![\\w/!@-])pivm (?=(?:"
                + COMMANDS
                + ResourceKinds.COLLECTIONS.stream()
                    .map(kind -> "|" + kind.command())
                    .collect(Collectors.joining())
                + ")\\b)(?!(?:(?!pivm ).)*--(?:all-)?cluster)",
            Matcher.quoteReplacement("pivm " + Workspace.CLUSTER + " " + cluster + " "));
  }
}
