package pivm.engine.model.inventory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * The cluster-wide facts that determine on which nodes a guest can run. Each fact is only read for
 * guests that depend on it.
 *
 * @param ha null if the state of the HA manager wasn't read
 * @param files the volume IDs of ISO images, snippets, and the disks on storages with local
 *     cloud-init drives; a listing is missing if it wasn't read
 * @param mappings mapped devices and directories by kind and name ({@code pci/gpu}); missing if not
 *     read, or hidden from the user
 * @param versions by node; missing if not read
 * @param unlistedBridges by node, the bridges that its running guests were seen to use although
 *     Proxmox doesn't list them, such as those in /etc/network/interfaces.d
 * @param unread the facts that Proxmox refused to give
 * @param sharers for the guests that a plan changes, the others that may have one of their volumes
 * @param lost other owners' volumes that guests have although they are gone; without a node if
 *     their storage is shared
 * @param iommu by node, whether it can pass PCI devices to VMs; missing if not read
 * @param usb by node, the ids and ports of its USB devices; missing if not read
 * @param refusedVmids those of a plan's new guests that the datacenter's {@code next-id} forbids,
 *     each with what that option allows
 */
public record HostingFacts(
    ClusterVotes votes,
    @Nullable HaManager ha,
    Map<Listing, Set<String>> files,
    Map<String, Mapping> mappings,
    Machines machines,
    Map<String, ProxmoxVersion> versions,
    Map<String, Set<String>> unlistedBridges,
    List<UnreadPart> unread,
    Map<Integer, Set<Integer>> sharers,
    Set<VolumeName> lost,
    Map<String, Boolean> iommu,
    Map<String, Set<String>> usb,
    PathFacts paths,
    Map<Integer, String> refusedVmids) {

  /** Names the status of HA's manager among the unread facts. */
  public static final String HA_STATE = "state of HA";

  public static final HostingFacts UNREAD =
      new HostingFacts(
          ClusterVotes.UNKNOWN,
          null,
          Map.of(),
          Map.of(),
          new Machines(Map.of(), Map.of()),
          Map.of(),
          Map.of(),
          List.of(),
          Map.of(),
          Set.of(),
          Map.of(),
          Map.of(),
          PathFacts.NONE,
          Map.of());

  public HostingFacts {
    files = Map.copyOf(files);
    mappings = Map.copyOf(mappings);

    versions = Map.copyOf(versions);
    unlistedBridges = Map.copyOf(unlistedBridges);
    unread = List.copyOf(unread);
    sharers = Map.copyOf(sharers);
    lost = Set.copyOf(lost);
  }

  /**
   * The files of one content type that a node sees on a storage.
   *
   * @param content {@code iso}, {@code snippets} or {@code images}
   */
  public record Listing(String storage, String node, String content) {}

  /**
   * A mapped device or directory.
   *
   * @param entries such as {@code node=pve-1,path=0000:01:00}
   * @param live true if it is marked {@code live-migration-capable}
   */
  public record Mapping(List<String> entries, boolean live) {
    /** Reads the entries of {@code map}, one in each line. */
    public static Mapping of(String map, boolean live) {
      return new Mapping(map.lines().toList(), live);
    }

    public Set<String> nodes() {
      return entries.stream()
          .flatMap(entry -> part(entry, "node"))
          .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the {@code path} of each entry for a node. */
    public List<String> pathsOn(String node) {
      return entries.stream()
          .filter(entry -> part(entry, "node").anyMatch(node::equals))
          .flatMap(entry -> part(entry, "path"))
          .toList();
    }

    private static Stream<String> part(String entry, String name) {
      return Stream.of(entry.split(",", -1))
          .map(String::strip)
          .filter(part -> part.startsWith(name + "="))
          .map(part -> part.substring(name.length() + 1));
    }
  }

  /**
   * Returns the folders that a mapping stands for on a node; none for a device, or if it is unread.
   */
  public List<String> mappedFolders(String name, String node) {
    Mapping mapping = name.startsWith("dir/") ? mappings.get(name) : null;
    return mapping == null ? List.of() : mapping.pathsOn(node);
  }

  public HostingFacts withMapping(String name, Mapping mapping) {
    var all = new HashMap<>(mappings);
    all.put(name, mapping);
    return changed(copy -> copy.mappings = all);
  }

  public HostingFacts withHa(HaManager other) {
    return changed(copy -> copy.ha = other);
  }

  /** Adds a snippet to every listing of its storage. */
  public HostingFacts withSnippet(String volume) {
    return withFile(volume, null, true);
  }

  /**
   * Adds or removes a file in the listings that were read.
   *
   * @param node null for all nodes
   */
  public HostingFacts withFile(String volume, @Nullable String node, boolean present) {
    var all = new HashMap<>(files);
    all.replaceAll((listing, held) ->
        volume.startsWith(listing.storage() + ":" + listing.content() + "/")
                && (node == null || node.equals(listing.node()))
            ? Stream.concat(held.stream(), Stream.of(volume))
                .filter(one -> present || !one.equals(volume))
                .collect(Collectors.toUnmodifiableSet())
            : held);
    return changed(copy -> {
      copy.files = all;
      copy.paths = paths.withFile(volume, node, present);
    });
  }

  public HostingFacts withVersions(Map<String, ProxmoxVersion> read, List<UnreadPart> refused) {
    return changed(copy -> {
      copy.versions = read;
      copy.unread = Stream.concat(unread.stream(), refused.stream()).distinct().toList();
    });
  }

  public boolean lacksHaState() {
    return ha == null && unread.stream().anyMatch(one -> one.subject().equals(HA_STATE));
  }

  /** Names a node's version among the unread facts. */
  public static String versionOf(String node) {
    return "version of " + node;
  }

  /**
   * Returns why a node's version is missing; null unless reading it has failed.
   *
   * @param node null for any node
   */
  public @Nullable UnreadPart unreadVersion(@Nullable String node) {
    return unread.stream()
        .filter(one ->
            node == null
                ? one.subject().startsWith(versionOf(""))
                : one.subject().equals(versionOf(node)))
        .filter(one ->
            versions.keySet().stream()
                .map(HostingFacts::versionOf)
                .noneMatch(one.subject()::equals))
        .findFirst()
        .orElse(null);
  }

  public HostingFacts withUnlistedBridges(Map<String, Set<String>> seen) {
    return changed(copy -> copy.unlistedBridges = seen);
  }

  public HostingFacts withSharers(Map<Integer, Set<Integer>> found) {
    return changed(copy -> copy.sharers = found);
  }

  public HostingFacts withRefusedVmids(Map<Integer, String> found) {
    return changed(copy -> copy.refusedVmids = found);
  }

  public HostingFacts withPaths(PathFacts read) {
    return changed(copy -> copy.paths = read);
  }

  /** Returns a copy in which a node's IOMMU is unread. */
  public HostingFacts withoutIommuOf(String node) {
    var others = new HashMap<>(iommu);
    others.remove(node);
    return changed(copy -> copy.iommu = others);
  }

  public boolean isLost(String volume, String node) {
    return lost.contains(new VolumeName(volume, node)) || lost.contains(new VolumeName(volume, ""));
  }

  public HostingFacts withVotes(ClusterVotes read) {
    return changed(copy -> copy.votes = read);
  }

  /**
   * QEMU's machine versions; each is missing if it wasn't read.
   *
   * @param newest the newest one that each node has
   * @param running the one that each VM is running with
   */
  public record Machines(Map<String, MachineVersion> newest, Map<Integer, MachineVersion> running) {
    public Machines {
      newest = Map.copyOf(newest);
      running = Map.copyOf(running);
    }

    /**
     * Returns the version that a VM needs on another node; null if it is unknown, or if any will
     * do.
     */
    public @Nullable MachineVersion needed(int vmid, GuestConfig config, boolean live) {
      return live && running.containsKey(vmid)
          ? running.get(vmid)
          : MachineVersion.of(config.value("machine"));
    }
  }

  private HostingFacts changed(Consumer<Copy> change) {
    var copy = new Copy();
    change.accept(copy);
    return new HostingFacts(
        copy.votes,
        copy.ha,
        copy.files,
        copy.mappings,
        copy.machines,
        copy.versions,
        copy.unlistedBridges,
        copy.unread,
        copy.sharers,
        copy.lost,
        copy.iommu,
        copy.usb,
        copy.paths,
        copy.refusedVmids);
  }

  private final class Copy {
    ClusterVotes votes = votes();
    @Nullable HaManager ha = ha();
    Map<Listing, Set<String>> files = files();
    Map<String, Mapping> mappings = mappings();
    Machines machines = machines();
    Map<String, ProxmoxVersion> versions = versions();
    Map<String, Set<String>> unlistedBridges = unlistedBridges();
    List<UnreadPart> unread = unread();
    Map<Integer, Set<Integer>> sharers = sharers();
    Set<VolumeName> lost = lost();
    Map<String, Boolean> iommu = iommu();
    Map<String, Set<String>> usb = usb();
    PathFacts paths = paths();
    Map<Integer, String> refusedVmids = refusedVmids();
  }
}
