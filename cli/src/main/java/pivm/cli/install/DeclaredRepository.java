package pivm.cli.install;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import pivm.cli.install.OutdatedUnits.Difference;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.GitKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.procedures.install.InstallLayout;
import pivm.engine.report.PrintableText;
import pivm.gitops.cluster.ManagedClusters;
import pivm.gitops.git.FolderRemotes;
import pivm.gitops.git.RepositoryBundle;

/**
 * Compares {@code setup.REPO_URL} with where the timers' manifests come from. Set-up only clones it
 * into an empty folder.
 */
final class DeclaredRepository {
  private DeclaredRepository() {}

  static List<Difference> differences(Workspace workspace, InstallLayout layout) {
    String url = workspace.settings().text(SettingKeys.REPO_URL);
    if (url == null || url.isBlank() || isFollowed(workspace, url)) {
      return List.of();
    }
    String declared = RepositoryBundle.withoutLogin(url);
    String folder = layout.install();
    String key = SettingKeys.REPO_URL.path();
    String actual;
    String sentence;
    try {
      SortedMap<String, String> remotes = FolderRemotes.of(layout.at(folder));
      if (remotes.values().stream().anyMatch(one -> FolderRemotes.areSame(one, declared))) {
        return List.of();
      }
      actual = remotes.getOrDefault("origin", "");
      sentence =
          "%s %s, but %s is %s; correct that setting, or the folder's git remote"
              .formatted(
                  folder,
                  actual.isEmpty() ? "has no origin" : "comes from " + actual,
                  key,
                  declared);
    } catch (IOException unreadable) {
      actual = "not known";
      sentence = "%s can't be compared with %s: %s".formatted(key, folder, unreadable.getMessage());
    }
    return List.of(
        new Difference(folder, key, actual, declared, PrintableText.line(sentence), false));
  }

  /** The git agent has a copy of its own. */
  private static boolean isFollowed(Workspace workspace, String url) {
    return new ManagedClusters(workspace)
        .selected().stream()
            .map(one -> one.settings().uncheckedSettings().text(GitKeys.URL))
            .anyMatch(one -> one != null && FolderRemotes.areSame(one, url));
  }
}
