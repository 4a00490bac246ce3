package pivm.engine.kinds.datacenter.system;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.engine.text.SpelledNumbers;

/**
 * The actions that make some changes on a node, and the system as they leave it. An action is a
 * line for {@code system.sh}.
 */
public final class SystemDraft {
  /** The order of the actions. What can be refused comes before what can't be taken back. */
  enum Stage {
    CHECK,
    STOP,
    FIRST_FILES,
    FIRST_CHECK,
    PACKAGES,
    MARKS,
    FILES,
    FILE_CHECK,
    UNITS,
    UNITS_OFF,
    MODULES,
    SYSCTLS,
    OLD_PATHS,
    DATASETS,
    MOUNTS,
    FOLDERS,
    INNER_FILES,
    INITRAMFS,
    LOADER,
    SERVICES
  }

  static final String SAME = "same";
  static final String HEADER = "# Written by PIVM from cluster/nodes.json.";
  private static final long SPARE_KIB = 8 * 1024;

  private final NodeSystem before;
  private final NodeSystem after;
  private final Function<String, byte @Nullable []> contents;
  private final List<ObjectOperation> beside;
  private final Map<Stage, Set<String>> actions = new EnumMap<>(Stage.class);
  private final Map<Stage, SortedMap<String, List<String>>> byPath = new EnumMap<>(Stage.class);
  private final SortedSet<String> edited = new TreeSet<>();
  private final SortedMap<String, NodeScripts.Run> scripts = new TreeMap<>();
  private final Set<String> refusals = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> lost = new LinkedHashSet<>();
  private boolean reboot;

  /**
   * @param contents returns the content for a version, or for the id of an object that has a secret
   * @param beside the other changes that are made on the node
   */
  public SystemDraft(
      NodeSystem before,
      Function<String, byte @Nullable []> contents,
      List<ObjectOperation> beside) {
    this.before = before;
    this.after = before.copy();
    this.contents = contents;
    this.beside = beside;
  }

  /** Drafts one change of a plan, after the plan's changes to the files that may set the same. */
  static SystemDraft planned(ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    NodeSystem system = SystemShape.system(row.owner(change.id()), facts.reader());
    var draft =
        new SystemDraft(
            system,
            facts.reader().systems()::bytes,
            facts.steps().stream()
                .filter(step -> step.node().equals(system.node()))
                .map(Step::operation)
                .filter(ObjectOperation.class::isInstance)
                .map(ObjectOperation.class::cast)
                .toList());
    draft.add(row, change);
    return draft;
  }

  public void add(ClusterCollection row, ObjectDifference change) {
    if (!row.equals(SystemRows.FILES)) {
      for (ObjectOperation file : beside) {
        if (file.kind().equals(SystemRows.FILES.kind())) {
          replace(
              "/" + SystemRows.FILES.key(file.id()),
              file.action() == ChangeAction.DESTROY
                  ? ""
                  : content(file.fields(Map.of()).get(DeclaredContent.VERSION)));
        }
      }
    }
    SystemShape.of(row).write(row.key(change.id()), change, this);
  }

  /** Assumes another text for a file that was read; null if that is unknown. */
  void replace(String path, @Nullable String text) {
    if (text != null) {
      after.texts().computeIfPresent(path, (_, _) -> text.lines().toList());
    }
  }

  NodeSystem before() {
    return before;
  }

  NodeSystem after() {
    return after;
  }

  byte @Nullable [] bytes(@Nullable String version) {
    return version == null ? null : contents.apply(version);
  }

  @Nullable String content(@Nullable String version) {
    byte[] content = bytes(version);
    return content == null ? null : new String(content, StandardCharsets.UTF_8);
  }

  /**
   * True if the same run writes such an object on the node, which may provide what is missing now.
   */
  boolean alsoWrites(String kind, String keyStart) {
    return beside.stream()
        .anyMatch(one ->
            one.kind().word().equals(kind)
                && one.action() != ChangeAction.DESTROY
                && one.id().startsWith(before.node() + "/" + keyStart));
  }

