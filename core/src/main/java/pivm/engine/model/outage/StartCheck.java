package pivm.engine.model.outage;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.outage.GuestOutcome.Cause;
import pivm.proxmox.config.GuestConfig;

/**
 * Answers whether a guest can start on a node. Placement, migrations and the prediction of outages
 * all rely on this answer. It doesn't depend on the node's other guests, so it says nothing about
 * free memory.
 *
 * @param findings the reasons against the start, the certain ones first
 * @param dataFrom the time of the last replication, if the guest would start from a replica
 */
public record StartCheck(List<Finding> findings, @Nullable Instant dataFrom) {

  /** Follows the statement that a node has no such bridge. */
  public static final String UNLESS_UNLISTED = ", unless it is in /etc/network/interfaces.d";

  public StartCheck {
    findings =
        findings.stream()
            .distinct()
            .sorted(Comparator.comparing(Finding::answer).thenComparing(Finding::cause))
            .toList();
  }

  /** The possible answers, worst first. */
  public enum Answer {
    NO,
    UNKNOWN,
    YES
  }

  /**
   * A reason why the guest doesn't start, or may not.
   *
   * @param key the config key that causes it; empty if there is none
   * @param reason {@code pve-2 has no bridge vmbr9}
   * @param remedy what the user can do; empty if a fact could not be read
   */
  public record Finding(Answer answer, Cause cause, String key, String reason, String remedy) {
    /** True if a running guest has all that it needs, since it serves the storage itself. */
    public boolean concernsOnlyStart() {
      return remedy.equals(StartAttempt.MOVE_FILE);
    }
  }

  /**
   * Checks a guest whose disks stay where they are. On another node than its own, as after a node
   * failure, it needs shared storage or a replica.
   */
  public static StartCheck on(Inventory inventory, ObservedGuest guest, String node) {
    GuestConfig config = guest.config();
    return config == null
        ? new StartCheck(List.of(StartAttempt.unread("", "its configuration")), null)
        : new StartAttempt(inventory, guest, node, false)
            .withVolumes(config)
            .withSettings(config)
            .check(StartNeeds.of(guest, inventory));
  }

  /**
   * Checks a guest whose disks are put on the node, because it is created, restored or migrated
   * there.
   *
   * @param guest the guest as it is now; null if it doesn't exist yet
   */
  public static StartCheck arriving(
      Inventory inventory, @Nullable ObservedGuest guest, StartNeeds needs, String node) {
    return new StartAttempt(inventory, guest, node, true).check(needs);
  }

  /** Checks a guest that gets other needs, while it and its disks stay where they are. */
  public static StartCheck staying(Inventory inventory, ObservedGuest guest, StartNeeds needs) {
    return new StartAttempt(inventory, guest, guest.node(), false).check(needs);
  }

  /**
   * Returns why a guest certainly can't start where it is; null if no reason is known. HA tries the
   * other nodes too, and a start activates a storage that is merely inactive.
   */
  public static @Nullable Finding obstacle(Inventory inventory, ObservedGuest guest) {
    return obstacle(inventory, guest, guest.running(), _ -> false);
  }

  /**
   * Variant that passes over some findings.
   *
   * @param ran true if the guest is only stopped for this start. Its storages were active then, so
   *     an inactive one has failed
   */
  public static @Nullable Finding obstacle(
      Inventory inventory, ObservedGuest guest, boolean ran, Predicate<Finding> excused) {
    List<Finding> against =
        on(inventory, guest, guest.node()).with(Answer.NO).stream()
            .filter(excused.negate())
            .toList();
    if (against.isEmpty()
        || (guest.byHa()
            && inventory.nodes().keySet().stream()
                .anyMatch(node ->
                    inventory.online(node) && on(inventory, guest, node).answer() != Answer.NO))) {
      return null;
    }
    return against.stream()
        .filter(one -> ran || !one.remedy().equals(StartAttempt.ACTIVATE))
        .findFirst()
        .orElse(null);
  }

  /**
   * True if a finding is about a bridge or an inactive storage that a stopped guest already has on
   * this node. Proxmox doesn't list the bridges in /etc/network/interfaces.d, a start activates a
   * storage, its server is only recognised by name or address, and nothing is lost by trying.
   */
  public static boolean isWorthTrying(
      Finding finding, @Nullable ObservedGuest was, ObservedGuest will) {
    return (finding.cause() == Cause.BRIDGE
            || Set.of(StartAttempt.ACTIVATE, StartAttempt.MOVE_FILE).contains(finding.remedy()))
        && was != null
        && !was.running()
        && was.node().equals(will.node())
        && needs(was, finding.key()).equals(needs(will, finding.key()));
  }

  /**
   * Returns a bridge of a guest that Proxmox doesn't list, and that only running guests vouch for;
   * null if there is none. It may have been deleted since they started.
   */
  public static @Nullable String unlistedBridge(Inventory inventory, ObservedGuest guest) {
    Set<String> unlisted = inventory.hosting().unlistedBridges().get(guest.node());
    return unlisted == null
        ? null
        : on(inventory, guest, guest.node()).ofBridges().with(Answer.UNKNOWN).stream()
            .flatMap(one -> needs(guest, one.key()).stream())
            .map(StartNeeds.Item::name)
            .filter(unlisted::contains)
            .findFirst()
            .orElse(null);
  }

  /** Returns the bridge or storage that a finding is about; null if it is about neither. */
  public static @Nullable Address needed(Finding finding, ObservedGuest guest) {
    List<StartNeeds.Item> items = needs(guest, finding.key());
    if (items.isEmpty()) {
      return null;
    }
    return finding.cause() == Cause.BRIDGE
        ? Address.network(guest.node(), items.getFirst().name())
        : finding.cause() == Cause.STORAGE
            ? Address.of("storages", items.getFirst().storage())
            : null;
  }

  private static List<StartNeeds.Item> needs(ObservedGuest guest, String key) {
    GuestConfig config = guest.config();
    return config == null
        ? List.of()
        : StartNeeds.of(config).items().stream().filter(one -> one.key().equals(key)).toList();
  }

  public Answer answer() {
    return findings.isEmpty() ? Answer.YES : findings.getFirst().answer();
  }

  /** Returns the most important reason against the start; empty if there is none. */
  public String reason() {
    return findings.isEmpty() ? "" : findings.getFirst().reason();
  }

  /** Returns the part of this check that is about bridges. */
  public StartCheck ofBridges() {
    return new StartCheck(
        findings.stream().filter(one -> one.cause() == Cause.BRIDGE).toList(), dataFrom);
  }

  public List<Finding> with(Answer answer) {
    return findings.stream().filter(one -> one.answer() == answer).toList();
  }
}
