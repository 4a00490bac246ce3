package pivm.cli.gitops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.GitFolder;
import pivm.cli.fixture.GiteaStandIn;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The simulated Gitea server gives the same responses as a real one. Requires the recordings in a
 * parent folder or in {@code pivm.shared}.
 */
class GiteaRecordsTest {

  /** In the order in which they were recorded. */
  private static final List<String> CALLS =
      List.of(
          "version",
          "whoami",
          "repo-get",
          "assignees",
          "branch-get",
          "pull-create",
          "pulls-list",
          "comment-create",
          "comment-edit",
          "comment-edit-by-other",
          "comment-edit-by-other-writer",
          "comment-list",
          "status-create-pending",
          "status-create-by-stranger",
          "status-create-unknown-commit",
          "wrong-token",
          "no-token-write",
          "repo-unknown");

  @TempDir Path folder;

  private static @Nullable Path records() {
    String named = System.getProperty("pivm.shared");
    for (Path above = named == null ? Path.of("").toAbsolutePath() : Path.of(named);
        above != null;
        above = above.getParent()) {
      for (String place : List.of("forge/gitea", "shared/forge/gitea")) {
        if (Files.isDirectory(above.resolve(place))) {
          return above.resolve(place);
        }
      }
    }
    return null;
  }

  private static Json.Obj record(Path records, String name) throws IOException {
    try (Stream<Path> files = Files.list(records)) {
      Path file =
          files
              .filter(one -> one.toString().matches(".*/\\d{3}-" + name + "\\.json"))
              .findFirst()
              .orElseThrow();
      return JsonText.read(Files.readString(file)).asObject();
    }
  }

  @Test
  void theStandInAnswersLikeARealOne() throws Exception {
    Path records = records();
    assumeTrue(records != null, "there are no recordings of Gitea here");
    GitFolder git = GitFolder.in(folder.resolve("work"));
    git.commit("First");
    try (var gitea = new GiteaStandIn(folder.resolve("gitea"), git)) {
      String head = gitea.git().run("rev-parse", "main").strip();
      gitea.git().run("branch", "add-db1");
      // The recorded comment was the fifth on that server.
      for (int i = 1; i < 5; i++) {
        gitea.say("reviewer", 9, "Elsewhere");
      }
      for (String name : CALLS) {
        Json.Obj record = record(records, name);
        // The user was not a collaborator yet.
        gitea.people.put(
            "deploy-bot",
            name.equals("repo-get") ? GiteaStandIn.Role.READ : GiteaStandIn.Role.WRITE);
        Json.Obj real = record.get("response").asObject();
        HttpResponse<String> answer = send(gitea.address(), record, head);
        assertThat(answer.statusCode()).as(name).isEqualTo((int) real.integer("status", 0));
        if (!answer.body().isEmpty()) {
          assertAlike(name, JsonText.read(answer.body()), real.get("body"));
        }
      }
    }
  }

  private static HttpResponse<String> send(String address, Json.Obj record, String head)
      throws IOException, InterruptedException {
    Json.Obj request = record.get("request").asObject();
    String path =
        request.text("path", "").replaceFirst("(?<=/statuses/)(?!0{20})[0-9a-f]{40}", head);
    String login = record.get("as").asObject().text("login", "");
    String shown = request.get("headers").asObject().text("Authorization");
    HttpRequest.Builder call = HttpRequest.newBuilder(URI.create(address + path));
    if (shown != null) {
      call.header("Authorization", shown.contains("TOKEN") ? "token " + login : shown);
    }
    Json body = request.get("body");
    call.method(
        request.text("method", ""),
        body.isNull()
            ? HttpRequest.BodyPublishers.noBody()
            : HttpRequest.BodyPublishers.ofString(JsonText.write(body)));
    try (var client = HttpClient.newHttpClient()) {
      return client.send(call.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  /** Every field of the simulated response must exist in the real one, with the same type. */
  private static void assertAlike(String where, Json standIn, Json real) {
    if (standIn instanceof Json.Obj object) {
      for (var member : object.members().entrySet()) {
        assertThat(real.asObject().has(member.getKey())).as(where + " " + member).isTrue();
        assertAlike(
            where + "." + member.getKey(), member.getValue(), real.asObject().get(member.getKey()));
      }
    } else if (standIn instanceof Json.Arr list && !list.elements().isEmpty()) {
      assertThat(real.elements()).as(where).isNotEmpty();
      assertAlike(where, list.elements().getFirst(), real.elements().getFirst());
    } else if (!standIn.isNull()) {
      assertThat(standIn.getClass()).as(where).isEqualTo(real.getClass());
    }
  }
}
