package pivm.engine.model.manifest.read;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.manifest.schema.UpdateFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.calendar.CalendarExpression;

/** Reads the manifests of container and host updates. All errors are reported at once. */
public final class UpdateReader {
  private static final Pattern PACKAGE = Pattern.compile("[a-z0-9][a-z0-9+.-]*");
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9*?.-]+");
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9._/+-]+");

  private final Findings found;
  private final FieldReader fields;
  private final Map<String, JsonTree.Member> members;

  private UpdateReader(Findings found, SchemaFields table, Map<String, JsonTree.Member> members) {
    this.found = found;
    this.fields = new FieldReader(found, table, "");
    this.members = members;
  }

  /** Reads {@code proxmox_lxc_autoupdate.json}. */
  public static ReadManifest<ContainerUpdates> containers(String file, String text) {
    return read(file, text, UpdateFields.CONTAINERS, UpdateReader::containers);
  }

  /** Reads {@code proxmox_autoupdate.json}. */
  public static ReadManifest<HostUpdates> hosts(String file, String text) {
    return read(file, text, UpdateFields.HOSTS, UpdateReader::hosts);
  }

  private static <T> ReadManifest<T> read(
      String file, String text, SchemaFields table, Function<UpdateReader, T> make) {
    return ReadManifest.of(
        file,
        text,
        () -> read(file, "{}", table, make).value(),
        (tree, found) -> make.apply(new UpdateReader(found, table, members(tree, table, found))));
  }

  private static Map<String, JsonTree.Member> members(
      JsonTree tree, SchemaFields table, Findings found) {
    if (!(tree instanceof JsonTree.Obj object)) {
      found.error(
          tree.start(), "the manifest is " + tree.describe() + "; it must be an object: {…}");
      return new TreeMap<>();
    }
    return new MemberCheck(found)
        .read(
            object,
            name ->
                name.equals("$schema") || table.find(name) != null
                    ? null
                    : "unknown field " + name + NearestName.hint(name, table.names()));
  }

  private ContainerUpdates containers() {
    return new ContainerUpdates(
        schedule("Sun 01:00"),
        selectors("include"),
        selectors("exclude"),
        "start-patch-stop".equals(fields.choice(members.get("stopped"))),
        integer("parallel", 4),
        integer("parallel_per_storage", 4),
        "if-required".equals(fields.choice(members.get("reboot"))),
        healthCheck(),
        flag("rollback_on_failure"),
        "unavailable-accepted".equals(fields.choice(members.get("snapshot"))),
        integer("lock_wait", 300),
        integer("timeout", 60),
        integer("keep_logs_days", 90),
        flag("dry_run"),
        selectors("vms"),
        selectors("groups"),
        flag("try_first"));
  }

  private HostUpdates hosts() {
    fields.choice(members.get("nodes"));
    return new HostUpdates(
        schedule("Sun 04:00"),
        "security".equals(fields.choice(members.get("upgrade"))),
        reboot(),
        members.containsKey("reboot"),
        drain(),
        packages(),
        flag("dry_run"),
        flag("window"),
        fields.names(members.get("health_checks")),
        integer("min_free_mib", 1024),
        integer("timeout", 60));
  }

  private HostUpdates.Reboot reboot() {
    String word = fields.choice(members.get("reboot"));
    for (HostUpdates.Reboot one : HostUpdates.Reboot.values()) {
      if (one.word().equals(word)) {
        return one;
      }
    }
    return HostUpdates.Reboot.IF_REQUIRED;
  }

  private HostUpdates.Drain drain() {
    String word = fields.choice(members.get("drain"));
    for (HostUpdates.Drain one : HostUpdates.Drain.values()) {
      if (one.word().equals(word)) {
        return one;
      }
    }
    return HostUpdates.Drain.HA_MAINTENANCE;
  }

  private List<String> packages() {
    JsonTree.Member member = members.get("hold");
    List<String> names = fields.names(member);
    for (String name : names) {
      if (member != null && !PACKAGE.matcher(name).matches()) {
        found.error(
            member.value().start(),
            "the hold field contains '" + name + "', which is not a valid package name");
      }
    }
    return names;
  }

  private String schedule(String otherwise) {
    JsonTree.Member member = members.get("schedule");
    String text = fields.text(member);
    if (member == null || text == null) {
      return otherwise;
    }
    try {
      CalendarExpression.parse(text, ZoneOffset.UTC).forSystemd();
      return text;
    } catch (IllegalArgumentException wrong) {
      found.error(member.value().start(), "schedule: " + wrong.getMessage());
      return otherwise;
    }
  }

  private @Nullable String healthCheck() {
    JsonTree.Member member = members.get("health_check");
    return member == null || member.value() instanceof JsonTree.Null ? null : fields.text(member);
  }

  private int integer(String name, int otherwise) {
    Integer number = fields.integer(members.get(name));
    return number == null ? otherwise : number;
  }

  private boolean flag(String name) {
    return Boolean.TRUE.equals(fields.flag(members.get(name)));
  }

  private List<GuestSelector> selectors(String name) {
    List<GuestSelector> selectors = new ArrayList<>();
    JsonTree.Member member = members.get(name);
    if (member == null) {
      return selectors;
    }
    List<JsonTree> words =
        member.value() instanceof JsonTree.Arr list ? list.elements() : List.of(member.value());
    for (JsonTree word : words) {
      String text = word.scalar();
      List<String> parts =
          text == null ? List.of("") : List.of(text.strip().split("\\s*,\\s*", -1));
      if (parts.stream().allMatch(UpdateReader::fits)) {
        parts.forEach(part -> selectors.add(GuestSelector.of(part)));
      } else {
        found.error(
            word.start(),
            name
                + " has "
                + word.describe()
                + "; write VMIDs, ranges (102-110), tag:NAME, pool:NAME, node:NAME, or a name with"
                + " * and ?");
      }
    }
    return selectors;
  }

  private static boolean fits(String text) {
    return switch (GuestSelector.of(text)) {
      case GuestSelector.Vmid _ -> true;
      case GuestSelector.Range(int first, int last) -> first <= last;
      case GuestSelector.Tag(String tag) -> WORD.matcher(tag).matches();
      case GuestSelector.Pool(String pool) -> WORD.matcher(pool).matches();
      case GuestSelector.Node(String node) -> WORD.matcher(node).matches();
      case GuestSelector.Name(String pattern) -> NAME.matcher(pattern).matches();
    };
  }
}
