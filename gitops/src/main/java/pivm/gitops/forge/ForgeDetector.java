package pivm.gitops.forge;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;

/** Detects which forge hosts a repository. */
public final class ForgeDetector {

  /**
   * Returns a client for the forge that hosts the repository; null if the forge is unknown.
   *
   * @param web the forge's web address; null if it is that of the git server
   * @param token a token that can open pull requests
   * @throws GitException if the forge can't be reached
   */
  public static @Nullable Forge find(
      RepositoryAddress repository, @Nullable String web, String token)
      throws GitException, InterruptedException {
    if (repository.host().isEmpty()) {
      return null;
    }
    String place = Objects.requireNonNullElse(web, web(repository)).replaceFirst("/+$", "");
    String name = name(repository, place);
    if (place.equals(GitHub.PUBLIC)) {
      return new GitHub(place, name, token);
    }
    if (Gitea.answersAt(place)) {
      return new Gitea(place, name, token);
    }
    if (GitLab.answersAt(place, token)) {
      return new GitLab(place, name, token);
    }
    return GitHub.answersAt(place) ? new GitHub(place, name, token) : null;
  }

  /**
   * Returns the address of a commit's web page, in a form that works on GitHub, GitLab, Gitea and
   * Forgejo. The result is empty if the repository is a local folder, or if its ssh user name isn't
   * one that forges typically use.
   *
   * @param web the forge's web address; null if it is that of the git server
   */
  public static String commitPage(RepositoryAddress repository, @Nullable String web, String id) {
    boolean forge =
        web != null
            || repository.https()
            || repository.text().matches("(ssh://)?(git|gitea|forgejo)@.*");
    if (repository.host().isEmpty() || !forge) {
      return "";
    }
    String place = Objects.requireNonNullElse(web, web(repository)).replaceFirst("/+$", "");
    return place.matches("https?://.+")
        ? place + "/" + name(repository, place) + "/commit/" + id
        : "";
  }

  /** Guesses the web address of a server: https, usually on the default port. */
  private static String web(RepositoryAddress repository) {
    String port = repository.https() && repository.port() != 0 ? ":" + repository.port() : "";
    String protocol = repository.protocol().equals("http") ? "http://" : "https://";
    return protocol + repository.host() + port;
  }

  /** Returns {@code OWNER/NAME}, without any path prefix under which the forge is hosted. */
  private static String name(RepositoryAddress repository, String web) {
    String path = repository.path().replaceFirst("^/+", "").replaceFirst("(\\.git)?/*$", "");
    String below = web.replaceFirst("^[a-z]+://[^/]*/?", "");
    return !below.isEmpty() && path.startsWith(below + "/")
        ? path.substring(below.length() + 1)
        : path;
  }

  private ForgeDetector() {}
}
