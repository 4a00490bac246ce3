package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Law 8: a run that is killed and resumed ends like one that nobody has killed. */
final class Unkilled {
  /** Times, random ids, and the numbers that Proxmox gives to volumes. */
  private static final Pattern CHANCE =
      Pattern.compile(
          "(\\p{XDigit}{2}:){5,}\\p{XDigit}{2}|[0-9a-f-]{36}|\\b[0-9a-f]{8,}\\b|\\d{4}[_-]\\d\\d[_-]\\d\\d[-T][\\d_:]+"
              + "|(?<=-disk-|unused)\\d+|(?<=[!=-]login-)[\\w-]+");

  private Unkilled() {}

  static List<Breach> judge(Dump resumed, Dump unkilled) {
    List<String> more = facts(resumed);
    List<String> less = facts(unkilled);
    less.removeIf(more::remove);
    // A guest may have changed since the kill, so a resume may save it again.
    more.removeIf(
        fact -> fact.matches("volumes \\S+:backup/.*|.* snapshot\\.pre_automation_backup"));
    return more.isEmpty() && less.isEmpty()
        ? List.of()
        : List.of(Law.WAY_BACK.broken("the resumed run ends with " + more + " instead of " + less));
  }

  private static List<String> facts(Dump dump) {
    List<String> facts = new ArrayList<>();
    dump.items()
        .forEach((item, fields) -> {
          if (item.id().contains(":backup/")) {
            facts.add(item.toString());
          } else if (!item.isGrant() && !dump.isReplica(item, dump.value(item, "vmid"))) {
            fields.forEach((field, value) ->
                facts.add(
                    item
                        + " "
                        + (field.startsWith("snapshot.")
                            ? field.replaceFirst("(?<=backup)_\\d+$", "")
                            : field + "=" + value)));
          }
        });
    facts.replaceAll(fact -> CHANCE.matcher(fact).replaceAll("#"));
    return facts;
  }
}