  boolean configuresApt() {
    return beside.stream().anyMatch(AptForecast::configuresApt);
  }

  boolean installsPackages() {
    return alsoWrites(SystemRows.PACKAGES.word(), "");
  }

  void refuse(String reason) {
    refusals.add(reason);
  }

  void note(String note) {
    notes.add(note);
  }

  void run(Stage stage, String action) {
    actions.computeIfAbsent(stage, _ -> new LinkedHashSet<>()).add(action);
  }

  /** Parents come before their children, except when they are removed. */
  void run(Stage stage, String path, String action) {
    List<String> own =
        byPath
            .computeIfAbsent(
                stage,
                _ ->
                    new TreeMap<>(
                        stage == Stage.OLD_PATHS
                            ? Comparator.<String>reverseOrder()
                            : Comparator.<String>naturalOrder()))
            .computeIfAbsent(path, _ -> new ArrayList<>());
    if (!own.contains(action)) {
      own.add(action);
    }
  }

  private Stream<String> provided() {
    return beside.stream().flatMap(one -> Stream.ofNullable(SystemRows.providedPath(one)));
  }

  /** True if the same run mounts something on a folder. */
  boolean provides(String folder) {
    return beside.stream()
        .filter(one -> !one.kind().equals(SystemRows.FOLDERS.kind()))
        .anyMatch(one -> folder.equals(SystemRows.providedPath(one)));
  }

  /** True if a path is in a folder that the same run makes or mounts. */
  boolean isInner(String path) {
    return provided().anyMatch(folder -> NodePath.isWithin(path, folder));
  }

  boolean edits(String path) {
    return edited.contains(path);
  }

  void script(String name, NodeScripts.Run run) {
    scripts.put(name, run);
  }

  /** Gives a file other lines; without any, it is deleted. */
  void edit(String path, List<String> lines) {
    if (before.fact("file", path).startsWith("l")) {
      refuse(path + " is a link");
    }
    after.texts().put(path, lines);
    edited.add(path);
  }

  /** Replaces some lines in a file that only PIVM writes. */
  void editOwn(String path, Predicate<String> old, List<String> added) {
    List<String> lines =
        Stream.concat(
                after.lines(path).stream().filter(line -> !line.equals(HEADER) && !old.test(line)),
                added.stream())
            .toList();
    edit(path, lines.isEmpty() ? lines : Stream.concat(Stream.of(HEADER), lines.stream()).toList());
  }

  /** Sets a value of the {@link NodeSystem#RECORD}; null removes it. */
  void remember(String name, @Nullable String value) {
    after.all("record").compute(name, (_, _) -> value);
  }

  /** Records what the running kernel was started with, unless an earlier change since then has. */
  void needsReboot(String name, String booted) {
    if (!after.fact("record", "boot:" + name).startsWith(before.boot() + " ")) {
      remember("boot:" + name, before.boot() + " " + TextDigest.of(booted, 4));
    }
    note("takes effect after a reboot, and a failed boot has no automatic way back");
    reboot = true;
  }

  boolean awaitsReboot() {
    return reboot;
  }

  static boolean isChangedSinceBoot(NodeSystem system, String name, String now) {
    String known = system.fact("record", "boot:" + name);
    return known.startsWith(system.boot() + " ") && !known.endsWith(TextDigest.of(now, 4));
  }

  /** A new initramfs is written beside the old one. */
  void refreshInitramfs() {
    needRoom(before.kibibytes("initramfs") + SPARE_KIB);
    run(Stage.INITRAMFS, "refresh initramfs");
  }

  void refreshLoader() {
    needRoom(SPARE_KIB);
    run(Stage.LOADER, "refresh " + before.fact("node", "loader"));
  }

  private void needRoom(long kibibytes) {
    long free = before.kibibytes("boot-free");
    if (free < kibibytes) {
      refuse(
          "/boot has %d MiB free, and this needs %d; remove old kernels"
              .formatted(free / 1024, kibibytes / 1024));
    }
    run(Stage.CHECK, "room " + SPARE_KIB);
  }

