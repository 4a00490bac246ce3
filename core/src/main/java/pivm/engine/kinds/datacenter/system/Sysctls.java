package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.inventory.NodeSystem;
import pivm.proxmox.json.Json;

/** A sysctl exists if a file in {@code /etc/sysctl.d} sets it. PIVM's own file is read last. */
final class Sysctls extends SystemShape {
  static final String FOLDER = "/etc/sysctl.d/";
  private static final String OWN = FOLDER + "zz-pivm.conf";
  private static final Pattern LINE = Pattern.compile("\\s*-?(\\w[^=\\s]*)\\s*=(.*)");
  private static final Set<String> ONE_WAY =
      Set.of(
          "kernel.modules_disabled=1",
          "kernel.kexec_load_disabled=1",
          "kernel.unprivileged_bpf_disabled=1",
          "kernel.yama.ptrace_scope=3");

  private record Stored(String file, String value) {}

  /** In a name with dots, a slash stands for the dot of an interface such as vmbr0.10. */
  private static String swapped(String name) {
    return name.replace('.', '\n').replace('/', '.').replace('\n', '/');
  }

  private static String normal(String name) {
    return name.split("\\.", 2)[0].contains("/") ? swapped(name) : name;
  }

  private static String path(String name) {
    return "/proc/sys/" + swapped(name);
  }

  static String spaced(String value) {
    return String.join(" ", NodeSystem.words(value));
  }

  @Override
  public String normalId(String id) {
    return id.contains("/") ? row().id(row().owner(id), normal(row().key(id))) : id;
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return List.of("sysctl " + path(key));
  }

  /** See pve-firewall, src/PVE/Firewall.pm. */
  @Override
  @Nullable String forbidden(String key) {
    return key.matches("net\\.bridge\\.bridge-nf-call-ip6?tables")
        ? "Proxmox's firewall sets this itself; remove the entry"
        : key.equals("kernel.hostname")
            ? "a node can't be renamed this way; remove the entry"
            : null;
  }

  private static SortedMap<String, Stored> stored(NodeSystem system) {
    var all = new TreeMap<String, Stored>();
    system
        .below(FOLDER)
        .forEach((file, lines) ->
            lines.stream()
                .map(LINE::matcher)
                .filter(Matcher::lookingAt)
                .forEach(line ->
                    all.put(normal(line.group(1)), new Stored(file, spaced(line.group(2))))));
    return all;
  }

  /** Once the file has the wanted value, the running one counts. */
  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    stored(system)
        .forEach((key, one) ->
            all.put(
                key,
                Json.object()
                    .put(
                        "value",
                        one.value().equals(wanted(system, key, "value"))
                            ? system.value(path(key))
                            : one.value())
                    .put(BUILT_IN, system.has("shipped", one.file()))
                    .build()));
    return all;
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    NodeSystem system = draft.before();
    String value = change.after().get("value");
    Stored was = stored(system).get(key);
    draft.editOwn(OWN, line -> line.split("=", 2)[0].strip().equals(key), List.of());
    Stored other = stored(draft.after()).get(key);
    if (other != null && !other.value().equals(value)) {
      if (value == null || other.file().compareTo(OWN) > 0) {
        draft.refuse(other.file() + " sets it; take it out of that file");
      }
      draft.note("it overrides " + other.file());
    }
    if (value == null) {
      remove(key, draft);
      return;
    }
    boolean returns =
        was != null && !was.value().equals(value) && other != null && other.value().equals(value);
    draft.editOwn(OWN, _ -> false, returns ? List.of() : List.of(key + " = " + value));
    if (!system.texts().containsKey(path(key))) {
      if (!draft.alsoWrites(SystemRows.MODULES.word(), "") && !draft.installsPackages()) {
        draft.refuse(
            "the kernel of "
                + system.node()
                + " has no such sysctl; check the name, or declare the module that provides it");
      }
    } else if (was == null) {
      draft.remember("sysctl:" + key, system.value(path(key)));
    }
    draft.reserves(
        value, Map.of("vm.nr_hugepages", 2048, "vm.min_free_kbytes", 1).getOrDefault(key, 0));
    if (ONE_WAY.contains(key + "=" + value)) {
      draft.note("the kernel doesn't take this back before a reboot");
    }
    if (key.matches(".*(nf_conntrack_(max|tcp_timeout_(established|syn_recv))|tcp_syncookies)")) {
      draft.note(
          "Proxmox's firewall overwrites it while it is on; use the node's firewall options then");
    }
    if (key.contains("nf_conntrack")
        && !SystemShape.of(SystemRows.MODULES).asked(system).containsKey("nf_conntrack")) {
      draft.note("it only survives a reboot if the module nf_conntrack is declared too");
    }
    for (String card : system.all("ipv6").keySet()) {
      if (!value.equals("0")
          && path(key).matches(".*/(all|" + Pattern.quote(card) + ")/disable_ipv6")) {
        draft.refuse(
            card + " would lose its IPv6 address for good; take that out of the network first");
      }
    }
    draft.run(SystemDraft.Stage.SYSCTLS, "sysctl " + path(key) + " " + value);
  }

  private static void remove(String key, SystemDraft draft) {
    String first = draft.before().fact("record", "sysctl:" + key);
    if (first.isEmpty()
        || (first.equals("0") && key.endsWith("_bytes"))
        || ONE_WAY.contains(key + "=" + draft.before().value(path(key)))) {
      draft.note("its value stays until the next reboot");
    } else {
      draft.note("it goes back to " + first);
      draft.run(SystemDraft.Stage.SYSCTLS, "reset " + path(key) + " " + first);
    }
    draft.remember("sysctl:" + key, null);
  }
}
