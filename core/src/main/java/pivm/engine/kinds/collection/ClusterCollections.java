package pivm.engine.kinds.collection;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The table of collections that manifests declare. A collection's row determines how PIVM handles
 * that collection; see {@code docs/adding-a-kind.md}. Each row comes after the rows it refers to.
 */
public final class ClusterCollections {

  /**
   * From pve-storage, {@code src/PVE/API2/Storage/Config.pm} and {@code options} of each storage
   * plugin.
   */
  public static final ClusterCollection STORAGES =
      new ClusterCollection("storage", "/storage", "storage")
          .example("nas type=nfs server=10.0.0.5 export=/backups content=backup")
          .seenWith("/storage/{id}", "Datastore.Audit", "Datastore.AllocateSpace")
          .changedWith("/storage", "Datastore.Allocate")
          .newIds("[A-Za-z][A-Za-z0-9._-]*[A-Za-z0-9]")
          .field("type", "Kind of storage")
          .field(
              "content",
              "Allowed content types: images, rootdir, vztmpl, iso, backup, snippets, import")
          .field("nodes", "Nodes where it is available; default: all")
          .field("path", "Folder of a dir or btrfs storage")
          .field("server", "Address of an nfs, cifs or pbs server")
          .field("export", "Path on the nfs server")
          .field("datastore", "Datastore on the pbs server")
          .field("username", "User on the server")
          .field("shared", "true: all nodes see the same content")
          .field("disable", "true: the storage is disabled")
          .field("prune-backups", "Backups to keep: keep-daily=7,keep-weekly=4")
          .secret("password", "Password of that user", StorageRules::hasPassword, "username")
          .secret(
              "encryption-key",
              "Key for encrypted backups on pbs",
              seen -> seen.has("encryption-key"))
          .secret(
              "master-pubkey",
              "Public key that encrypts a copy of that key",
              seen -> seen.has("master-pubkey"))
          .secret(
              "keyring",
              "Keyring of an external Ceph cluster",
              seen -> seen.has("monhost"),
              "username")
          .parts("prune-backups", "")
          .parts("bwlimit", "")
          .alwaysSet("content")
          .format("bwlimit", FieldFormat.BANDWIDTH)
          .format("is_mountpoint", FieldFormat.MOUNT_POINT)
          .format("iscsiprovider", FieldFormat.ISCSI_PROVIDER)
          .types(StorageType.ALL.stream().map(StorageType::object).toList())
          .rules(new StorageRules());

  /**
   * From pve-manager, {@code PVE/API2/Pool.pm}. Pool membership is declared in each guest's own
   * entry.
   */
  public static final ClusterCollection POOLS =
      new ClusterCollection("pool", "/pools", "poolid")
          .example("shop comment=Webshop")
          .addressed(ClusterCollection.Addressing.PARAMETER)
          .seenWith("/pool/{id}", "Pool.Audit")
          .changedWith("/pool/{id}", "Pool.Allocate")
          .newIds("([A-Za-z0-9._-]+/){0,2}[A-Za-z][A-Za-z0-9._-]*")
          .field("comment", "Description")
          .prose("comment", FieldFormat.COMMENT)
          .rules(new PoolRules());

  /** From pve-manager, {@code PVE/API2/Backup.pm}. */
  public static final ClusterCollection BACKUP_JOBS =
      new ClusterCollection("backup job", "/cluster/backup", "id")
          .example("nightly storage=local all=true schedule=02:00")
          .seenWith("/", "Sys.Audit")
          .changedWith("/", "Sys.Modify")
          // Proxmox creates a job with a longer id, but then refuses to change or remove it.
          .newIds("[A-Za-z][A-Za-z0-9_-]{1,49}")
          .field("schedule", "Schedule of the job: 02:00, sat 03:00")
          .field("storage", "Storage for the backups")
          .field("all", "true: backs up all guests")
          .field("exclude", "VMIDs to exclude if all is set")
          .field("pool", "Backs up the guests of this pool")
          .field("vmid", "Backs up these guests, plus those that have this job as backup_job")
          .field("node", "Only backs up guests on this node")
          .field("enabled", "false: the job doesn't run")
          .field("mode", "State of a guest during its backup")
          .field("compress", "Compression")
          .field(
              "prune-backups",
              "Backups to keep: keep-daily=7,keep-weekly=4; default: the storage's setting")
          .field("exclude-path", "Container files to exclude")
          .field("comment", "Description")
          .parts("prune-backups", "")
          .parts("performance", "")
          .parts("fleecing", "enabled")
          .format("pool", FieldFormat.POOL)
          .format("notes-template", FieldFormat.NOTES)
          .prose("comment", FieldFormat.JOB_COMMENT)
          .alwaysSet("schedule")
          .needed("schedule")
          .without("dow", "starttime")
          .onlyRoot("script", "dumpdir", "tmpdir")
          .refers("storage", STORAGES)
          .refers("pool", POOLS)
          .rules(new BackupJobRules());

  /**
   * From pve-manager, {@code PVE/API2/Cluster/MetricServer.pm} and the plugins in {@code
   * PVE/Status}.
   */
  public static final ClusterCollection METRIC_SERVERS =
      new ClusterCollection("metric server", "/cluster/metrics/server", "id")
          .example("stats type=graphite server=10.0.0.9 port=2003")
          .addressed(ClusterCollection.Addressing.PATH_ALWAYS)
          .listedBriefly()
          .field("type", "Protocol of the server")
          .field("server", "Its address")
          .field("port", "Its port")
          .field("disable", "true: Proxmox sends nothing to it")
          .secret(
              "token",
              "Access token for InfluxDB over HTTP",
              seen -> seen.text("influxdbproto", "").startsWith("http"),
              "organization")
          .secret(
              "otel-headers", "HTTP headers for OpenTelemetry", seen -> seen.has("otel-headers"))
          .types(
              List.of(
                  ObjectType.of("graphite", "server* port* disable mtu proto timeout path"),
                  ObjectType.of(
                      "influxdb",
                      "server* port* disable mtu organization bucket token influxdbproto timeout"
                          + " max-body-size api-path-prefix verify-certificate"),
                  ObjectType.of(
                      "opentelemetry",
                      "server* port* disable otel-protocol otel-path otel-timeout otel-headers"
                          + " otel-verify-ssl otel-max-body-size otel-resource-attributes otel-compression")));

  public static final List<ClusterCollection> ALL =
      List.of(STORAGES, POOLS, BACKUP_JOBS, METRIC_SERVERS);

  /**
   * Finds a collection by its command-line name, such as {@code backup-jobs}; null if not found.
   */
  public static @Nullable ClusterCollection find(String word) {
    return ALL.stream().filter(one -> one.word().equals(word)).findFirst().orElse(null);
  }

  /**
   * Returns a collection by its command-line name.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static ClusterCollection get(String word) {
    ClusterCollection found = find(word);
    if (found == null) {
      throw new IllegalArgumentException("there is no collection " + word);
    }
    return found;
  }

  /**
   * Finds a collection by the singular name of its entries, such as {@code backup_job}; null if
   * there is none.
   */
  public static @Nullable ClusterCollection ofEntry(String entry) {
    return ALL.stream().filter(row -> row.kind().entry().equals(entry)).findFirst().orElse(null);
  }

  private ClusterCollections() {}
}
