package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/** A module exists if a file below {@code /etc} loads it, blacklists it or gives it options. */
final class KernelModules extends SystemShape {
  private static final String LOADED = "/etc/modules-load.d/zz-pivm.conf";
  private static final String PROBED = "/etc/modprobe.d/zz-pivm.conf";
  private static final String LOAD = "load";
  private static final String BLACKLIST = "blacklist";
  private static final String OPTIONS = "options";

  /** The modules that decide whether a card can be passed on. */
  static final Pattern FOR_DEVICES = Pattern.compile("vfio.*|i915|xe|amdgpu|nvidia.*");

  /** A line of configuration, whose command is named like its field. */
  private record Line(String file, String command, String module, List<String> options) {
    static Stream<Line> of(String file, String text) {
      List<String> words =
          NodeSystem.words(
              (file.startsWith("/etc/modules") ? LOAD + " " : "")
                  + text.replaceFirst("(^|\\s)[#;].*", ""));
      return words.size() < 2 || !List.of(LOAD, BLACKLIST, OPTIONS).contains(words.getFirst())
          ? Stream.empty()
          : Stream.of(
              new Line(
                  file, words.getFirst(), normal(words.get(1)), words.subList(2, words.size())));
    }
  }

  /** Any module may bring a device file, but only some decide whether a card can be passed on. */
  @Override
  public List<Address> provides(ObjectDifference change) {
    boolean passes =
        FOR_DEVICES.matcher(row().key(change.id())).matches()
            || isOn(change.before(), BLACKLIST)
            || isOn(change.after(), BLACKLIST);
    return anything(change).stream()
        .filter(one -> passes || !one.kind().equals(Address.PCI_DEVICES))
        .toList();
  }

  @Override
  public boolean awaitsReboot(ObjectDifference change, ObjectFacts facts) {
    String key = row().key(change.id());
    NodeSystem system = system(row().owner(change.id()), facts.reader());
    return change.action() == ChangeAction.PENDING
        ? SystemDraft.isChangedSinceBoot(system, key, probing(key, system))
        : SystemDraft.planned(row(), change, facts).awaitsReboot();
  }

  /** The kernel makes no difference between dashes and underscores. */
  static String normal(String name) {
    return name.replace('-', '_');
  }

  @Override
  public String normalId(String id) {
    return id.contains("/") ? row().id(row().owner(id), normal(row().key(id))) : id;
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return List.of("boot", "module " + key);
  }

  @Override
  public List<String> survey() {
    return List.of("boot");
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    return isOn(values, LOAD) && isOn(values, BLACKLIST)
        ? Map.of(BLACKLIST, "contradicts load; turn one of them off")
        : Map.of();
  }

  private static boolean isOn(Map<String, String> values, String field) {
    return "1".equals(values.get(field));
  }

  @Override
  public boolean isSame(Map<String, String> planned, Map<String, String> now) {
    return Stream.of(LOAD, BLACKLIST).allMatch(name -> isOn(planned, name) == isOn(now, name))
        && NodeSystem.words(now.getOrDefault(OPTIONS, ""))
            .containsAll(NodeSystem.words(planned.getOrDefault(OPTIONS, "")));
  }

  /** An entry that only names a module loads it. */
  @Override
  public DesiredObject complete(DesiredObject entry, ObjectFacts facts) {
    return isBare(entry) ? entry.with(LOAD, Setting.of("1")) : entry;
  }

  private static boolean isBare(DesiredObject entry) {
    return entry.settings().isEmpty() && entry.ignored().isEmpty();
  }

  /** A node that adds options still loads it, unlike one that blacklists it. */
  @Override
  public Map<String, Setting> shared(DesiredObject general, Map<String, Setting> own) {
    return isBare(general) && !general.absent() && !Setting.of("1").equals(own.get(BLACKLIST))
        ? Map.of(LOAD, Setting.of("1"))
        : general.settings();
  }

  private static Map<String, List<Line>> lines(NodeSystem system) {
    return system.below("/etc/mod").entrySet().stream()
        .flatMap(file -> file.getValue().stream().flatMap(text -> Line.of(file.getKey(), text)))
        .collect(Collectors.groupingBy(Line::module));
  }

  @Override
  public String state(String key, NodeSystem system) {
    List<String> files =
        lines(system).getOrDefault(key, List.of()).stream().map(Line::file).distinct().toList();
    return files.isEmpty() ? "in no file" : "set in " + String.join(" and then ", files);
  }

