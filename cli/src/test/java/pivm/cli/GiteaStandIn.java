package pivm.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A repository {@code example/infra} on a simulated Gitea server: git over HTTP, and the part of
 * its API that PIVM uses. {@code GiteaRecordsTest} compares it with a real one.
 */
final class GiteaStandIn implements AutoCloseable {
  static final String NAME = "/example/infra";
  private static final int PAGE = 50;
  private static final String API = "/api/v1/repos" + NAME;

  /** The role of a user in the repository. */
  enum Role {
    ADMIN,
    WRITE,
    READ
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final GitFolder git;
  private final Path root;

  /** Users by login name; the name is also the access token. */
  final Map<String, Role> people =
      new LinkedHashMap<>(
          Map.of(
              "maintainer", Role.ADMIN,
              "deploy-bot", Role.WRITE,
              "reviewer", Role.WRITE,
              "stranger", Role.READ));

  final List<Json.Obj> pulls = new ArrayList<>();
  final Map<Long, Json.Obj> comments = new LinkedHashMap<>();
  final List<Json.Obj> statuses = new ArrayList<>();

  /**
   * True if {@code main} can only be changed by pull requests, which then need this number of
   * approvals.
   */
  boolean guarded = true;

  int approvals = 1;
  boolean hidden;

  /** The requests so far. */
  final List<String> asked = new ArrayList<>();

  private record Answer(int status, Json body) {
    static Answer refused(int status, String message) {
      return new Answer(status, Json.object().put("message", message).build());
    }
  }

