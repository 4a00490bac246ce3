package pivm.engine.observe.inside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.engine.observe.inside.GuestShell.Result;
import pivm.engine.testing.SimulatedNodes;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.ContainerSystem;

/** The routes into simulated guests, and what stands in their way. */
class GuestShellTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final GuestLocation CONTAINER = new GuestLocation(GuestType.LXC, 100, "pve-01");
  private static final GuestLocation VM = new GuestLocation(GuestType.QEMU, 101, "pve-01");
  private static final GuestLocation WINDOWS = new GuestLocation(GuestType.QEMU, 102, "pve-01");

  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .nodes("pve-01")
          .guest(Kind.LXC, 100, "pve-01", "hostname: web\n", true)
          .guest(Kind.QEMU, 101, "pve-01", "agent: 1\nname: web\n", true)
          .guest(Kind.QEMU, 102, "pve-01", "agent: 1\nname: desk\nostype: win11\n", true)
          .guest(Kind.QEMU, 103, "pve-01", "agent: 1\n", false)
          .build();
  private final SimulatedProxmox proxmox = new SimulatedProxmox(cluster, null);
  private final SimulatedNodes nodes = new SimulatedNodes(cluster);
  private final GuestShell api = new GuestShell(proxmox, NodeShell.none(), proxmox);

  @BeforeEach
  void boot() {
    cluster.advance(Duration.ofMinutes(2));
  }

  private static Command script(String text) {
    return Command.script("sh", text, LIMIT);
  }

  private void system(int vmid, Consumer<ContainerSystem> change) {
    cluster.change(all -> change.accept(Objects.requireNonNull(all.findGuest(vmid)).system()));
  }

  /** Proxmox, with something that happens once it has carried out a call. */
  private Proxmox after(Consumer<ApiCall> fault) {
    return new Proxmox() {
      @Override
      public Response answer(ApiCall call) {
        Response answer = proxmox.answer(call);
        fault.accept(call);
        return answer;
      }

      @Override
      public void close() {}
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"container", "API", "qm"})
  void everyRouteRunsTheSameCommands(String route) throws Exception {
    GuestLocation guest = route.equals("container") ? CONTAINER : VM;
    GuestShell shell = route.equals("API") ? api : new GuestShell(proxmox, nodes, proxmox);
    String large = "Grüße ✓\n".repeat(10_000);

    assertThat(
            shell.run(
                guest,
                script("hostname; false && echo no; cat >a || exit 9\necho 'é  x' >&2; exit 255")
                    .reading(large)))
        .isEqualTo(new Result(255, "web\n", "é  x\n", false));
    assertThat(shell.run(guest, script("sleep 20; cat a").reading("-")).output()).isEqualTo(large);
    assertThatThrownBy(() -> shell.run(guest, script("sleep 60; rm a").reading("-")))
        .hasMessage("the command didn't end within 30 s, and was stopped");
    cluster.advance(Duration.ofMinutes(2));
    system(guest.vmid(), system -> assertThat(system.files()).containsKey("/root/a").hasSize(3));
  }

  @Test
  void servicesAndFileSystemsAnswerAsTheyStand() throws Exception {
    system(101, system -> system.applications().fail("wiki").loop("db"));
    String commands =
        "systemctl stop ssh; systemctl restart wiki.service; systemctl start db; echo $?;"
            + " systemctl is-active ssh; systemctl is-active wiki; systemctl is-active db; df -h /etc";

    assertThat(api.run(VM, script(commands)).output())
        .startsWith("1\ninactive\nactive\nfailed\nFilesystem")
        .endsWith("% /\n");
  }

  @Test
  void whatIsMissingIsNamed() {
    system(101, system -> system.allowsExec(false));

    assertUnavailable(CONTAINER, "no shell on pve-01");
    assertUnavailable(VM, "guest-exec has been disabled");
    assertUnavailable(WINDOWS, "it has no /bin/sh");
    assertUnavailable(new GuestLocation(GuestType.QEMU, 103, "pve-01"), "VM 103 is not running");
  }

  private void assertUnavailable(GuestLocation guest, String reason) {
    assertThatThrownBy(() -> api.run(guest, script("true")))
        .isInstanceOf(GuestShell.Unavailable.class)
        .hasMessageEndingWith(reason);
  }

  @Test
  void windowsRunsProgramsWithoutAShell() throws Exception {
    assertThat(api.isWindows(WINDOWS)).isTrue();
    assertThat(api.run(WINDOWS, new Command(List.of("echo", "a b", "c"), null, LIMIT)).output())
        .isEqualTo("a b c\n");
    assertThatThrownBy(() -> api.run(WINDOWS, new Command(List.of("echo", "ä"), null, LIMIT)))
        .hasMessageContaining("only takes ASCII");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/exec", "/exec-status"})
  void aLostAnswerRunsNothingTwiceEvenWithAnotherRouteAtHand(String lost) {
    Proxmox losing =
        after(call -> {
          if (call.path().endsWith(lost)) {
            throw new ProxmoxException.Unreachable(call, "connection reset", true, null);
          }
        });

    assertThatThrownBy(() -> new GuestShell(losing, nodes, proxmox).run(VM, script("echo x >>/n")))
        .isInstanceOf(GuestShell.Unanswered.class);
    system(
        101, system -> assertThat(system.files().get("/n")).extracting("content").isEqualTo("x\n"));
  }

  @Test
  void rootNeedsNoRightOfTheToken() throws Exception {
    Proxmox refusing =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            throw new ProxmoxException.Forbidden(call, "Permission check failed", false);
          }

          @Override
          public void close() {}
        };

    assertThat(new GuestShell(refusing, nodes, proxmox).run(VM, script("true")).ok()).isTrue();
    assertThatThrownBy(
            () -> new GuestShell(refusing, NodeShell.none(), proxmox).run(VM, script("true")))
        .isInstanceOf(GuestShell.Unavailable.class);
  }
}
