package pivm.engine.kinds.datacenter.ha;

import java.util.HashSet;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.proxmox.config.CachedPatterns;

/** The values of an HA rule (pve-ha-manager, src/PVE/HA/Rules.pm and Rules/NodeAffinity.pm). */
final class AffinityFormats {
  static final FieldFormat RESOURCES =
      FieldFormat.matching("(vm|ct):[1-9]\\d{2,8}", "vm:VMID for a VM or ct:VMID for a container")
          .each()
          .normalized(list ->
              sorted(list.toLowerCase(Locale.ROOT).replace("qemu:", "vm:").replace("lxc:", "ct:")));

  static final FieldFormat NODES =
      new FieldFormat(
              "a list of nodes, such as [\"pve-1:2\", \"pve-2\"]", AffinityFormats::nodesProblem)
          .normalized(list ->
              sorted(
                  list.contains(":0")
                      ? list.replaceAll(":0+(?=\\d)", ":").replaceAll(":0(?=,|$)", "")
                      : list));

  static final FieldFormat COMMENT = FieldFormat.COMMENT.sentAs(HaRule::encodedComment);

  private AffinityFormats() {}

  private static String sorted(String list) {
    return CollectionField.set(CollectionField.words(list));
  }

  private static @Nullable String nodesProblem(String list) {
    var names = new HashSet<String>();
    for (String word : CollectionField.words(list)) {
      String name = word.split(":", 2)[0];
      if (!CachedPatterns.matches(SchemaFields.NODE_NAME + "(:\\d{1,9})?", word)) {
        return "has '" + word + "'; write NODE or NODE:PRIORITY, such as pve-1:2";
      } else if (!names.add(name)) {
        return "has two priorities for " + name + "; remove one";
      }
    }
    return null;
  }
}
