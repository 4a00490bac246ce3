package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.CommentCheck;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallConfig.Entry;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.Place;
import pivm.engine.text.JsonTree;
import pivm.proxmox.config.Subnet;

/** Reads lists of rules and addresses, as they are pasted from a {@code .fw} file. */
final class FirewallLines {
  private static final Pattern HEADER =
      Pattern.compile("(?i)\\[(rules|(group|ipset)\\s+\\S+)]\\s*(#.*)?");

  private final Findings findings;
  private final boolean lenient;
  private final Map<String, List<Place>> places = new HashMap<>();

  FirewallLines(Findings findings, boolean lenient) {
    this.findings = findings;
    this.lenient = lenient;
  }

  DeclaredFirewall.Places places() {
    return new DeclaredFirewall.Places(places);
  }

  static List<JsonTree.Text> texts(JsonTree list, Findings findings) {
    if (!(list instanceof JsonTree.Arr lines)) {
      findings.wrong(list, "this", "write a list with one string for each line");
      return List.of();
    }
    List<JsonTree.Text> texts = new ArrayList<>();
    for (JsonTree line : lines.elements()) {
      if (line instanceof JsonTree.Text text) {
        texts.add(text);
      } else {
        findings.wrong(line, "this", "write the line as one string");
      }
    }
    return List.copyOf(texts);
  }

  /** A header after the first lines would start another list, so that is an error. */
  private <T> List<T> read(String part, JsonTree list, BiFunction<String, Integer, T> parse) {
    List<T> all = new ArrayList<>();
    for (JsonTree.Text text : texts(list, findings)) {
      for (String line : text.value().lines().map(String::strip).toList()) {
        if (line.isEmpty()
            || line.startsWith("#")
            || (all.isEmpty() && HEADER.matcher(line).matches())) {
          continue;
        }
        try {
          if (line.startsWith("[")) {
            throw new IllegalArgumentException(
                line
                    + " starts another section, which has its own field; to convert a whole file: pivm import FILE.fw");
          }
          all.add(parse.apply(line, text.start()));
          places
              .computeIfAbsent(part, _ -> new ArrayList<>())
              .add(findings.source().place(text.start()));
        } catch (IllegalArgumentException wrong) {
          findings.error(text.start(), String.valueOf(wrong.getMessage()));
        }
      }
    }
    return all;
  }

  /**
   * @param level null for a group
   */
  List<FirewallRule> rules(String part, JsonTree list, @Nullable Level level) {
    return read(
        part,
        list,
        (line, at) -> {
          FirewallRule rule = rule(line, at);
          boolean malformed =
              MaintainedSet.ENDS.stream()
                  .map(rule::get)
                  .anyMatch(end -> end.contains("@") && MaintainedSet.of(end) == null);
          invalid(
              at,
              malformed
                  ? "write a single @GUEST, @tag:TAG, @pool:POOL or @nodes, and one rule for each"
                  : RuleSpelling.problem(rule, level));
          return rule;
        });
  }

  private FirewallRule rule(String line, int at) {
    try {
      return FirewallRule.parse(line);
    } catch (IllegalArgumentException wrong) {
      FirewallRule stored = lenient ? FirewallRule.stored(line) : null;
      if (stored == null) {
        throw wrong;
      }
      invalid(at, wrong.getMessage());
      return stored;
    }
  }

  List<Entry> entries(String part, JsonTree list) {
    var seen = new HashSet<String>();
    return read(
        part,
        list,
        (line, at) -> {
          Entry entry = Entry.parse(line);
          invalid(at, CommentCheck.problem(entry.comment()));
          invalid(
              at,
              entry.cidr().endsWith("/0")
                  ? "an IP set can't have all addresses; leave -source or -dest out of the rule instead"
                  : !seen.add(RuleSpelling.address(entry.cidr()))
                      ? entry.cidr() + " is already in this set; remove one"
                      : AddressNames.Reference.of(entry.cidr())
                                  instanceof AddressNames.Reference(boolean isSet, _, _)
                              && !isSet
                          ? null
                          : noNetwork(entry.cidr()));
          return entry;
        });
  }

  FirewallConfig.Alias alias(JsonTree.Member member) {
    Entry value = Entry.parse(line(member));
    invalid(member.value().start(), CommentCheck.problem(value.comment()));
    invalid(member.value().start(), noNetwork((value.nomatch() ? "!" : "") + value.cidr()));
    return new FirewallConfig.Alias(
        member.name(), value.cidr().replaceFirst("^([\\d.]+)/32$|/128$", "$1"), value.comment());
  }

  /** Proxmox would write a line break into its file, where the rest counts as configuration. */
  String line(JsonTree.Member member) {
    if (member.value() instanceof JsonTree.Text text && text.value().strip().lines().count() <= 1) {
      return text.value().strip();
    }
    findings.error(member.value().start(), member.name() + " must be a single line of text");
    return "";
  }

  private static @Nullable String noNetwork(String text) {
    return Subnet.isValid(text) || Subnet.isValidAddress(text)
        ? null
        : "'"
            + text
            + "' isn't an address or a network such as 10.0.0.0/24"
            + (text.startsWith("@") ? "; @ only works in rules" : "");
  }

  void invalid(int at, @Nullable String problem) {
    if (problem != null && lenient) {
      findings.warning(at, problem);
    } else if (problem != null) {
      findings.error(at, problem);
    }
  }
}
