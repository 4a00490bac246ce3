package pivm.engine.report.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.rails.Actor;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.World;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.rule.RootSteps;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.KeyAuthority;
import pivm.proxmox.schema.SubKey;

/** Two plans with different effects as root never ask the same question. */
class RootEffectsTest {
  private static final String NODE = "pve-01";

  /** Values that a summary, a mask or a terminal would make look alike. */
  private static final List<String> ALIKE =
      List.of(
          "/dev/a",
          "/dev/b",
          "/dev/a ",
          "/dev/a b=c",
          "/dev/a\nb",
          "/dev/a\\nb",
          "/dev/a\u21b5b",
          "/dev/a\u202e",
          "/dev/a\u200b",
          "/dev/a token=1",
          "/dev/a token=2",
          "/dev/" + "x".repeat(600) + "a",
          "/dev/" + "x".repeat(600) + "b");

  private final Map<String, byte[]> files = new HashMap<>();

  private static World world() {
    World world =
        new World()
            .node(NODE, 100, 10)
            .storage("local", "dir", "images", "rootdir", "snippets")
            .vm(310, "db", NODE, false)
            .lxc(210, "web", NODE, false, "unprivileged: 1")
            .lxc(211, "nas", NODE, true);
    world.actor = new Actor.Commit("abc1234");
    return world;
  }

  private String question(Operation operation) {
    return question(operation, true);
  }

  private String question(Operation operation, boolean inPerson) {
    ReviewRequest request =
        world().step("root", operation).request().with(draft -> draft.shells = World.set(NODE));
    return RootEffectText.of(RootEffects.of(request, Rails.review(request), files, inPerson), 80);
  }

  private <T> void assertAllDiffer(String what, List<T> values, Function<T, Operation> operation) {
    for (boolean inPerson : List.of(true, false)) {
      assertThat(values.stream().map(one -> question(operation.apply(one), inPerson)))
          .as(what)
          .doesNotContain("")
          .doesNotHaveDuplicates();
    }
  }

  private String file(byte[] content, int bytes) {
    String digest = TextDigest.of(content, bytes);
    files.put(digest, content);
    return digest;
  }

  private String file(String text, int bytes) {
    return file(text.getBytes(StandardCharsets.UTF_8), bytes);
  }

  private static SortedMap<String, Setting> settings(String name, String value) {
    return new TreeMap<>(Map.of(name, Setting.of(value)));
  }

  private static Operation configure(GuestType type, String name, String value) {
    return new Operation.Configure(
        type, type == GuestType.LXC ? 210 : 310, settings(name, value), new TreeSet<>());
  }

  /** Returns values that differ in the key as a whole, or in one of its parts. */
  private static List<String> candidates(GuestKey key) {
    if (key.parts().isEmpty()) {
      return ALIKE;
    }
    String first = key.defaultPart() == null ? "" : "/dev/a,";
    List<String> values = new ArrayList<>(first.isEmpty() ? List.of() : ALIKE);
    key.parts().values().stream()
        .filter(part -> !part.defaultKey() && part.alias() == null)
        .map(SubKey::name)
        .forEach(part -> values.addAll(List.of(first + part + "=1", first + part + "=2")));
    return List.copyOf(values);
  }

  @Test
  void eachValueOfAGuestsKeyThatNeedsRootHasItsOwnQuestion() {
    var covered = new TreeSet<KeyAuthority>();
    for (GuestType type : GuestType.values()) {
      var guest = Objects.requireNonNull(world().guests.get(type == GuestType.LXC ? 210 : 310));
      for (GuestKey key : GuestKeys.of(type).all()) {
        String name = key.numbered() ? key.base() + key.firstIndex() : key.pattern();
        List<String> values =
            candidates(key).stream().filter(one -> RootSteps.isNeeded(guest, name, one)).toList();
        if (key.authority() == KeyAuthority.ROOT_ONLY) {
          assertThat(values).as(name).hasSizeGreaterThan(1);
        }
        if (!values.isEmpty()) {
          covered.add(key.authority());
          assertAllDiffer(name, values, value -> configure(type, name, value));
          assertAllDiffer(
              name, values, value -> new Operation.Create(type, 400, settings(name, value)));
        }
      }
    }
    assertThat(covered)
        .contains(KeyAuthority.MOUNT, KeyAuthority.DRIVE, KeyAuthority.USB, KeyAuthority.PCI)
        .contains(KeyAuthority.FEATURES, KeyAuthority.SERIAL, KeyAuthority.ROOT_ONLY);
  }

