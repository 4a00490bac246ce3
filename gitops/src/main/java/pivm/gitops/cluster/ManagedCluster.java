package pivm.gitops.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.Store;

/**
 * A cluster that is managed from this machine.
 *
 * @param name used in commands
 * @param alone true if it is the only one, so that the name can be omitted
 * @param settings the cluster's settings, which no repository can change
 */
public record ManagedCluster(String name, boolean alone, Workspace settings) {

  static final String IDENTITY = "identity";

  /** Returns its settings file. */
  public Path file() {
    return ManagedClusters.file(settings.directory());
  }

  /**
   * Returns the time at which the cluster's settings were last changed. They can be edited at any
   * time.
   */
  public FileTime written() {
    try {
      return Files.getLastModifiedTime(file());
    } catch (IOException gone) {
      return FileTime.fromMillis(0);
    }
  }

  /** Adds the cluster's name to a message if this machine manages several clusters. */
  public String sentence(String text) {
    return alone ? text : name + ": " + text;
  }

  /**
   * Opens the cluster's store. This works without a connection as long as the cluster has been
   * reached before.
   */
  public Store store() {
    String identity = identity();
    return identity.isEmpty() ? reach() : ClusterConnection.remembered(settings, identity);
  }

  /** Returns the records in its {@link #store}. */
  public ClusterRecords records() {
    return new ClusterRecords(store());
  }

  /**
   * Connects to identify the cluster, and opens its store.
   *
   * @throws pivm.proxmox.ProxmoxException if it can't be reached
   */
  public Store reach() {
    try (ClusterConnection connection = ClusterConnection.open(settings)) {
      String identity = connection.cluster();
      remember(identity);
      return connection.store(settings, identity);
    }
  }

  /** Returns the cluster's unique id; empty if the cluster has never been reached. */
  String identity() {
    try {
      List<String> lines = Files.isRegularFile(note()) ? Files.readAllLines(note()) : List.of();
      // Ignore the stored id if the endpoint has changed, since the settings may now point to
      // another cluster.
      return lines.size() == 2 && lines.getFirst().equals(endpoint()) ? lines.getLast() : "";
    } catch (IOException unreadable) {
      return "";
    }
  }

  private void remember(String identity) {
    if (identity.equals(identity())) {
      return;
    }
    String note = endpoint() + "\n" + identity + "\n";
    if (settings.usesDatabase()) {
      new SharedClusters(settings, Stores.installation(settings)).identify(name, note);
    }
    try {
      OwnerOnly.replace(note(), note);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(note() + " can't be written", unwritable);
    }
  }

  private Path note() {
    return settings.directory().resolve(IDENTITY);
  }

  private String endpoint() {
    return Objects.requireNonNullElse(settings.settings().text(SettingKeys.ENDPOINT), "");
  }
}
