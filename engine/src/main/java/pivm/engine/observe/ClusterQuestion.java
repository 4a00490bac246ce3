package pivm.engine.observe;

import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;

/** The cluster-wide API calls, one for each kind of information. */
enum ClusterQuestion {
  RESOURCES("/cluster/resources", "the list of nodes, guests and storages"),
  PERMISSIONS("/access/permissions", "effective privileges"),
  VERSION("/version", "version"),
  STATUS(ClusterStatus.PATH, "cluster status and quorum"),
  STORAGES("/storage", "storage definitions"),
  OPTIONS("/cluster/options", "datacenter options"),
  HA_RESOURCES("/cluster/ha/resources", "HA resources"),
  HA_RULES("/cluster/ha/rules", "HA rules"),
  REPLICATION("/cluster/replication", "replication jobs"),
  BACKUPS("/cluster/backup", "backup jobs"),
  TASKS("/cluster/tasks", "recent tasks");

  private final String path;
  private final String subject;

  ClusterQuestion(String path, String subject) {
    this.path = path;
    this.subject = subject;
  }

  ApiCall call() {
    return ApiCall.get(path);
  }

  /** The description used in {@link pivm.engine.model.inventory.UnreadPart}. */
  String subject() {
    return subject;
  }

  /** Returns true if the inventory can't be created without this answer. */
  boolean essential() {
    return this == RESOURCES || this == PERMISSIONS;
  }
}
