package pivm.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessEntry;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.observe.AccessReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.WordList;
import pivm.simulator.Simulation;

/**
 * Runs pve-access-control's own cases. They are AGPL, so they are read from outside the repository.
 */
@EnabledIfEnvironmentVariable(named = "PIVM_PROXMOX_SOURCES", matches = ".+")
class AccessControlCasesTest {
  private static AccessState installed;

  /** The cases use built-in roles, which PIVM always reads from the cluster. */
  @BeforeAll
  static void readBuiltInRoles() throws IOException {
    try (var simulation = Simulation.start(Simulation.Options.standard().withGuests(0))) {
      var proxmox = new SimulatedProxmox(simulation.cluster(), simulation.token());
      installed =
          AccessReader.read(
              proxmox,
              Observer.over(proxmox).observe(ObservationRequest.of(new TreeSet<>())),
              true);
    }
  }

  @Test
  void allAssertionsOnRolesAndPrivilegesHold() throws IOException {
    var counts = new TreeMap<String, Integer>();
    for (int number = 1; number <= 8; number++) {
      AccessEvaluator evaluator = configuration("test" + number + ".cfg");
      for (MatchResult check :
          all(
              "(?ms)^check_(role|permission)s?\\((.*?)\\);",
              source("perm-test" + number + ".pl"))) {
        List<String> words =
            all("'([^']*)'", check.group(2)).stream().map(one -> one.group(1)).toList();
        AccessHolder holder = AccessHolder.account(words.get(0));
        Collection<String> found =
            check.group(1).equals("role")
                ? evaluator.deciding(holder, words.get(1)).stream().map(AccessEntry::role).toList()
                : evaluator.on(holder, words.get(1)).privileges();
        assertThat(String.join(",", new TreeSet<>(found)))
            .as("test %d: %s", number, check.group())
            .isEqualTo(String.join("", words.subList(2, words.size())));
        counts.merge(check.group(1), 1, Integer::sum);
      }
    }
    assertThat(counts).isEqualTo(Map.of("role", 67, "permission", 33));
  }

  /**
   * A case says whether a caller may ask about somebody, and whose permissions the answer equals.
   */
  @Test
  void allCasesOnTokensAndOnWhoMayAskHold() throws IOException {
    AccessEvaluator evaluator = configuration("api-get-permissions-test.cfg");
    String script = source("api-get-permissions-test.pl");
    List<MatchResult> cases = all("(?ms)^ {4}\\{$.*?^ {4}\\},", script);
    for (MatchResult one : cases) {
      String caller = first("rpcuser => '(.*?)'", one.group(), "");
      AccessHolder asked = AccessHolder.account(first("userid => '(.*?)'", one.group(), caller));
      boolean may =
          asked.id().equals(caller)
              || asked.user().equals(caller)
              || !AccessGap.of(evaluator.rights(AccessHolder.account(caller)))
                  .contains(AccessGap.ENTRIES);
      assertThat(may).as(one.group()).isEqualTo(!one.group().contains("should_fail"));
      if (may) {
        String like =
            first(
                "my \\$" + first("result => \\$(\\w+)", one.group(), "") + " = .*?'(.*?)'",
                script,
                "");
        assertThat(evaluator.rights(asked).on("/vms")).isNotEmpty();
        assertThat(evaluator.rights(asked))
            .as(one.group())
            .isEqualTo(evaluator.rights(AccessHolder.account(like)));
      }
    }
    assertThat(cases).hasSize(32);
  }

  private static AccessEvaluator configuration(String name) throws IOException {
    var draft = new AccessDraft(installed);
    source(name)
        .lines()
        .flatMap(line -> calls((line.strip() + "::::").split(":", -1)))
        .forEach(draft::apply);
    return new AccessEvaluator(draft.state());
  }

  /** Returns the calls that would write a line of {@code user.cfg}. */
  private static Stream<ApiCall> calls(String[] line) {
    return switch (line[0]) {
      case "user" -> Stream.of(ApiCall.post("/access/users").with("userid", line[1]));
      case "token" ->
          Stream.of(
              ApiCall.post("/access/users/" + line[1].replace("!", "/token/"))
                  .with("privsep", line[3].equals("1")));
      case "group" ->
          WordList.split(line[2]).stream()
              .map(user ->
                  ApiCall.put("/access/users/" + user)
                      .with("groups", line[1])
                      .with("append", true));
      case "role" ->
          Stream.of(ApiCall.post("/access/roles").with("roleid", line[1]).with("privs", line[2]));
      case "pool" ->
          Stream.of(
              ApiCall.put("/pools")
                  .with("poolid", line[1])
                  .with("vms", line[3])
                  .with("storage", line[4]));
      case "acl" ->
          WordList.split(line[3]).stream()
              .map(AccessHolder::parse)
              .map(holder ->
                  ApiCall.put("/access/acl")
                      .with("propagate", line[1])
                      .with("path", line[2])
                      .with(holder.type().word() + "s", holder.id())
                      .with("roles", line[4]));
      default -> Stream.empty();
    };
  }

  private static String source(String name) throws IOException {
    return Files.readString(
        Path.of(System.getenv("PIVM_PROXMOX_SOURCES"), "pve-access-control/src/test", name));
  }

  private static List<MatchResult> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  private static String first(String pattern, String text, String otherwise) {
    return all(pattern, text).stream().map(one -> one.group(1)).findFirst().orElse(otherwise);
  }
}
