package pivm.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.proxmox.command.NodeCommand.quoted;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.ExitCode;

/** Commands run in guests as with pct exec, and what one breaks can be taken back. */
class CommandJourneyTest extends Journey {
  private static final String LOOK = "pivm guest exec journey-wiki --no-snapshot ";

  @Test
  void aCommandBreaksTheThirdOfSixGuestsAndTheOfferedRollbackMendsIt() throws Exception {
    List<Guest> guests = new ArrayList<>();
    for (int number = 1; number <= 6; number++) {
      guests.add(next("journey-web" + number, "root"));
      type(
          "pivm guest add $VMID hostname=journey-web%d --image $CT_TEMPLATE node=$NODE storage=$CT_STORAGE:2 memory=128 net0.ip=manual"
              .formatted(number));
    }
    Guest third = guests.get(2);
    inside(
        third,
        """
        until systemctl is-active -q multi-user.target; do sleep 1; done
        echo 'exec sleep infinity' >/etc/app.conf
        printf '%s\\n' '[Service]' 'ExecStart=/bin/sh /etc/app.conf' '[Install]' \\
          'WantedBy=multi-user.target' >/etc/systemd/system/app.service
        systemctl enable --now app\
        """);
    laptop.write(
        "rotate.sh", "echo nonsense >/etc/app.conf\nsystemctl try-restart app || true\nsleep 1\n");

    String shown =
        laptop
            .attempt("pivm guest exec 'journey-web*' --script rotate.sh --one-by-one")
            .ends(ExitCode.FAILED)
            .out();

    assertThat(shown)
        .contains("journey-web3: exit code 0; app no longer runs")
        .contains("3 guests (journey-web4, journey-web5, journey-web6): not run");
    assertThat(inside(guests.get(1), "cat /etc/app.conf")).isEqualTo("nonsense");
    assertThat(inside(guests.get(3), "ls /etc")).doesNotContain("app.conf");

    type(shown.replaceFirst("(?s).*To go back: +([^\\n]+).*", "$1"));
    assertThat(inside(third, "cat /etc/app.conf")).isEqualTo("exec sleep infinity");
    Await.until(
        "its service runs",
        () -> inside(third, "systemctl is-active app || true").equals("active"));
  }

  /** These guests have no address, since journeys only get three. */
  private String inside(Guest guest, String script) throws Exception {
    return node.run("pct exec " + guest.vmid() + " -- sh -ec " + quoted(script));
  }

  @Test
  void argumentsBytesExitCodesAndCtrlCAreTheCommands() throws Exception {
    Guest wiki = container("journey-wiki");

    assertThat(type(LOOK + "-- printf '[%s]' 'two  words' \"it's\" '\"$HOME\"' '' -h </dev/null"))
        .contains("[two  words][it's][\"$HOME\"][][-h]");

    type("head -c 3000000 /dev/urandom >~/data");
    type(LOOK + "-- tee /root/data <~/data | cmp - ~/data");
    assertThat(type("sha256sum <~/data")).contains(wiki.data().substring(0, 64));

    wiki.run("head -c 100M /dev/urandom >/root/data");
    assertThat(type(LOOK + "-- cat /root/data </dev/null | sha256sum"))
        .contains(wiki.data().substring(0, 64));

    assertThat(laptop.attempt(LOOK + "-- sh -c 'exit 42'").code()).isEqualTo(42);
    assertThat(laptop.attempt(LOOK + "-- no-such-program").code()).isEqualTo(127);
    assertThat(laptop.attempt(LOOK + "--timeout 2s -- sleep 4321").code()).isEqualTo(124);

    String endless = "exec " + LOOK + "-- sh -c 'echo begun; sleep 4321'";
    // Tests that a script has started in the background pass on that Ctrl-C is ignored.
    try (Running terminal =
        laptop.start(
            endless, "env", "--default-signal=INT", "script", "-qec", endless, "/dev/null")) {
      terminal.await("begun");
      terminal.send("\u0003");
      var ended = terminal.ended();
      assertThat(ended.code()).isEqualTo(130);
      assertThat(ended.out()).contains("the command was stopped");
    }
    assertThat(wiki.attempt("pgrep -x sleep").code()).isEqualTo(1);
  }
}
