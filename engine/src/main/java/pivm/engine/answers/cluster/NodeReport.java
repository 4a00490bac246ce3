package pivm.engine.answers.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.load.LoadSeries;
import pivm.engine.model.load.LoadWeeks;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.rails.NodeMemory;
import pivm.engine.report.DateText;
import pivm.engine.report.LoadText;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.NodeStatus;

/**
 * A node. The members from {@code load} on are null or empty unless their {@link NodeQuery.Part}
 * was asked for, the node is online, and the viewer may see them.
 *
 * @param memory null if unknown
 * @param allocated the bytes that the safety rail for memory counts
 * @param room the bytes left; negative if more is allocated than that rail allows
 * @param guests with templates
 */
public record NodeReport(
    Node node,
    boolean outOfService,
    NodeMemory.@Nullable Known memory,
    long allocated,
    long room,
    List<ObservedGuest> guests,
    @Nullable NodeLoad load,
    List<StoragePlace> storages,
    @Nullable LoadSeries week,
    @Nullable LoadWeeks month,
    @Nullable NodeStatus status,
    @Nullable List<InterfaceEntry> interfaces,
    List<String> nameServers,
    List<UnreadPart> unread) {

  public String name() {
    return node.name();
  }

  public long running() {
    return guests.stream().filter(one -> !one.template() && one.running()).count();
  }

  public long withoutTemplates() {
    return guests.stream().filter(one -> !one.template()).count();
  }

  /** Returns what the node has been waiting for; null for nothing, or if that is unknown. */
  public @Nullable String shortage(DateText dates) {
    return load == null ? null : new LoadText(dates).shortage(load);
  }
}
