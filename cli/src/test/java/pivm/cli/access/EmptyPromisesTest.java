package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;

/** A promise about access isn't kept just because its names match nothing. */
class EmptyPromisesTest extends AccessFixture {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "nobody can console db101",
        "nobody can console tag:prdo",
        "nobody can console pool:shpo",
        "anna@pve can always console 999",
        "anna@pve can never console /vms/999",
        "anna@pve can never Pool.Allocate /pool/shpo",
        "anna@pve can never Sys.Console /nodes/pve1",
        "anna@pve can never Datastore.Allocate /storage/locl",
        "anna@pve can never User.Modify /access/groups/osp",
        "ana@pve can never console db-102",
        "group:osp can never console db-102"
      })
  void aMisspeltNameIsNotKept(String promise) throws Exception {
    declare(
        "permissions",
        "'promises': ['" + promise + "', 'anna@pve can never Datastore.Allocate /storage/local'],",
        "");
    InProcess.Result drift = here().run("drift", "--detailed-exitcode");
    assertThat(drift.out().replaceAll("\\s+", " ")).containsOnlyOnce("nothing matches");
    assertThat(drift.exit()).isEqualTo(ExitCode.PARTLY_DONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"'hostname': 'vault'", "'state': 'absent'"})
  void takingAwayItsLastGuestNeedsApproval(String field) throws Exception {
    declare("permissions", "'promises': ['anna@pve can never console db-102'],", "");
    guests(existing(102, field) + "," + existing(101, "'hostname': 'shop'"));
    assertThat(pivm("plan")).contains("nothing matches db-102 any more", "1 needs your approval");
  }

  @Test
  void removingItsUserIsNamed() throws Exception {
    declare("permissions", "'promises': ['anna@pve can never console db-102'],", "");
    declare("users", "{'id': 'anna@pve', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("nothing matches anna@pve any more");
  }
}
