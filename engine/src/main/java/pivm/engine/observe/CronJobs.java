package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.BackupJob;

/**
 * Reads the backup jobs in {@code vzdump.cron}, where Proxmox VE kept them before version 7.1. They
 * still run (pve-guest-common, src/PVE/VZDump/Common.pm {@code parse_vzdump_cron_config}).
 */
final class CronJobs {
  private static final Pattern LINE =
      Pattern.compile("(\\d+)\\s+(\\d+)\\s+\\*\\s+\\*\\s+(\\S+)\\s+root\\s+(#)?vzdump(.*)");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
  private static final List<String> DAYS =
      List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat", "sun");

  private CronJobs() {}

  static List<BackupJob> of(@Nullable String file) {
    List<BackupJob> jobs = new ArrayList<>();
    for (String text : file == null ? List.<String>of() : file.lines().toList()) {
      Matcher line = LINE.matcher(text.strip());
      if (line.matches()) {
        Map<String, String> fields = options(line.group(5));
        fields.put("enabled", line.group(4) == null ? "1" : "0");
        fields.put("schedule", days(line.group(3)) + line.group(2) + ":" + line.group(1));
        jobs.add(BackupJob.of("vzdump.cron:" + (jobs.size() + 1), fields));
      }
    }
    return jobs;
  }

  private static String days(String listed) {
    return listed.equals("*")
        ? ""
        : Stream.of(listed.split(","))
            .map(day -> day.matches("[0-7]") ? DAYS.get(Integer.parseInt(day)) : day)
            .collect(Collectors.joining(",", "", " "));
  }

  /** Words without an option are VMIDs. */
  private static Map<String, String> options(String arguments) {
    var fields = new TreeMap<String, String>();
    String option = null;
    for (Matcher words = WORD.matcher(arguments); words.find(); ) {
      String word = words.group(1) == null ? words.group(2) : words.group(1);
      if (word.startsWith("--")) {
        option = word.substring(2);
        fields.put(option, "1");
      } else if (option != null) {
        fields.put(option, word);
        option = null;
      } else {
        fields.merge("vmid", word, (some, more) -> some + "," + more);
      }
    }
    return fields;
  }
}
