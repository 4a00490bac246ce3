package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.procedures.node.CephCluster;
import pivm.engine.procedures.node.CephDaemons;
import pivm.engine.procedures.node.CephHealth;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.Proxmox;

/** Prepares Ceph for a node's downtime, and undoes the preparations afterwards. */
public record CephNode(NodeSession node) {

  static final String OUT_OF_REACH =
      "warning: PIVM can't set Ceph's noout, because the node that it is connected to has no Ceph; before you switch the node off, run: ceph osd set noout";

  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final Wait AGAIN = Wait.upTo(PAUSE).every(PAUSE);

  /** The time that OSDs are given to come up after their node is back online. */
  private static final Duration STARTING = Duration.ofMinutes(5);

  /**
   * Waits until Ceph can tolerate losing the node. Gives up if Ceph's recovery stops making
   * progress.
   *
   * @param minutes time limit without progress
   * @return why the node must stay up; null if it may stop
   */
  public @Nullable String awaitRecovery(int minutes) {
    WorkContext context = node.context();
    CephHealth.@Nullable Recovery[] best = {null};
    boolean[] ahead = {false};
    return context
        .await(
            Wait.upTo(Duration.ofMinutes(minutes))
                .every(PAUSE)
                .unlessStopped()
                .extendedWhile(() -> ahead[0]),
            () -> {
              CephHealth.Recovery now = CephHealth.read(context.proxmox(), node.name());
              CephHealth.Recovery before = best[0];
              ahead[0] = before != null && now.isAhead(before);
              best[0] = before == null ? now : before.best(now);
              return now;
            },
            now ->
                now.problem() == null ? null : node.name() + ": " + now.progress() + now.problem())
        .problem();
  }

  /**
   * Sets {@code noout} if the node has OSDs, so that Ceph doesn't copy their data elsewhere while
   * they are down. If an administrator set the flag, PIVM leaves it alone.
   */
  public void preventRebalancing(DrainLog drainLog) throws IOException, InterruptedException {
    if (daemons().osds().isEmpty()) {
      return;
    }
    switch (node.context()
        .await(
            AGAIN,
            () -> ceph().state().noout(),
            flag -> flag == CephCluster.Noout.UNREADABLE ? "" : null)) {
      case UNSET -> {
        drainLog.change(drain -> drain.withNoout(true));
        noout(true);
      }
      case UNREADABLE -> throw new IOException("Ceph's flags can't be read");
      case OUT_OF_REACH -> node.context().remark(OUT_OF_REACH);
      case SET, NO_CEPH -> {}
    }
  }

  /**
   * Unsets {@code noout} if PIVM has set it for this node. The flag applies to the whole cluster,
   * so if another node with OSDs is out of service, the flag stays set until that node is back in
   * service.
   */
  void allowRebalancing(DrainLog drainLog) throws IOException, InterruptedException {
    if (!drainLog.read().noout()) {
      return;
    }
    Proxmox proxmox = node.context().proxmox();
    var pools = new MaintenancePools(proxmox);
    String heir =
        pools.all().entrySet().stream()
            .filter(other -> other.getValue().osds())
            .map(Map.Entry::getKey)
            .filter(other -> !other.equals(node.name()))
            .findFirst()
            .orElse(null);
    if (heir == null) {
      noout(false);
    } else {
      pools.drainLog(heir).change(drain -> drain.withNoout(true));
      node.context().log("Ceph's noout stays set for " + heir);
    }
    drainLog.change(drain -> drain.withNoout(false));
  }

  /**
   * Waits for the node's OSDs. An OSD that stays down is reported and left for Ceph's recovery to
   * handle.
   */
  public void awaitOsds() {
    List<String> down =
        node.context()
            .await(
                Wait.upTo(STARTING).every(PAUSE),
                () ->
                    daemons().osds().stream()
                        .filter(
                            osd -> !"up".equals(osd.text("status")) && osd.integer("in", 1) == 1)
                        .map(osd -> osd.text("name", "an OSD"))
                        .toList(),
                names -> names.isEmpty() ? null : String.join(", ", names) + " to come up");
    if (!down.isEmpty()) {
      node.context().remark(String.join(", ", down) + " of " + node.name() + " did not come up");
    }
  }

  private void noout(boolean set) throws IOException, InterruptedException {
    String state = set ? "set" : "unset";
    // Setting the flag again does no harm, so a lost answer needn't end the step.
    String problem = node.context().await(AGAIN, () -> ceph().noout(set));
    if (problem != null) {
      throw new IOException("Ceph's noout could not be " + state + ": " + problem);
    }
    node.context().log("Ceph's noout is " + state);
  }

  private CephCluster ceph() {
    return new CephCluster(node.context().proxmox(), node.shell());
  }

  private CephDaemons daemons() {
    return new CephDaemons(node.context().proxmox(), node.name());
  }
}
