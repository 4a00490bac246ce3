package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.Query;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.model.inventory.Inventory;

/**
 * The rules, options and sets in Proxmox.
 *
 * @param pending the rules that only the manifest has
 * @param seen the cluster; null if only one owner was asked for
 */
public record FirewallListing(
    List<Line> lines, List<String> pending, List<String> unread, @Nullable Inventory seen) {
  /**
   * @param number a rule's; 0 for other lines
   */
  public record Line(String owner, String part, int number, String text, boolean declared) {}

  /**
   * @param owner one of {@link FirewallAdoption#LISTS}; null for all
   */
  public static Query<FirewallListing> of(@Nullable String owner) {
    return (cluster, viewer) -> {
      viewer.requireEverything();
      var edits = new FirewallAdoption(cluster);
      Inventory seen = owner == null ? edits.observe(InventoryQuery.OUTLINE.request()) : null;
      var found =
          new FirewallListing(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), seen);
      if (seen != null) {
        edits
            .readAll(seen, seen.guests().keySet(), found.unread::add)
            .forEach(one -> found.add(one, _ -> true));
      } else if (owner != null) {
        for (FirewallAdoption.RuleList list : FirewallAdoption.lists(owner, cluster)) {
          found.add(
              edits.read(list.owner()),
              part -> !FirewallParts.isNamed(list.part()) || part.equals(list.part()));
        }
      }
      return found;
    };
  }

  private void add(FirewallImport present, Predicate<String> wanted) {
    lines(present).stream().filter(line -> wanted.test(line.part)).forEach(lines::add);
    Map<String, List<FirewallRule>> applied = FirewallParts.lists(present.config());
    FirewallParts.lists(present.declared().config())
        .forEach((part, rules) -> {
          Set<List<?>> known =
              applied.getOrDefault(part, List.of()).stream()
                  .map(RuleSpelling::meaning)
                  .collect(Collectors.toSet());
          for (int i = 0; i < rules.size(); i++) {
            if (wanted.test(part) && !known.contains(RuleSpelling.meaning(rules.get(i)))) {
              pending.add(
                  present.owner() + ", " + FirewallParts.place(part, i) + ": " + rules.get(i));
            }
          }
        });
  }

  private static List<Line> lines(FirewallImport present) {
    List<Line> lines = new ArrayList<>();
    String owner = present.owner().vmid() == 0 ? present.owner().word() : present.owner().id();
    for (String part : FirewallParts.of(present.config())) {
      boolean group = part.startsWith(FirewallParts.GROUPS);
      boolean declared =
          present.declared().parts().contains(part)
              || MaintainedSet.in(present.config(), FirewallParts.name(part)) != null;
      List<String> texts = FirewallParts.lines(present.config(), part);
      for (int i = 0; i < texts.size(); i++) {
        boolean comment =
            i == 0 && (group || part.startsWith(FirewallParts.IPSETS)) && !texts.get(i).isEmpty();
        if (!texts.get(i).isEmpty() || texts.size() == 1) {
          lines.add(
              new Line(
                  owner,
                  part,
                  group ? i : part.equals(FirewallParts.RULES) ? i + 1 : 0,
                  (comment ? "# " : "") + texts.get(i),
                  declared));
        }
      }
    }
    return lines;
  }
}
