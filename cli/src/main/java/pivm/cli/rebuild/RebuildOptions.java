package pivm.cli.rebuild;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.cli.kit.OfflineKeyOption;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.plan.record.RebuildChoices;

/** The options of a rebuild that isn't a dry run. */
final class RebuildOptions {
  private RebuildOptions() {}

  static void declare(CommandOptions options) {
    options.value("--kit", "FILE", "the lost cluster's recovery kit, or a folder of kits");
    OfflineKeyOption.declare(options);
    options
        .value("--dir", "DIR", "a new folder for the kit's manifests")
        .values("--node", "OLD=NEW", "put the guests of a former node on this one")
        .values("--storage", "OLD=NEW", "put the disks of a former storage on this one")
        .values(
            "--backup",
            "VOLUME",
            "restore this backup of a guest, instead of its newest one or its surviving disks")
        .values("--skip", "VMID", "don't bring this guest back")
        .flag(
            "--only-declared",
            "leave out the users, jobs, rules and other objects that no manifest declares")
        .flag("--fresh-secrets", "restore no passwords, second factors or token secrets")
        .flag(
            "--write-files", "with --identity: write the files that the kit lists to this machine")
        .flag("--finish", "end although a storage can't be read, or the firewall is incomplete")
        .flag("--old-is-off", "go on although a machine answers at a former node's address")
        .value(
            "--identity",
            "SHA256",
            "confirm the fingerprint of the new cluster's CA; required without a terminal")
        .value("--parallel", "N", "number of steps to run in parallel on a node (default 4)");
  }

  static RebuildChoices choices(ParsedArguments parsed) {
    var skipped = new TreeSet<Integer>();
    for (String word : words(parsed, "--skip")) {
      if (!word.matches("\\d{3,9}")) {
        throw parsed.usage("--skip is " + word + "; it must be a VMID");
      }
      skipped.add(Integer.valueOf(word));
    }
    return new RebuildChoices(
        pairs(parsed, "--node"),
        pairs(parsed, "--storage"),
        words(parsed, "--backup"),
        skipped,
        parsed.has("--fresh-secrets"),
        parsed.has("--only-declared"));
  }

  private static List<String> words(ParsedArguments parsed, String option) {
    return parsed.texts(option).stream()
        .flatMap(text -> Stream.of(text.split(",")))
        .map(String::strip)
        .toList();
  }

  private static SortedMap<String, String> pairs(ParsedArguments parsed, String option) {
    var pairs = new TreeMap<String, String>();
    for (String word : words(parsed, option)) {
      String[] pair = word.split("\\s*[=:]\\s*", -1);
      if (pair.length != 2
          || pair[0].isEmpty()
          || pair[1].isEmpty()
          || pairs.put(pair[0], pair[1]) != null) {
        throw parsed.usage(
            option + " is " + word + "; it must be OLD=NEW, once for each former name");
      }
    }
    return pairs;
  }
}
