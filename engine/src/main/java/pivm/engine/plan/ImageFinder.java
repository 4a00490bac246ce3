package pivm.engine.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.image.CloudImages;
import pivm.engine.kinds.image.VersionOrder;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Finds the image that a name such as {@code debian-13} refers to.
 *
 * @param usual the storage to which images are downloaded
 */
public record ImageFinder(Proxmox proxmox, Observer observer, String usual) {
  /** A distribution with its version. */
  private static final Pattern NAMED = Pattern.compile("[a-z]+(?:-[a-z]+)*-[0-9][0-9.]*(?=[-_])");

  /**
   * Finds an image on a storage. If no storage has it, looks for an image that can be downloaded
   * from Proxmox's list of container templates or from the distribution.
   *
   * @param word the beginning of its file name, the whole volume id, or an image in a registry
   * @param guestNode the node that needs it; null for any
   * @throws PivmException if there is none
   */
  public FoundImage find(String word, GuestType type, @Nullable String guestNode) {
    if (word.startsWith(ImageReference.PREFIX)) {
      return new FoundImage(word, null);
    }
    Inventory inventory = observer.outline();
    boolean installer = word.contains(":iso/") || word.toLowerCase(Locale.ROOT).endsWith(".iso");
    if (installer && type == GuestType.LXC) {
      throw new PivmException(
          ExitCode.FAILED, word + " is an ISO image, which only a VM can start from; add --vm");
    }
    String content = installer ? "iso" : type == GuestType.LXC ? "vztmpl" : "import";
    Inventory listed = listed(inventory, content);
    SortedSet<String> volumes = volumes(listed, content, null);
    String anywhere = newest(word, volumes);
    String existing = newest(word, volumes(listed, content, guestNode));
    if (existing != null) {
      return new FoundImage(existing, null);
    }
    String node = downloadNode(inventory, guestNode);
    FoundImage offered =
        type == GuestType.LXC
            ? template(word, node)
            : published(word.toLowerCase(Locale.ROOT), node);
    if (anywhere != null) {
      // The plan says which node lacks it.
      return offered == null || !node.equals(guestNode)
          ? new FoundImage(anywhere, null)
          : offered.declaredAs(word + "-" + node);
    }
    if (offered == null) {
      String near = NearestName.find(word, words(volumes, type, node));
      throw new PivmException(
          ExitCode.FAILED,
          "There is no image "
              + word
              + " for a "
              + (type == GuestType.LXC ? "container" : "VM")
              + " on any storage, and none can be downloaded"
              + (near == null ? "." : "; did you mean " + near + "?"),
          type == GuestType.LXC
              ? "To list Proxmox's templates: pveam available; to refresh the list: pveam"
                  + " update"
              : "Declare it in the image manifest; see docs/guides/images.md");
    }
    return offered;
  }

  private Inventory listed(Inventory inventory, String content) {
    var wanted = new TreeMap<String, SortedSet<String>>();
    for (Storage storage : inventory.storages().values()) {
      for (Node node : inventory.nodes().values()) {
        if (node.online() && storage.content().contains(content) && storage.onNode(node.name())) {
          wanted.computeIfAbsent(node.name(), _ -> new TreeSet<>()).add(storage.id());
        }
      }
    }
    return observer.details(inventory, PlanningNeeds.listed(wanted));
  }

  private static SortedSet<String> volumes(
      Inventory listed, String content, @Nullable String node) {
    var found = new TreeSet<String>();
    for (Storage storage : listed.storages().values()) {
      storage.volumes().entrySet().stream()
          .filter(held -> node == null || storage.shared() || held.getKey().equals(node))
          .flatMap(held -> held.getValue().values().stream())
          .filter(volume -> volume.content().equals(content))
          .forEach(volume -> found.add(volume.id()));
    }
    return found;
  }

  /** Returns the short names of the available images, such as {@code debian-13}. */
  private SortedSet<String> words(SortedSet<String> volumes, GuestType type, String node) {
    var words = new TreeSet<String>(type == GuestType.LXC ? Set.of() : CloudImages.names());
    var files = new TreeSet<>(volumes);
    if (type == GuestType.LXC) {
      files.addAll(templates(proxmox, node));
    }
    for (String file : files) {
      Matcher named = NAMED.matcher(file(file));
      if (named.lookingAt()) {
        words.add(named.group());
      }
    }
    return words;
  }

  private static @Nullable String newest(String word, SortedSet<String> names) {
    String begin = word.toLowerCase(Locale.ROOT);
    return names.stream()
        .filter(name -> name.equals(word) || file(name).toLowerCase(Locale.ROOT).startsWith(begin))
        .max(Comparator.comparing(ImageFinder::file, VersionOrder.NEWEST_LAST))
        .orElse(null);
  }

  private static String file(String volume) {
    return volume.substring(volume.lastIndexOf('/') + 1);
  }

  private @Nullable FoundImage template(String word, String node) {
    String name = newest(word, templates(proxmox, node));
    return name == null
        ? null
        : new FoundImage(
            usual + ":vztmpl/" + name,
            Json.object().put("os", word).put("url", "pveam:" + name).put("node", node).build());
  }

  /** Returns the file names in Proxmox's list of container templates. */
  public static SortedSet<String> templates(Proxmox proxmox, String node) {
    var names = new TreeSet<String>();
    for (Json.Obj one : proxmox.call(ApiCall.get("/nodes/" + node + "/aplinfo")).objects()) {
      names.add(one.text("template", ""));
    }
    return names;
  }

  private @Nullable FoundImage published(String word, String node) {
    CloudImages.Published image = CloudImages.of(word);
    if (image == null) {
      return null;
    }
    Json.Builder entry = Json.object().put("os", word).put("url", image.url());
    if (image.renamed() != null) {
      entry.put("filename", image.renamed());
    }
    return new FoundImage(
        usual + ":import/" + image.file(), entry.put("type", "import").put("node", node).build());
  }

  /** Selects the node on which to download an image. */
  private static String downloadNode(Inventory inventory, @Nullable String preferred) {
    List<Node> online = new ArrayList<>(inventory.nodes().values());
    online.removeIf(node -> !node.online());
    return online.stream()
        .max(
            Comparator.comparing((Node node) -> node.name().equals(preferred))
                .thenComparingLong(ImageFinder::free)
                .thenComparing(Node::name))
        .map(Node::name)
        .orElseThrow(() -> new PivmException(ExitCode.FAILED, "No node is online."));
  }

  private static long free(Node node) {
    Long total = node.memoryTotal();
    Long used = node.memoryUsed();
    return total == null || used == null ? 0 : total - used;
  }
}
