package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.CookieManager;
import java.net.CookiePolicy;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.state.Access;

/** A plan's link leads people to a page, where they approve or decline it. No token can. */
@Tag("long")
class ApprovalPageTest {
  private static final String WHOLE =
      "{'io.modelcontextprotocol/protocolVersion': '2026-07-28',"
          + " 'io.modelcontextprotocol/clientCapabilities': {'elicitation': {'url': {}}}}";

  @TempDir Path folder;
  private Place place;
  private TestServer server;
  private String token;
  private final HttpClient browser =
      HttpClient.newBuilder()
          .cookieHandler(new CookieManager(null, CookiePolicy.ACCEPT_ALL))
          .followRedirects(HttpClient.Redirect.NORMAL)
          .build();

  @BeforeEach
  void serve() throws Exception {
    place = new Place(folder, false);
    server = new TestServer(place);
    token = server.token("root@pam", Duration.ofDays(1));
  }

  @AfterEach
  void end() {
    server.close();
    place.close();
  }

  private String send(HttpRequest.Builder request) throws Exception {
    return browser.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  private Json.Obj call(String tool, String arguments, String more) throws Exception {
    String message =
        "{'jsonrpc': '2.0', 'id': 1, 'method': 'tools/call', 'params': {'name': '%s', 'arguments': %s%s}}"
            .formatted(tool, arguments, more);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server.address()))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json, text/event-stream")
            .header("Mcp-Method", "tools/call")
            .header("Mcp-Name", tool)
            .POST(HttpRequest.BodyPublishers.ofString(message.replace('\'', '"')));
    if (more.contains("_meta")) {
      request.header("MCP-Protocol-Version", "2026-07-28");
    }
    return JsonText.read(send(request)).asObject().get("result").asObject();
  }

  private String tool(String tool, String arguments) throws Exception {
    return call(tool, arguments, "").get("content").objects().getFirst().text("text", "");
  }

  private String get(String address) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(address)).GET());
  }

  /** Sends the form of a page, with more fields. */
  private String answer(String link, String page, String more) throws Exception {
    var form = new StringBuilder(more);
    Matcher field =
        Pattern.compile("type=\"hidden\" name=\"(token|seen|to)\" value=\"([^\"]*)\"")
            .matcher(page);
    while (field.find()) {
      form.append('&')
          .append(field.group(1))
          .append('=')
          .append(URLEncoder.encode(field.group(2), StandardCharsets.UTF_8));
    }
    return send(
        HttpRequest.newBuilder(URI.create(link))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form.toString())));
  }

  /** Follows the link, and comes back to its page by logging in. */
  private String login(String link, String user, String password) throws Exception {
    String door = get(link);
    assertThat(door).contains("Log in to").doesNotContain("asks for your approval");
    return answer(server.root() + "/login", door, "user=" + user + "&password=" + password);
  }

  private String link(String answer) {
    Matcher link = Pattern.compile("approves it at (\\S+/plans/\\w+) or with").matcher(answer);
    assertThat(link.find()).as(answer).isTrue();
    assertThat(link.group(1)).startsWith(server.root() + "/");
    return link.group(1);
  }

  private static String apply(String link) {
    return "{'plan': '" + link.replaceFirst(".*/", "") + "'}";
  }

  @Test
  void whoFollowsTheLinkSeesWhoAskedForWhatAndApprovesIt() throws Exception {
    String link = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    String page = login(link, "root@pam", "simulated");
    assertThat(page).contains("gemini asks for your approval", "start 102", "ct102");
    assertThat(get(server.root() + "/")).contains("/plans/" + link.replaceFirst(".*/", ""));
    assertThat(tool("apply_plan", apply(link))).contains("needs: person", link);

    assertThat(answer(link, page, "do=approve")).contains("root@pam has approved it");
    assertThat(tool("apply_plan", apply(link))).contains(": done");
    assertThat(place.runs(102)).isTrue();
    assertThat(get(link)).contains("It is applied", "/run/");
  }

  @Test
  void theApproverLearnsWhichTimersAreOffAndThatNoVmIsSelected() throws Exception {
    String change =
        "{'action': 'change', 'kind': 'container_updates', 'set': ['schedule=Sun 04:00']}";
    String link = link(tool("plan_change", "{'changes': [" + change + "]}"));
    assertThat(login(link, "root@pam", "simulated"))
        .contains("systemctl enable --now pivm-containers.timer", "vms=* selects all of them");
  }

  @Test
  void aScheduledPlanIsListedAndCanBeCancelled() throws Exception {
    place.declare(
        "[{\"vmid\": 100, \"template\": \"EXISTING\", \"type\": \"lxc\", \"hostname\": \"ct100\"}]");
    String link =
        link(tool("plan_task", "{'task': 'start', 'targets': ['102'], 'at': 'Sat 22:00'}"));
    String approved = answer(link, login(link, "root@pam", "simulated"), "do=approve");
    assertThat(get(server.root() + "/")).contains("Scheduled: <a href=\"/plans/");

    assertThat(answer(link, approved, "do=decline")).contains("root@pam has cancelled it");
    assertThat(get(server.root() + "/")).doesNotContain("Scheduled: <a");
  }

  @Test
  void theServerStartsAnUpdateThatIsDueEvenIfItsGuestsWereEdited() throws Exception {
    String request =
        "{'task': 'update', 'targets': ['all_vms'], 'automatic': true, 'start': '"
            + Instant.now()
            + "'}";
    place.meanwhile("agent", "101");
    String id = place.keep(request);
    place.approve(id);
    place.meanwhile("describe", "101 edited");

    server.runScheduled();

    assertThat(tool("show_plan", "{'plan': '" + id + "'}")).contains(": done", "101/");
  }

  @Test
  void aPlanThatIsOutOfDateNamesTheChangeThatOvertookIt() throws Exception {
    String change =
        "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['%s']}]}";
    String first = link(tool("plan_change", change.formatted("options.onboot=1")));
    String second = link(tool("plan_change", change.formatted("memory=768")));
    answer(second, login(second, "root@pam", "simulated"), "do=approve");
    assertThat(tool("apply_plan", apply(second))).contains(": done");
    assertThat(get(first)).contains("other runs have changed 100 (memory)");
  }

  /** Whoever approved it has seen for whom. */
  @Test
  void anApprovalIsForTheClientThatAskedForIt() throws Exception {
    String start = "{'task': 'start', 'targets': ['102']}";
    String link = link(tool("plan_task", start));
    answer(link, login(link, "root@pam", "simulated"), "do=approve");
    place
        .simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("ops@pve");
          cluster.access().grant(new Access.Entry("/", "user", "ops@pve", "Administrator", true));
        });
    String first = token;
    Duration day = Duration.ofDays(1);
    for (String other :
        List.of(
            server.token("", "claude", "root@pam", day),
            server.token("", "gemini", "ops@pve", day))) {
      token = other;
      assertThat(tool("apply_plan", apply(link))).contains("needs: retry", "Another client");
      String own = link(tool("plan_task", start));
      assertThat(own).isNotEqualTo(link);
      assertThat(tool("apply_plan", apply(own))).contains("needs: person");
      assertThat(place.runs(102)).isFalse();
    }

    token = first;
    assertThat(tool("apply_plan", apply(link))).contains(": done");
    assertThat(place.runs(102)).isTrue();
  }

  @Test
  void anAssistantHearsThatAPersonDeclined() throws Exception {
    String link = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    String page = login(link, "root@pam", "simulated");
    answer(link, page, "do=decline");
    assertThat(tool("show_plan", apply(link).replace("}", ", 'wait': true}")))
        .contains("declined", "root@pam");
    assertThat(answer(link, page, "do=approve")).contains("can no longer be approved");
    assertThat(tool("apply_plan", apply(link))).contains("declined");
    assertThat(place.runs(102)).isFalse();
  }

  @Test
  void noTokenApprovesAnything() throws Exception {
    String link = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    for (String known : new String[] {token, place.simulation.token()}) {
      for (String header : new String[] {"Bearer ", "PVEAPIToken="}) {
        send(
            HttpRequest.newBuilder(URI.create(link))
                .header("Authorization", header + known)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("do=approve&token=" + known)));
      }
      assertThat(login(link, "root@pam", known)).contains("Log in to");
    }
    assertThat(tool("apply_plan", apply(link))).contains("needs: person");
    assertThat(place.runs(102)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2", "relay\\nhunter2"})
  void onlyRootReadsTheFileThatAnAssistantWritesForANode(String text) throws Exception {
    end();
    place = new Place(Files.createDirectory(folder.resolve("n")), true);
    server = new TestServer(place);
    token = server.token("root@pam", Duration.ofDays(1));
    place
        .simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster.access().grant(new Access.Entry("/", "user", "mara@pve", "PVEAuditor", true));
        });
    String change =
        "{'action': 'create', 'kind': 'node_file', 'id': 'pve-1/etc/login', 'set': ['mode=0600', 'text=%s']}"
            .formatted(text);
    String link = link(tool("plan_change", "{'changes': [" + change + "]}"));
    assertThat(login(link, "mara@pve", "mara")).contains("etc/login").doesNotContain("hunter2");
    assertThat(get(server.root() + "/")).doesNotContain("hunter2");
    ((CookieManager) browser.cookieHandler().orElseThrow()).getCookieStore().removeAll();
    assertThat(login(link, "root@pam", "simulated")).contains("As root", ">hunter2</code>");
  }

  @Test
  void onlyWhoCouldDoItThemselvesApprovesItAndOnlyAsLongAsTheyCould() throws Exception {
    var role = new Access.Entry("/", "user", "mara@pve", "PVEVMAdmin", true);
    place
        .simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster.access().grant(new Access.Entry("/", "user", "mara@pve", "PVEAuditor", true));
        });
    String link = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    String page = login(link, "mara@pve", "mara");
    assertThat(page).contains("mara@pve may not", "\"approve\" disabled");
    assertThat(answer(link, page, "do=approve")).contains("mara@pve may not");
    String unanswered = link(tool("plan_task", "{'task': 'snapshot', 'targets': ['103']}"));
    assertThat(answer(unanswered, page, "do=decline")).contains("mara@pve has declined it");
    String later =
        link(tool("plan_task", "{'task': 'snapshot', 'targets': ['104'], 'at': 'Sat 22:00'}"));
    place.approve(later.replaceFirst(".*/", ""));
    assertThat(answer(later, page, "do=decline")).contains("may not", "Nothing was cancelled");

    place.simulation.cluster().change(cluster -> cluster.access().grant(role));
    assertThat(answer(later, page, "do=decline")).contains("mara@pve has cancelled it");
    assertThat(answer(link, page, "do=approve")).contains("mara@pve has approved it");
    place.simulation.cluster().change(cluster -> cluster.access().revoke(role));
    assertThat(tool("apply_plan", apply(link))).contains("needs: person", "mara@pve may not");
    assertThat(place.runs(102)).isFalse();
  }

  @Test
  void whoMaySeeOneGuestAnswersWhatIsPlannedForItAndLearnsOfNoOther() throws Exception {
    place
        .simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster
              .access()
              .grant(new Access.Entry("/vms/102", "user", "mara@pve", "PVEVMAdmin", true));
        });
    String own = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    String both = link(tool("plan_task", "{'task': 'snapshot', 'targets': ['102', '104']}"));
    String page = login(own, "mara@pve", "mara");
    assertThat(page)
        .contains("start 102", "ct102")
        .doesNotContainPattern("(?<![0-9a-f])104(?![0-9a-f])")
        .doesNotContain("ct100");
    assertThat(get(both))
        .contains("you don&#39;t have permission to see everything")
        .doesNotContainPattern("(?<![0-9a-f])104(?![0-9a-f])")
        .doesNotContain("ct102");
    assertThat(get(server.root() + "/"))
        .contains(own.replaceFirst(".*/", ""))
        .doesNotContain(both.replaceFirst(".*/", ""));
    assertThat(answer(own, page, "do=approve")).contains("mara@pve has approved it");
    assertThat(answer(both, page, "do=decline"))
        .contains("you don&#39;t have permission to see everything");
    assertThat(tool("apply_plan", apply(own))).contains(": done");
  }

  @Test
  void aGuestsOwnerReadsTheScriptThatTheyApprove() throws Exception {
    place
        .simulation
        .cluster()
        .change(cluster -> {
          cluster.access().addUser("mara@pve").password("mara");
          cluster
              .access()
              .grant(new Access.Entry("/vms/102", "user", "mara@pve", "PVEVMAdmin", true));
        });
    String change =
        "{'action': 'change', 'kind': 'guest', 'id': '102', 'set': ['setup.script=cd /\\necho hello']}";
    assertThat(
            login(link(tool("plan_change", "{'changes': [" + change + "]}")), "mara@pve", "mara"))
        .contains("echo hello");
  }

  @Test
  void whoApprovesThatDataIsLostTypesWhose() throws Exception {
    String remove = "{'changes': [{'action': 'remove', 'kind': 'guest', 'id': '102'}]}";
    String link = link(tool("plan_change", remove));
    String page = login(link, "root@pam", "simulated");
    assertThat(page).contains("Type <strong>ct102</strong>");
    assertThat(answer(link, page, "do=approve&typed=x")).contains("Type the name ct102");
    assertThat(answer(link, page, "do=approve&typed=ct102&backup=1")).contains("has approved it");
    assertThat(tool("apply_plan", apply(link))).contains("done", "102/backup", "102/destroy");
    assertThat(place.value(102, "memory")).isEqualTo("gone");
  }

  @Test
  void anApprovalThatWasCutOffIsAskedForAgain() throws Exception {
    String remove = "{'changes': [{'action': 'remove', 'kind': 'guest', 'id': '102'}]}";
    String link = link(tool("plan_change", remove));
    String id = link.replaceFirst(".*/", "");
    // The manager was killed before it had noted that the loss is approved as well.
    place.person(store -> {
      var records = new PlanRecords(store);
      records.approve(
          Objects.requireNonNull(records.findAssistantPlan(id)),
          new Actor.Human("root@pam"),
          List.of());
    });
    assertThat(tool("apply_plan", apply(link))).contains("needs: person", link);
    String page = login(link, "root@pam", "simulated");
    assertThat(page).contains("Type <strong>ct102</strong>");
    assertThat(answer(link, page, "do=approve&typed=ct102")).contains("has approved it");
    assertThat(tool("apply_plan", apply(link))).contains(": done");
  }

  @Test
  void whoApprovesSeesALineThatStandsElsewhereToo() throws Exception {
    String ignore =
        "{'changes': [{'action': 'ignore', 'kind': 'guest', 'id': '104', 'set': ['memory']}]}";
    String entries =
        """
        [
          {
            "type": "lxc", "vmid": 100, "template": "EXISTING"%s
          },
          {
            "type": "lxc",
            "vmid": 104,
            "template": "EXISTING"
          }
        ]
        """;
    place.declare(entries.formatted(""));
    String line =
        tool("plan_change", ignore)
            .lines()
            .filter(one -> one.startsWith("+") && one.contains("ignore"))
            .findFirst()
            .orElseThrow()
            .substring(2);
    place.declare(entries.formatted(",\n" + line));
    place.person(store -> store.change("assistant-plans", _ -> Json.Null.NULL));
    String link = link(tool("plan_change", ignore));
    assertThat(login(link, "root@pam", "simulated"))
        .contains("ignore guest 104: memory")
        .containsPattern("<ins>[^<]*&quot;ignore&quot;");
  }

  @Test
  void aRunThatWasKilledIsNotSaidToGoOn() throws Exception {
    String link = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    place.person(store ->
        store.change(
            "assistant-plans",
            before -> JsonText.read(JsonText.write(before).replace("OPEN", "RUNNING"))));
    assertThat(login(link, "root@pam", "simulated"))
        .contains("but its run is no longer active")
        .doesNotContain("It is being applied");
  }

  @Test
  void aClientThatCanOpenPagesLeadsItsUserThere() throws Exception {
    place.allow(Mode.PROPOSE);
    String link = link(tool("plan_task", "{'task': 'start', 'targets': ['102']}"));
    String meta = ", '_meta': " + WHOLE;
    Json.Obj asked = call("apply_plan", apply(link), meta);
    assertThat(asked.text("resultType")).isEqualTo("input_required");
    assertThat(asked.toString()).contains(link);

    String page = login(link, "root@pam", "simulated");
    assertThat(answer(link, page, "do=approve")).contains("has approved it");
    String opened = ", 'inputResponses': {'approval': {'action': 'accept'}}";
    assertThat(call("apply_plan", apply(link), opened + meta).toString()).contains(": done");
    assertThat(place.runs(102)).isTrue();
  }
}
