package pivm.engine.kinds.datacenter.backup;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.Family.Trait;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.kinds.datacenter.pool.PoolRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.reference.Link;

/** Backup jobs. */
public final class BackupRows {
  /** From pve-manager, {@code PVE/API2/Backup.pm}. */
  public static final ClusterCollection BACKUP_JOBS =
      new ClusterCollection("backup job", "/cluster/backup", new KeyedShape("id"))
          .example("nightly storage=local all=true schedule=02:00")
          .seenWith("/", "Sys.Audit")
          .changedWith("/", "Sys.Modify")
          // Proxmox creates a job with a longer id, but then refuses to change or remove it.
          .newIds(
              "[A-Za-z][A-Za-z0-9_-]{1,49}", "2 to 50 letters, digits or dashes, a letter first")
          .field("schedule", "Schedule of the job: 02:00, sat 03:00")
          .field("storage", "Storage for the backups")
          .field("all", "true: backs up all guests")
          .field("exclude", "VMIDs to exclude if all is set")
          .field("pool", "Backs up the guests of this pool", FieldFormat.POOL)
          .field("vmid", "Backs up these guests, plus those that have this job as backup_job")
          .field("node", "Only backs up guests on this node")
          .field("enabled", "false: the job doesn't run")
          .field("mode", "State of a guest during its backup")
          .field("compress", "Compression")
          .field("bwlimit", "Bandwidth limit in KiB/s")
          .field(
              "prune-backups",
              "Backups to keep: keep-daily=7,keep-weekly=4; default: the storage's setting")
          .field("exclude-path", "Container files to exclude")
          .field("comment", "Description")
          .format("notes-template", FieldFormat.NOTES)
          .prose("comment", FieldFormat.JOB_COMMENT)
          .alwaysSet("schedule")
          .needed("schedule")
          .computed("next-run")
          .without("dow", "starttime")
          .onlyRoot("script", "dumpdir", "tmpdir")
          .links(
              Link.to(StorageRows.STORAGES.word(), "storage"),
              Link.to(StorageRows.STORAGES.word(), "fleecing.storage")
                  .when(job -> BackupJobRules.fleeces(job.getOrDefault("fleecing", ""))),
              Link.to(PoolRows.POOLS.word(), "pool"),
              Link.toNodes("node"),
              Membership.list("vmid"),
              Membership.list("exclude"))
          .guestEnd(new BackupJobMembers())
          .rules(new BackupJobRules())
          .alternatives("all", "exclude", "pool", "vmid");

  public static final Family FAMILY =
      Family.of("backup-jobs", "Backup jobs", "docs/guides/backups.md", BACKUP_JOBS)
          .with(Trait.SHIPPED, Trait.RESERVED_NAME, Trait.REQUIRED_IN_IMPORT, Trait.FEATURED);

  private BackupRows() {}
}
