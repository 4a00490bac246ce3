package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.GuestsFixture;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;

/** A declared container is deleted, restored or edited in Proxmox. */
class ReplacedByHandTest extends GuestsFixture {
  private static final String CARD =
      "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:AA:BB:CC,ip=dhcp,type=veth";
  private static final String TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";

  @BeforeEach
  void importIt() throws IOException {
    declare("[]");
    done("import", "100");
  }

  private void api(String method, String path, String... fields) {
    SimRequest request =
        SimRequest.of(method, path.startsWith("/") ? path : "/nodes/pve-1/" + path).root();
    for (String field : fields) {
      request = request.with(field.split("=", 2)[0], field.split("=", 2)[1]);
    }
    SimResponse response = simulation.cluster().handle(request);
    assertThat(response.isOk()).as(response.reason()).isTrue();
    simulation.cluster().advance(Duration.ofMinutes(5));
  }

  private void destroy() {
    api("POST", "lxc/100/status/stop");
    api("DELETE", "lxc/100", "purge=1");
  }

  private void create(String name) {
    api(
        "POST",
        "lxc",
        "vmid=100",
        "hostname=" + name,
        "net0=" + CARD,
        "memory=448",
        "rootfs=local-lvm:1",
        "ostemplate=" + TEMPLATE);
  }

  private void replace(String name) {
    destroy();
    create(name);
  }

  private String backUp() {
    return simulation.cluster().addBackup(100, "local", Duration.ZERO).id();
  }

