package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.GuestsFixture;
import pivm.engine.ExitCode;

/** An imported container is deleted in Proxmox, and a new one gets its VMID. */
class ReplacedByHandTest extends GuestsFixture {
  private static final String CARD =
      "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:AA:BB:CC,ip=dhcp,type=veth";

  @BeforeEach
  void importIt() throws IOException {
    declare("[]");
    done("import", "100");
  }

  private void replace() {
    change(
        100,
        guest -> {
          guest.config().put("hostname", "photos");
          guest.config().put("net0", CARD);
        });
    // Proxmox lists the old name for some seconds.
    assertThat(
            IntStream.range(0, 1000)
                .anyMatch(_ -> pivm.run("guest", "show", "photos").exit() == ExitCode.DONE))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "apply --yes",
        "apply --yes --skip-blocked",
        "guest set 100 memory=640 --apply --yes",
        "guest remove ct100 --yes",
        "guest shutdown ct100 --yes",
        "guest restore ct100 --yes"
      })
  void theOldEntryAndNameDoNotReachTheNewGuest(String command) {
    replace();
    InProcess.Result result = pivm.confirmed(command.split(" "));
    assertThat((result.out() + result.err()).replaceAll("\\s+", " "))
        .contains("seems to be another guest", "pivm guest forget 100");
    assertThat(List.of(value(100, "hostname"), value(100, "net0"), value(100, "memory")))
        .containsExactly("photos", CARD, "512");
  }

  @ParameterizedTest
  @ValueSource(strings = {"guest forget 100", "import 100"})
  void eitherAdviceEndsTheBlock(String advice) {
    replace();
    done(advice.split(" "));
    done("apply", "--yes");
    assertThat(value(100, "hostname")).isEqualTo("photos");
  }

  @Test
  void anEditOfBothNameAndCardStillApplies() {
    done("guest", "set", "100", "hostname=photos", "net0=" + CARD);
    done("apply", "photos", "--yes");
    assertThat(value(100, "hostname")).isEqualTo("photos");
  }

  @Test
  void aHandWrittenEntryKnowsItsGuestFromTheLastApply() throws IOException {
    declare(
        "[{\"type\": \"lxc\", \"vmid\": 100, \"hostname\": \"ct100\", \"template\": \"EXISTING\"}]");
    change(100, guest -> guest.config().put("net0", CARD.replace("AA:BB", "11:22")));
    done("apply", "--yes");
    change(100, guest -> guest.config().put("hostname", "renamed"));
    done("apply", "--yes");
    assertThat(value(100, "hostname")).isEqualTo("ct100");

    replace();
    assertThat(pivm.run("apply", "--yes").exit()).isEqualTo(ExitCode.BLOCKED);
    assertThat(value(100, "hostname")).isEqualTo("photos");
  }
}