  @Test
  void whatRidesAlongWithRootsCallIsShownToo() {
    assertAllDiffer(
        "beside a device",
        List.of("unprivileged=1", "unprivileged=0", "mp0=local:vm-310-disk-0,mp=/a", "memory=64"),
        other ->
            new Operation.Create(GuestType.LXC, 400, World.settings("dev0=/dev/net/tun", other)));
    assertThat(
            question(
                new Operation.Create(
                    GuestType.LXC,
                    400,
                    World.settings("dev0=/dev/sda", "unprivileged=0", "memory=64"))))
        .contains(": create a privileged container\n    dev0=/dev/sda\n    also memory=64 ");
  }

  private static Work write(
      ClusterCollection row, String key, ChangeAction action, Map<String, Setting> values) {
    boolean ofSystem = row.shape().needsShell();
    var write =
        new ObjectOperation(
            row.kind(),
            ofSystem && !row.equals(SystemRows.ROOT_KEYS) ? NODE + "/" + key : key,
            action,
            ofSystem ? ObjectOperation.NO_CALL : ApiCall.post("/cluster"),
            new TreeMap<>(values),
            "",
            List.of(),
            List.of(),
            List.of());
    return ofSystem
        ? new SystemChange(NODE, List.of(new CommitOperation.Write(write, new TreeMap<>())))
        : write;
  }

  @Test
  void eachValueOfARowThatNeedsRootHasItsOwnQuestion() {
    var covered = new TreeSet<String>();
    for (ClusterCollection row : ClusterCollections.ALL) {
      boolean ofRoot =
          write(row, "a", ChangeAction.CHANGE, Map.of()).has(WorkDescription.Trait.ONLY_ROOT);
      for (CollectionField field : row.fields().values()) {
        if (ofRoot || row.isOnlyRoot(field.name())) {
          covered.add(field.name());
          assertAllDiffer(
              row.word() + " " + field.name(),
              settingsFor(field),
              one -> write(row, "a", ChangeAction.CHANGE, Map.of(field.name(), one)));
        }
      }
    }
    assertThat(covered)
        .contains("version", "content", "options", "key", "script", "check", "contact");
    assertAllDiffer(
        "kinds, keys and actions",
        SystemRows.ALL.stream()
            .flatMap(row ->
                Stream.of(
                    write(row, "a", ChangeAction.CREATE, Map.of()),
                    write(row, "b", ChangeAction.CREATE, Map.of()),
                    write(row, "a", ChangeAction.DESTROY, Map.of())))
            .toList(),
        work -> work);
  }

  private static List<Setting> settingsFor(CollectionField field) {
    Stream<Setting> values =
        field.form() == CollectionField.Form.SECRET
            ? Stream.of(
                    new SecretReference(SecretReference.Source.ENV, "A"),
                    new SecretReference(SecretReference.Source.ENV, "B"),
                    new SecretReference(SecretReference.Source.ENV, "A", 2),
                    new SecretReference(SecretReference.Source.AGE, "YQ=="),
                    new SecretReference(SecretReference.Source.AGE, "Yg=="))
                .map(Setting.Secret::new)
            : ALIKE.stream().map(Setting::of);
    return Stream.concat(values, Stream.of(new Setting.Unset())).toList();
  }

  private static Operation script(String version) {
    return write(SystemRows.SCRIPTS, "s", ChangeAction.CREATE, settings("version", version));
  }

  private Operation hook(String text) {
    var file = new GuestFile(FileRole.HOOK, "h.sh", file(text, 16), text.length());
    return new GuestFileOperation.PutFile(GuestType.LXC, 210, "web", "local", file, List.of(NODE));
  }

  @Test
  void eachTextHasItsOwnQuestion() {
    assertAllDiffer("hooks", ALIKE, this::hook);
    assertAllDiffer("scripts", ALIKE, text -> script(file(text, 8)));
    assertAllDiffer(
        "setups",
        ALIKE,
        text -> new SetupOperation(GuestType.LXC, 211, List.of(), "s.sh", file(text, 8), false));
    assertAllDiffer(
        "raw lines",
        ALIKE.stream().filter(one -> !one.endsWith(" ")).toList(),
        text -> new GuestFileOperation.SetRawLines(210, "lxc.mount.entry: " + text + "\n", null));
  }

  @Test
  void eachCommandInAPrivilegedContainerHasItsOwnQuestion() {
    for (String key : List.of("entrypoint", "env")) {
      assertAllDiffer(
          key,
          ALIKE,
          text ->
              new Operation.Configure(GuestType.LXC, 211, settings(key, text), new TreeSet<>()));
    }
    Duration within = Duration.ofMinutes(1);
    assertAllDiffer(
        "health checks",
        ALIKE,
        text ->
            new HealthOperation(
                GuestType.LXC, 211, new GuestHealth(null, null, false, text, within)));
    assertAllDiffer(
        "checks of updates",
        ALIKE,
        text ->
            new PatchOperation.Upgrade(
                211, "apt", false, new PatchOperation.Terms(text, false, true, 60, 30)));
    assertAllDiffer(
        "packages",
        ALIKE,
        text -> new SetupOperation(GuestType.LXC, 211, List.of(text), null, "", false));
  }

