package pivm.cli.guests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import pivm.cli.terminal.CommandCall;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.answers.kind.FirewallContract;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.orders.Manager;

/** Reads the {@code .fw} files that {@code pivm import} names. */
final class FirewallFiles {
  private FirewallFiles() {}

  static boolean isFile(CommandCall call, String word) {
    return word.endsWith(".fw") && Files.isRegularFile(call.workspace().directory().resolve(word));
  }

  static Adoption read(CommandCall call, Manager manager, Inventory inventory) throws IOException {

    var fields = new LinkedHashMap<FirewallScope, List<String>>();
    List<String> leftOut = new ArrayList<>();
    for (String word :
        call.parsed().parameters().stream().filter(one -> isFile(call, one)).toList()) {
      Path file = call.workspace().directory().resolve(word).normalize();
      FirewallScope owner = owner(call, file, inventory);
      List<String> lines = SafeFile.readWithoutMark(file).lines().toList();
      FirewallConfig config = FirewallFile.parse(lines);
      skipped(lines).forEach(reason -> leftOut.add(word + ":" + reason));
      fields.put(
          owner,
          new FirewallImport(
                  owner,
                  MaintainedSet.written(config, owner, config),
                  manager.declared().firewall().of(owner),
                  true)
              .own(leftOut::add));
    }
    return FirewallContract.adoption(fields, leftOut, !call.parsed().has(ObjectsImport.ALL));
  }

  private static FirewallScope owner(CommandCall call, Path file, Inventory inventory) {
    String stem = String.valueOf(file.getFileName()).replaceFirst("\\.fw$", "");
    String node =
        stem.equals("host") && file.getNameCount() > 1
            ? file.getName(file.getNameCount() - 2).toString()
            : stem;
    if (stem.equals("cluster")) {
      return FirewallScope.CLUSTER;
    }
    if (GuestSelector.VMID.matcher(stem).matches()) {
      return FirewallScope.guest(Integer.parseInt(stem));
    }
    if (inventory.node(node) != null) {
      return FirewallScope.node(node);
    }
    if (file.endsWith("sdn/firewall/" + stem + ".fw")) {
      return FirewallScope.vnet(stem);
    }
    throw call.parsed()
        .usage(
            "the name "
                + stem
                + ".fw doesn't say whose rules these are; call it cluster.fw, VMID.fw, NODE.fw or sdn/firewall/VNET.fw");
  }

  /** Returns the number of each line that Proxmox would skip too. */
  private static List<String> skipped(List<String> lines) {
    List<String> found = new ArrayList<>();
    String section = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (line.startsWith("[")) {
        section = line;
      } else if (line.matches("[^#].*")
          && FirewallFile.parse(List.of(section, line))
              .equals(FirewallFile.parse(List.of(section)))) {
        found.add((i + 1) + ": this line can't be parsed" + reason(section, line));
      }
    }
    return found;
  }

  private static String reason(String section, String line) {
    if (section.isEmpty()) {
      return ": it is in no section; put a header such as [RULES] or [OPTIONS] above it";
    }
    try {
      if (section.matches("(?i)\\[(rules|group).*")) {
        var _ = FirewallRule.parse(line);
      }
      return "";
    } catch (IllegalArgumentException invalid) {
      return ": " + invalid.getMessage();
    }
  }
}
