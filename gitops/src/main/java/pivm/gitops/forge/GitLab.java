package pivm.gitops.forge;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.json.Json;

/** A project on GitLab. */
final class GitLab implements Forge {
  private static final int DEVELOPER = 30;
  private static final int MAINTAINER = 40;
  private static final String PAGE = "per_page=100";

  private final ForgeApi api;
  private final String project;
  private final String pages;

  GitLab(String web, String name, String token) {
    this.api = new ForgeApi(api(web), Map.of("PRIVATE-TOKEN", token));
    this.project = "/projects/" + PercentEscapes.url(name);
    this.pages = web + "/" + name;
  }

  private static URI api(String web) {
    return URI.create(web + "/api/v4");
  }

  /**
   * Returns true if the server runs GitLab. The check needs a token, because GitLab doesn't answer
   * without one.
   */
  static boolean answersAt(String web, String token) throws GitException, InterruptedException {
    ForgeApi.Response version =
        new ForgeApi(api(web), Map.of("PRIVATE-TOKEN", token)).get("/version");
    Json.Obj body = version.body().asObject();
    return body.has("revision") || (version.status() == 401 && body.has("message"));
  }

  @Override
  public String login() throws GitException, InterruptedException {
    return api.object("/user", "the forge didn't return the token's owner").text("username", "");
  }

  @Override
  public RepositoryAddress address() {
    return RepositoryAddress.of(pages + ".git");
  }

  private Json.Obj project() throws GitException, InterruptedException {
    return api.object(project, "the forge didn't return the project");
  }

  @Override
  public boolean administers() throws GitException, InterruptedException {
    Json.Obj rights = project().get("permissions").asObject();
    long level =
        Math.max(
            rights.get("project_access").asObject().integer("access_level", 0),
            rights.get("group_access").asObject().integer("access_level", 0));
    if (level < DEVELOPER) {
      throw new GitException(
          GitException.Kind.REFUSED,
          login() + " can't write to the project; add it as a member with the Developer role");
    }
    return level >= MAINTAINER;
  }

  @Override
  public @Nullable String tooMuch(String branch) throws GitException, InterruptedException {
    if (administers()) {
      return login()
          + " is a maintainer of the project and could merge or change the rules of "
          + branch;
    }
    Json.Obj rules =
        api.object(
            project + "/repository/branches/" + PercentEscapes.url(branch),
            "the forge didn't return " + branch);
    if (rules.flag("can_push")) {
      return login() + " can push to " + branch;
    }
    return rules.flag("developers_can_merge") ? login() + " can merge into " + branch : null;
  }

  @Override
  public boolean open() throws GitException, InterruptedException {
    return project().text("visibility", "").equals("public");
  }

  @Override
  public boolean mayWrite(String login) throws GitException, InterruptedException {
    return api
        .list(
            project + "/members/all?query=" + PercentEscapes.url(login) + "&" + PAGE,
            "the forge didn't return the list of users with write access")
        .stream()
        .filter(member -> member.text("username", "").equals(login))
        .anyMatch(member -> member.integer("access_level", 0) >= DEVELOPER);
  }

  @Override
  public PullRequest open(String branch, String into, String title, String text)
      throws GitException, InterruptedException {
    return pull(
        api.send(
            "POST",
            project + "/merge_requests",
            Json.object()
                .put("source_branch", branch)
                .put("target_branch", into)
                .put("title", title)
                .put("description", text)
                .put("remove_source_branch", true)
                .build(),
            "the forge rejected the merge request"));
  }

  private static PullRequest pull(Json.Obj request) {
    long number = request.integer("iid", 0);
    return new PullRequest(
        number,
        request.text("web_url", ""),
        request.text("title", ""),
        request.text("sha", ""),
        "refs/merge-requests/" + number + "/head",
        request.integer("source_project_id", -1) == request.integer("target_project_id", -2),
        "");
  }

  @Override
  public List<PullRequest> pulls(String into) throws GitException, InterruptedException {
    return api
        .list(
            project
                + "/merge_requests?state=opened&target_branch="
                + PercentEscapes.url(into)
                + "&"
                + PAGE,
            "the forge didn't return the merge requests")
        .stream()
        .map(GitLab::pull)
        .toList();
  }

  private String notes(long pull) {
    return project + "/merge_requests/" + pull + "/notes";
  }

  @Override
  public List<Comment> comments(long pull) throws GitException, InterruptedException {
    return api
        .list(
            notes(pull) + "?sort=asc&order_by=created_at&" + PAGE,
            "the forge didn't return the comments")
        .stream()
        .filter(note -> !note.flag("system"))
        .map(note ->
            new Comment(
                note.integer("id", 0),
                note.get("author").asObject().text("username", ""),
                note.text("body", "")))
        .toList();
  }

  @Override
  public void postComment(long pull, @Nullable Long instead, String text)
      throws GitException, InterruptedException {
    api.send(
        instead == null ? "POST" : "PUT",
        instead == null ? notes(pull) : notes(pull) + "/" + instead,
        Json.object().put("body", text).build(),
        "the forge rejected the comment");
  }

  @Override
  public void mark(String commit, boolean good, String words)
      throws GitException, InterruptedException {
    api.send(
        "POST",
        project + "/statuses/" + commit,
        Json.object()
            .put("state", good ? "success" : "failed")
            .put("name", "pivm")
            .put("description", words)
            .build(),
        "the forge rejected the status");
  }

  @Override
  public void merge(long pull, String head) throws GitException, InterruptedException {
    api.merge(
        "PUT",
        project + "/merge_requests/" + pull + "/merge",
        Json.object().put("sha", head).build());
  }

  @Override
  public void close(long pull) throws GitException, InterruptedException {
    api.send(
        "PUT",
        project + "/merge_requests/" + pull,
        Json.object().put("state_event", "close").build(),
        "the forge didn't close the merge request");
  }
}
