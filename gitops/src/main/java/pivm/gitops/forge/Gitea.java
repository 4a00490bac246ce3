package pivm.gitops.forge;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.gitops.git.GitException;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.json.Json;

/** A repository on Gitea or Forgejo, which have the same API. */
final class Gitea extends PullForge {

  Gitea(String web, String name, String token) {
    super(new ForgeApi(api(web), Map.of("Authorization", "token " + token)), web, name);
  }

  private static URI api(String web) {
    return URI.create(web + "/api/v1");
  }

  /** Returns true if the server runs Gitea or Forgejo. */
  static boolean answersAt(String web) throws GitException, InterruptedException {
    ForgeApi.Response version = new ForgeApi(api(web), Map.of()).get("/version");
    return version.done() && version.body().asObject().text("version") != null;
  }

  @Override
  String page() {
    return "limit=50";
  }

  @Override
  public @Nullable String tooMuch(String branch) throws GitException, InterruptedException {
    if (administers()) {
      return login()
          + " is an administrator of the repository and could change the rules of "
          + branch;
    }
    Json.Obj rules =
        api.object(
            repository + "/branches/" + PercentEscapes.url(branch),
            "the forge didn't return " + branch);
    if (rules.flag("user_can_push")) {
      return login() + " can push to " + branch;
    }
    // Authors can't approve their own requests, so a required approval must come from a person.
    return rules.flag("user_can_merge") && rules.integer("required_approvals", 0) == 0
        ? login() + " can merge into " + branch + " without approval"
        : null;
  }

  @Override
  public boolean mayWrite(String login) throws GitException, InterruptedException {
    ForgeApi.Response response =
        api.get(repository + "/collaborators/" + PercentEscapes.url(login) + "/permission");
    if (response.status() != 403) {
      return response.done()
          && List.of("owner", "admin", "write")
              .contains(response.body().asObject().text("permission", "none"));
    }
    // Most versions only tell administrators who has write access. PIVM uses the list of possible
    // assignees instead, because they usually have write access.
    return api
        .list(
            repository + "/assignees",
            "the forge didn't return the list of users with write access")
        .stream()
        .anyMatch(one -> one.text("login", "").equals(login));
  }

  @Override
  public void merge(long pull, String head) throws GitException, InterruptedException {
    api.merge(
        "POST",
        repository + "/pulls/" + pull + "/merge",
        Json.object()
            .put("Do", repository().text("default_merge_style", "merge"))
            .put("head_commit_id", head)
            .build());
  }
}
