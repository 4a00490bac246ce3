package pivm.gitops.forge;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.gitops.git.GitException;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.json.Json;

/** A repository on GitHub or GitHub Enterprise. */
final class GitHub extends PullForge {
  static final String PUBLIC = "https://github.com";

  /**
   * Reads a branch's rules as they apply to the token's owner. The REST API shows them only to
   * administrators.
   */
  private static final String RULE =
      "query($owner: String!, $name: String!, $branch: String!) { repository(owner: $owner, name:"
          + " $name) { ref(qualifiedName: $branch) { refUpdateRule { requiredApprovingReviewCount }"
          + " } } }";

  private final ForgeApi graph;
  private final String[] parts;

  GitHub(String web, String name, String token) {
    super(new ForgeApi(api(web), headers(token)), web, name);
    String place = web.equals(PUBLIC) ? "https://api.github.com" : web + "/api";
    this.graph = new ForgeApi(URI.create(place), headers(token));
    this.parts = name.split("/", 2);
  }

  private static URI api(String web) {
    return URI.create(web.equals(PUBLIC) ? "https://api.github.com" : web + "/api/v3");
  }

  private static Map<String, String> headers(String token) {
    return Map.of("Authorization", "Bearer " + token, "X-GitHub-Api-Version", "2022-11-28");
  }

  /** Returns true if the server runs GitHub; github.com is recognised by its name. */
  static boolean answersAt(String web) throws GitException, InterruptedException {
    return web.equals(PUBLIC)
        || new ForgeApi(api(web), Map.of()).get("/meta").body().asObject().has("installed_version");
  }

  @Override
  String page() {
    return "per_page=100";
  }

  @Override
  public @Nullable String tooMuch(String branch) throws GitException, InterruptedException {
    if (administers()) {
      return login()
          + " is an administrator of the repository and could change the rules of "
          + branch;
    }
    // A required approval is enough: GitHub then refuses direct pushes, and it doesn't let authors
    // approve their own pull requests.
    return ruled(branch) || protects(branch)
        ? null
        : login() + " can change " + branch + " without approval";
  }

  /**
   * Returns true if a repository or organization ruleset requires approval for changes made with
   * this login.
   */
  private boolean ruled(String branch) throws GitException, InterruptedException {
    for (Json.Obj rule : rules(branch)) {
      boolean asks =
          rule.text("type", "").equals("pull_request")
              && rule.get("parameters").asObject().integer("required_approving_review_count", 0)
                  > 0;
      if (asks && !bypassed(rule)) {
        return true;
      }
    }
    return false;
  }

  private List<Json.Obj> rules(String branch) throws GitException, InterruptedException {
    try {
      return api.list(
          repository + "/rules/branches/" + PercentEscapes.url(branch) + "?" + page(),
          "the forge didn't return the rules for " + branch);
    } catch (GitException refused) {
      throw refused.reason().contains("Upgrade to GitHub")
          ? new GitException(
              GitException.Kind.REFUSED,
              "GitHub Free can't protect branches in private repositories, so PIVM can't"
                  + " propose changes there; use GitHub Pro or Team, or a public repository")
          : refused;
    }
  }

  /**
   * Only the ruleset itself lists who may bypass it. If that list is hidden, PIVM assumes that this
   * login can bypass the ruleset.
   */
  private boolean bypassed(Json.Obj rule) throws GitException, InterruptedException {
    long id = rule.integer("ruleset_id", 0);
    if (id == 0) {
      return false;
    }
    ForgeApi.Response ruleset = api.get(repository + "/rulesets/" + id);
    return !ruleset.done()
        || !ruleset.body().asObject().text("current_user_can_bypass", "").equals("never");
  }

  /** Returns true if a classic branch protection rule requires an approval. */
  private boolean protects(String branch) throws GitException, InterruptedException {
    Json.Obj variables =
        Json.object()
            .put("owner", parts[0])
            .put("name", parts[1])
            .put("branch", "refs/heads/" + branch)
            .build();
    Json found =
        graph.send(
            "POST",
            "/graphql",
            Json.object().put("query", RULE).put("variables", variables).build(),
            "the forge didn't return the branch protection of " + branch);
    for (String field : List.of("data", "repository", "ref", "refUpdateRule")) {
      found = found.asObject().get(field);
    }
    return found.asObject().integer("requiredApprovingReviewCount", 0) > 0;
  }

  @Override
  public boolean mayWrite(String login) throws GitException, InterruptedException {
    ForgeApi.Response response =
        api.get(repository + "/collaborators/" + PercentEscapes.url(login) + "/permission");
    return response.done()
        && List.of("admin", "write")
            .contains(response.body().asObject().text("permission", "none"));
  }

  @Override
  public void merge(long pull, String head) throws GitException, InterruptedException {
    Json.Obj settings = repository();
    String method =
        settings.flag("allow_merge_commit")
            ? "merge"
            : settings.flag("allow_squash_merge") ? "squash" : "rebase";
    api.merge(
        "PUT",
        repository + "/pulls/" + pull + "/merge",
        Json.object().put("sha", head).put("merge_method", method).build());
  }
}