  /**
   * @param from the repository that provides the initial branch {@code main}
   */
  GiteaStandIn(Path root, GitFolder from) throws IOException, InterruptedException {
    this.root = root;
    Path bare = root.resolve("example/infra.git");
    Files.createDirectories(bare.resolveSibling(""));
    from.run("clone", "-q", "--bare", from.folder().toString(), bare.toString());
    git = new GitFolder(bare);
    git.run("config", "http.receivepack", "true");
    Path hook = bare.resolve("hooks/pre-receive");
    Files.createDirectories(hook.resolveSibling(""));
    Files.writeString(
        hook,
        """
        #!/bin/sh
        while read old new ref; do
          if [ "$ref" = refs/heads/main ] && [ -e guarded ]; then
            echo "error: Not allowed to push to protected branch main" >&2
            exit 1
          fi
        done
        """);
    Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwxr-xr-x"));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  String address() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  GitFolder git() {
    return git;
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (path.startsWith(NAME + ".git/")) {
        serve(exchange);
        return;
      }
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      Answer answer;
      synchronized (this) {
        asked.add(exchange.getRequestMethod() + " " + path);
        answer =
            answer(
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                exchange.getRequestHeaders().getFirst("Authorization"),
                body);
      }
      byte[] text = JsonText.write(answer.body()).getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json;charset=utf-8");
      if (path.endsWith("/pulls") && answer.body().elements().size() == PAGE) {
        exchange.getResponseHeaders().set("Link", "<" + path + "?page=2>; rel=\"next\"");
      }
      exchange.sendResponseHeaders(answer.status(), text.length);
      exchange.getResponseBody().write(text);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * @param address including the query
   */
  private Answer answer(String method, String address, @Nullable String login, String text)
      throws IOException, InterruptedException {
    String path = address.replaceFirst("\\?.*", "");
    if (path.equals("/api/v1/version")) {
      return new Answer(200, Json.object().put("version", "1.26.0").build());
    }
    String who = login == null ? null : login.replaceFirst("^(token|Bearer) ", "");
    if (who != null && !people.containsKey(who)) {
      return Answer.refused(401, "invalid username, password or token");
    }
    if (path.equals("/api/v1/user")) {
      return who == null
          ? Answer.refused(401, "token is required")
          : new Answer(200, GiteaJson.person(who));
    }
    if (!path.startsWith(API) || (hidden && who == null)) {
      return Answer.refused(404, "not found");
    }
    Role role = who == null ? Role.READ : people.getOrDefault(who, Role.READ);
    Json.Obj body = text.isEmpty() ? Json.object().build() : JsonText.read(text).asObject();
    return repository(method, path.substring(API.length()), address, who, role, body);
  }

  private Answer repository(
      String method, String path, String address, @Nullable String who, Role role, Json.Obj body)
      throws IOException, InterruptedException {
    String[] parts = path.split("/");
    if (!method.equals("GET") && who == null) {
      return Answer.refused(401, "token is required");
    }
    String call = method + " " + path.replaceAll("/(\\d+|[0-9a-f]{40})(?=/|$)", "/N");
    if (call.matches("GET /collaborators/[^/]+/permission")) {
      return permission(parts[2], String.valueOf(who), role);
    }
    return switch (call) {
      case "GET " -> new Answer(200, GiteaJson.repository(address(), hidden, role));
      case "GET /branches/main" -> new Answer(200, branch(role));
      case "GET /assignees" ->
          new Answer(
              200,
              Json.array(
                  people.entrySet().stream()
                      .filter(one -> one.getValue() != Role.READ)
                      .<Json>map(one -> GiteaJson.person(one.getKey()))
                      .toList()));
      case "GET /pulls" -> new Answer(200, Json.array(List.copyOf(open(address))));
      case "POST /pulls" -> open(String.valueOf(who), body);
      case "GET /issues/N/comments" ->
          new Answer(
              200,
              Json.array(
                  comments.values().stream()
                      .filter(
                          one -> one.text("pull_request_url", "").endsWith("/pulls/" + parts[2]))
                      .<Json>map(one -> one)
                      .toList()));
      case "POST /issues/N/comments" ->
          comment(String.valueOf(who), Long.parseLong(parts[2]), body.text("body", ""));
      case "PATCH /issues/comments/N" ->
          edit(String.valueOf(who), role, Long.parseLong(parts[3]), body.text("body", ""));
      case "POST /statuses/N" -> status(String.valueOf(who), role, parts[2], body);
      default -> Answer.refused(404, "not found");
    };
  }

  private Answer permission(String of, String who, Role role) {
    Role held = people.get(of);
    if (role != Role.ADMIN && !of.equals(who)) {
      return Answer.refused(403, "Only admins can query all permissions");
    }
    return held == null
        ? Answer.refused(404, "user does not exist")
        : new Answer(
            200,
            Json.object()
                .put(
                    "permission",
                    held == Role.ADMIN ? "owner" : held.name().toLowerCase(Locale.ROOT))
                .build());
  }

  private Json.Obj branch(Role role) throws IOException, InterruptedException {
    return Json.object()
        .put("name", "main")
        .put("commit", Json.object().put("id", git.run("rev-parse", "main").strip()).build())
        .put("protected", guarded)
        .put("required_approvals", guarded ? approvals : 0)
        .put("user_can_push", !guarded && role != Role.READ)
        .put("user_can_merge", role != Role.READ)
        .build();
  }

  private List<Json.Obj> open(String address) throws IOException, InterruptedException {
    var open = new ArrayList<Json.Obj>();
    for (Json.Obj pull : pulls) {
      if (pull.text("state", "").equals("open")) {
        open.add(withHead(pull));
      }
    }
    int page =
        address.contains("&page=") ? Integer.parseInt(address.replaceFirst(".*&page=", "")) : 1;
    return open.stream().skip((long) PAGE * (page - 1)).limit(PAGE).toList();
  }

  private Json.Obj withHead(Json.Obj pull) throws IOException, InterruptedException {
    Json.Obj head = pull.get("head").asObject();
    String sha = git.run("rev-parse", "refs/pull/" + pull.integer("number", 0) + "/head").strip();
    boolean here = head.text("label", "").equals(head.text("ref", ""));
    if (here) {
      sha = git.run("rev-parse", "refs/heads/" + head.text("ref", "")).strip();
      git.run("update-ref", "refs/pull/" + pull.integer("number", 0) + "/head", sha);
    }
    return pull.with("head", head.with("sha", Json.of(sha)));
  }

  private Answer open(String who, Json.Obj body) throws IOException, InterruptedException {
    String branch = body.text("head", "");
    if (git.run("for-each-ref", "refs/heads/" + branch).isEmpty()) {
      return Answer.refused(404, "not found");
    }
    return new Answer(201, pull(who, NAME.substring(1), branch, body.text("title", "")));
  }

  /**
   * Creates a pull request.
   *
   * @param from {@code OWNER/NAME}; if it is another repository, {@code branch} is a commit
   */
  Json.Obj pull(String who, String from, String branch, String title)
      throws IOException, InterruptedException {
    int number = pulls.size() + 1;
    boolean here = from.equals(NAME.substring(1));
    git.run("update-ref", "refs/pull/" + number + "/head", here ? "refs/heads/" + branch : branch);
    Json.Obj pull =
        Json.object()
            .put("number", number)
            .put("title", title)
            .put("state", "open")
            .put("draft", false)
            .put("user", GiteaJson.person(who))
            .put("html_url", address() + NAME + "/pulls/" + number)
            .put(
                "head",
                Json.object()
                    .put("label", here ? branch : from.replaceFirst("/.*", "") + ":" + branch)
                    .put("ref", here ? branch : "main")
                    .put("repo", Json.object().put("full_name", from).build())
                    .build())
            .put("base", Json.object().put("ref", "main").build())
            .build();
    pulls.add(pull);
    return withHead(pull);
  }

  /** Closes or merges a pull request. */
  void close(int number, boolean merged) throws IOException, InterruptedException {
    Json.Obj pull = pulls.get(number - 1);
    if (merged) {
      git.run(
          "update-ref",
          "refs/heads/main",
          git.run("rev-parse", "refs/pull/" + number + "/head").strip());
    }
    pulls.set(number - 1, pull.with("state", Json.of("closed")));
  }

  /** Adds a user's comment to a pull request. */
  synchronized void say(String who, long pull, String text) {
    comment(who, pull, text);
  }

  private Answer comment(String who, long pull, String text) {
    long id = comments.size() + 1L;
    Json.Obj comment =
        Json.object()
            .put("id", id)
            .put("pull_request_url", address() + NAME + "/pulls/" + pull)
            .put("user", GiteaJson.person(who))
            .put("body", text)
            .put("created_at", "2026-12-17T08:34:31Z")
            .put("updated_at", "2026-12-17T08:34:31Z")
            .build();
    comments.put(id, comment);
    return new Answer(201, comment);
  }

  /** Users with write access can edit comments of others, which keep their original author. */
  private Answer edit(String who, Role role, long id, String text) {
    Json.Obj comment = comments.get(id);
    if (comment == null) {
      return Answer.refused(404, "not found");
    }
    if (role == Role.READ && !comment.get("user").asObject().text("login", "").equals(who)) {
      return new Answer(403, Json.Null.NULL);
    }
    Json.Obj edited = comment.with("body", Json.of(text));
    comments.put(id, edited);
    return new Answer(200, edited);
  }

  private Answer status(String who, Role role, String commit, Json.Obj body)
      throws IOException, InterruptedException {
    if (role == Role.READ) {
      return Answer.refused(403, "user should have a permission to write to a repo");
    }
    try {
      git.run("cat-file", "-e", commit);
    } catch (IOException unknown) {
      return Answer.refused(500, "");
    }
    Json.Obj status =
        Json.object()
            .put("status", body.text("state", ""))
            .put("context", body.text("context", ""))
            .put("description", body.text("description", ""))
            .put("target_url", body.text("target_url", ""))
            .put("creator", GiteaJson.person(who))
            .build();
    statuses.add(status.with("commit", Json.of(commit)));
    return new Answer(201, status);
  }

  /** Runs git's HTTP server for users with read or write access. */
  private void serve(HttpExchange exchange) throws IOException, InterruptedException {
    String who = GitHttpBackend.login(exchange.getRequestHeaders().getFirst("Authorization"));
    boolean writes = exchange.getRequestURI().toString().contains("git-receive-pack");
    Role role = who == null ? null : people.get(who);
    boolean unknown = who == null ? writes || hidden : role == null;
    if (unknown || (writes && role == Role.READ)) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"Gitea\"");
      exchange.sendResponseHeaders(unknown ? 401 : 403, -1);
      return;
    }
    Path guard = git.folder().resolve("guarded");
    if (guarded && !Files.exists(guard)) {
      Files.createFile(guard);
    } else if (!guarded) {
      Files.deleteIfExists(guard);
    }
    new GitHttpBackend(root).serve(exchange, String.valueOf(who));
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
