package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.rule.RightsRailTest.rights;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;

/** An API token needs a permission both for itself and for its user. */
class GrantCommandsTest {

  private static String command(@Nullable AccessRights owner) {
    return new GrantCommands("ci@pve!pivm", rights("/vms", "VM.Audit"), owner)
        .command("/vms/310", List.of("VM.Config.CPU"));
  }

  @Test
  void aUserWhoHasItIsGivenNothing() {
    assertThat(command(rights("/vms", "VM.Config.CPU")))
        .contains("--privs VM.Audit,VM.Config.CPU;", "--tokens 'ci@pve!pivm'")
        .doesNotContain("--users");
  }

  @Test
  void aUserWhoLacksItTooGetsItWithTheToken() {
    assertThat(command(rights("/vms", "VM.Audit")))
        .contains("pveum acl modify /vms/310 --users ci@pve --tokens 'ci@pve!pivm' --roles PIVM-")
        .containsOnlyOnce("pveum role add");
  }

  @Test
  void aUserWhoHasOtherRightsKeepsThem() {
    assertThat(command(rights("/vms", "VM.Audit", "VM.Backup")))
        .contains("--privs VM.Audit,VM.Backup,VM.Config.CPU; pveum acl modify /vms/310 --users")
        .contains("--privs VM.Audit,VM.Config.CPU; pveum acl modify /vms/310 --tokens");
  }

  @Test
  void whereTheUserCannotBeReadTheWayToLookIsTold() {
    assertThat(command(null)).endsWith("pveum user permissions ci@pve --path /vms/310)");
  }

  @Test
  void aLaterGrantOnTheRootDoesNotSpreadAnEarlierOne() {
    var held =
        new TreeMap<String, SortedSet<String>>(
            Map.of("/", new TreeSet<>(List.of("Sys.Audit", "Sys.Modify"))));
    var inherited =
        new TreeMap<String, SortedSet<String>>(Map.of("/", new TreeSet<>(List.of("Sys.Audit"))));
    String commands =
        new GrantCommands("ci@pve", new AccessRights(false, held, inherited), null)
            .command("/", List.of("Sys.Console"));
    assertThat(commands.split("; "))
        .satisfiesExactly(
            role -> assertThat(role).endsWith("--privs Sys.Audit,Sys.Console"),
            entry -> assertThat(entry).doesNotContain("--propagate"),
            role -> assertThat(role).endsWith("--privs Sys.Audit,Sys.Console,Sys.Modify"),
            entry -> assertThat(entry).contains("--propagate 0"));
  }
}
