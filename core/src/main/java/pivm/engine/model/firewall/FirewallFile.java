package pivm.engine.model.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig.Alias;
import pivm.engine.model.firewall.FirewallConfig.Entry;
import pivm.engine.model.firewall.FirewallConfig.Group;
import pivm.engine.model.firewall.FirewallConfig.IpSet;
import pivm.proxmox.json.ReadValues;

/** Converts between a configuration and the lines of a {@code .fw} file. */
public final class FirewallFile {
  static final Pattern SECTION =
      Pattern.compile(
          "(?i)\\[(options|aliases|rules|ipset|group)(?:\\s+(\\S+))?]\\s*(?:#\\s*(.*))?");

  private static final List<String> ORDER =
      List.of("OPTIONS", "ALIASES", "IPSET", "RULES", "group");
  private static final Pattern OPTION =
      Pattern.compile(
          "policy_\\w+: (ACCEPT|DROP|REJECT)|(?!policy_)\\w+: [01]|(\\w*log_|nf_|protection_)\\w+: \\S+");

  private final Map<String, String> options = new HashMap<>();
  private final Map<String, Alias> aliases = new HashMap<>();
  private final Map<String, IpSet> ipsets = new HashMap<>();
  private final Map<String, Group> groups = new HashMap<>();
  private final List<FirewallRule> rules = new ArrayList<>();

  private final boolean exact;

  private FirewallFile(boolean exact) {
    this.exact = exact;
  }

  /** Like Proxmox, this skips the lines that it can't parse. */
  public static FirewallConfig parse(List<String> lines) {
    return read(lines, new FirewallFile(false));
  }

  /** Variant of {@link #parse} that leaves invalid rules as they are spelled. */
  public static FirewallConfig stored(List<String> lines) {
    return read(lines, new FirewallFile(true));
  }

  private static FirewallConfig read(List<String> lines, FirewallFile file) {
    MatchResult section = null;
    List<String> body = new ArrayList<>();
    for (String line : lines) {
      if (line.indexOf('#') > 0) {
        ReadValues.report("comment", line.substring(line.indexOf('#') + 1));
      }
      Matcher next = SECTION.matcher(line.strip());
      if (next.matches()) {
        file.add(section, body);
        section = next.toMatchResult();
        body.clear();
      } else if (!line.isBlank() && !line.strip().startsWith("#")) {
        body.add(line.strip());
      }
    }
    file.add(section, body);
    return new FirewallConfig(file.options, file.aliases, file.ipsets, file.groups, file.rules);
  }

  /**
   * Parses a file that looks as if the API had written it.
   *
   * @return null for any other file, because Proxmox may skip lines that {@link #parse} accepts
   */
  public static @Nullable FirewallConfig parseIfRegular(List<String> lines) {
    FirewallConfig config = parse(lines);
    var regular = new HashSet<>(lines(config));
    int place = 0;
    for (String line : lines) {
      Matcher section = SECTION.matcher(line);
      int next = section.matches() ? ORDER.indexOf(section.group(1)) : place;
      if (next < place || !(line.isBlank() || regular.contains(line.stripTrailing()))) {
        return null;
      }
      place = next;
    }
    return config.equals(stored(lines))
            && config.options().entrySet().stream()
                .allMatch(one -> OPTION.matcher(one.getKey() + ": " + one.getValue()).matches())
        ? config
        : null;
  }

  private void add(@Nullable MatchResult section, List<String> body) {
    if (section == null) {
      return;
    }
    String name = Objects.toString(section.group(2), "").toLowerCase(Locale.ROOT);
    String comment = Objects.toString(section.group(3), "");
    switch (section.group(1).toLowerCase(Locale.ROOT)) {
      case "options" -> body.forEach(this::option);
      case "aliases" -> body.forEach(this::alias);
      case "ipset" ->
          ipsets.put(name, new IpSet(comment, body.stream().map(Entry::parse).toList()));
      case "group" -> groups.put(name, new Group(comment, rules(body)));
      default -> rules.addAll(rules(body));
    }
  }

  private void option(String line) {
    String[] words = line.split(":\\s*", 2);
    String name = words[0].toLowerCase(Locale.ROOT);
    if (words.length == 2) {
      options.put(name, name.startsWith("policy_") ? words[1].toUpperCase(Locale.ROOT) : words[1]);
    }
  }

  private void alias(String line) {
    Entry whole = Entry.parse(line);
    String[] words = whole.cidr().split("\\s+");
    if (words.length == 2) {
      aliases.put(
          words[0].toLowerCase(Locale.ROOT), new Alias(words[0], words[1], whole.comment()));
    }
  }

  private List<FirewallRule> rules(List<String> lines) {
    if (exact) {
      return lines.stream().flatMap(line -> Stream.ofNullable(FirewallRule.stored(line))).toList();
    }
    List<FirewallRule> rules = new ArrayList<>();
    for (String line : lines) {
      try {
        rules.add(FirewallRule.parse(line));
      } catch (IllegalArgumentException noRule) {
        // Proxmox only logs it.
      }
    }
    return List.copyOf(rules);
  }

  public static List<String> lines(FirewallConfig config) {
    List<String> lines = new ArrayList<>(List.of("[OPTIONS]"));
    config.options().forEach((name, value) -> lines.add(name + ": " + value));
    lines.add("[ALIASES]");
    config
        .aliases()
        .values()
        .forEach(one -> lines.add(commented(one.name() + " " + one.cidr(), one.comment())));
    config
        .ipsets()
        .forEach((name, set) -> {
          lines.add(commented("[IPSET " + name + "]", set.comment()));
          set.entries().forEach(one -> lines.add(one.toString()));
        });
    lines.add("[RULES]");
    config.rules().forEach(one -> lines.add(one.toString()));
    config
        .groups()
        .forEach((name, group) -> {
          lines.add(commented("[group " + name + "]", group.comment()));
          group.rules().forEach(one -> lines.add(one.toString()));
        });
    return lines;
  }

  private static String commented(String line, String comment) {
    return comment.isEmpty() ? line : line + " # " + comment;
  }
}
