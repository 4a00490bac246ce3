package pivm.simulator.api.firewall;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.Cidr;
import pivm.simulator.schema.FirewallFormats;
import pivm.simulator.schema.FormatException;
import pivm.simulator.state.Cluster;

/**
 * Reads a file from top to bottom, so a name is only known below its definition. Unreadable lines
 * are skipped, and are gone after the next write.
 */
final class RulesetReader {
  private static final Pattern HEADER = Pattern.compile("\\[(group|ipset)\\s+(\\S+)]");
  private static final int TRIAL_SECONDS = 60;
  private final Ruleset file = new Ruleset();
  private final Level level;
  private final long earliestTrial;
  private final Names names;
  private Consumer<Line> section = line -> {};

  private record Line(String whole, String content, String comment) {
    static Line of(String text) {
      String[] parts = text.split("#", 2);
      return new Line(text, parts[0].strip(), parts.length == 1 ? "" : parts[1].strip());
    }
  }

  RulesetReader(Cluster cluster, Level level, Supplier<Ruleset> datacenter) {
    this.level = level;
    earliestTrial = cluster.time().seconds() - cluster.time().forClient(TRIAL_SECONDS).toSeconds();
    names =
        new Names(
            file,
            level == Level.CLUSTER ? () -> file : datacenter,
            () -> Names.ofVnets(cluster, path -> true));
  }

  Ruleset read(String text) {
    for (String raw : text.split("\n")) {
      var line = Line.of(raw);
      if (!line.content().isEmpty() && !startsSection(line) && !startsNamedSection(line)) {
        section.accept(line);
      }
    }
    return file;
  }

  private boolean startsSection(Line line) {
    // Proxmox doesn't recognise these headers before a comment or a carriage return.
    String header = line.whole().endsWith("\r") ? "" : Rows.lower(line.whole().strip());
    if (header.equals("[options]")) {
      section = this::option;
    } else if (header.equals("[rules]")) {
      section = next -> rule(next, level, names, file.rules);
    } else if (header.equals("[aliases]") && level.hasAliasesAndSets()) {
      section = this::alias;
    } else {
      return false;
    }
    return true;
  }

  private boolean startsNamedSection(Line line) {
    var header = HEADER.matcher(Rows.lower(line.content()));
    if (!header.matches()) {
      return false;
    }
    boolean group = header.group(1).equals("group");
    if (group ? level != Level.CLUSTER : !level.hasAliasesAndSets()) {
      return false;
    }
    String name = header.group(2);
    if (!name.matches(FirewallFormats.NAME) || name.length() > (group ? 18 : 64)) {
      section = next -> {};
    } else if (group) {
      var rules = file.groups.start(name, line.comment());
      var shared = new Names(new Ruleset(), names.datacenter(), names.sdn());
      section = next -> rule(next, Level.GROUP, shared, rules);
    } else {
      var entries = file.sets.start(name, line.comment());
      Set<String> seen = new HashSet<>();
      section = next -> entries.add(entry(next, seen));
    }
    return true;
  }

  private void option(Line line) {
    String[] parts = line.whole().strip().split(":\\s*", 2);
    String name = Rows.lower(parts[0]);
    if (parts.length == 2 && level.reads(name, Rows.lower(parts[1]))) {
      file.options.put(name, optionValue(name, parts[1]));
    }
  }

  private Object optionValue(String name, String text) {
    if (name.matches("log_ratelimit|ips_queues|layer2_protocols")) {
      return text;
    }
    if (!text.matches("\\d{1,18}")) {
      return name.startsWith("policy") ? text.toUpperCase(Locale.ROOT) : Rows.lower(text);
    }
    long number = Long.parseLong(text);
    boolean trial = level == Level.CLUSTER && name.equals("enable") && number > 1;
    return trial && number < earliestTrial ? 0L : number;
  }

  private void alias(Line line) {
    String[] words = line.content().split("\\s");
    if (words.length != 2) {
      file.aliases.put("", new Doc());
      return;
    }
    try {
      var alias =
          Doc.of("name", words[0])
              .put("cidr", Cidr.shortened(words[1]))
              .put("ipversion", Cidr.parse(words[1]).version());
      file.aliases.put(Rows.lower(words[0]), Rows.commented(alias, line.comment()));
    } catch (FormatException e) {
      // An alias without an address is skipped.
    }
  }

  private Doc entry(Line line, Set<String> seen) {
    boolean nomatch = line.content().startsWith("!");
    String cidr = line.content().substring(nomatch ? 1 : 0).strip();
    var errors = new Doc();
    try {
      if (!FirewallFormats.isAlias(cidr)) {
        cidr = Cidr.shortened(cidr);
      } else if (names.alias(cidr) == null) {
        errors.put("cidr", "no such alias '" + Names.withoutScope(cidr) + "'");
      }
    } catch (FormatException e) {
      errors.put("cidr", e.text().strip());
    }
    if (!seen.add(cidr) && errors.isEmpty()) {
      errors.put("cidr", "duplicate ipset entry for '" + cidr + "'");
    }
    if (cidr.matches(".*/0+")) {
      errors.put("cidr", IpSetApi.ZERO_PREFIX + "\n");
    }
    return Rows.commented(Doc.of("cidr", cidr), line.comment())
        .putIfPresent("nomatch", nomatch ? 1L : null)
        .putIfPresent("errors", errors.isEmpty() ? null : errors);
  }

  private static void rule(Line line, Level level, Names names, List<Doc> rules) {
    var rule = RuleLine.read(line.content());
    if (rule != null && RuleCheck.annotate(rule, level, names)) {
      rules.add(line.whole().contains("#") ? rule.put("comment", line.comment()) : rule);
    }
  }
}
