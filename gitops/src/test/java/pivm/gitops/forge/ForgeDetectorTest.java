package pivm.gitops.forge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;

/** GitHub and GitLab, as far as their API descriptions tell. */
class ForgeDetectorTest {
  private static final String LAB = "/api/v4/projects/infra%2Fsites%2Fproxmox";
  private static final String HUB = "/api/v3/repos/infra/proxmox";

  private ScriptedForge server;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedForge();
  }

  @AfterEach
  void end() {
    server.close();
  }

  private Forge lab() throws Exception {
    server
        .with("GET /api/v4/version", "{'version': '18.1.0', 'revision': '12ab'}")
        .with("GET /api/v4/user", "{'id': 7, 'username': 'pivm'}");
    return found("/infra/sites/proxmox.git");
  }

  private Forge hub() throws Exception {
    server
        .with("GET /api/v3/meta", "{'installed_version': '3.21.0'}")
        .with("GET /api/v3/user", "{'login': 'pivm'}");
    return found("/infra/proxmox.git");
  }

  private Forge found(String path) throws Exception {
    return Objects.requireNonNull(
        ForgeDetector.find(RepositoryAddress.of(server.address() + path), null, "s3cret"),
        "no forge");
  }

  private void labRights(int level, String branch) {
    server
        .with(
            "GET " + LAB,
            "{'visibility': 'private', 'permissions': {'project_access': null, 'group_access':"
                + " {'access_level': "
                + level
                + "}}}")
        .with("GET " + LAB + "/repository/branches/main", branch);
  }

  @Test
  void onGitLabADeveloperProposesWhoMayNeitherPushNorMerge() throws Exception {
    Forge lab = lab();
    labRights(30, "{'protected': true, 'can_push': false, 'developers_can_merge': false}");
    assertThat(lab.tooMuch("main")).isNull();
    labRights(30, "{'protected': true, 'can_push': false, 'developers_can_merge': true}");
    assertThat(lab.tooMuch("main")).contains("pivm can merge into main");
    labRights(30, "{'protected': false, 'can_push': true}");
    assertThat(lab.tooMuch("main")).contains("can push to main");
    labRights(40, "{}");
    assertThat(lab.tooMuch("main")).contains("is a maintainer of the project");
    labRights(20, "{}");
    assertThatThrownBy(() -> lab.tooMuch("main"))
        .isInstanceOf(GitException.class)
        .hasMessageContaining("Developer");
  }

  @Test
  void onGitLabRequestsAreReadAndAnswered() throws Exception {
    Forge lab = lab();
    String list = "GET " + LAB + "/merge_requests?state=opened&target_branch=main&per_page=100";
    String request =
        "[{'iid': %d, 'title': 'T', 'sha': 'abc', 'web_url': 'u', 'source_project_id': %d,"
            + " 'target_project_id': 3}]";
    server
        .with(list, request.formatted(1, 3))
        .withMore(list)
        .with(list + "&page=2", request.formatted(2, 9));
    assertThat(lab.pulls("main"))
        .containsExactly(
            new Forge.PullRequest(1, "u", "T", "abc", "refs/merge-requests/1/head", true, ""),
            new Forge.PullRequest(2, "u", "T", "abc", "refs/merge-requests/2/head", false, ""));

    String notes = LAB + "/merge_requests/1/notes";
    server
        .with(
            "GET " + notes + "?sort=asc&order_by=created_at&per_page=100",
            "[{'id': 4, 'system': true, 'body': 'merged'}, {'id': 5, 'system': false, 'body': 'Hi',"
                + " 'author': {'username': 'anna'}}]")
        .with("PUT " + notes + "/5", "{}")
        .with("POST " + LAB + "/statuses/abc", "{}");
    assertThat(lab.comments(1)).containsExactly(new Forge.Comment(5, "anna", "Hi"));
    lab.postComment(1, 5L, "Plan");
    lab.mark("abc", false, "wrong");
    assertThat(server.calls)
        .endsWith(
            "PUT " + notes + "/5 {\"body\":\"Plan\"}",
            "POST "
                + LAB
                + "/statuses/abc"
                + " {\"state\":\"failed\",\"name\":\"pivm\",\"description\":\"wrong\"}");
  }

  @Test
  void onGitLabOnlyMembersWhoMayWriteCount() throws Exception {
    Forge lab = lab();
    server.with(
        "GET " + LAB + "/members/all?query=anna&per_page=100",
        "[{'username': 'anna2', 'access_level': 40}, {'username': 'anna', 'access_level': 20}]");
    assertThat(lab.mayWrite("anna")).isFalse();
  }

  @Test
  void onGitHubAnApprovalMustBeNeeded() throws Exception {
    Forge hub = hub();
    server
        .with("GET " + HUB, "{'private': true, 'permissions': {'admin': false, 'push': true}}")
        .with("GET " + HUB + "/rules/branches/main?per_page=100", "[{'type': 'deletion'}]")
        .with("POST /api/graphql", "{'data': {'repository': {'ref': {'refUpdateRule': null}}}}");
    assertThat(hub.tooMuch("main")).contains("without approval");
    server.with(
        "POST /api/graphql",
        "{'data': {'repository': {'ref': {'refUpdateRule': {'requiredApprovingReviewCount':"
            + " 1}}}}}");
    assertThat(hub.tooMuch("main")).isNull();
    assertThat(server.calls.getLast()).contains("\"branch\":\"refs/heads/main\"");
    server
        .with("POST /api/graphql", "{'data': {'repository': {'ref': null}}}")
        .with(
            "GET " + HUB + "/rules/branches/main?per_page=100",
            "[{'type': 'pull_request', 'parameters': {'required_approving_review_count': 1}}]");
    assertThat(hub.tooMuch("main")).isNull();
    server.with("GET " + HUB, "{'permissions': {'admin': true, 'push': true}}");
    assertThat(hub.tooMuch("main")).contains("is an administrator");
  }

  @Test
  void onGitHubWhoMayWriteIsAsked() throws Exception {
    Forge hub = hub();
    server
        .with("GET " + HUB + "/collaborators/anna/permission", "{'permission': 'write'}")
        .with("GET " + HUB + "/collaborators/bert/permission", "{'permission': 'read'}");
    assertThat(hub.mayWrite("anna")).isTrue();
    assertThat(hub.mayWrite("bert")).isFalse();
    assertThat(hub.mayWrite("nobody")).isFalse();
  }

  @Test
  void aServerThatIsNoForgeIsNone() throws Exception {
    assertThat(
            ForgeDetector.find(RepositoryAddress.of(server.address() + "/a/b.git"), null, "s3cret"))
        .isNull();
  }

  @Test
  void onGitHubARulesetCountsOnlyForWhoMayNotBypassIt() throws Exception {
    Forge hub = hub();
    server
        .with("GET " + HUB, "{'private': true, 'permissions': {'admin': false, 'push': true}}")
        .with("POST /api/graphql", "{'data': {'repository': {'ref': null}}}")
        .with(
            "GET " + HUB + "/rules/branches/main?per_page=100",
            "[{'type': 'pull_request', 'ruleset_id': 7, 'parameters':"
                + " {'required_approving_review_count': 1}}]");
    assertThat(hub.tooMuch("main")).contains("without approval");
    for (String way : List.of("always", "pull_requests_only", "exempt")) {
      server.with(
          "GET " + HUB + "/rulesets/7", "{'id': 7, 'current_user_can_bypass': '" + way + "'}");
      assertThat(hub.tooMuch("main")).contains("without approval");
    }
    server.with("GET " + HUB + "/rulesets/7", "{'id': 7, 'current_user_can_bypass': 'never'}");
    assertThat(hub.tooMuch("main")).isNull();
  }

  @Test
  void onGitHubFreeItIsSaidThatPrivateRepositoriesCantBeProtected() throws Exception {
    Forge hub = hub();
    server
        .with("GET " + HUB, "{'private': true, 'permissions': {'admin': false, 'push': true}}")
        .refusing(
            "GET " + HUB + "/rules/branches/main?per_page=100",
            403,
            "X-RateLimit-Remaining",
            "4990",
            "{'message': 'Upgrade to GitHub Pro or make this repository public to enable this"
                + " feature.'}");
    assertThatThrownBy(() -> hub.tooMuch("main")).hasMessageContaining("GitHub Free can't protect");
  }

  @Test
  void whoHasAskedTooOftenWaitsAndSaysSo() throws Exception {
    Forge hub = hub();
    server.refusing(
        "GET " + HUB + "/pulls?state=open&per_page=100",
        403,
        "X-RateLimit-Remaining",
        "0",
        "{'message': 'API rate limit exceeded'}");
    assertThatThrownBy(() -> hub.pulls("main"))
        .hasMessageContaining("too many requests; PIVM will retry at ");
    int asked = server.calls.size();
    assertThatThrownBy(hub::login).hasMessageContaining("too many requests");
    assertThat(server.calls).hasSize(asked);
  }

  @Test
  void onGiteaTheRightOfAPersonCountsWhereItIsTold() throws Exception {
    String infra = "/api/v1/repos/infra/proxmox";
    server
        .with("GET /api/v1/version", "{'version': '1.26.0'}")
        .with("GET " + infra + "/assignees", "[{'login': 'anna'}, {'login': 'bert'}]")
        .with("GET " + infra + "/collaborators/anna/permission", "{'permission': 'write'}")
        .with("GET " + infra + "/collaborators/bert/permission", "{'permission': 'read'}");
    Forge gitea = found("/infra/proxmox.git");
    assertThat(gitea.mayWrite("anna")).isTrue();
    assertThat(gitea.mayWrite("bert")).isFalse();
    server.refusing(
        "GET " + infra + "/collaborators/anna/permission",
        403,
        "X",
        "",
        "{'message': 'Only admins'}");
    assertThat(gitea.mayWrite("anna")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "git@github.com:lab/infra.git, , https://github.com/lab/infra/commit/9c41e7a",
    "ssh://git@git.test:2222/lab/infra.git, , https://git.test/lab/infra/commit/9c41e7a",
    "https://git.test:3000/a/b/infra/, , https://git.test:3000/a/b/infra/commit/9c41e7a",
    "anna@git.test:lab/infra, https://code.test/git/, https://code.test/git/lab/infra/commit/9c41e7a",
    "anna@git.test:infra.git, , ''",
    "git@git.test:lab/infra.git, javascript:alert(1), ''",
    "/srv/infra, , ''"
  })
  void aCommitHasAPageOnlyOnAForge(String address, @Nullable String web, String page) {
    assertThat(ForgeDetector.commitPage(RepositoryAddress.of(address), web, "9c41e7a"))
        .isEqualTo(page);
  }
}