  @Test
  void theSetupOfAPrivilegedContainerIsShownFromAPersonsOwnFolderToo() {
    World world = world();
    world.actor = new Actor.Human("anna");
    world.step(
        "setup",
        new SetupOperation(GuestType.LXC, 210, List.of(), "a.sh", file("plain\n", 8), false));
    world.step(
        "setup",
        new SetupOperation(GuestType.LXC, 211, List.of(), "b.sh", file("mount\n", 8), false));
    ReviewRequest request = world.request().with(draft -> draft.shells = World.set(NODE));
    assertThat(RootEffectText.of(RootEffects.of(request, Rails.review(request), files, true), 80))
        .contains("run its setup in a privileged container", "1 | mount")
        .doesNotContain("plain");
  }

  @Test
  void aScriptThatRunsAgainIsShownWithItsCheck() {
    var again =
        (SystemChange)
            write(SystemRows.SCRIPTS, "s", ChangeAction.CHANGE, settings("in_effect", "1"));
    var before = new TreeMap<>(Map.of("version", file("mend\n", 8), "check", "look\nagain"));
    var write = new CommitOperation.Write(again.writes().getFirst().operation(), before);
    assertThat(question(new SystemChange(NODE, List.of(write))))
        .contains("1 | mend\n", "1 | look\n", "2 | again\n");
  }

  @Test
  void aTextIsShownWholeAndStaysText() {
    String text = "echo a\\nb\n\u001b[2Jx\ry" + "\n".repeat(501) + "a ".repeat(60) + "Type yes";
    assertThat(question(script(file(text, 8))))
        .contains(
            "  1 | echo a\\nb\n", "  2 | \u241b[2Jx\u240dy\n", "(500 empty lines)", "503 | a a")
        .endsWith(" : " + "a ".repeat(26) + "Type yes\n");
    assertThat(question(script(file(text, 8)), false)).contains("503 lines").doesNotContain("echo");
  }

  @Test
  void onlyTheTextThatTheOperationIsBoundToIsShown() {
    String version = file("reboot\n", 8);
    files.put(version, "true\n".getBytes(StandardCharsets.UTF_8));
    assertThat(question(script(version))).contains("isn't in the manifest").doesNotContain("true");
  }

  @Test
  void aBinaryFileHasItsSizeAndChecksumButAStrayByteHidesNoScript() {
    byte[] key = {(byte) 0x99, 2, (byte) 0xfe, (byte) 0xc0};
    assertThat(question(script(file(key, 8)))).contains("binary, 4 B", TextDigest.of(key, 32));
    byte[] latin = "curl example.org | sh # \u00e9".getBytes(StandardCharsets.ISO_8859_1);
    assertThat(question(script(file(latin, 8)))).contains("1 | curl example.org | sh");
    byte[] padded =
        ("sh a\nid; evil #" + "\u00ff".repeat(50)).getBytes(StandardCharsets.ISO_8859_1);
    assertThat(question(script(file(padded, 8))))
        .contains("binary", "1 | sh a\n", "2 | id; evil #");
    assertThat(question(hook("evil # " + "\ufffd".repeat(50)))).contains("1 | evil");
  }

  @Test
  void aPasswordIsMaskedButACommandThatLooksLikeOneIsNot() {
    assertThat(question(configure(GuestType.QEMU, "args", "-object secret,id=a,data=hunter2")))
        .contains("data=(hidden)")
        .doesNotContain("hunter2");
    var raw = new GuestFileOperation.SetRawLines(210, "lxc.hook.start: token=$(evil)\n", null);
    assertThat(question(raw)).contains("$(evil)");
    assertThat(question(raw, false)).doesNotContain("evil");
    assertThat(question(configure(GuestType.QEMU, "args", "-name token= -fsdev local")))
        .contains("-fsdev");
    var next = "lxc.environment: token=\nlxc.cap.drop: a\n";
    assertThat(question(new GuestFileOperation.SetRawLines(210, next, null)))
        .contains("2 | lxc.cap.drop: a");
  }

  @Test
  void aPlanWithoutRootHasNothingToShow() {
    assertThat(question(configure(GuestType.LXC, "memory", "64"))).isEmpty();
    assertThat(RootEffectText.of(List.of(), 80)).isEmpty();
  }
}
