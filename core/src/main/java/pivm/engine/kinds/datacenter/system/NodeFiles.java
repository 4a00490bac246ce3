package pivm.engine.kinds.datacenter.system;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.text.UserText;
import pivm.proxmox.json.Json;

/** Files, each with the service that reads it. A key is the path without its first slash. */
final class NodeFiles extends SystemShape {
  static final String SECRET = "content";
  static final String HOLDS_SECRET = "secret:";
  static final String PACKAGE = "package";
  private static final String SERVICE = "service";
  private static final String WRITTEN = "file:";
  private static final Pattern IN_INITRAMFS =
      Pattern.compile(
          "/etc/(modprobe\\.d/.*|initramfs-tools/.*|crypttab|systemd/network/.*\\.link)");
  private static final Pattern AT_BOOT =
      Pattern.compile(
          IN_INITRAMFS.pattern() + "|/etc/(default/grub.*|grub\\.d/.*|modules.*|fstab)");

  /** A secret is written with a line end, and compared by the file's checksum. */
  record Content() implements SecretForm {
    @Override
    public Shown shows() {
      return Shown.FINGERPRINT;
    }

    @Override
    public String sent(String secret) {
      return secret.endsWith("\n") ? secret : secret + "\n";
    }

    @Override
    public Comparison compare(String secret, String shown) {
      return Stream.of(secret, sent(secret)).anyMatch(text -> TextDigest.of(text, 32).equals(shown))
          ? Comparison.SAME
          : Comparison.DIFFERENT;
    }
  }

  @Override
  public List<Address> provides(ObjectDifference change) {
    return change.removes() ? List.of() : anything(change);
  }

  /** A file may set for devices what the lists of modules and kernel arguments would. */
  @Override
  public boolean awaitsReboot(ObjectDifference change, ObjectFacts facts) {
    String path = "/" + row().key(change.id());
    String version = change.after().get(DeclaredContent.VERSION);
    if (version == null || !path.matches("/etc/(modprobe\\.d/|modules|default/grub).*")) {
      return false;
    }
    NodeSystem system = system(row().owner(change.id()), facts.reader());
    byte[] content = facts.reader().systems().bytes(version);
    return content != null
        && (change.written().containsKey(DeclaredContent.VERSION)
            || SystemDraft.isChangedSinceBoot(system, path, system.fact("sum", path)))
        && isAboutDevices(new String(content, StandardCharsets.UTF_8));
  }

  private static boolean isAboutDevices(String text) {
    return Stream.of(text.replaceAll("#.*", "").split("[\\s\"'=]+"))
        .anyMatch(
            KernelArgs.FOR_DEVICES
                .asMatchPredicate()
                .or(KernelModules.FOR_DEVICES.asMatchPredicate()));
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    var all = new ArrayList<>(List.of("file /" + key));
    if (!wanted.getOrDefault(SERVICE, "").isEmpty()) {
      all.add("service " + wanted.get(SERVICE));
    }
    if (AT_BOOT.matcher("/" + key).matches()) {
      all.add("boot");
    }
    return all;
  }

  @Override
  public boolean takesBinary() {
    return true;
  }

  @Override
  public List<String> survey() {
    return List.of("files");
  }

  @Override
  @Nullable String forbidden(String key) {
    String reason = ReservedPaths.ofFile("/" + key);
    return reason == null ? null : "this file can't be declared: " + reason;
  }

  /** A secret is private unless the entry says otherwise. */
  @Override
  public DesiredObject complete(DesiredObject entry, ObjectFacts facts) {
    return entry.settings().get(SECRET) instanceof Setting.Secret ? asSecret(entry) : entry;
  }

