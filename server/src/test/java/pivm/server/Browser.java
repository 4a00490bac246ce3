package pivm.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Chromium without JavaScript, and somebody who has only a keyboard. It is told what to do over its
 * DevTools protocol, which needs nothing beside it.
 */
final class Browser implements AutoCloseable {
  static final Path PROGRAM = Path.of("/usr/bin/chromium");

  private static final Pattern LISTENS = Pattern.compile("DevTools listening on ws://([^/]+)/");
  private static final int MOST_TABS = 120;

  private final Process process;
  private final HttpClient client = HttpClient.newHttpClient();
  private final Map<Integer, CompletableFuture<Json.Obj>> asked = new ConcurrentHashMap<>();
  private final AtomicInteger next = new AtomicInteger();
  private WebSocket socket;
  private final String host;

  /**
   * @param folder that it may write to
   */
  Browser(Path folder) throws Exception {
    var builder =
        new ProcessBuilder(
                PROGRAM.toString(),
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--disable-component-update",
                "--remote-debugging-port=0",
                "--user-data-dir=" + Files.createDirectories(folder),
                "about:blank")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("TMPDIR", folder.toString());
    process = builder.start();
    host = listening();
    // Chromium listens before it has opened its first tab.
    Site.until(() -> !tabs().isEmpty());
    socket = connect(URI.create(tabs().getFirst().text("webSocketDebuggerUrl", "")));
    ask("Emulation.setScriptExecutionDisabled", Json.object().put("value", true));
  }

  private String listening() throws IOException {
    var said =
        new BufferedReader(new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8));
    for (String line = said.readLine(); line != null; line = said.readLine()) {
      Matcher found = LISTENS.matcher(line);
      if (found.find()) {
        Thread.ofVirtual().start(() -> said.lines().forEach(_ -> {}));
        return found.group(1);
      }
    }
    throw new IOException("Chromium has not started");
  }

  private List<Json.Obj> tabs() throws Exception {
    HttpRequest all = HttpRequest.newBuilder(URI.create("http://" + host + "/json/list")).build();
    return JsonText.read(client.send(all, HttpResponse.BodyHandlers.ofString()).body())
        .objects()
        .stream()
        .filter(one -> one.text("type", "").equals("page"))
        .toList();
  }

  private WebSocket connect(URI page) {
    return client
        .newWebSocketBuilder()
        .buildAsync(
            page,
            new WebSocket.Listener() {
              private final StringBuilder text = new StringBuilder();

              @Override
              public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
                text.append(part);
                if (last) {
                  heard(JsonText.read(text.toString()).asObject());
                  text.setLength(0);
                }
                from.request(1);
                return CompletableFuture.completedStage(null);
              }
            })
        .join();
  }

  private void heard(Json.Obj message) {
    CompletableFuture<Json.Obj> waits = asked.remove((int) message.integer("id", -1));
    if (waits != null) {
      waits.complete(message);
    }
  }

  private Json.Obj ask(String method, Json.Builder words) throws Exception {
    int id = next.incrementAndGet();
    var answer = new CompletableFuture<Json.Obj>();
    asked.put(id, answer);
    Json question =
        Json.object().put("id", id).put("method", method).put("params", words.build()).build();
    socket.sendText(JsonText.write(question), true).join();
    Json.Obj said = answer.get(30, TimeUnit.SECONDS);
    if (said.has("error")) {
      throw new IOException(method + ": " + JsonText.write(said));
    }
    return said.get("result").asObject();
  }

  /** Opens another tab, with JavaScript, and returns it for {@link #use}. */
  URI open(String address) throws Exception {
    URI tab = URI.create("http://" + host + "/json/new?" + address);
    String opened =
        client
            .send(
                HttpRequest.newBuilder(tab).PUT(HttpRequest.BodyPublishers.noBody()).build(),
                HttpResponse.BodyHandlers.ofString())
            .body();
    return URI.create(JsonText.read(opened).asObject().text("webSocketDebuggerUrl", ""));
  }

  /** Brings a tab to the front, where it gets the keys. */
  void use(URI tab) throws Exception {
    socket.abort();
    socket = connect(tab);
    ask("Page.bringToFront", Json.object());
  }

  /** Fills in the login page of the current tab. */
  void logIn(Site site) throws Exception {
    site.await(() -> page().contains("Log in to"));
    tabTo("name=\"user\"");
    type("root@pam");
    tabTo("name=\"password\"");
    type("simulated");
    enter();
    site.await(() -> page().contains("Log out"));
  }

  /** Those of all tabs; one that has not loaded yet has its address instead. */
  List<String> titles() throws Exception {
    return tabs().stream().map(one -> one.text("title", "")).toList();
  }

  void back() throws Exception {
    ask("Runtime.evaluate", Json.object().put("expression", "history.back()"));
  }

  void go(String address) throws Exception {
    ask("Page.navigate", Json.object().put("url", address));
  }

  /** The markup of what fits a selector; empty where nothing does, or a page is just changing. */
  String markup(String selector) throws Exception {
    try {
      Json.Obj root = ask("DOM.getDocument", Json.object().put("depth", 0)).get("root").asObject();
      Json.Obj found =
          ask(
              "DOM.querySelector",
              Json.object().put("nodeId", root.integer("nodeId", 0)).put("selector", selector));
      long node = found.integer("nodeId", 0);
      return node == 0
          ? ""
          : ask("DOM.getOuterHTML", Json.object().put("nodeId", node)).text("outerHTML", "");
    } catch (IOException changing) {
      return "";
    }
  }

  String page() throws Exception {
    return markup("html");
  }

  /** What the next key goes to. */
  String focused() throws Exception {
    return markup(":focus");
  }

  private void key(String name, int code, String text) throws Exception {
    for (String type : List.of("keyDown", "keyUp")) {
      Json.Builder event =
          Json.object()
              .put("type", type)
              .put("key", name)
              .put("code", name.equals(" ") ? "Space" : name)
              .put("windowsVirtualKeyCode", code);
      ask(
          "Input.dispatchKeyEvent",
          type.equals("keyDown") && !text.isEmpty() ? event.put("text", text) : event);
    }
  }

  void enter() throws Exception {
    key("Enter", 13, "\r");
  }

  void space() throws Exception {
    key(" ", 32, " ");
  }

  void type(String text) throws Exception {
    ask("Input.insertText", Json.object().put("text", text));
  }

  /** Presses Tab until something has the focus whose markup holds some words. */
  void tabTo(String words) throws Exception {
    for (int i = 0; i < MOST_TABS; i++) {
      key("Tab", 9, "");
      if (focused().contains(words)) {
        return;
      }
    }
    throw new AssertionError("Tab never comes to " + words + " in " + page());
  }

  @Override
  public void close() {
    socket.abort();
    // Its other processes would go on writing to the profile while that is being deleted.
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    process.onExit().join();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
