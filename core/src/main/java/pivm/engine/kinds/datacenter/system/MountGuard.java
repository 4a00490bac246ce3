package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.text.PackagedText;

/**
 * Keeps a container from starting while a share or dataset that it uses isn't mounted. Every start
 * goes through one of two units (pve-container, {@code vm_start} in src/PVE/LXC.pm), which then run
 * {@code guard.sh} first.
 */
public final class MountGuard {
  /** Has the lines {@code PATH share UNIT} and {@code PATH dataset NAME}. */
  public static final String LIST = "/etc/lxc/zz-pivm.mounts";

  static final String SHARE = "share";
  static final String DATASET = "dataset";
  private static final String SCRIPT = "/etc/lxc/zz-pivm.sh";
  private static final List<String> PARTS =
      List.of(
          SCRIPT,
          "/etc/systemd/system/pve-container@.service.d/zz-pivm.conf",
          "/etc/systemd/system/pve-container-debug@.service.d/zz-pivm.conf");

  /** Without the script, all containers still start. */
  private static final String DROP_IN =
      """
      %s
      [Service]
      ExecStartPre=/bin/sh -c '[ ! -e %2$s ] || exec sh %2$s %%i'
      """
          .formatted(SystemDraft.HEADER, SCRIPT);

  private MountGuard() {}

  static List<String> questions() {
    return Stream.concat(
            Stream.of("paths"),
            Stream.concat(Stream.of(LIST), PARTS.stream()).map(path -> "path " + path))
        .toList();
  }

  /** Returns the names of the guarded units or datasets, by their paths. */
  static SortedMap<String, String> listed(String kind, NodeSystem system) {
    var all = new TreeMap<String, String>();
    system.lines(LIST).stream()
        .map(NodeSystem::words)
        .filter(words -> words.size() == 3 && words.get(1).equals(kind))
        .forEach(words -> all.put(words.getFirst(), words.getLast()));
    return all;
  }

  static boolean isInstalled(NodeSystem system) {
    return PARTS.stream().allMatch(path -> system.has("sum", path));
  }

  /**
   * @param path null ends the guard
   */
  static void set(String kind, String name, @Nullable String path, SystemDraft draft) {
    String end = " " + kind + " " + name;
    if (path != null && draft.after().lines(LIST).contains(path + end)) {
      draft.edit(LIST, draft.after().lines(LIST));
    } else {
      draft.editOwn(
          LIST, line -> line.endsWith(end), path == null ? List.of() : List.of(path + end));
    }
  }

  /** Returns the actions that make the guard exist exactly while its list does. */
  static List<String> actions(SystemDraft draft) {
    if (!draft.edits(LIST)) {
      return List.of();
    }
    List<String> all = new ArrayList<>();
    for (String path : PARTS) {
      String text = path.equals(SCRIPT) ? script() : DROP_IN;
      if (draft.after().lines(LIST).isEmpty()) {
        if (draft.before().has("sum", path)) {
          all.add("delete " + path);
        }
      } else if (!TextDigest.of(text, 32).equals(draft.before().fact("sum", path))) {
        all.add("put " + path + " 644 root:root " + SecretForm.base64(text));
      }
    }
    if (!all.isEmpty()) {
      all.add("refresh units");
    }
    return List.copyOf(all);
  }

  static String script() {
    return PackagedText.of(MountGuard.class, "guard.sh");
  }
}
