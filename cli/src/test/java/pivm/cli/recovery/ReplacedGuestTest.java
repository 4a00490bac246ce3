package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.cli.InProcess.Result;
import pivm.cli.fixture.StorageScene;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;

/** An approval to lose a guest's data doesn't cover an identical guest that has taken its VMID. */
class ReplacedGuestTest extends StorageScene {
  private static final String[] DESTROY = {"guest", "remove", "800", "--yes"};

  @BeforeEach
  void create() {
    call(
        "POST",
        "/nodes/pve-1/lxc",
        "vmid",
        "800",
        "hostname",
        "app",
        "ostemplate",
        "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        "rootfs",
        "local-lvm:4");
  }

  private void replace() {
    call("DELETE", "/nodes/pve-1/lxc/800");
    create();
  }

  private boolean exists() {
    return simulation.cluster().with(all -> all.findGuest(800) != null);
  }

  private static String id(String command, Result asked) {
    var found = Pattern.compile(command + " (\\w+)").matcher(asked.err());
    assertThat(found.find()).as(asked.toString()).isTrue();
    return found.group(1);
  }

  @Test
  void aConfirmationEndsWithItsGuest() {
    String id = id("--confirm", pivm.run(DESTROY));
    replace();

    Result refused = pivm.run("guest", "remove", "800", "--yes", "--confirm", id);

    assertThat(exists()).as(refused.toString()).isTrue();
    assertThat(refused.toString()).containsIgnoringWhitespaces("re-created or restored since");
    assertThat(pivm.confirmed(DESTROY).exit()).isEqualTo(ExitCode.DONE);
    assertThat(exists()).isFalse();
  }

  @Test
  void anAssistantsApprovedPlanEndsWithItsGuest() {
    var environment = new HashMap<>(pivm.environment());
    environment.put("PIVM_ACTOR", "assistant:test");
    InProcess assistant = pivm.with(environment);
    var person =
        new InProcess(
            folder,
            pivm.environment(),
            new Terminal(true, true, true, 400, false),
            "app without backup\n");
    Result approved = person.run("approve", id("pivm approve", assistant.run(DESTROY)));
    assertThat(approved.out()).as(approved.toString()).contains("Approved");
    replace();

    Result refused = assistant.run(DESTROY);

    assertThat(exists()).as(refused.toString()).isTrue();
    person.run("approve", id("pivm approve", refused));
    assertThat(assistant.run(DESTROY).exit()).isEqualTo(ExitCode.DONE);
    assertThat(exists()).isFalse();
  }
}