  private static DesiredObject asSecret(DesiredObject entry) {
    var settings = new TreeMap<>(entry.settings());
    settings.remove(DeclaredContent.VERSION);
    if (!entry.ignored().contains("mode")) {
      settings.putIfAbsent("mode", Setting.of("0600"));
    }
    return new DesiredObject(entry.place(), entry.id(), entry.absent(), settings, entry.ignored());
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    for (String path : system.all("file").keySet()) {
      String key = path.substring(1);
      if (asked(system).containsKey(key)
          || (system.has("changed", path) && forbidden(key) == null && !isOwn(path, system))) {
        all.put(key, object(key, system));
      }
    }
    return all;
  }

  /** True for the unit of one of the list mounts. */
  private static boolean isOwn(String path, NodeSystem system) {
    return path.endsWith(".mount")
        && String.valueOf(system.content(path)).startsWith(SystemDraft.HEADER);
  }

  private Json.Obj object(String key, NodeSystem system) {
    String path = "/" + key;
    List<String> stat = NodeSystem.words(system.fact("file", path));
    String wanted = wanted(system, key, SERVICE);
    String service =
        wanted == null || wanted.isEmpty()
            ? system.fact("record", WRITTEN + path)
            : system.fact(SERVICE, wanted).equals("on") ? wanted : "";
    return Json.object()
        .put(
            DeclaredContent.VERSION,
            new FileVersions(system).of(path, wanted(system, key, DeclaredContent.VERSION)))
        .put("mode", "0".repeat(4 - stat.get(1).length()) + stat.get(1))
        .put("owner", stat.get(2))
        .put(SERVICE, service)
        .put(PACKAGE, system.fact("shipped", path))
        .putIfPresent(
            SECRET,
            SecretForm.SET.equals(wanted(system, key, SECRET))
                    || system.has("record", HOLDS_SECRET + path)
                ? system.fact("sum", path)
                : null)
        .putIfPresent(
            LEFT_OUT,
            asked(system).containsKey(key) ? null : SystemImport.whyNotCopied(path, system))
        .build();
  }

  @Override
  public Json.Obj imported(Json.Obj entry) {
    Json.Obj rest =
        entry.has(DeclaredContent.SOURCE) ? entry.without(DeclaredContent.VERSION) : entry;
    rest = "root:root".equals(rest.text("owner")) ? rest.without("owner") : rest;
    return "0644".equals(rest.text("mode")) ? rest.without("mode") : rest;
  }

  @Override
  public boolean isSame(Map<String, String> planned, Map<String, String> now) {
    return Stream.of(DeclaredContent.VERSION, "mode", "owner")
        .allMatch(name -> Objects.equals(planned.get(name), now.get(name)));
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    String path = "/" + key;
    check(path, change, draft);
    // The packages need their sources, and nothing is installed if sshd would refuse.
    SystemDraft.Stage stage =
        path.matches("/(etc/(apt|ssh)|usr/share/keyrings)/.*")
            ? SystemDraft.Stage.FIRST_FILES
            : !change.removes() && draft.isInner(path) && !path.startsWith("/etc/")
                ? SystemDraft.Stage.INNER_FILES
                : SystemDraft.Stage.FILES;
    Map<String, String> written = Setting.values(change.written());
    draft.run(SystemDraft.Stage.CHECK, draft.expectation(path));
    if (stage == SystemDraft.Stage.INNER_FILES) {
      draft.run(
          stage,
          String.join(
              " ",
              "unclaimed",
              path,
              draft.before().all("sum").getOrDefault(path, "none"),
              change.after().getOrDefault(DeclaredContent.VERSION, "none")));
    }
    draft.run(
        stage,
        change.removes()
            ? "delete " + path
            : String.join(
                " ",
                "put",
                path,
                written.getOrDefault("mode", SystemDraft.SAME),
                written.getOrDefault("owner", SystemDraft.SAME),
                content(path, change, draft)));
    draft.remember(
        WRITTEN + path, change.removes() ? null : change.after().getOrDefault(SERVICE, ""));
    if (change.removes()) {
      draft.remember(HOLDS_SECRET + path, null);
    }
    activate(path, change, draft);
  }

