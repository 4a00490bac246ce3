package pivm.engine.answers.cluster;

import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.outage.OutageForecast;
import pivm.engine.observe.OutageReader;
import pivm.engine.plan.ClusterSession;

/** Predicts the effects of each single node failure, and of a power cut. */
public record OutageQuery(Inventory seen) implements Query<OutageForecast> {
  @Override
  public OutageForecast answer(ClusterSession cluster, Visibility viewer) {
    return seenBy(
        OutageReader.forecast(
            cluster.connection().proxmox(), cluster.connection().observer(), seen),
        viewer);
  }

  /** Filters a forecast that several viewers share. */
  public static OutageForecast seenBy(OutageForecast all, Visibility viewer) {
    return viewer.seesAllGuests() ? all : all.only(guest -> viewer.seesGuest(guest.vmid()));
  }
}
