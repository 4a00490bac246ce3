package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.json.Json;

/** A script exists once it has ended well on a node. Only the node's record tells that. */
final class NodeScripts extends SystemShape {
  static final String RAN = "script:";

  @Override
  public List<Address> provides(ObjectDifference change) {
    return change.removes() ? List.of() : anything(change);
  }

  @Override
  ClusterCollection row() {
    return SystemRows.SCRIPTS;
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return List.of();
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    system
        .all("record")
        .forEach((name, version) -> {
          if (name.startsWith(RAN)) {
            all.put(
                name.substring(RAN.length()),
                Json.object().put(DeclaredContent.VERSION, version).build());
          }
        });
    return all;
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    String text = draft.content(change.after().get(DeclaredContent.VERSION));
    if (change.removes()) {
      draft.note("the node only forgets that it ran; what it did stays");
      draft.remember(RAN + key, null);
    } else if (text == null) {
      draft.refuse(
          "its text is missing or was just edited; declare source or text, without a version");
    } else if (text.lines().anyMatch(line -> line.matches("(systemctl )?reboot( now)?\\s*"))) {
      draft.refuse(
          "it would reboot the node under its guests; take that line out, and use pivm node reboot");
    } else {
      draft.note("it runs as root; what it does can't be compared or undone");
      draft.script(key, text);
    }
  }

  @Override
  public UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return new UndoRemainder(
        done.subject(),
        done.removed() ? "it isn't run again" : "what this version of it did stays",
        "");
  }
}
