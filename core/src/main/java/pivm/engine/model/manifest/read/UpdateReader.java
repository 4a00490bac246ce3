package pivm.engine.model.manifest.read;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.manifest.schema.UpdateFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.calendar.CalendarExpression;

/** Reads the manifests of container and host updates. All errors are reported at once. */
public final class UpdateReader {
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
      found.wrong(tree, "the manifest", "it must be an object: {…}");
      return Map.of();
    }
    return new MemberCheck(found).read(object, table.names(), "$schema");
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
        fields.text(members.get("health_check")),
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
        fields.choice(members.get("reboot"), HostUpdates.Reboot.IF_REQUIRED),
        members.containsKey("reboot"),
        fields.choice(members.get("drain"), HostUpdates.Drain.HA_MAINTENANCE),
        fields.names(members.get("hold")),
        flag("dry_run"),
        flag("window"),
        fields.names(members.get("health_checks")),
        integer("min_free_mib", 1024),
        integer("timeout", 60));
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

  private int integer(String name, int otherwise) {
    Integer number = fields.integer(members.get(name));
    return number == null ? otherwise : number;
  }

  private boolean flag(String name) {
    return Boolean.TRUE.equals(fields.flag(members.get(name)));
  }

  private List<GuestSelector> selectors(String name) {
    JsonTree.Member member = members.get(name);
    List<GuestSelector> selectors = new ArrayList<>();
    for (String word : fields.names(member)) {
      GuestSelector one = GuestSelector.of(word);
      if (member != null && one instanceof GuestSelector.Range(int from, int to) && from > to) {
        found.error(member.value().start(), name + " has '" + word + "'; write " + to + "-" + from);
      } else {
        selectors.add(one);
      }
    }
    return selectors;
  }
}
