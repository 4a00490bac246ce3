package pivm.engine.kinds.datacenter.notification;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.KeyedShape;

/** Where Proxmox sends its notifications. */
public final class NotificationRows {
  /** From pve-manager, {@code PVE/API2/Cluster/Notifications.pm}. */
  public static final ClusterCollection MATCHERS =
      new ClusterCollection(
              "notification matcher", "/cluster/notifications/matchers", new KeyedShape("name"))
          .listedAs("matchers")
          .example("errors target=mail-to-root match-severity=error")
          .seenWith("/mapping/notifications", "Mapping.Audit", "Mapping.Modify", "Mapping.Use")
          .changedWith("/mapping/notifications", "Mapping.Modify")
          .field("target", "Targets that get the matching notifications")
          .unicode()
          .computed("origin");

  public static final Family FAMILY =
      Family.of("notifications", "Notifications", "docs/datacenter.md", MATCHERS);

  private NotificationRows() {}
}
