package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.text.SpelledNumbers;

/** Finds what a kernel's command line, or a file for modprobe, keeps the node itself from using. */
final class TakenDrivers {
  private static final Pattern MODULES =
      Pattern.compile(
          "(?m)(?:^\\s*blacklist\\s+|(?<!initcall_)blacklist=|^\\s*install\\s+(?=\\S+\\s+\\S*(?:true|false)))([\\w,-]+)");
  private static final Pattern DEVICES =
      Pattern.compile("(?:vfio.pci|pci.stub)(?:\\.|\\h(?:.*\\h)?)ids=\"?([\\p{XDigit}x:,]+)");

  private TakenDrivers() {}

  /** Returns modules by their names, and PCI devices as {@code 10de:1b81}. */
  static List<String> in(String configuration) {
    String text = configuration.replaceAll("(?m)^\\s*#.*", "");
    return Stream.concat(listed(MODULES, text).map(KernelModules::normal), devices(text).stream())
        .toList();
  }

  static List<String> devices(String text) {
    return listed(DEVICES, text)
        .map(id ->
            id.toLowerCase(Locale.ROOT).replace("0x", "").replaceFirst("^(\\w+:\\w+):.*", "$1"))
        .toList();
  }

  /**
   * Says which of the devices a node lacks, and what it has instead. They may be installed later.
   */
  static Optional<String> missing(String configuration, NodeSystem system) {
    var ids = new TreeMap<>(system.all("device"));
    ids.replaceAll((_, words) -> words.split(" ", 2)[0]);
    List<String> missing =
        devices(configuration).stream().filter(id -> !ids.containsValue(id)).toList();
    List<String> cards =
        ids.entrySet().stream()
            .filter(one -> system.has("graphics", one.getKey().replaceFirst("\\.\\d$", ".0")))
            .map(one -> one.getValue() + " at " + one.getKey())
            .toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            system.node()
                + " has no device "
                + String.join(" or ", missing)
                + (cards.isEmpty()
                    ? ", and no graphics card"
                    : "; its graphics cards have " + SpelledNumbers.list(cards)));
  }

  private static Stream<String> listed(Pattern pattern, String text) {
    return pattern.matcher(text).results().flatMap(found -> Stream.of(found.group(1).split(",")));
  }
}