  private static void check(String path, ObjectDifference change, SystemDraft draft) {
    NodeSystem system = draft.before();
    NodeTree.checkReachable(path, draft);
    String real = system.fact("real", path);
    String reserved = ReservedPaths.ofFile(real);
    if (reserved != null) {
      draft.refuse("it leads to " + real + ", and " + reserved);
    } else if (system.has("file", path) && !system.has("sum", path)) {
      draft.refuse(
          system.fact("file", path).startsWith("l")
              ? "it is a link; declare " + real + " instead"
              : "it is no ordinary file, or is larger than 16 MiB");
    }
    if (path.startsWith(Sysctls.FOLDER)
        && !change.removes()
        && draft.content(change.after().get(DeclaredContent.VERSION)) != null) {
      draft.refuse("declare its values in the list sysctls, which puts them into effect");
    }
    if (path.matches("/etc/(default/grub|grub\\.d/).*")
        && !system.fact("node", "loader").equals("grub")
        && !change.removes()) {
      draft.refuse(system.node() + " isn't booted by GRUB; use the list kernel_args");
    }
    if (path.startsWith(ReservedPaths.ROMS) && system.has("shipped", path)) {
      draft.refuse(
          "it is firmware of the package "
              + system.fact("shipped", path)
              + ", which other VMs need; give your ROM another name");
    } else if (change.removes() && system.has("shipped", path)) {
      draft.note("it belongs to the package " + system.fact("shipped", path));
    }
  }

  /** Returns the content as the action {@code put} takes it. */
  private static String content(String path, ObjectDifference change, SystemDraft draft) {
    if (change.written().get(SECRET) instanceof Setting.Secret) {
      draft.remember(HOLDS_SECRET + path, "");
      return SecretForm.base64(
          new Content().sent(Objects.requireNonNullElse(draft.content(change.id()), "")));
    }
    String version = Setting.values(change.written()).get(DeclaredContent.VERSION);
    String text = draft.content(version);
    if (text != null || change.written().containsKey(SECRET)) {
      draft.remember(HOLDS_SECRET + path, null);
    }
    if (text != null) {
      draft.remember(FileVersions.DECLARED + version, "");
      if (AT_BOOT.matcher(path).matches()) {
        draft.takes(text);
      }
      if (path.startsWith("/etc/apt/sources.list")
          && text.lines()
              .anyMatch(line -> line.matches("[^#]*proxmox\\.com/debian/(pve|ceph).*"))) {
        draft.refuse(
            "use the list package_sources for Proxmox's own sources, which knows the node's release");
      }
      if (text.startsWith("#!") && !change.after().containsKey("mode") && !path.endsWith(".conf")) {
        draft.note("it can't be run without \"mode\": \"0755\"");
      }
      byte[] content = Objects.requireNonNull(draft.bytes(version));
      if (UserText.ifText(content) == null) {
        draft.note("it isn't UTF-8 text, so it is copied byte for byte");
      }
      return Base64.getEncoder().encodeToString(content);
    }
    if (version == null) {
      if (change.action() == ChangeAction.CREATE && !draft.installsPackages()) {
        draft.refuse("it doesn't exist, so it needs source, text or content");
      }
      return "@" + SystemDraft.SAME;
    }
    Optional<String> kept = new FileVersions(draft.before()).kept(version);
    if (kept.isEmpty()) {
      draft.refuse(
          "neither the manifest folder nor "
              + draft.before().node()
              + " has the version "
              + version
              + "; declare source or text instead");
    }
    return "@" + kept.orElse("");
  }

