package pivm.engine.procedures.node;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.observe.VoteReader;
import pivm.engine.rails.review.HostPreflight;
import pivm.proxmox.ApiCall;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.NodeService;
import pivm.proxmox.NodeStatus;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/** Collects facts about a node before it is restarted or its network is changed. */
public final class HostReader {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** On a node with many packages and slow disks, listing the upgrades takes minutes. */
  private static final Duration UPGRADES = Duration.ofMinutes(5);

  private final Proxmox proxmox;
  private final HostScript script;

  public HostReader(Proxmox proxmox, NodeShell shell) {
    this.proxmox = proxmox;
    this.script = new HostScript(shell);
  }

  /**
   * A node's system information, or the reason why it is not available.
   *
   * @param facts null if not available
   * @param noShell true if the reason is that PIVM has no shell on the node
   * @param stale why the package lists could not be updated; null on success
   * @param subscription the subscription's state in Proxmox, for example {@code active} or {@code
   *     notfound}; null if not known
   */
  public record Report(
      @Nullable HostFacts facts,
      String reason,
      boolean noShell,
      @Nullable String stale,
      @Nullable String subscription) {
    Report(@Nullable HostFacts facts, String reason, boolean noShell) {
      this(facts, reason, noShell, null, null);
    }

    public Report with(@Nullable String notRefreshed, @Nullable String state) {
      return new Report(facts, reason, noShell, notRefreshed, state);
    }
  }

  /** The state of a node's subscription; null if it can't be read. */
  public @Nullable String subscription(String node) {
    try {
      return proxmox
          .call(ApiCall.get("/nodes/" + node + "/subscription"))
          .asObject()
          .text("status");
    } catch (ProxmoxException cannotBeSeen) {
      return null;
    }
  }

  public Report facts(String node) throws InterruptedException {
    return asked(node, "facts", UPGRADES);
  }

  private Report asked(String node, String verb, Duration limit) throws InterruptedException {
    try {
      return new Report(HostFacts.parse(script.run(node, limit, verb)), "", false);
    } catch (IOException failed) {
      return new Report(
          null, String.valueOf(failed.getMessage()), failed instanceof NodeShell.Missing);
    }
  }

  /**
   * Runs the pre-flight checks of a node.
   *
   * @throws InterruptedException if the thread is interrupted
   */
  public HostPreflight read(String node, Inventory inventory, Instant now)
      throws InterruptedException {
    return preflight(node, asked(node, "look", LIMIT), VoteReader.read(proxmox), inventory, now);
  }

  public static HostPreflight preflight(
      String node, Report report, ClusterVotes votes, Inventory inventory, Instant now) {
    HostFacts facts = report.facts();
    ClusterVotes all = votes.configured(facts == null ? null : facts.quorumDevice());
    List<String> guests = new ArrayList<>();
    List<String> failover = new ArrayList<>();
    for (ObservedGuest guest : inventory.guests().values()) {
      if (guest.node().equals(node) && guest.running()) {
        guests.add(guest.subject());
        if (guest.ha() != null && guest.ha().keepsRunning()) {
          failover.add(guest.subject() + " (to " + others(node, inventory) + ")");
        }
      }
    }
    return new HostPreflight(
        node,
        now,
        facts == null ? Reading.unreadable(report.reason()) : Reading.of(facts.uptime()),
        facts == null ? Reading.unreadable(report.reason()) : Reading.of(facts.services()),
        guests,
        failover,
        all.words(node, inventory),
        all.without(node, inventory) ? Boolean.TRUE : all.known() ? Boolean.FALSE : null,
        all.isSingleNode(),
        facts == null ? Reading.unreadable(report.reason()) : Reading.of(facts.held()),
        facts == null ? Reading.unreadable(report.reason()) : Reading.of(facts.pendingNetwork()));
  }

  private static String others(String node, Inventory inventory) {
    List<String> others =
        inventory.nodes().keySet().stream()
            .filter(name -> !name.equals(node) && inventory.online(name))
            .toList();
    return others.isEmpty() ? "nowhere" : String.join(" or ", others);
  }

  static Duration uptime(Proxmox proxmox, String node) {
    return Objects.requireNonNullElse(
        NodeStatus.read(proxmox, node).uptime(), Duration.ofSeconds(Integer.MAX_VALUE));
  }

  /** Returns those of Proxmox's services that are running. */
  static List<String> services(Proxmox proxmox, String node) {
    return NodeService.read(proxmox, node).stream()
        .filter(one -> one.state().equals("running"))
        .map(NodeService::name)
        .toList();
  }

  /** Like {@link #read}, but without a shell the API provides what it knows. */
  public HostPreflight readAnyway(String node, Inventory inventory, Instant now)
      throws InterruptedException {
    HostPreflight read = read(node, inventory, now);
    return read.complete()
        ? read
        : new HostPreflight(
            node,
            now,
            reading(() -> uptime(proxmox, node)),
            reading(() -> services(proxmox, node)),
            read.guests(),
            read.failover(),
            read.quorum(),
            read.keepsQuorum(),
            read.single(),
            Reading.of(List.of()),
            pendingNetwork(proxmox, node));
  }

  static Reading<Boolean> pendingNetwork(Proxmox proxmox, String node) {
    return reading(() -> proxmox.answer(InterfaceEntry.call(node)).whole().has("changes"));
  }

  private static <T> Reading<T> reading(Supplier<T> read) {
    try {
      return Reading.of(read.get());
    } catch (ProxmoxException unread) {
      return Reading.unreadable(String.valueOf(unread.getMessage()));
    }
  }

  static Instant time(Proxmox proxmox, String node) {
    return Instant.ofEpochSecond(
        proxmox.call(ApiCall.get("/nodes/" + node + "/time")).asObject().integer("time", 0));
  }
}
