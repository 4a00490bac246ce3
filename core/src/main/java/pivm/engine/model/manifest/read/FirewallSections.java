package pivm.engine.model.manifest.read;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.CommentCheck;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.FirewallFields;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;

/** Reads the firewall of one owner. */
final class FirewallSections {
  private static final int LONGEST_GROUP = 18;
  private static final int LONGEST_NAME = 64;

  private final Findings findings;
  private final Level level;
  private final SortedSet<String> parts = new TreeSet<>();

  FirewallSections(Findings findings, Level level) {
    this.findings = findings;
    this.level = level;
  }

  DeclaredFirewall read(JsonTree value) {
    SchemaFields known = FirewallFields.of(level);
    Map<String, JsonTree.Member> fields =
        value instanceof JsonTree.Obj object
            ? new MemberCheck(findings).read(object, known, "")
            : Map.of(
                FirewallParts.RULES,
                new JsonTree.Member(value.start(), value.start(), FirewallParts.RULES, value));
    var reader = new FieldReader(findings, known, "");
    boolean lenient = Boolean.TRUE.equals(reader.flag(fields.get("lenient")));
    var lines = new FirewallLines(findings, lenient);
    Map<String, String> options = options(fields.get(FirewallParts.OPTIONS));
    JsonTree.Member rules = fields.get(FirewallParts.RULES);
    if (rules != null) {
      parts.add(FirewallParts.RULES);
      if (level == Level.GUEST && parts.add(FirewallParts.ENABLE)) {
        options.put("enable", "1");
      }
    }
    var config =
        new FirewallConfig(
            options,
            named(fields.get(FirewallParts.ALIASES), lines, (_, one) -> lines.alias(one)),
            named(
                fields.get(FirewallParts.IPSETS),
                lines,
                (part, one) ->
                    new FirewallConfig.IpSet(
                        comment(one, lines), lines.entries(part, list(one, "entries")))),
            named(
                fields.get(FirewallParts.GROUPS),
                lines,
                (part, one) ->
                    new FirewallConfig.Group(
                        comment(one, lines),
                        lines.rules(part, list(one, FirewallParts.RULES), null))),
            rules == null ? List.of() : lines.rules(FirewallParts.RULES, rules.value(), level));
    return new DeclaredFirewall(
        config,
        parts,
        reader.choice(fields.get("others"), DesiredGuest.Others.IGNORE),
        Objects.requireNonNullElse(
            reader.flag(fields.get("cards")), level == Level.GUEST && rules != null),
        lenient,
        lines.places());
  }

  /**
   * @param refusal says what is wrong with a name; null if nothing is
   */
  Collection<JsonTree.Member> members(
      JsonTree.@Nullable Member section, Function<String, @Nullable String> refusal) {
    if (section == null) {
      return List.of();
    }
    if (section.value() instanceof JsonTree.Obj object) {
      return new MemberCheck(findings).read(object, refusal).values();
    }
    findings.wrong(section.value(), section.name(), "write {\"NAME\": ...}");
    return List.of();
  }

  private Map<String, String> options(JsonTree.@Nullable Member section) {
    SchemaFields known = FirewallFields.options(level);
    var reader = new FieldReader(findings, known, "options.");
    var options = new HashMap<String, String>();
    for (JsonTree.Member one :
        members(
            section,
            name ->
                known.find(name) != null
                    ? null
                    : Set.of("ips", "ips_queues", "layer2_protocols").contains(name)
                        ? "Proxmox's API can't set " + name + "; keep it in the .fw file"
                        : "a "
                            + level.word()
                            + "'s firewall has no option "
                            + name
                            + NearestName.hint(name, known.names()))) {
      parts.add(FirewallParts.path(FirewallParts.OPTIONS, one.name()));
      if (!(one.value() instanceof JsonTree.Null)) {
        options.put(
            one.name(),
            Objects.toString(
                switch (known.get(one.name()).shape()) {
                  case FieldShape.Flag _ -> Boolean.TRUE.equals(reader.flag(one)) ? "1" : "0";
                  case FieldShape.Whole _ -> reader.integer(one);
                  case FieldShape.Choice(var words) ->
                      words.stream()
                          .filter(word -> word.equalsIgnoreCase(one.value().scalar()))
                          .findFirst()
                          .orElseGet(() -> Objects.toString(reader.choice(one), ""));
                  default -> reader.text(one);
                },
                ""));
      }
    }
    return options;
  }

  private <T> Map<String, T> named(
      JsonTree.@Nullable Member section,
      FirewallLines lines,
      BiFunction<String, JsonTree.Member, T> read) {
    var all = new HashMap<String, T>();
    if (section == null) {
      return all;
    }
    int longest = section.name().equals(FirewallParts.GROUPS) ? LONGEST_GROUP : LONGEST_NAME;
    for (JsonTree.Member one :
        members(
            section,
            name ->
                name.matches("[A-Za-z][\\w-]+")
                    ? null
                    : "'"
                        + name
                        + "' isn't a valid name; write a letter, followed by one or more letters, digits, - or _")) {
      String part = FirewallParts.path(section.name(), one.name());
      if (!parts.add(part)) {
        findings.error(
            one.start(),
            one.name() + " is declared twice, since Proxmox ignores the letter case; remove one");
      } else if (!(one.value() instanceof JsonTree.Null)) {
        lines.invalid(
            one.start(),
            one.name().length() > longest
                ? one.name() + " is too long; Proxmox allows " + longest + " characters"
                : part.startsWith(FirewallParts.path(FirewallParts.IPSETS, MaintainedSet.PREFIX))
                    ? "names that start with "
                        + MaintainedSet.PREFIX
                        + " are for the sets behind @; choose another"
                    : null);
        all.put(FirewallParts.name(part), read.apply(part, one));
      }
    }
    return all;
  }

  private static String comment(JsonTree.Member named, FirewallLines lines) {
    JsonTree.Member comment =
        named.value() instanceof JsonTree.Obj object ? object.find("comment") : null;
    if (comment == null) {
      return "";
    }
    String text = lines.line(comment);
    lines.invalid(comment.value().start(), CommentCheck.problem(text));
    return text;
  }

  private JsonTree list(JsonTree.Member named, String field) {
    JsonTree.Member list =
        named.value() instanceof JsonTree.Obj object
            ? new MemberCheck(findings)
                .read(
                    object,
                    name ->
                        name.equals(field) || name.equals("comment")
                            ? null
                            : "unknown field " + name + "; write comment and " + field)
                .get(field)
            : null;
    return (list == null ? named : list).value();
  }
}
