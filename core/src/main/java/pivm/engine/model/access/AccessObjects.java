package pivm.engine.model.access;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;

/**
 * The objects that a question is about, numbered so that a set of them is a {@link BitSet}. A path
 * that ends in {@code /*} stands for whatever is created there later.
 */
public final class AccessObjects {
  private static final int MOST_NAMES = 3;
  private static final List<String> NOUNS =
      List.of("guest", "future", "pool", "storage", "node", "path");

  private final List<String> paths;
  private final Inventory inventory;
  private final Map<String, Integer> numbers = new HashMap<>();
  private final Map<String, BitSet> byNoun = new LinkedHashMap<>();

  public AccessObjects(Collection<String> paths, Inventory inventory) {
    this.paths = List.copyOf(new LinkedHashSet<>(paths));
    this.inventory = inventory;
    NOUNS.forEach(noun -> byNoun.put(noun, new BitSet()));
    for (String path : this.paths) {
      byNoun
          .computeIfAbsent(flaw(path).isEmpty() ? noun(path) : "unmatched path", _ -> new BitSet())
          .set(numbers.size());
      numbers.put(path, numbers.size());
    }
  }

  /** Returns the paths of all guests, storages, nodes, pools and entries, and of future objects. */
  public static Set<String> everything(Inventory inventory, AccessState state) {
    var paths = new LinkedHashSet<String>();
    inventory.guests().keySet().forEach(vmid -> paths.add(AccessPaths.guest(vmid)));
    inventory.storages().keySet().forEach(id -> paths.add("/storage/" + id));
    inventory.nodes().keySet().forEach(name -> paths.add("/nodes/" + name));
    state.pools().keySet().forEach(name -> paths.add("/pool/" + name));
    Stream.concat(
            Stream.concat(AccessPaths.TOP.stream(), Stream.of("/mapping")),
            state.entries().stream().map(AccessEntry::path).sorted())
        .forEach(path -> {
          paths.add(path);
          if (!path.equals("/")
              && AccessPaths.isChecked(path)
              && List.of("pool", "path").contains(noun(path))) {
            paths.add(path + "/*");
          }
        });
    return paths;
  }

  private static String noun(String path) {
    if (path.equals("/vms/*")) {
      return "future";
    }
    return switch (path.endsWith("*") || AccessPaths.name(path).isEmpty()
        ? ""
        : AccessPaths.kind(path)) {
      case "vms" -> "guest";
      case "nodes" -> "node";
      case "pool" -> "pool";
      case "storage" -> "storage";
      default -> "path";
    };
  }

  public List<String> paths() {
    return paths;
  }

  public List<String> paths(BitSet set) {
    return set.stream().mapToObj(paths::get).toList();
  }

  public String first(BitSet set) {
    return paths.get(set.nextSetBit(0));
  }

  /** Ignores the paths that the question isn't about. */
  public BitSet setOf(Collection<String> some) {
    var set = new BitSet();
    some.stream().flatMap(path -> Stream.ofNullable(numbers.get(path))).forEach(set::set);
    return set;
  }

  public static BitSet both(BitSet one, BitSet other) {
    var both = (BitSet) one.clone();
    both.and(other);
    return both;
  }

  public static BitSet without(BitSet one, BitSet other) {
    var rest = (BitSet) one.clone();
    rest.andNot(other);
    return rest;
  }

  /**
   * {@code 14 guests, future guests, storage nas}. Paths such as {@code /vms} are only named if
   * there is nothing else.
   */
  public String text(BitSet set) {
    List<String> parts = new ArrayList<>();
    byNoun.forEach((noun, all) -> {
      BitSet some = both(set, all);
      if (noun.equals("path") && !parts.isEmpty()) {
        some =
            setOf(
                paths(some).stream()
                    .filter(path -> !path.matches("/(vms|pool|storage|nodes).*"))
                    .toList());
      }
      if (some.cardinality() > MOST_NAMES) {
        parts.add(
            noun.equals("path")
                ? outermost(paths(some))
                : CountedNouns.of(some.cardinality(), noun));
      } else {
        paths(some).forEach(path -> parts.add(name(noun, path)));
      }
    });
    return String.join(", ", parts);
  }

  /** Names the paths nearest to the root, and counts the others. */
  private static String outermost(List<String> paths) {
    return paths.stream()
            .sorted(Comparator.comparingInt(path -> AccessPaths.levels(path).size()))
            .limit(MOST_NAMES)
            .collect(Collectors.joining(", "))
        + " and "
        + CountedNouns.of(paths.size() - MOST_NAMES, "more path");
  }

  private String name(String noun, String path) {
    ObservedGuest guest = inventory.guest(AccessPaths.vmid(path));
    return switch (noun) {
      case "future" -> "future guests";
      case "path" -> path;
      case "unmatched path" -> path + " (" + flaw(path) + ")";
      default -> guest == null ? noun + " " + AccessPaths.name(path) : guest.asSubject().name();
    };
  }

  /** Says why privileges on a path give access to nothing at present; otherwise empty. */
  public String flaw(String path) {
    if (!AccessPaths.isChecked(path)) {
      return "no effect: Proxmox never checks this path";
    }
    String name = AccessPaths.name(path);
    int vmid = AccessPaths.vmid(path);
    return switch (noun(path)) {
      case "guest" ->
          inventory.guest(vmid) != null ? "" : absent("guest", inventory.wouldShow(vmid));
      case "node" -> inventory.node(name) != null ? "" : absent("node", true);
      case "storage" -> inventory.storage(name) != null ? "" : absent("storage", false);
      default -> "";
    };
  }

  private static String absent(String noun, boolean certain) {
    return (certain ? "there is no such " : "PIVM sees no such ") + noun;
  }
}
