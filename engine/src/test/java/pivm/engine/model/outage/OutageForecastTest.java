package pivm.engine.model.outage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.engine.model.outage.GuestOutcome.Result;
import pivm.engine.report.DateText;
import pivm.engine.report.OutageText;
import pivm.proxmox.ApiCall;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.config.Kind;
import pivm.simulator.json.JsonIn;

/** Predicted outages of small clusters. */
final class OutageForecastTest {
  private static final String HA = "started";

  private static List<String> lines(Outage outage) {
    List<String> lines = new ArrayList<>(List.of(OutageText.headline(outage)));
    lines.addAll(OutageText.remarks(outage));
    for (var group :
        new OutageText(new DateText(ZoneOffset.UTC, Instant.EPOCH, true)).groups(outage)) {
      String names = String.join(", ", group.guests().stream().map(one -> one.name()).toList());
      lines.add(
          "  "
              + group.outcome()
              + ": "
              + names
              + (group.reason().isEmpty() ? "" : " (" + group.reason() + ")"));
    }
    return lines;
  }

  private static SimResponse data(String json) {
    return SimResponse.ok(JsonIn.read(json.replace('\'', '"')));
  }

  /** Replaces the answers to some paths. */
  private static OutageLab answering(OutageLab lab, Map<String, SimResponse> answers) {
    lab.cluster.intercept((request, answer) ->
        answers.containsKey(request.path()) ? answers.get(request.path()) : answer.apply(request));
    return lab;
  }

  @Test
  void noGuestIsOnlyCalledUnaffectedIfAllWereSeen() {
    var lab = new OutageLab(5).vm(100, "n2", "tank", "", true);
    assertThat(OutageText.result(lab.failure("n3"))).isEqualTo("no guest is affected");
    lab.crash("n2");
    assertThat(OutageText.result(lab.failure("n3"))).isEqualTo("no guest is known to be affected");
  }

  @Test
  void guestsGoWhereProxmoxsOwnHaManagerPutThem() throws IOException {
    String text;
    try (InputStream in =
        requireNonNull(getClass().getResourceAsStream("/pivm/outage/recoveries.txt"))) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
    List<String> cases = text.lines().filter(line -> !line.startsWith("#")).toList();
    assertThat(cases).isNotEmpty();
    for (String line : cases) {
      String[] parts = line.split(" \\| ", -1);
      var lab = new OutageLab(Integer.parseInt(parts[0]));
      for (String guest : parts[1].split(" ", -1)) {
        String[] of = guest.split("/", -1);
        lab.vm(Integer.parseInt(of[0]), of[1], "ceph", of[2], of[2].equals(HA));
      }
      for (String rule : parts[2].split("; ", -1)) {
        String[] words = rule.split(" ", -1);
        lab.rule(words[0], words[1], Arrays.copyOfRange(words, 2, words.length));
      }
      SortedMap<Integer, String> recorded = new TreeMap<>();
      for (String guest : parts[3].split(" ", -1)) {
        String[] of = guest.split("/", -1);
        recorded.put(Integer.parseInt(of[0]), of[1]);
      }
      assertThat(lab.expected(lab.failure("n2"))).as(line).isEqualTo(recorded);
    }
  }

  @Test
  void eachGuestOfAFailedNodeIsExplained() {
    OutageLab lab =
        new OutageLab(3)
            .vm(100, "n1", "ceph", HA, true, "name: web", "memory: 1024")
            .vm(101, "n1", "local-lvm", HA, true, "name: db")
            .vm(102, "n1", "ceph", "", true, "name: wiki")
            .vm(103, "n1", "tank", HA, true, "name: mail")
            .replicated(103, "n1", "n3")
            .vm(104, "n1", "ceph", HA, true, "name: gpu", "hostpci0: 0000:01:00")
            .vm(105, "n1", "ceph", HA, true, "name: big", "memory: 65536")
            .vm(106, "n1", "ceph", HA, true, "name: wide", "cores: 32");
    assertThat(lines(lab.failure("N1")))
        .containsExactly(
            "If n1 fails: 4 guests stay down, 1 doesn't fit, 1 is uncertain, 1 starts elsewhere.",
            "Quorum: 2 of 3 votes are left without n1, which is enough.",
            "Not checked: whether shared storages, such as Ceph, keep working without n1.",
            "  stays down: db (its disk is on the local storage local-lvm)",
            "  stays down: wiki (not managed by HA)",
            "  stays down: mail (its disk on tank has no replica on n2)",
            "  stays down: wide (it has 32 CPUs, but n2 has only 16)",
            "  doesn't fit: big (n2 doesn't have enough memory for it)",
            "  uncertain: gpu (it needs 0000:01:00 (hostpci0), which n3 may not have)",
            "  starts on n2: web");
  }

  @Test
  void aGuestOnAReplicaLosesItsNewestData() {
    OutageLab lab = new OutageLab(3).vm(100, "n1", "tank", HA, true).replicated(100, "n1", "n2");
    GuestOutcome outcome = lab.failure("n1").guests().getFirst();
    assertThat(outcome.fate()).isEqualTo(Result.STARTS);
    assertThat(outcome.dataFrom()).isEqualTo("2026-11-24T03:00:00Z");
  }