  private String said(String command) {
    InProcess.Result result = pivm.confirmed(command.split(" "));
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  @Test
  void aHoldOnADeletedGuestDoesNotStopTheNextOneWithItsVmid() throws IOException {
    done("guest", "hold", "100", "--for", "2d");
    destroy();
    declare("[]");

    assertThat(
            said("guest add 100 hostname=photos state=running --apply --yes template=" + TEMPLATE))
        .contains("photos created", "Verified")
        .doesNotContain("hold");
  }

  @ParameterizedTest
  @ValueSource(strings = {"photos", "ct100"})
  void nothingOfTheOldGuestReachesTheNewOne(String name) {
    done("guest", "set", "100", "memory=448", "--apply", "--yes");
    backUp();
    replace(name);

    assertThat(said("undo --yes")).contains("is a different guest");
    for (String command :
        List.of(
            "apply --yes",
            "apply --yes --skip-blocked",
            "guest set 100 memory=640 --apply --yes",
            "guest remove ct100 --yes",
            "guest restore ct100 --yes",
            "guest restore 100 --yes")) {
      assertThat(said(command))
          .as(command)
          .containsAnyOf("is another guest", "holds another guest");
    }
    assertThat(List.of(value(100, "hostname"), value(100, "net0"), value(100, "memory")))
        .containsExactly(name, CARD, "448");
  }

  @Test
  void norDoItsTagsFirewallAndBackupJob() {
    api(
        "POST",
        "/cluster/backup",
        "id=nightly",
        "vmid=101",
        "schedule=2099-01-01",
        "storage=local");
    done("guest", "set", "100", "backup_job=nightly", "firewall.log_level_in=info", "tags=old");
    replace("photos");

    for (String command :
        List.of(
            "apply --yes --skip-blocked",
            "apply firewall --yes --skip-blocked",
            "guest start tag:old --yes",
            "guest start ct100 --yes")) {
      assertThat(said(command)).as(command).contains("is another guest").doesNotContain("✓");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest forget ct100", "import 100"})
  void eitherAdviceEndsTheBlock(String advice) {
    replace("photos");
    done(advice.split(" "));
    done("apply", "--yes");
    assertThat(value(100, "hostname")).isEqualTo("photos");
  }

  @Test
  void aHoldEndsWithItsGuest() {
    done("guest", "hold", "100");
    replace("ct100");
    done("import", "100");
    done("guest", "set", "100", "memory=640", "--apply", "--yes");
    assertThat(value(100, "memory")).isEqualTo("640");
  }

  @Test
  void anEditOfBothNameAndCardAppliesAndIsUndone() {
    done("guest", "set", "100", "hostname=photos", "net0=" + CARD, "restart=allowed");
    done("apply", "photos", "--yes");
    assertThat(value(100, "hostname")).isEqualTo("photos");
    done("undo", "--yes");
    assertThat(value(100, "hostname")).isEqualTo("ct100");
  }

  @Test
  void aHandWrittenEntryKnowsItsGuest() throws IOException {
    declare(
        "[{\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"ct100\", \"template\": \"EXISTING\"}]");
    api("PUT", "lxc/100/config", "hostname=renamed", "net0=name=eth0,bridge=vmbr0");
    assertThat(said("apply --yes"))
        .contains("may be another guest: its name and MAC address differ");
    done("guest", "identify", "100", "--same");
    assertThat(said("apply --yes")).contains("waits for a restart");
    assertThat(value(100, "hostname")).isEqualTo("ct100");

    replace("ct100");
    assertThat(said("apply --yes")).contains("is another guest");
  }

  @Test
  void itsBackupIsRecognizedUnderAnyVmid() {
    String backup = "ostemplate=" + backUp();
    destroy();
    api("POST", "lxc", "vmid=150", backup, "restore=1", "storage=local-lvm", "hostname=moved");
    assertThat(said("plan")).contains("seems to be guest 150");

    api(
        "POST",
        "lxc",
        "vmid=100",
        backup,
        "restore=1",
        "storage=local-lvm",
        "unique=1",
        "hostname=back");
    assertThat(said("plan")).contains("back → ct100").doesNotContain("another guest");
  }

  @ParameterizedTest
  @ValueSource(strings = {"photos", "ct100"})
  void anAbsentEntryIsDoneOnceItsGuestIsDestroyed(String name) {
    done("guest", "set", "100", "state=absent");
    done("apply", "--yes");
    create(name);

    done("apply", "--yes");
    assertThat(value(100, "hostname")).isEqualTo(name);
  }

  @Test
  void aVmThatPivmHasMadeAgainIsItsEntrys() throws IOException {
    declare(
        "[{\"type\": \"vm\", \"vmid\": 160, \"hostname\": \"db\", \"node\": \"pve-1\", \"memory\": 256, \"storage\": \"local-lvm:1\", \"state\": \"stopped\"}]");
    done("apply", "--yes");
    done("guest", "recreate", "160", "--yes");

    done("guest", "set", "160", "memory=384", "--apply", "--yes");
    assertThat(value(160, "memory")).isEqualTo("384");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--same", "--other", "y", "n"})
  void withAGapInTheLogsAPersonIsAskedOnce(String answer) {
    api("PUT", "lxc/100/config", "net0=" + CARD);
    simulation
        .cluster()
        .intercept((request, next) ->
            request.path().endsWith("pve-2/tasks")
                ? SimResponse.empty(500, "unreadable")
                : next.apply(request));
    assertThat(said("apply --yes"))
        .contains("may be another guest", "pivm guest identify 100 --same");

    if (answer.startsWith("--")) {
      done("guest", "identify", "ct100", answer);
    } else {
      var person = new Typist(new Typist.Line("later]", answer), new Typist.Line("[y/N]", "n"));
      pivm.on(new Terminal(true, true, true, 300, false, true, true)).run(person, "apply");
      assertThat(person.screen().toString(StandardCharsets.UTF_8))
          .containsOnlyOnce("may have been replaced");
    }

    assertThat(said("plan"))
        .contains(answer.matches("--same|y") ? "hwaddr" : "is another guest")
        .doesNotContain("may be");
    assertThat(value(100, "net0")).isEqualTo(CARD);
  }

  @Test
  void aRestoredVmKeepsItsUuidUnlessItIsUnique() {
    api("POST", "qemu", "vmid=160", "name=db", "scsi0=local-lvm:1", "net0=virtio,bridge=vmbr0");
    done("import", "160");
    String uuid = value(160, "smbios1");
    String generation = value(160, "vmgenid");
    String backup = "archive=" + simulation.cluster().addBackup(160, "local", Duration.ZERO).id();

    api("POST", "qemu", "vmid=160", backup, "force=1");
    assertThat(value(160, "smbios1")).isEqualTo(uuid);
    assertThat(value(160, "vmgenid")).isNotEqualTo(generation);
    api("POST", "qemu", "vmid=160", backup, "force=1", "unique=1");
    assertThat(value(160, "smbios1")).isNotEqualTo(uuid);
    assertThat(said("plan")).doesNotContain("another guest");

    api("DELETE", "qemu/160");
    assertThat(said("plan")).doesNotContain("pivm rebuild");
  }

  @Test
  void anActionOnTheNewGuestLeavesTheOldEntryAlone() {
    replace("photos");
    api("POST", "lxc/100/status/start");

    assertThat(said("guest stop 100 --yes"))
        .contains("stays as it is", "is another guest")
        .doesNotContain("now says");
    assertThat(said("status")).doesNotContain("hasn't finished");
  }
}