  /** Memory that the kernel sets aside is lost to the guests that are running. */
  void reserves(String count, long kibibytesEach) {
    long all = before.kibibytes("memory");
    long wanted = count.matches("\\d{1,12}") ? Long.parseLong(count) * kibibytesEach : 0;
    String words =
        "it sets aside "
            + SpelledNumbers.memory(wanted * 1024)
            + " of the node's "
            + SpelledNumbers.memory(all * 1024);
    if (wanted > all * 0.95) {
      refuse(words);
    } else if (wanted > all / 10) {
      note(words);
    }
  }

  boolean takesGraphics() {
    return lost.stream()
        .anyMatch(one ->
            one.matches("i915|xe|amdgpu|radeon|nouveau|nvidia")
                || before.all("graphics").keySet().stream()
                    .anyMatch(card -> before.fact("device", card).startsWith(one)));
  }

  /** Notes the modules and devices that new lines of configuration take from the node. */
  void takes(String configuration) {
    lost.addAll(TakenDrivers.in(configuration));
    TakenDrivers.missing(configuration, before).ifPresent(this::note);
    // The kernel doesn't load a module whose parameter it can't read.
    Matcher size =
        Pattern.compile("(?im)^[^#\n]*\\b((?:zfs|l2arc)_\\w+=[\\d.]+[KMGT]\\w*)")
            .matcher(configuration);
    if (size.find()) {
      refuse("ZFS wouldn't load with " + size.group(1) + "; write the number of bytes");
    }
  }

  public List<String> refusals() {
    return Stream.concat(
            refusals.stream(),
            lost.stream()
                .filter(one -> before.has("vital", one))
                .map(one ->
                    before.node()
                        + " needs "
                        + one
                        + " for "
                        + before.fact("vital", one)
                        + ", so it wouldn't come back after a reboot"))
        .toList();
  }

  List<String> notes() {
    return List.copyOf(notes);
  }

  /** Returns the actions that the node takes back unless they are confirmed. */
  public List<String> guarded() {
    List<String> all = new ArrayList<>();
    for (Stage stage : Stage.values()) {
      Set<String> own = actions.getOrDefault(stage, Set.of());
      if (stage == Stage.PACKAGES && !own.isEmpty()) {
        AptForecast.limit(beside).ifPresent(all::add);
        all.add("packages " + String.join(" ", own));
      } else {
        all.addAll(own);
      }
      byPath.getOrDefault(stage, new TreeMap<>()).values().forEach(all::addAll);
      if (stage == Stage.FILES) {
        all.addAll(MountGuard.actions(this));
        edited.stream()
            .filter(path -> !after.lines(path).equals(before.lines(path)))
            .forEach(path ->
                all.addAll(List.of(expectation(path), written(path, SAME, after.lines(path)))));
        if (!after.all("record").equals(before.all("record"))) {
          all.add(written(after.all("record")));
        }
      }
    }
    return all;
  }

  /** Returns the actions that follow once the others are confirmed. */
  public List<String> scripts() {
    var known = new TreeMap<>(after.all("record"));
    List<String> all = new ArrayList<>();
    scripts.forEach((name, run) -> {
      all.addAll(run.actions(name, known));
      all.add(written(known));
    });
    return all;
  }

  /** Returns the action that stops the others if a file isn't as it was read. */
  String expectation(String path) {
    return "expect " + path + " " + before.all("sum").getOrDefault(path, "none");
  }

  private static String written(Map<String, String> known) {
    return written(
        NodeSystem.RECORD,
        "600",
        known.entrySet().stream().map(one -> one.getKey() + " " + one.getValue()).toList());
  }

  private static String written(String path, String mode, List<String> lines) {
    return lines.isEmpty()
        ? "delete " + path
        : String.join(
            " ", "put", path, mode, SAME, SecretForm.base64(String.join("\n", lines) + "\n"));
  }
}
