package pivm.engine.kinds.datacenter.node;

import java.time.zone.ZoneRulesProvider;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.proxmox.schema.TimeZoneNames;

/** The formats and privileges of a node's options. */
final class NodeOptionsRules implements CollectionRules {
  static final FieldFormat TIME_ZONE =
      FieldFormat.of(Zones::has, "a time zone such as Europe/Vienna or UTC")
          .normalized(zone -> TimeZoneNames.present(Zones.spelled(zone)));

  /** Proxmox drops the spaces at the end of each line when it reads the file. */
  static final FieldFormat NOTES =
      FieldFormat.COMMENT.normalized(text -> text.replaceAll(" +\n", "\n"));

  static final FieldFormat WAKE_ON_LAN =
      FieldFormat.of(
              value ->
                  CollectionField.parts(value)
                      .getOrDefault("bind-interface", "any")
                      .matches("(?i)[a-z]\\w{1,20}([:.]\\d+)?"),
              "MAC,bind-interface=INTERFACE,broadcast-address=ADDRESS")
          .normalizedPart("mac", mac -> mac.toUpperCase(Locale.ROOT).replace('-', ':'));

  /** Loaded at first use. Java's list differs from that of tzdata in a few old names. */
  private static final class Zones {
    private static final Set<String> JAVA = ZoneRulesProvider.getAvailableZoneIds();
    private static final Set<String> OLD = Set.of("EST", "HST", "MST", "ROC", "GMT+0", "GMT-0");

    static boolean has(String zone) {
      return OLD.contains(zone) || (JAVA.contains(zone) && !zone.startsWith("SystemV/"));
    }

    static String spelled(String zone) {
      return has(zone)
          ? zone
          : Stream.concat(JAVA.stream(), OLD.stream())
              .filter(one -> one.equalsIgnoreCase(zone) && has(one))
              .findFirst()
              .orElse(zone);
    }
  }

  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return change.written().keySet().equals(Set.of(NodeOptionsShape.ZONE))
        ? List.of()
        : List.of(RequiredPrivileges.on("/", "change node options", "Sys.Modify"));
  }
}
