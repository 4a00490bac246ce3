package pivm.engine.run.workers.health;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.preflight.AgentShell;
import pivm.engine.observe.preflight.ContainerShell;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.Subnet;

/** Runs a single health check on a guest. */
public final class HealthCheck {

  private final Proxmox proxmox;
  private final ContainerShell shell;
  private final TimeSource time;
  private final Function<String, GuestReach> networks;

  /**
   * @param nodes used to connect from the guest's node if PIVM has shell access to that node;
   *     otherwise the connection is made from this machine
   */
  public HealthCheck(Proxmox proxmox, ContainerShell shell, TimeSource time, NodeShell nodes) {
    this(
        proxmox,
        shell,
        time,
        node -> nodes.reaches(node) ? new GuestReachFromNode(nodes, node) : GuestReach.real());
  }

  /**
   * @param networks provides the connection for a guest's node
   */
  HealthCheck(
      Proxmox proxmox,
      ContainerShell shell,
      TimeSource time,
      Function<String, GuestReach> networks) {
    this.proxmox = proxmox;
    this.shell = shell;
    this.time = time;
    this.networks = networks;
  }

  public HealthDiagnosis diagnose(ObservedGuest guest, GuestHealth health)
      throws InterruptedException {
    try {
      if (health.agent()) {
        proxmox.call(ApiCall.post(guest.path() + "/agent/ping"));
      }
      if (health.command() != null) {
        run(guest, health.command());
      }
      if (health.tcp() != null || health.http() != null) {
        reach(guest, health);
      }
      return HealthDiagnosis.GOOD;
    } catch (ContainerShell.Unavailable unseen) {
      return new HealthDiagnosis(
          HealthDiagnosis.State.UNKNOWN, String.valueOf(unseen.getMessage()));
    } catch (IOException | IllegalArgumentException failed) {
      // An entry may contain an invalid path or port.
      return failed.getCause() instanceof ProxmoxException refused
          ? of(refused)
          : new HealthDiagnosis(HealthDiagnosis.State.FAILS, String.valueOf(failed.getMessage()));
    } catch (ProxmoxException refused) {
      return of(refused);
    }
  }

  /** Interprets an error from Proxmox. */
  static HealthDiagnosis of(ProxmoxException refused) {
    boolean away =
        refused.concernsAllCalls()
            || refused instanceof ProxmoxException.NodeUnreachable
            || refused instanceof ProxmoxException.Forbidden;
    return new HealthDiagnosis(
        away ? HealthDiagnosis.State.UNKNOWN : HealthDiagnosis.State.FAILS,
        String.valueOf(refused.getMessage()).strip());
  }

  private void run(ObservedGuest guest, String command) throws IOException, InterruptedException {
    if (guest.type() == GuestType.LXC) {
      shell.run(guest.node(), guest.vmid(), command);
      return;
    }
    long exit = new AgentShell(proxmox, time).run(guest.path(), command).exitCode();
    if (exit != 0) {
      throw new IOException("'" + command + "' exits with " + exit);
    }
  }

  /**
   * It is enough if one address responds, since the guest's other addresses may be on networks that
   * this machine can't reach.
   */
  private void reach(ObservedGuest guest, GuestHealth health) throws IOException {
    SortedMap<Integer, List<String>> known = new AddressReader(proxmox).read(List.of(guest));
    IOException last = new IOException("it reports no address");
    for (String address : known.getOrDefault(guest.vmid(), configured(guest))) {
      try {
        reach(address, health, networks.apply(guest.node()));
        return;
      } catch (IOException unreachable) {
        last = unreachable;
      }
    }
    throw last;
  }

  /** A VM without an agent reports no address, but cloud-init may give it a static one. */
  private static List<String> configured(ObservedGuest guest) {
    return guest.type() == GuestType.LXC
        ? List.of()
        : NetworkCard.of(guest.config()).stream()
            .flatMap(card -> card.networks().stream())
            .map(one -> Subnet.shortened(one.address()))
            .toList();
  }

  private static void reach(String address, GuestHealth health, GuestReach network)
      throws IOException {
    Integer port = health.tcp();
    if (port != null) {
      try {
        network.connect(address, port);
      } catch (IOException silent) {
        throw new IOException("port " + port + " doesn't answer: " + silent.getMessage(), silent);
      }
    }
    String served = health.http();
    if (served != null) {
      int slash = served.indexOf('/');
      int web = GuestHealth.port(served);
      int status = network.get(address, web, served.substring(slash));
      if (status >= 400) {
        throw new IOException(served + " answers with " + status);
      }
    }
  }
}