  /** The last value of an option counts. */
  private static SortedMap<String, String> byName(Stream<String> options) {
    var all = new TreeMap<String, String>();
    options.forEach(word -> all.put(word.split("=", 2)[0], word));
    return all;
  }

  static String sorted(String options) {
    return String.join(" ", byName(NodeSystem.words(options).stream()).values());
  }

  /** Options that other files add beside the wanted ones are no difference. */
  private static SortedMap<String, String> values(List<Line> lines, @Nullable String wanted) {
    var values = new TreeMap<String, String>();
    lines.forEach(line -> values.put(line.command(), "1"));
    SortedMap<String, String> options =
        byName(
            lines.stream()
                .filter(line -> line.command().equals(OPTIONS))
                .flatMap(line -> line.options().stream()));
    List<String> own =
        lines.stream()
            .filter(line -> line.file().equals(PROBED))
            .flatMap(line -> line.options().stream())
            .toList();
    List<String> asked = NodeSystem.words(Objects.requireNonNullElse(wanted, ""));
    if (!asked.isEmpty() && (!own.isEmpty() || options.values().containsAll(asked))) {
      options.keySet().retainAll(byName(Stream.concat(own.stream(), asked.stream())).keySet());
    }
    values.compute(
        OPTIONS, (_, _) -> options.isEmpty() ? null : String.join(" ", options.values()));
    return values;
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    asked(system)
        .forEach((key, wanted) -> {
          if (!wanted.isEmpty() && List.of("", "0").containsAll(wanted.values())) {
            all.put(key, Json.object().build());
          }
        });
    lines(system)
        .forEach((key, lines) -> {
          Json.Builder object =
              Json.object()
                  .put(
                      BUILT_IN,
                      lines.stream().allMatch(line -> system.has("shipped", line.file()))
                          && !asked(system).containsKey(key));
          values(lines, wanted(system, key, OPTIONS)).forEach(object::put);
          all.put(key, object.build());
        });
    return all;
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    Map<String, String> after = change.after();
    for (String field : List.of(LOAD, BLACKLIST, OPTIONS)) {
      if (change.removes() || change.written().containsKey(field)) {
        write(key, field, "0".equals(after.get(field)) ? null : after.get(field), draft);
      }
    }
    String state = draft.before().fact("module", key);
    boolean loads = isOn(after, LOAD) && !state.equals("loaded");
    if (state.isEmpty() && loads && !draft.installsPackages()) {
      draft.refuse(
          "the kernel of "
              + draft.before().node()
              + " has no such module"
              + (key.equals("vfio_virqfd") ? ", since it is part of vfio now" : ""));
    }
    if (loads) {
      draft.run(SystemDraft.Stage.MODULES, "load " + key);
    }
    if (!draft.after().lines(PROBED).equals(draft.before().lines(PROBED))) {
      draft.refreshInitramfs();
      if (state.equals("loaded")
          || !TakenDrivers.devices(key + " " + after.get(OPTIONS)).isEmpty()) {
        draft.needsReboot(key, probing(key, draft.before()));
      } else {
        draft.note("the initramfs is built anew, and a failed boot has no automatic way back");
      }
    } else if (!isOn(after, LOAD) && state.equals("loaded")) {
      draft.note("it stays loaded until the next reboot");
    }
    for (String word : NodeSystem.words(after.getOrDefault(OPTIONS, ""))) {
      String[] option = word.split("=", 2);
      if (option.length == 2
          && draft.before().has("vital", key)
          && draft
              .before()
              .value("/sys/module/" + key + "/parameters/" + normal(option[0]))
              .matches("-?\\d+")
          && !option[1].matches("-?\\d+|0x\\p{XDigit}+")) {
        draft.refuse("the node wouldn't boot unless " + option[0] + " is a whole number");
      }
    }
    if (key.equals("zfs")) {
      checkArc(draft);
    }
  }

