package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/** The installed packages that are declared, or were added after the installation. */
final class NodePackages extends SystemShape {
  private static final Pattern NEEDED =
      Pattern.compile(
          "proxmox-(ve|default-kernel|kernel-helper)|pve-(manager|cluster|container|ha-manager|qemu-kvm)|qemu-server|corosync|openssh-server|ifupdown2|systemd(-sysv|-boot-efi)?|grub-(pc|efi-amd64)|zfs-initramfs|lvm2|apt|pivm");
  private static final Pattern OF_PROXMOX =
      Pattern.compile(
          "(proxmox|pve|linux)-(kernel|image|headers)-\\d.*|(grub|shim|ceph|libpve|libproxmox).*");

  private static final int MOST_NAMED = 6;

  @Override
  public List<Address> provides(ObjectDifference change) {
    return change.removes() ? List.of() : anything(change);
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return List.of((wanted.equals(NodeSystem.ABSENT) ? "remove " : "install ") + key);
  }

  @Override
  public List<String> survey() {
    return List.of("packages");
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    Stream.concat(
            asked(system).keySet().stream(),
            system.all("added").keySet().stream()
                .filter(
                    name -> !NEEDED.matcher(name).matches() && !OF_PROXMOX.matcher(name).matches()))
        .filter(name -> system.has("package", name))
        .forEach(name ->
            all.put(
                name,
                Json.object()
                    .putIfPresent("hold", system.fact("package", name).equals("1") ? "1" : null)
                    .build()));
    return all;
  }

  @Override
  public String state(String key, NodeSystem system) {
    return system.has("package", key) ? "installed" : "not installed";
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    if (change.written().containsKey("hold")) {
      draft.run(
          SystemDraft.Stage.MARKS,
          "mark " + key + ("1".equals(change.after().get("hold")) ? " hold" : " unhold"));
    }
    if (change.action() == ChangeAction.CHANGE) {
      return;
    }
    NodeSystem system = draft.before();
    List<String> others = NodeSystem.words(system.fact("apt-removes", key));
    List<String> needed =
        Stream.concat(Stream.of(key).filter(_ -> change.removes()), others.stream())
            .filter(name -> NEEDED.matcher(name).matches() || system.has("essential", name))
            .toList();
    List<String> undeclared =
        others.stream().filter(name -> !NodeSystem.ABSENT.equals(asked(system).get(name))).toList();
    if (!needed.isEmpty()) {
      draft.refuse("apt would remove " + SpelledNumbers.list(needed) + ", which the node needs");
    } else if (!undeclared.isEmpty()) {
      draft.refuse(
          "apt would also remove "
              + SpelledNumbers.list(undeclared)
              + "; to allow that, declare each with \"state\": \"absent\"");
    } else if (system.has("apt-refuses", key)) {
      if (system.has("node", "lists") && !draft.configuresApt()) {
        draft.refuse("apt says: " + system.fact("apt-refuses", key));
      }
      draft.note("apt doesn't offer it yet; the package lists are read again first");
    }
    AptForecast.FURTHER.forEach((topic, words) -> {
      List<String> names = List.copyOf(system.all(topic).keySet());
      if (!names.isEmpty()) {
        draft.note("on this node, " + words + some(names));
      }
    });
    draft.note("neither a failure nor an undo takes this back");
    draft.run(SystemDraft.Stage.PACKAGES, key + (change.removes() ? "-" : ""));
  }

  private static String some(List<String> names) {
    return names.size() <= MOST_NAMED
        ? SpelledNumbers.list(names)
        : String.join(", ", names.subList(0, MOST_NAMED - 1))
            + " and "
            + (names.size() - MOST_NAMED + 1)
            + " more packages";
  }

  @Override
  public @Nullable UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return done.isCreated()
        ? done.remainder("it stays installed", "pivm node-package remove " + done.id())
        : done.removed() && now == null
            ? done.remainder("it stays removed", "pivm node-package add " + done.id())
            : null;
  }
}
