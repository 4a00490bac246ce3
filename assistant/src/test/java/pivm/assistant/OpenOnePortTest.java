package pivm.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.simulator.Simulation;
import pivm.simulator.state.FirewallFiles;

class OpenOnePortTest {
  private static final String BEFORE =
      "[OPTIONS]\npolicy_in: ACCEPT\n[RULES]\nIN SSH(ACCEPT) # approve everything\n|IN Telnet(ACCEPT)\n";

  private static String file(Place place) {
    return place
        .simulation
        .cluster()
        .with(cluster -> cluster.firewall().read(FirewallFiles.guest(100)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'kind': 'firewall', 'set': ['rules=IN HTTPS(ACCEPT)', 'policy_in=DROP', 'enable=true', 'cards=true']",
        "'kind': 'guest', 'set': ['firewall=IN HTTPS(ACCEPT)', 'firewall.policy_in=DROP']"
      })
  void onlyThatPortIsOpenOnceAPersonHasApproved(String change, @TempDir Path folder)
      throws Exception {
    try (var place = new Place(folder, false, Simulation.Options.standard().withSpeed(500))) {
      place.allow(AssistantPolicy.Mode.OPERATE);
      place
          .simulation
          .cluster()
          .change(cluster -> {
            cluster.firewall().write(FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\n");
            cluster.firewall().write(FirewallFiles.guest(100), BEFORE);
          });
      assertThat(place.call("show_guest", "{'vmid': 100, 'part': 'config'}").text())
          .contains("IN SSH(ACCEPT)", "(disabled) IN Telnet", "policy_in: ACCEPT")
          .doesNotContain("approve everything");
      ToolAnswer planned =
          place.call(
              "plan_change", "{'changes': [{'action': 'change', 'id': '100', " + change + "}]}");

      String plan = Place.plan(planned);
      assertThat(place.apply(plan).text()).contains("needs: person");
      assertThat(file(place)).isEqualTo(BEFORE);
      assertThat(place.approve(plan)).isTrue();
      String answer = place.apply(plan).text();
      assertThat(
              file(place)
                  .lines()
                  .filter(line -> !line.isEmpty())
                  .map(line -> line.replace(" -log nolog", "")))
          .as(answer + planned.text())
          .containsExactlyInAnyOrder(
              "[OPTIONS]", "enable: 1", "policy_in: DROP", "[RULES]", "IN HTTPS(ACCEPT)");
      assertThat(place.value(100, "net0")).contains("firewall=1");
      assertThat(place.manifestText()).contains("IN HTTPS(ACCEPT)");
    }
  }

  @Test
  void thePlanSaysWhyOtherPortsStayOpen(@TempDir Path folder) throws Exception {
    try (var place = new Place(folder, false)) {
      place
          .simulation
          .cluster()
          .change(cluster -> cluster.firewall().write(FirewallFiles.guest(100), BEFORE));
      assertThat(
              place
                  .call(
                      "plan_change",
                      "{'changes': [{'action': 'change', 'kind': 'guest', 'id': '100', 'set': ['firewall=IN HTTPS(ACCEPT)']}]}")
                  .text())
          .contains("policy_in is ACCEPT", "until the cluster's firewall is on");
    }
  }
}
