package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.assistant.ToolAnswer;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** The work for one guest follows the request, not the size of the cluster. */
@Tag("long")
class OneGuestCallsTest {
  /**
   * Commands and tools, in the order in which they run. Those that may delete a volume or give out
   * an address are missing, because their rails have to know what every other guest uses.
   */
  private static final List<String> REQUESTS =
      """
      plan ct100
      why ct100 cores
      guest show ct100
      guest show ct100 --json
      changes ct100
      import ct100
      import ct100 --print
      guest set ct100 cores=2 --no-apply
      apply ct100 --yes
      guest set ct100 cores=3 --apply --yes
      undo --yes
      guest resize ct100 rootfs +1G --apply --yes
      snapshot ct100 first --yes
      snapshot list ct100
      guest hold ct100
      guest release ct100
      guest reboot ct100 --yes
      guest backup ct100 --yes
      backup list ct100
      firewall list ct100
      guest forget ct106
      guest show ct106
      show_guest {"vmid":106}
      import ct106
      guest forget ct106 --json
      guest set ct106 cores=2 --apply --yes
      show_guest {"vmid":100}
      show_guest {"name":"ct100","part":"config"}
      list_changes {"find":"ct100"}
      list_changes {"find":"ct100","field":"cores"}
      plan_change {"changes":[{"action":"change","kind":"guest","id":"100","set":["cores=4"]}]}
      plan_change {"changes":[{"action":"update_git","kind":"guest","id":"100"}]}
      plan_task {"task":"snapshot","targets":["100"]}
      """
          .lines()
          .toList();

  private static final String SHARED = "also has its address 10.7.7.7";

  @TempDir Path folder;

  @Test
  void aRequestAboutOneGuestAsksNoMoreInALargeClusterThanInASmallOne() throws Exception {
    Map<String, Integer> small = calls(30);
    Map<String, Integer> large = calls(300);

    assertSoftly(each ->
        small.forEach((request, calls) ->
            each.assertThat(large.get(request)).as(request).isLessThanOrEqualTo(calls)));
  }

  @Test
  void aSmallClusterNamesAnAddressThatAGuestHasGotInProxmox() throws Exception {
    try (var simulation = cluster(30)) {
      InProcess pivm = imported(simulation);
      giveOneAddress(simulation, 100, 106);

      assertThat(answer(pivm, "guest show ct100")).contains(SHARED);
      assertThat(answer(pivm, "show_guest {\"vmid\":100}")).contains(SHARED);
    }
  }

  @Test
  void aLargeClusterNamesAnAddressThatAnotherEntryHas() throws Exception {
    try (var simulation = cluster(110)) {
      giveOneAddress(simulation, 100, 106);
      InProcess pivm = imported(simulation);

      assertThat(answer(pivm, "guest show ct100")).contains(SHARED);
      assertThat(answer(pivm, "show_guest {\"vmid\":100}")).contains(SHARED);
    }
  }

  @Test
  void theChangesOfOneGuestAreCurrentAndOthersAreFoundLater() throws Exception {
    try (var simulation = cluster(60)) {
      InProcess pivm = imported(simulation);
      set(simulation, 100, "swap", "77");
      set(simulation, 106, "swap", "88");

      assertThat(answer(pivm, "changes ct100")).contains("512 → 77");
      set(simulation, 100, "swap", "66");
      assertThat(answer(pivm, "list_changes {\"find\":\"ct100\"}"))
          .contains("→ 66", "Not known: the latest changes of other guests");
      assertThat(answer(pivm, "changes")).contains("512 → 88");
    }
  }

  @Test
  void aGuestWithoutAnEntryIsNotCalledInSync() throws Exception {
    try (var simulation = cluster(6)) {
      InProcess pivm = imported(simulation);
      answer(pivm, "guest forget ct100");

      assertThat(answer(pivm, "show_guest {\"vmid\":100}")).contains("running: not in git");
    }
  }

  /** Counts each path once, since the number of a task's polls depends on the machine's pace. */
  private Map<String, Integer> calls(int guests) throws IOException, InterruptedException {
    try (var simulation = cluster(guests)) {
      InProcess pivm = imported(simulation);
      Set<String> paths = ConcurrentHashMap.newKeySet();
      simulation
          .cluster()
          .intercept((request, answer) -> {
            paths.add(request.path());
            return answer.apply(request);
          });
      var calls = new LinkedHashMap<String, Integer>();
      for (String request : REQUESTS) {
        paths.clear();
        answer(pivm, request);
        calls.put(request, paths.size());
      }
      return calls;
    }
  }

  private static Simulation cluster(int guests) throws IOException {
    return Simulation.start(Simulation.Options.standard().withGuests(guests).withSpeed(200));
  }

  private InProcess imported(Simulation simulation) throws IOException, InterruptedException {
    var pivm = InProcess.asPerson(Files.createTempDirectory(folder, "manifests"), simulation);
    answer(pivm, "init .");
    answer(pivm, "import");
    return pivm;
  }

  private static void giveOneAddress(Simulation simulation, int one, int other) {
    for (int vmid : List.of(one, other)) {
      set(simulation, vmid, "net1", "name=eth1,bridge=vmbr0,ip=10.7.7.7/24,type=veth");
    }
  }

  private static void set(Simulation simulation, int vmid, String key, String value) {
    simulation
        .cluster()
        .change(state -> Objects.requireNonNull(state.findGuest(vmid)).config().put(key, value));
  }

  /** Runs a command, or calls a tool. */
  private static String answer(InProcess pivm, String request) throws InterruptedException {
    String[] words = request.split(" ");
    if (!words[0].contains("_")) {
      InProcess.Result result = pivm.confirmed(words);
      // A token can't read the nodes' own logs.
      ExitCode exit = words[0].matches("why|changes") ? ExitCode.PARTLY_DONE : ExitCode.DONE;
      assertThat(result.exit()).as("%s: %s", request, result).isIn(exit, ExitCode.DONE);
      return result.out();
    }
    Path own = pivm.directory();
    var workspace = new Workspace(own, own, own, pivm.environment(), Map.of(), _ -> {});
    try (var tools = new AssistantTools(workspace, "test", TimeSource.system())) {
      ToolAnswer answer = tools.call("gemini-cli", words[0], JsonText.read(words[1]).asObject());
      assertThat(answer.error()).as("%s: %s", request, answer.text()).isFalse();
      return answer.text();
    }
  }
}