  @Test
  void twoNodesNeedAQDevice() {
    OutageLab lab =
        new OutageLab(2).vm(100, "n1", "ceph", HA, true).vm(101, "n2", "ceph", HA, true);
    assertThat(lines(lab.failure("n1")))
        .contains("If n1 fails: no quorum, 2 guests stay down.", "HA then resets n2 as well.");
    answering(
        lab,
        Map.of(
            "/cluster/config/qdevice",
            data("{'State':'Connected','Algorithm':'Fifty-Fifty split'}")));
    assertThat(lines(lab.failure("n1"))).contains("If n1 fails: 1 guest starts elsewhere.");
  }

  @Test
  void aMappedDeviceMakesHaTryTheNextNode() {
    OutageLab lab = new OutageLab(3).vm(100, "n1", "ceph", HA, true, "hostpci0: mapping=gpu");
    answering(
        lab,
        Map.of(
            "/cluster/mapping/pci",
            data("[{'id':'gpu','map':['node=n1,path=0000:01:00','path=0000:02:00,node=n3']}]")));
    assertThat(lab.expected(lab.failure("n1"))).isEqualTo(Map.of(100, "n3"));
  }

  @Test
  void aNodeInMaintenanceGetsNoGuestsAndFailedGuestsStay() {
    OutageLab lab =
        new OutageLab(3).vm(100, "n1", "ceph", HA, true).vm(101, "n1", "ceph", HA, true);
    String status =
        "{'node_status':{'n2':'maintenance'},'service_status':{'vm:101':{'state':'error'}}}";
    answering(
        lab,
        Map.of("/cluster/ha/status/manager_status", data("{'manager_status':" + status + "}")));
    assertThat(lab.expected(lab.failure("n1"))).isEqualTo(Map.of(100, "n3"));
  }

  @Test
  void unreadFactsMakeGuestsUncertain() {
    for (String path :
        List.of(
            "/cluster/ha/resources",
            "/cluster/ha/rules",
            "/cluster/ha/status/manager_status",
            "/cluster/config/nodes",
            "/nodes/n1/replication",
            "/nodes/n1/qemu/100/pending")) {
      OutageLab lab = new OutageLab(3).vm(100, "n1", "tank", HA, true).replicated(100, "n1", "n2");
      answering(lab, Map.of(path, SimResponse.empty(403, "Permission check failed")));
      assertThat(lab.failure("n1").guests())
          .as(path)
          .extracting(GuestOutcome::fate)
          .containsExactly(Result.UNKNOWN);
    }
  }

  @Test
  void aPowerCutSaysThatItLeavesOutANodeThatIsOffline() {
    OutageLab lab = new OutageLab(3).vm(100, "n3", "ceph", "", true, "onboot: 1");
    lab.crash("n3");
    OutageForecast forecast = lab.forecast();
    assertThat(forecast.unread()).extracting(one -> one.subject()).containsExactly("guests on n3");
    assertThat(requireNonNull(forecast.failure("n1")).quorate()).isFalse();
  }

  @Test
  void guestsGoDownWithTheGuestThatServesTheirStorage() {
    OutageLab lab =
        new OutageLab(3)
            .vm(100, "n1", "local-lvm", "", true, "onboot: 1", "ipconfig0: ip=10.213.8.5/24");
    lab.cluster.addGuest(
        Kind.QEMU,
        101,
        "n2",
        "name: app\nonboot: 1\nscsi0: shared:101/vm-101-disk-0.raw,size=1G\n",
        true);
    assertThat(lines(lab.failure("n1")))
        .contains("  stays down: app (its storage shared is served by a guest that stays down)");
    assertThat(lines(lab.forecast().powerCut()))
        .contains(
            "  uncertain: app (its storage shared is served by a guest that has to start first)");
    assertThat(lab.failure("n3").guests()).isEmpty();
  }

  @Test
  void aPowerCutShowsSurprises() {
    OutageLab lab =
        new OutageLab(1)
            .vm(100, "n1", "ceph", "", true, "onboot: 1", "memory: 40960")
            .vm(101, "n1", "ceph", "", false, "onboot: 1", "memory: 40960", "startup: order=1")
            .vm(102, "n1", "ceph", "", true)
            .vm(103, "n1", "ceph", "", true, "onboot: 1")
            .vm(104, "n1", "ceph", "", false);
    lab.proxmox.call(ApiCall.put("/nodes/n1/qemu/103/config").with("cores", 2));
    assertThat(lab.forecast().powerCut().guests())
        .extracting(one -> Map.entry(one.guest().vmid(), one.cause()))
        .containsExactly(
            Map.entry(102, Cause.NO_ONBOOT),
            Map.entry(100, Cause.MEMORY),
            Map.entry(101, Cause.STOPPED_NOW),
            Map.entry(103, Cause.PENDING));
  }

  @Test
  void unreadableHaResourcesAreNamedEvenIfQuorumIsLost() {
    OutageLab lab = new OutageLab(2).vm(100, "n2", "ceph", HA, true);
    answering(
        lab, Map.of("/cluster/ha/resources", SimResponse.empty(403, "Permission check failed")));
    assertThat(lab.forecast().unread())
        .anyMatch(one -> one.subject().contains("which nodes it would reset"));
  }
}
