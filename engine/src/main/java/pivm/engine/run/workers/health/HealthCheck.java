package pivm.engine.run.workers.health;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.run.workers.health.HealthDiagnosis.Symptom;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.Subnet;

/** Runs a single health check on a guest. */
public final class HealthCheck {

  private static final Duration FOR_A_COMMAND = Duration.ofSeconds(30);

  private final Proxmox proxmox;
  private final TimeSource time;
  private final NodeShell nodes;
  private final Function<String, GuestReach> networks;
  private final Function<ObservedGuest, @Nullable String> refusal;

  /**
   * @param nodes used to connect from the guest's node if PIVM has shell access to that node;
   *     otherwise the connection is made from this machine
   */
  public HealthCheck(Proxmox proxmox, TimeSource time, NodeShell nodes) {
    this(
        proxmox,
        time,
        nodes,
        node -> nodes.reaches(node) ? new GuestReachFromNode(nodes, node) : GuestReach.real(),
        _ -> null);
  }

  /**
   * @param networks provides the connection for a guest's node
   * @param refusal says why a container's command mustn't be run; null if it may
   */
  HealthCheck(
      Proxmox proxmox,
      TimeSource time,
      NodeShell nodes,
      Function<String, GuestReach> networks,
      Function<ObservedGuest, @Nullable String> refusal) {
    this.proxmox = proxmox;
    this.time = time;
    this.nodes = nodes;
    this.networks = networks;
    this.refusal = refusal;
  }

  /**
   * @param reason says why a container's command mustn't be run; null if it may
   */
  HealthCheck refusing(Function<ObservedGuest, @Nullable String> reason) {
    return new HealthCheck(proxmox, time, nodes, networks, reason);
  }

  public HealthDiagnosis diagnose(ObservedGuest guest, GuestHealth health)
      throws InterruptedException {
    HealthDiagnosis found = HealthDiagnosis.GOOD;
    if (health.agent()) {
      found =
          attempt(() -> proxmox.call(ApiCall.post(guest.path() + "/agent/ping")))
              .showing(Symptom.of("its guest agent doesn't answer"));
    }
    String command = health.command();
    if (found.works() && command != null) {
      found =
          attempt(() -> run(guest, command, health.within()))
              .showing(Symptom.of("its command doesn't succeed"));
    }
    if (found.works() && !health.ports().isEmpty()) {
      found = attempt(() -> reach(guest, health));
    }
    return found.works() ? HealthDiagnosis.GOOD : found;
  }

  private interface Test {
    void run() throws IOException, InterruptedException;
  }

  /** A guest's port or page has failed the check. */
  private static final class Unreached extends IOException {
    private final transient Symptom symptom;

    Unreached(String message, Symptom symptom) {
      super(message);
      this.symptom = symptom;
    }
  }

  private static HealthDiagnosis attempt(Test test) throws InterruptedException {
    try {
      test.run();
      return HealthDiagnosis.GOOD;
    } catch (Unreached failed) {
      return new HealthDiagnosis(
          HealthDiagnosis.State.FAILS, String.valueOf(failed.getMessage()), failed.symptom);
    } catch (IOException | IllegalArgumentException failed) {
      // An entry may contain an invalid path or port.
      if (failed.getCause() instanceof ProxmoxException refused) {
        return of(refused);
      }
      boolean unseen =
          (failed instanceof GuestShell.Unavailable never && !never.isInGuest())
              || (failed instanceof GuestShell.Unanswered lost && !lost.isLate());
      return new HealthDiagnosis(
          unseen ? HealthDiagnosis.State.UNKNOWN : HealthDiagnosis.State.FAILS,
          String.valueOf(failed.getMessage()));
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

  /**
   * In a VM, Proxmox itself checks the right, so root's way around the API stays unused.
   *
   * @param within zero if the guest gets no time to recover, and so its agent gets none either
   */
  private void run(ObservedGuest guest, String command, Duration within)
      throws IOException, InterruptedException {
    boolean container = guest.type() == GuestType.LXC;
    String refused = container ? refusal.apply(guest) : null;
    if (refused != null) {
      throw new GuestShell.Unavailable(refused);
    }
    var script = GuestShell.Command.script("pivm-health", command, FOR_A_COMMAND).inSandbox();
    var _ =
        new GuestShell(proxmox, container ? nodes : NodeShell.none(), time)
            .run(
                new GuestLocation(guest.type(), guest.vmid(), guest.node()),
                within.isZero() ? script.inHaste() : script)
            .orFail("its health command");
  }

  /**
   * It is enough if one address responds, since the guest's other addresses may be on networks that
   * this machine can't reach.
   */
  private void reach(ObservedGuest guest, GuestHealth health) throws IOException {
    SortedMap<Integer, List<String>> known = new AddressReader(proxmox).read(List.of(guest));
    IOException last = new Unreached(Symptom.NO_ADDRESS.words(), Symptom.NO_ADDRESS);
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
        throw unreached(port, "port " + port + " doesn't answer: ", silent);
      }
    }
    String served = health.http();
    if (served != null) {
      int slash = served.indexOf('/');
      int web = GuestHealth.port(served);
      int status;
      try {
        status = network.get(address, web, served.substring(slash));
      } catch (IOException silent) {
        throw unreached(web, "", silent);
      }
      if (status >= 400) {
        throw new Unreached(
            served + " answers with " + status, Symptom.of("its web page answers with " + status));
      }
    }
  }

  /** A node that can't be asked says nothing about its guest. */
  private static IOException unreached(int port, String prefix, IOException failure) {
    if (failure instanceof GuestShell.Unavailable) {
      return failure;
    }
    // Java and a node's shell both pass on the system's own words.
    boolean closed = String.valueOf(failure.getMessage()).contains("refused");
    return new Unreached(
        prefix + failure.getMessage(),
        new Symptom("port " + port + (closed ? " is closed" : " doesn't answer"), port, !closed));
  }
}
