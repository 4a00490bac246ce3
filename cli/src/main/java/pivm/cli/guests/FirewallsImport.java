package pivm.cli.guests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.CommandCall;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.edit.FirewallAdoption;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.edit.FirewallEditor;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.report.PrintableText;
import pivm.engine.text.ManifestFormatter;

/**
 * The part of {@code pivm import} that declares the firewall, from the cluster or from {@code .fw}
 * files.
 */
final class FirewallsImport {
  private FirewallsImport() {}

  /** True if a word of the command is for this part. */
  static boolean takes(CommandCall call, ClusterManager manager, String word) {
    return isFile(call, word) || SelectedResources.isFirewall(manager, word);
  }

  private static boolean isFile(CommandCall call, String word) {
    return word.endsWith(".fw") && Files.isRegularFile(call.workspace().directory().resolve(word));
  }

  /**
   * @param newcomers the guests that the same command declares
   */
  static KindImport read(
      CommandCall call, ClusterManager manager, Inventory inventory, List<ObservedGuest> newcomers)
      throws IOException {
    List<String> words = call.parsed().parameters();
    boolean named = words.stream().anyMatch(word -> SelectedResources.isFirewall(manager, word));
    boolean required =
        !call.parsed().has(ObjectsImport.ALL) && !words.contains(ClusterCollections.EVERY);
    var edits = new FirewallAdoption(manager);
    var fields = new LinkedHashMap<FirewallScope, List<String>>();
    List<String> leftOut = new ArrayList<>();
    if (named || call.parsed().has(ObjectsImport.ALL)) {
      var guests = new TreeSet<Integer>();
      manager.declared().guests().guests().stream()
          .filter(one ->
              one.power() != DesiredGuest.Power.ABSENT
                  && !one.ignored().contains(DeclaredFirewall.FIELD)
                  && inventory.guest(one.vmid()) != null)
          .forEach(one -> guests.add(one.vmid()));
      newcomers.forEach(one -> guests.add(one.vmid()));
      edits.readAll(inventory, guests, leftOut::add).stream()
          .filter(one -> named || one.declared().isEmpty())
          .forEach(one ->
              fields.put(
                  one.owner(),
                  one.all(
                      leftOut::add,
                      part ->
                          call.printProgress(
                              "note: "
                                  + PrintableText.line(part)
                                  + " stays as it is, undeclared, because Proxmox's API wouldn't accept it"))));
      if (fields.values().stream().anyMatch(own -> !own.isEmpty())) {
        call.printProgress(
            "note: at the first change, Proxmox drops a .fw file's comment lines and the lines that it can't parse; keep a copy of hand-written files");
      }
      if (required && guests.size() < inventory.guests().size()) {
        call.printProgress(
            "note: only declared guests get their rules; to import the others too: pivm import --all");
      }
    }
    for (String word : words.stream().filter(one -> isFile(call, one)).toList()) {
      Path file = call.workspace().directory().resolve(word).normalize();
      FirewallScope owner = owner(call, file, inventory);
      List<String> lines =
          new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
              .replace("\uFEFF", "")
              .lines()
              .toList();
      FirewallConfig config = FirewallFile.parse(lines);
      skipped(lines).forEach(reason -> leftOut.add(word + ":" + reason));
      fields.put(
          owner,
          new FirewallImport(
                  owner,
                  MaintainedSet.written(config, owner, config),
                  edits.declared().of(owner),
                  true)
              .own(leftOut::add));
    }
    leftOut.forEach(one -> call.shell().err().println("left out: " + PrintableText.line(one)));
    fields.values().removeIf(List::isEmpty);
    return new KindImport(
        ResourceKinds.FIREWALL,
        "firewall",
        fields.keySet().stream().map(FirewallScope::word).toList(),
        fields.isEmpty() ? List.of() : List.of(new ManifestChange.SetFirewalls(fields)),
        () ->
            fields.entrySet().stream()
                .map(one -> manifest(one.getKey(), one.getValue()))
                .collect(Collectors.joining()),
        leftOut.isEmpty() || !required);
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

  private static String manifest(FirewallScope owner, List<String> own) {
    return owner.vmid() == 0
        ? FirewallEditor.shared(FirewallEditor.EMPTY, owner, own)
        : ManifestFormatter.format(
            FirewallEditor.guests("[{\"vmid\": " + owner.id() + "}]", Map.of(owner.vmid(), own)));
  }
}
