package pivm.engine.rebuild;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.manifests.StateFolder;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Manager;
import pivm.engine.plan.identity.IdentityCheck;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitRestore;
import pivm.engine.rails.Actor;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ClusterStatus;

/** Checks that a rebuild may begin or continue, before anything is changed. */
public record RebuildStart(ClusterManager manager, @Nullable Kit kit) {
  private static final int PORT = 8006;
  private static final int WAIT_MILLIS = 2000;

  /**
   * @throws PivmException for an assistant, a timer or a commit
   */
  public static void needPerson(Actor actor) {
    if (!(actor instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          "Nothing was changed: only a person can rebuild a cluster.",
          "Ask the user to run this command in their own shell.");
    }
  }

  /** Keeps a second rebuild on this machine from beginning. */
  public static Store.Held lock(Manager given) {
    ClusterManager manager = ClusterManager.of(given);
    try {
      return new FileStore(downloads(manager)).lock("rebuild");
    } catch (Store.Busy busy) {
      throw new PivmException(ExitCode.FAILED, busy, String.valueOf(busy.getMessage()));
    }
  }

  /** Returns the folder for a kit from another machine. */
  public static Path downloads(Manager given) {
    ClusterManager manager = ClusterManager.of(given);
    return manager.context().store().downloads().resolve("rebuild");
  }

  /** Gives the git agent its files and its state back. */
  public static void restoreAgent(Manager given, Kit kit) throws IOException {
    ClusterManager manager = ClusterManager.of(given);
    new KitRestore(kit).agent(manager.context().store(), StateFolder.of(manager.workspace()));
  }

  /** Returns the rebuild that has begun on this cluster; null if none has. */
  public static @Nullable RebuildRecord earlier(Manager given) {
    ClusterManager manager = ClusterManager.of(given);
    return RebuildRecord.read(manager.context().store());
  }

  /** False if the person has confirmed a rebuild that goes on with this kit, or has ended. */
  public boolean needsConfirmation(@Nullable RebuildRecord earlier, @Nullable Path file) {
    return earlier == null
        || (file != null
            && (earlier.kit() == null || !file.normalize().equals(earlier.kit().normalize())))
        || !(earlier.ended() || RebuildRecord.isUnfinished(manager.identityCheck()));
  }

  private static PivmException refused(String why, String next) {
    return new PivmException(ExitCode.BLOCKED, "Nothing was changed: " + why, next);
  }

  /**
   * @param earlier the rebuild that has begun, if any
   */
  public void checkCluster(@Nullable RebuildRecord earlier) {
    IdentityCheck identity = manager.identityCheck();
    String dryRun =
        "To see what would come back if it were lost: "
            + manager.workspace().command("rebuild --dry-run");
    if (kit != null && kit.summary().cluster().equals(identity.fingerprint())) {
      throw refused(
          "the kit was written on this very cluster. For a single guest, use pivm guest restore; for a lost configuration file, see docs/guides/disaster.md.",
          dryRun);
    }
    if (earlier != null
        && kit != null
        && earlier.former() != null
        && !kit.summary().cluster().equals(earlier.former())) {
      throw refused(
          "this kit is of another cluster than the one whose rebuild has begun here.",
          "Use a kit of " + earlier.former() + ".");
    }
    if (earlier != null || kit != null) {
      return;
    }
    DesiredState declared = manager.declared().guests();
    if (declared.guests().isEmpty()) {
      throw refused(
          "there is no kit, and no manifest here declares a guest.",
          "Run it in the manifest folder, or add --kit FILE --key FILE.");
    }
    if (identity.problem().isEmpty()
        && (identity.recorded().contains(identity.fingerprint())
            || manager.connection().observer().listed().stream()
                .anyMatch(one -> declared.guest(one.vmid()) != null))) {
      throw refused("this cluster isn't new. For a single guest, use pivm guest restore.", dryRun);
    }
  }

  /**
   * Returns the former nodes at whose address a machine outside this cluster answers on Proxmox's
   * port.
   */
  public List<String> stillAnswering() {
    if (kit == null || !manager.connection().sharesNetwork(manager.workspace())) {
      return List.of();
    }
    List<String> own =
        ClusterStatus.read(manager.context().proxmox()).members().stream()
            .map(ClusterStatus.Member::address)
            .toList();
    return kit.summary().nodes().stream()
        .filter(one ->
            !one.address().isEmpty() && !own.contains(one.address()) && answers(one.address()))
        .map(one -> one.name() + " (" + one.address() + ")")
        .toList();
  }