  private static void write(String key, String field, @Nullable String value, SystemDraft draft) {
    String file = field.equals(LOAD) ? LOADED : PROBED;
    draft.editOwn(
        file,
        text ->
            Line.of(file, text)
                .anyMatch(line -> line.module().equals(key) && line.command().equals(field)),
        List.of());
    List<Line> others =
        of(key, draft.after()).stream().filter(line -> line.command().equals(field)).toList();
    String files =
        SpelledNumbers.list(
            others.stream()
                .map(line -> draft.before().all("real").getOrDefault(line.file(), line.file()))
                .distinct()
                .toList());
    if (value != null && !value.equals(values(others, value).get(field))) {
      String line =
          field.equals(LOAD) ? key : field + " " + key + (field.equals(OPTIONS) ? " " + value : "");
      draft.editOwn(file, _ -> false, List.of(line));
      draft.takes(line);
      if (!others.isEmpty()) {
        draft.note("it overrides the same options in " + files);
      }
    }
    if (!Objects.equals(value, values(of(key, draft.after()), value).get(field))) {
      draft.refuse("it is also set in " + files + "; take it out there");
    }
  }

  private static List<Line> of(String key, NodeSystem system) {
    return lines(system).getOrDefault(key, List.of());
  }

  private static String probing(String key, NodeSystem system) {
    Map<String, String> values = values(of(key, system), null);
    return values.get(BLACKLIST) + " " + values.get(OPTIONS);
  }

  /** The minimum is a 32nd of the memory unless it is set (pve-docs, local-zfs.adoc). */
  private static void checkArc(SystemDraft draft) {
    String options = probing("zfs", draft.after());
    long most = number(options, "zfs_arc_max");
    long set = number(options, "zfs_arc_min");
    long least = set > 0 ? set : draft.before().kibibytes("memory") * 32;
    if (most > 0 && most < 1 << 26) {
      draft.refuse("zfs_arc_max is a number of bytes, and ZFS ignores less than 64 MiB");
    } else if (most > 0 && most <= least) {
      draft.note(
          "ZFS ignores a maximum that isn't above zfs_arc_min, which is "
              + least
              + "; add zfs_arc_min="
              + (most - 1));
    }
  }

  private static long number(String options, String name) {
    Matcher found = Pattern.compile(name + "=(\\d{1,18})\\b").matcher(options);
    return found.find() ? Long.parseLong(found.group(1)) : 0;
  }

  @Override
  @Nullable FieldChange running(String key, NodeSystem system) {
    Map<String, String> values = values(of(key, system), wanted(system, key, OPTIONS));
    boolean loaded = system.fact("module", key).equals("loaded");
    boolean changed = SystemDraft.isChangedSinceBoot(system, key, probing(key, system));
    List<String> differs =
        isOn(values, loaded ? BLACKLIST : LOAD)
            ? List.of(loaded ? "loaded" : "not loaded", loaded ? "not loaded" : "loaded")
            : runningOptions(key, values.getOrDefault(OPTIONS, ""), system);
    if (differs.isEmpty()) {
      return changed && loaded ? untilReboot(system, "as booted", "as declared") : null;
    }
    return changed
        ? untilReboot(system, differs.getFirst(), differs.getLast())
        : new FieldChange(
            "running",
            differs.getFirst(),
            differs.getLast(),
            ChangeEffect.PENDING,
            !system.has("module", key)
                ? "the running kernel has no such module"
                : "its files are as declared, but the kernel differs; if a reboot doesn't help, something else "
                    + (differs.getFirst().contains(" by ")
                        ? "takes the device first: blacklist that driver"
                        : "sets it"));
  }

  /**
   * Returns the running and the wanted state; nothing if they agree, or the kernel doesn't tell.
   */
  private static List<String> runningOptions(String key, String options, NodeSystem system) {
    for (String word : NodeSystem.words(options)) {
      String[] option = word.split("=", 2);
      String now = system.value("/sys/module/" + key + "/parameters/" + normal(option[0]));
      if (option.length == 2
          && plain(now).matches("-?\\d+")
          && plain(option[1]).matches("-?\\d+")
          && !plain(now).equals(plain(option[1]))) {
        return List.of(option[0] + "=" + now, word);
      }
    }
    List<String> ids = TakenDrivers.devices(key + " " + options);
    for (var device : system.all("device").entrySet()) {
      List<String> words = NodeSystem.words(device.getValue());
      if (words.size() > 1 && ids.contains(words.getFirst()) && !normal(words.get(1)).equals(key)) {
        return List.of(device.getKey() + " held by " + words.get(1), key);
      }
    }
    return List.of();
  }

  private static String plain(String value) {
    return value.replaceFirst("(?i)^(y|on)$", "1").replaceFirst("(?i)^(n|off)$", "0");
  }
}
