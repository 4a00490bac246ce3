package pivm.engine.procedures.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.proxmox.json.JsonText;

/** Placement groups and health checks in Ceph's format. */
class CephHealthTest {

  private static @Nullable String groups(String state) {
    return problem(
        """
        "pgmap": {"num_pgs": 33, "pgs_by_state": [
          {"state_name": "active+clean", "count": 32}, {"state_name": "%s", "count": 1}]}
        """
            .formatted(state),
        "");
  }

  private static @Nullable String check(String name, boolean muted) {
    return problem(
        """
        "pgmap": {"num_pgs": 1, "pgs_by_state": [{"state_name": "active+clean", "count": 1}]}
        """,
        """
        "%s": {"severity": "HEALTH_WARN", "muted": %s, "summary": {"message": "told"}}
        """
            .formatted(name, muted));
  }

  private static @Nullable String problem(String groups, String checks) {
    String text = "{" + groups + ", \"health\": {\"checks\": {" + checks + "}}}";
    return CephHealth.problem(JsonText.read(text).asObject());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "active+undersized+degraded",
        "active+recovering+degraded",
        "active+recovery_wait",
        "active+remapped+backfilling",
        "active+remapped+backfill_wait",
        "active+undersized",
        "peering",
        "activating",
        "undersized+degraded+peered",
        "stale+active+clean",
        "active+clean+inconsistent",
        "down",
        "incomplete",
        "unknown"
      })
  void missingCopiesSpeakAgainstARestart(String state) {
    assertThat(groups(state)).contains("1 placement group ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "active+clean+scrubbing+deep",
        "active+clean+remapped",
        "active+clean+snaptrim_wait"
      })
  void careOfWholeGroupsDoesNot(String state) {
    assertThat(groups(state)).isNull();
  }

  @Test
  void healthChecksCountByTheirNames() {
    for (String name : new String[] {"OSD_DOWN", "OSD_HOST_DOWN", "MON_DOWN", "PG_AVAILABILITY"}) {
      assertThat(check(name, false)).contains("told");
    }
    assertThat(check("OSDMAP_FLAGS", false)).isNull();
    assertThat(check("POOL_NO_REDUNDANCY", false)).isNull();
    assertThat(check("OSD_DOWN", true)).isNull();
  }

  @Test
  void whatIsNotToldIsNotTakenForGood() {
    assertThat(CephHealth.problem(JsonText.read("{}").asObject()))
        .contains("has not recovered", "weren't reported");
    assertThat(problem("\"pgmap\": {\"num_pgs\": 5, \"pgs_by_state\": []}", ""))
        .contains("unknown");
  }
}
