package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.json.Json;

/**
 * The words that the running boot loader is set to pass. systemd-boot has them in one line, of
 * which only the declared words change. For GRUB, a file of PIVM's own drops and adds words
 * (pve-docs, system-booting.adoc).
 */
final class KernelArgs extends SystemShape {
  private static final String CMDLINE = "/etc/kernel/cmdline";
  private static final String GRUB = "/etc/default/grub.d/zz-pivm.cfg";
  private static final Pattern WORD = Pattern.compile("(?:[^\\s\"]++|\"[^\"]*+\")++");

  /** The arguments that decide which devices a node has, and whether it can pass them on. */
  static final Pattern FOR_DEVICES =
      Pattern.compile(
          ".*(iommu|vfio|blacklist).*|pci|pcie_acs_override|video|nomodeset|(i915|xe|amdgpu|nvidia\\w*)\\..*");

  private static final Set<String> FORBIDDEN =
      Set.of(
          "root",
          "boot",
          "init",
          "rdinit",
          "initrd",
          "rootflags",
          "rootfstype",
          "ro",
          "rw",
          "BOOT_IMAGE",
          "systemd.unit",
          "single",
          "emergency",
          "rescue",
          "break");

  /** What is added is left out of the recovery entry. */
  private static final String GRUB_CODE =
      """
      pivm_keep() (
        set -f
        for word in $1; do
          case " $pivm_drop " in *" $(echo "${word%%=*}" | tr - _) "*) ;; *) printf '%s ' "$word" ;; esac
        done
      )
      GRUB_CMDLINE_LINUX=$(pivm_keep "$GRUB_CMDLINE_LINUX")
      GRUB_CMDLINE_LINUX_DEFAULT=$(pivm_keep "$GRUB_CMDLINE_LINUX_DEFAULT")$pivm_add
      """;

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return survey();
  }

  @Override
  public List<String> survey() {
    return List.of("boot");
  }

  @Override
  @Nullable String forbidden(String key) {
    return FORBIDDEN.contains(key)
        ? "it decides whether the node boots, so PIVM doesn't change it; remove the entry"
        : null;
  }

  @Override
  public @Nullable String gap(String path, ObjectReader reader) {
    NodeSystem system = system(path, reader);
    return isGrub(system) || (system.has("node", "loader") && !system.value(CMDLINE).isEmpty())
        ? null
        : "it was booted neither by GRUB nor by systemd-boot with " + CMDLINE;
  }

  /** The kernel passes over an argument that it doesn't know. */
  @Override
  public List<String> doubts(DesiredObject entry) {
    String key = name(row().key(entry.id()));
    List<String> usual =
        List.of(
            "intel_iommu",
            "amd_iommu",
            "vfio_pci.ids",
            "pcie_acs_override",
            "initcall_blacklist",
            "module_blacklist",
            "modprobe.blacklist",
            "mitigations");
    String meant = usual.contains(key) ? null : NearestName.find(key, usual);
    return meant == null || entry.absent() || Math.abs(meant.length() - key.length()) > 1
        ? List.of()
        : List.of("did you mean " + meant + "?");
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    if (row().key(id).matches("hugepagesz?") && values.getOrDefault("value", "").contains(" ")) {
      return Map.of(
          "value",
          "can only be one number or size; set 2 MiB pages beside it with the sysctl vm.nr_hugepages");
    }
    return values.getOrDefault("value", "").matches("[^= ]+ .*=.*")
        ? Map.of("value", "holds a second argument; give each its own entry")
        : Map.of();
  }

  private static boolean isGrub(NodeSystem system) {
    return system.fact("node", "loader").equals("grub");
  }

  private static List<String> words(String line) {
    return WORD.matcher(line).results().map(java.util.regex.MatchResult::group).toList();
  }

  /** Proxmox only reads the first line. */
  private static List<String> stored(NodeSystem system) {
    return words(
        isGrub(system)
            ? system.fact("node", "grub")
            : system.lines(CMDLINE).stream().findFirst().orElse(""));
  }

  private static String name(String word) {
    return KernelModules.normal(word.split("=", 2)[0]);
  }

  /** Returns an argument's words, spelled like the key. */
  private static List<String> only(String key, List<String> words) {
    return words.stream()
        .filter(word -> name(word).equals(name(key)))
        .map(word -> key + word.substring(key.length()))
        .distinct()
        .toList();
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    List<String> words = stored(system);
    for (String word : words) {
      String key =
          asked(system).keySet().stream()
              .filter(one -> name(one).equals(name(word)))
              .findFirst()
              .orElse(word.split("=", 2)[0]);
      all.put(
          key,
          Json.object()
              .put(
                  "value",
                  only(key, words).stream()
                      .filter(one -> one.contains("="))
                      .map(one -> one.split("=", 2)[1])
                      .collect(Collectors.joining(" ")))
              .put(BUILT_IN, key.equals("quiet"))
              .build());
    }
    all.keySet().removeAll(FORBIDDEN);
    return all;
  }

  @Override
  public List<Address> provides(ObjectDifference change) {
    return FOR_DEVICES.matcher(name(row().key(change.id()))).matches()
        ? anything(change)
        : List.of();
  }

  @Override
  public boolean awaitsReboot(ObjectDifference change, ObjectFacts facts) {
    String key = row().key(change.id());
    NodeSystem system = system(row().owner(change.id()), facts.reader());
    return !only(key, words(system.value("/proc/cmdline"))).equals(wordsAfter(key, change));
  }

  private static List<String> wordsAfter(String key, ObjectDifference change) {
    String value = change.after().get("value");
    return change.removes()
        ? List.of()
        : value == null ? List.of(key) : words(value).stream().map(one -> key + "=" + one).toList();
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    String value = change.after().get("value");
    List<String> wanted = wordsAfter(key, change);
    NodeSystem system = draft.after();
    if (isGrub(system)) {
      boolean asBase = only(key, words(system.fact("node", "grub-base"))).equals(wanted);
      List<String> drop =
          replaced(variable(system, "pivm_drop"), key, asBase ? List.of() : List.of(name(key)));
      List<String> add = replaced(variable(system, "pivm_add"), key, asBase ? List.of() : wanted);
      draft.editOwn(
          GRUB,
          _ -> true,
          drop.isEmpty()
              ? List.of()
              : ("pivm_drop='"
                      + String.join(" ", drop)
                      + "'\npivm_add='"
                      + String.join(" ", add)
                      + "'\n"
                      + GRUB_CODE)
                  .lines()
                  .toList());
    } else {
      draft.edit(
          CMDLINE,
          Stream.concat(
                  Stream.of(String.join(" ", replaced(stored(system), key, wanted))),
                  system.lines(CMDLINE).stream().skip(1))
              .toList());
    }
    draft.takes(String.join(" ", wanted));
    draft.refreshLoader();
    if (key.equals("hugepages") && value != null) {
      draft.reserves(
          value,
          Stream.of("hugepagesz", "default_hugepagesz")
                  .anyMatch(size -> "1G".equalsIgnoreCase(wanted(system, size, "value")))
              ? 1 << 20
              : 2048);
    }
    if (key.endsWith("iommu") && "off".equals(value)) {
      draft.note("no VM can then start with a PCI device");
    }
    draft.needsReboot("=" + name(key), only(key, words(system.value("/proc/cmdline"))).toString());
    if (name(key).matches("net\\.(ifnames|naming_scheme)|pci")) {
      draft.note("it may rename the network cards, which cuts the node off");
    }
  }

  private static List<String> variable(NodeSystem system, String name) {
    return system.lines(GRUB).stream()
        .filter(line -> line.startsWith(name + "="))
        .flatMap(line -> words(line.substring(name.length() + 1).replace("'", "")).stream())
        .toList();
  }

  /**
   * A changed argument keeps its place. What follows two dashes isn't for the kernel. The size of
   * huge pages has to precede their number.
   */
  private static List<String> replaced(List<String> words, String key, List<String> wanted) {
    Predicate<String> other = word -> !name(word).equals(name(key));
    var all = new ArrayList<>(words.stream().filter(other).toList());
    all.addAll(
        (int)
            words.stream()
                .takeWhile(
                    other.and(word ->
                        !word.equals("--")
                            && !(key.equals("hugepagesz") && name(word).equals("hugepages"))))
                .count(),
        wanted);
    return all;
  }

  @Override
  @Nullable FieldChange running(String key, NodeSystem system) {
    List<String> wanted = only(key, stored(system));
    List<String> now = only(key, words(system.value("/proc/cmdline")));
    return now.equals(wanted)
        ? null
        : SystemDraft.isChangedSinceBoot(system, "=" + name(key), wanted.toString())
            ? untilReboot(system, shown(now), shown(wanted))
            : new FieldChange(
                "running",
                shown(now),
                shown(wanted),
                ChangeEffect.PENDING,
                "it waits for a reboot; if it was set by hand, first run on the node: "
                    + (isGrub(system) ? "update-grub" : "proxmox-boot-tool refresh"));
  }

  private static String shown(List<String> words) {
    return words.isEmpty() ? "without it" : String.join(" ", words);
  }
}