  private static boolean answers(String address) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(address, PORT), WAIT_MILLIS);
      return true;
    } catch (IOException silent) {
      return false;
    }
  }

  /** Returns the record to run with; it isn't stored yet. */
  public RebuildRecord record(
      @Nullable RebuildRecord earlier,
      Path manifests,
      @Nullable Path kitFile,
      @Nullable Path key,
      RebuildChoices given) {
    manager.declared().check();
    if (earlier != null) {
      checkLateChoices(earlier, given);
    }
    RebuildChoices choices = earlier == null ? given : earlier.choices().and(given);
    List<String> others = manager.identityCheck().former();
    String former =
        kit != null
            ? kit.summary().cluster()
            : earlier != null ? earlier.former() : others.size() == 1 ? others.getFirst() : null;
    boolean ended = earlier != null && earlier.ended();
    var record =
        new RebuildRecord(
                former,
                manifests,
                kitFile,
                key,
                choices,
                ended ? List.of() : new FormerCluster(kit, manager.declared()).guests(),
                earlier == null ? new TreeMap<>() : earlier.done(),
                ended)
            .with(earlier == null ? List.of() : earlier.guests());
    Inventory seen = manager.context().observer().outline();
    record =
        record.with(
            record
                .guests(one -> seen.guest(one.vmid()) == null && (!ended || !one.isBack()))
                .stream()
                .map(one ->
                    choices.skipped().contains(one.vmid())
                        ? one.in(LostGuest.State.SKIPPED, List.of())
                        : one.isAwaited() ? one : one.in(LostGuest.State.MISSING, List.of()))
                .toList());
    checkGuests(record, given);
    checkNodes(record, seen);
    checkStorages(choices, seen);
    return record;
  }

  private static void checkLateChoices(RebuildRecord earlier, RebuildChoices given) {
    if (earlier.done().containsKey(ManifestAdditions.PART)
        && ((given.onlyDeclared() && !earlier.choices().onlyDeclared())
            || (given.freshSecrets() && !earlier.choices().freshSecrets()))) {
      throw refused(
          "--only-declared and --fresh-secrets can't be added once a rebuild has begun.",
          "Continue without them, then remove the objects and replace the logins that you don't want.");
    }
  }

  private static void checkGuests(RebuildRecord record, RebuildChoices given) {
    Set<Integer> awaited = new HashSet<>(record.vmids(LostGuest::isAwaited));
    for (String backup : given.backups()) {
      if (!awaited.contains(BackupName.owner(backup))) {
        throw refused(
            backup + " isn't the backup of a missing guest.",
            "pvesm list STORAGE shows the volumes; pivm guest restore replaces a guest that exists.");
      }
    }
    Set<Integer> all = record.vmids(_ -> true);
    for (int vmid : given.skipped()) {
      if (!all.contains(vmid)) {
        throw refused("the lost cluster had no guest " + vmid + ".", "Correct --skip.");
      }
    }
  }

  private static void checkNodes(RebuildRecord record, Inventory seen) {
    String present = "This cluster has " + SpelledNumbers.list(seen.nodes().keySet()) + ".";
    record
        .choices()
        .nodes()
        .forEach((old, next) -> {
          if (seen.node(next) == null || record.choices().nodes().containsKey(next)) {
            throw refused(
                old + " can't become " + next + ", which is no node or is itself replaced.",
                present);
          }
        });
    List<String> gone =
        record.guests(LostGuest::isAwaited).stream()
            .map(LostGuest::node)
            .filter(Objects::nonNull)
            .filter(node -> seen.node(record.choices().node(node)) == null)
            .distinct()
            .sorted()
            .toList();
    if (!gone.isEmpty()) {
      throw refused(
          "guests were on " + SpelledNumbers.list(gone) + ". " + present,
          "Join the missing nodes, or say where their guests go: "
              + gone.stream()
                  .map(node -> "--node " + node + "=" + seen.nodes().firstKey())
                  .collect(Collectors.joining(" ")));
    }
    List<String> offline =
        seen.nodes().keySet().stream().filter(node -> !seen.online(node)).toList();
    if (Boolean.FALSE.equals(seen.cluster().quorate()) || !offline.isEmpty()) {
      throw refused(
          offline.isEmpty()
              ? "the cluster has no quorum."
              : "not online: " + SpelledNumbers.list(offline) + ".",
          "Check it on a node: pvecm status");
    }
  }

  private void checkStorages(RebuildChoices choices, Inventory seen) {
    var known = new TreeSet<>(seen.storages().keySet());
    known.addAll(manager.declared().of(ResourceKinds.of(StorageRows.STORAGES)).objects().keySet());
    if (kit != null) {
      kit.summary().storages().forEach(one -> known.add(one.id()));
    }
    known.removeAll(choices.storages().keySet());
    choices
        .storages()
        .forEach((old, next) -> {
          if (!known.contains(next)) {
            throw refused(
                old + " can't become " + next + ", which is no storage or is itself replaced.",
                "Choose from " + SpelledNumbers.list(known) + ".");
          }
        });
  }

  public RebuildStart(Manager manager, @Nullable Kit kit) {
    this(ClusterManager.of(manager), kit);
  }
}