  /**
   * What the system reads by itself is put into effect without a service, so that the checks after
   * a change see it.
   */
  private void activate(String path, ObjectDifference change, SystemDraft draft) {
    NodeSystem system = draft.before();
    String service =
        (change.removes() ? change.before() : change.after()).getOrDefault(SERVICE, "");
    boolean ssh = service.matches("sshd?(\\.service)?");
    if (ssh
        || path.matches("/etc/(ssh/sshd_config.*|default/ssh|systemd/system/sshd?\\.service.*)")) {
      draft.run(SystemDraft.Stage.FIRST_CHECK, "check sshd");
      draft.run(SystemDraft.Stage.SERVICES, "refresh ssh");
    }
    if (path.matches("/etc/network/if-[\\w-]+\\.d/.*") && !change.removes()) {
      draft.note("it runs for each interface at the next reboot, or reload of the network");
    }
    if (path.equals("/etc/fstab")) {
      draft.note("it replaces the whole file, with the installer's mounts");
      draft.run(SystemDraft.Stage.FILE_CHECK, "check fstab");
    }
    if (path.startsWith("/etc/sudoers")) {
      draft.run(SystemDraft.Stage.FILE_CHECK, "check sudo");
    }
    if (path.startsWith("/etc/systemd/")) {
      draft.run(SystemDraft.Stage.UNITS, "refresh units");
    }
    if (IN_INITRAMFS.matcher(path).matches()) {
      draft.refreshInitramfs();
    }
    if (AT_BOOT.matcher(path).matches()) {
      draft.needsReboot(path, system.fact("sum", path));
      if (path.contains("/grub") && system.fact("node", "loader").equals("grub")) {
        draft.run(SystemDraft.Stage.CHECK, "check grub-before");
        draft.run(SystemDraft.Stage.FILE_CHECK, "check grub");
        draft.refreshLoader();
      }
    }
    if (!service.isEmpty() && (!ssh || system.fact(SERVICE, service).equals("off"))) {
      restart(service, path, change, draft);
    }
  }

  private void restart(String service, String path, ObjectDifference change, SystemDraft draft) {
    String unit = "etc/systemd/system/" + service.replaceFirst("@.*", "@");
    if (change.removes()) {
      boolean own = List.of("/" + unit, "/" + unit + ".service").contains(path);
      draft.note(
          "the service "
              + service
              + (own ? " is stopped and disabled" : " is reloaded or restarted"));
      draft.run(
          own ? SystemDraft.Stage.STOP : SystemDraft.Stage.SERVICES,
          "service " + service + (own ? " stop" : " reload"));
      return;
    }
    if (change.written().containsKey(SERVICE)
        && !draft.before().has(SERVICE, service)
        && !draft.installsPackages()
        && asked(draft.before()).keySet().stream().noneMatch(key -> key.startsWith(unit))
        && service.equals(wanted(draft.before(), path.substring(1), SERVICE))) {
      draft.refuse(
          draft.before().node()
              + " has no service "
              + service
              + "; declare its package or its unit");
    }
    draft.note(
        "the service "
            + service
            + (draft.before().fact(SERVICE, service).equals("on")
                ? " is reloaded or restarted"
                : " is enabled and started"));
    draft.run(SystemDraft.Stage.SERVICES, "service " + service + " start");
  }

  @Override
  @Nullable FieldChange running(String key, NodeSystem system) {
    String path = "/" + key;
    return SystemDraft.isChangedSinceBoot(system, path, system.fact("sum", path))
        ? untilReboot(system, "as booted", "as declared")
        : null;
  }

  @Override
  @Nullable String unusable(String key, NodeSystem system) {
    return PathShape.silence("/" + key, system);
  }

  @Override
  public @Nullable UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return done.isCreated() && now != null && !now.text(PACKAGE, "").isEmpty()
        ? done.remainder(
            "it stays, because the package " + now.text(PACKAGE) + " needs such a file", "")
        : null;
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.fields().stream()
        .filter(one -> one.path().equals(SERVICE) && one.from() == null)
        .flatMap(one -> done.lost("its service " + one.to() + " stays enabled", "").stream())
        .toList();
  }
}
