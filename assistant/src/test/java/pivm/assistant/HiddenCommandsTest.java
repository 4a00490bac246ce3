package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.CookieManager;
import java.net.CookiePolicy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.run.history.History;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;
import pivm.simulator.state.ContainerSystem;

/** A command's text, and the services that an update breaks, are for those who may enter. */
@Tag("long")
class HiddenCommandsTest extends ServedAssistantsFixture {
  private static final Pattern INSIDE = Pattern.compile(".{0,60}(zanzibar|down since).{0,20}");
  private static final Pattern LINK =
      Pattern.compile("href=\"(/(?:guests/15|history|run\\b|plans/)[^\"#]*)");

  private final List<String> plans = new ArrayList<>();
  private final List<String> runs = new ArrayList<>();

  @Test
  void noPageOrToolTellsThemToAnAuditor() throws Exception {
    var cluster = place.simulation.cluster();
    for (int vmid : List.of(150, 151)) {
      String config = "agent: 1\nscsi0: local-lvm:vm-" + vmid + "-disk-0,size=4G\n";
      cluster.addGuest(Kind.QEMU, vmid, "pve-1", config, true);
    }
    cluster.advance(Duration.ofMinutes(2));
    cluster.change(all -> {
      Objects.requireNonNull(all.findGuest(151))
          .system()
          .trouble(ContainerSystem.Trouble.LOSES_SERVICE);
      all.access().roles().put("Enter", Set.of("VM.GuestAgent.Unrestricted"));
      for (String name : List.of("mara", "finn")) {
        all.access().addUser(name + "@pve").password(name);
        all.access().grant(new Access.Entry("/", "user", name + "@pve", "PVEAuditor", true));
      }
      all.access().grant(new Access.Entry("/", "user", "finn@pve", "Enter", true));
    });
    run("{'task': 'exec', 'targets': ['150'], 'command': 'echo one, zanzibar'}");
    run("{'task': 'exec', 'targets': ['150'], 'command': 'cat /zanzibar'}");
    run("{'task': 'update', 'targets': ['151']}");
    plan("{'task': 'exec', 'targets': ['150'], 'command': 'touch /zanzibar'}");
    place.person(store -> runs.addAll(new History(store).names()));

    Map<String, String> entering = sweep("finn");
    assertThat(entering.get("/history")).contains("cat /zanzibar");
    assertThat(entering.get("/plans/" + plans.getLast())).contains("touch /zanzibar");
    assertThat(entering.get("/run/" + runs.getFirst())).contains("down since: ssh");
    assertThat(entering.get("list_changes {}")).contains("cat /zanzibar");

    Map<String, String> auditing = sweep("mara");
    var leaks = new ArrayList<String>();
    auditing.forEach((where, text) ->
        INSIDE.matcher(text).results().limit(2).forEach(at -> leaks.add(where + " " + at.group())));
    assertThat(leaks).isEmpty();
    assertThat(auditing.get("/history")).contains("a command (hidden)", "it ran and failed");
    assertThat(auditing.get("list_changes {}"))
        .contains("ran: a command (hidden) (failed)", "approved by");
  }

  private String plan(String task) throws InterruptedException {
    plans.add(Place.plan(place.call("plan_task", task)));
    return plans.getLast();
  }

  private void run(String task) throws InterruptedException {
    String plan = plan(task);
    assertThat(place.approve(plan)).isTrue();
    place.apply(plan);
  }

  /** Returns the tools' whole answers and the pages, by call or address. */
  private Map<String, String> sweep(String user) throws Exception {
    var calls =
        new ArrayList<>(
            List.of(
                "cluster_status {}",
                "list_guests {}",
                "list_changes {}",
                "list_changes {'find': '150', 'field': 'run'}",
                "show_infrastructure {'kind': 'container_updates'}"));
    var pages =
        new ArrayDeque<>(
            List.of("/", "/history", "/run", "/updates", "/guests/150", "/guests/151"));
    for (String part : List.of("summary", "config", "history", "preflight")) {
      calls.add("show_guest {'vmid': 150, 'part': '" + part + "'}");
      calls.add("show_guest {'vmid': 151, 'part': '" + part + "'}");
    }
    for (List<String> ids : List.of(plans, runs)) {
      for (String id : ids) {
        calls.add("show_plan {'plan': '" + id + "'}");
        calls.add("read_untrusted {'source': 'output', 'id': '" + id + "'}");
      }
    }
    plans.forEach(id -> pages.add("/plans/" + id));
    runs.forEach(id -> pages.add("/run/" + id));

    var found = new LinkedHashMap<String, String>();
    String token = token(user + "@pve", Duration.ofDays(1));
    for (String call : calls) {
      String params = "'name': '" + call.replaceFirst(" ", "', 'arguments': ");
      found.put(call, post(token, request("tools/call", params)).body());
    }
    try (HttpClient browser =
        HttpClient.newBuilder()
            .cookieHandler(new CookieManager(null, CookiePolicy.ACCEPT_ALL))
            .build()) {
      var login =
          HttpRequest.newBuilder(URI.create(server.root() + "/login"))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(HttpRequest.BodyPublishers.ofString("user=" + user + "@pve&password=" + user));
      assertThat(browser.send(login.build(), HttpResponse.BodyHandlers.ofString()).statusCode())
          .isEqualTo(303);
      while (!pages.isEmpty()) {
        String path = pages.remove();
        if (!found.containsKey(path)) {
          var get = HttpRequest.newBuilder(URI.create(server.root() + path)).build();
          String page = browser.send(get, HttpResponse.BodyHandlers.ofString()).body();
          found.put(path, page);
          LINK.matcher(page).results().forEach(to -> pages.add(to.group(1).replace("&amp;", "&")));
        }
      }
    }
    return found;
  }
}
