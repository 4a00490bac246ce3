package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.CommentCheck;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.LoadFailures;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleCheck;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.reach.ConnectionWords;

/** Blocks new lines that Proxmox would refuse or skip, and notes rules that have no effect. */
final class DraftReview {
  private final Map<FirewallScope, OwnerDraft> drafts;
  private final FirewallState state;
  private final Inventory then;
  private final @Nullable Map<String, List<String>> sdn;
  private final IdentityHashMap<FirewallConfig, AddressNames> clusterNames =
      new IdentityHashMap<>();

  /**
   * @param changesSdn true if the plan may create some of SDN's sets
   */
  DraftReview(
      Map<FirewallScope, OwnerDraft> drafts,
      FirewallState state,
      Inventory then,
      boolean changesSdn) {
    this.drafts = drafts;
    this.state = state;
    this.then = then;
    sdn = changesSdn ? null : state.sdn().sets();
  }

  static FirewallConfig after(
      FirewallScope owner, Map<FirewallScope, OwnerDraft> drafts, FirewallState state) {
    OwnerDraft draft = drafts.get(owner);
    return draft != null && draft.obstacles.isEmpty() ? draft.after : state.config(owner);
  }

  private FirewallConfig after(FirewallScope owner) {
    return after(owner, drafts, state);
  }

  /** The cluster comes first, because the others can't use its new names if it is blocked. */
  void blockInvalid() {
    drafts.values().stream()
        .sorted(Comparator.comparing(one -> one.owner.level()))
        .filter(one -> one.obstacles.isEmpty() && one.changes())
        .forEach(one -> one.obstacles.addAll(problems(one)));
  }

  private AddressNames names(FirewallScope owner) {
    AddressNames cluster =
        clusterNames.computeIfAbsent(
            after(FirewallScope.CLUSTER),
            config -> new AddressNames(DeadRules.certain(config), null, NumberSet.NONE));
    return owner.vmid() == 0 ? cluster : cluster.in(DeadRules.certain(after(owner)));
  }

  private boolean isDangling(NameUse use) {
    OwnerDraft draft = drafts.get(use.owner());
    return use.keeper(this::after) == null
        && (draft == null || draft.only.isEmpty() || !use.allows("guest"))
        && !(use.mayBeSdn() && (sdn == null || sdn.containsKey(use.name())))
        && (use.scope().equals("guest") || !state.unread().containsKey(FirewallScope.CLUSTER));
  }

  private List<String> problems(OwnerDraft draft) {
    List<String> problems = new ArrayList<>(newLoadFailures(draft.owner));
    problems.addAll(damagedComments(draft));
    problems.addAll(widenedByAnyWrite(draft.before));
    Set<String> old =
        NameUse.in(draft.owner, draft.before).stream()
            .map(use -> use.list() + use.line())
            .collect(Collectors.toSet());
    for (NameUse use : NameUse.in(draft.owner, draft.after)) {
      if (!old.contains(use.list() + use.line()) && isDangling(use)) {
        problems.add(
            "firewall "
                + FirewallParts.place(use.list(), use.index())
                + (use.hasWrongCase(this::after)
                    ? " names the "
                    : " needs a name that has to be declared and applied first (pivm apply firewall): the ")
                + use.missing(this::after));
      }
    }
    Map<String, List<FirewallRule>> lists = FirewallParts.lists(draft.before);
    AddressNames names = names(draft.owner);
    FirewallParts.lists(draft.after)
        .forEach((list, rules) -> {
          Set<FirewallRule> present = new HashSet<>(lists.getOrDefault(list, List.of()));
          for (int i = 0; i < rules.size(); i++) {
            String problem =
                present.contains(rules.get(i))
                    ? null
                    : RuleCheck.refusal(
                        MaintainedSet.withEnds(
                            rules.get(i),
                            end ->
                                AddressNames.Reference.of(end) != null
                                        && DeadRules.resolved(end, names) == null
                                    ? "+any"
                                    : end),
                        list.equals(FirewallParts.RULES) ? draft.owner.level() : null,
                        names);
            if (problem != null) {
              problems.add("firewall " + FirewallParts.place(list, i) + " is invalid: " + problem);
            }
          }
        });
    return problems;
  }

  /** Proxmox enforces a hand-written ICMP type 0, but leaves it out when it rewrites the file. */
  private static List<String> widenedByAnyWrite(FirewallConfig config) {
    return FirewallParts.lists(config).values().stream()
        .flatMap(List::stream)
        .filter(rule -> rule.get(FirewallRule.Field.PORT).equals("0"))
        .map(rule ->
            "any change makes Proxmox widen \""
                + rule.withComment("")
                + "\" to all ICMP; first replace -dport 0 with -icmp-type echo-reply, in the .fw file and in the manifest")
        .toList();
  }

  /** Those of rules are checked with their rules. */
  private static List<String> damagedComments(OwnerDraft draft) {
    List<String> problems = new ArrayList<>();
    for (String part : FirewallParts.differing(draft.before, draft.after)) {
      Set<String> old = Set.copyOf(FirewallParts.lines(draft.before, part));
      List<String> lines = FirewallParts.lines(draft.after, part);
      for (int i = 0; FirewallParts.isNamed(part) && i < lines.size(); i++) {
        String line = lines.get(i);
        String problem =
            CommentCheck.problem(
                i == 0 && !part.startsWith(FirewallParts.ALIASES)
                    ? line
                    : FirewallConfig.Entry.parse(line).comment());
        if (problem != null
            && !old.contains(line)
            && (i == 0 || part.startsWith(FirewallParts.IPSETS))) {
          problems.add("firewall " + FirewallParts.words(part) + " is invalid: " + problem);
        }
      }
    }
    return problems;
  }

  /** The cluster's aliases also count in the IP sets of guests. */
  private List<String> newLoadFailures(FirewallScope owner) {
    Stream<FirewallScope> others =
        owner.equals(FirewallScope.CLUSTER)
                && !after(owner).aliases().equals(state.cluster().aliases())
            ? state.configs().keySet().stream().filter(one -> one.vmid() != 0)
            : Stream.empty();
    return Stream.concat(Stream.of(owner), others)
        .flatMap(one -> {
          Set<String> old = Set.copyOf(loadFailures(one, state::config));
          return loadFailures(one, this::after).stream()
              .filter(why -> !old.contains(why))
              .map(why ->
                  "nodes would stop loading any rules: in the firewall of " + one + ", " + why);
        })
        .toList();
  }

  private List<String> loadFailures(
      FirewallScope owner, Function<FirewallScope, FirewallConfig> configs) {
    FirewallConfig cluster = configs.apply(FirewallScope.CLUSTER);
    return owner.equals(FirewallScope.CLUSTER)
        ? LoadFailures.ofClusterSets(cluster, state.nodes().values())
        : LoadFailures.ofSets(configs.apply(owner), cluster);
  }

  void note(OwnerDraft draft) {
    if (!draft.obstacles.isEmpty()) {
      return;
    }
    NameUse.in(draft.owner, draft.after).stream()
        .filter(this::isDangling)
        .forEach(use ->
            draft.notes.add(
                "Proxmox skips "
                    + FirewallParts.place(use.list(), use.index())
                    + ", because there is no "
                    + use.missing(this::after)));
    if (draft.after.rules().stream().anyMatch(FirewallRule::enabled)) {
      switches(draft);
    }
    Map<String, List<FirewallRule>> lists = FirewallParts.lists(draft.before);
    FirewallParts.lists(draft.after)
        .forEach((list, rules) -> {
          if (!rules.equals(lists.get(list))) {
            DeadRules.in(
                    rules,
                    names(draft.owner),
                    names(FirewallScope.CLUSTER),
                    after(FirewallScope.CLUSTER))
                .forEach((index, reason) ->
                    draft.notes.add(
                        FirewallParts.place(list, index) + " can never match: " + reason));
          }
        });
  }

  private void switches(OwnerDraft draft) {
    if (!draft.after.isOn("enable", draft.owner.level() == Level.NODE)) {
      draft.notes.add("its firewall rules have no effect while options.enable is off");
    } else if (!state.unread().containsKey(FirewallScope.CLUSTER)
        && !after(FirewallScope.CLUSTER).isOn("enable", false)) {
      draft.notes.add(
          "its firewall rules have no effect until the cluster's firewall is on: pivm firewall set cluster enable=true");
    }
    ObservedGuest guest = then.guest(draft.owner.vmid());
    if (guest != null && guest.config() != null) {
      if (acceptsAll(draft.after)) {
        draft.notes.add(
            "ports that no rule names stay open, because policy_in is ACCEPT; to close them: pivm firewall set "
                + draft.owner.id()
                + " policy_in=DROP");
      }
      List<NetworkCard> cards = NetworkCard.of(guest.config());
      cards.stream()
          .filter(card -> !card.firewall())
          .forEach(card ->
              draft.notes.add(
                  "its firewall rules don't apply to " + card.key() + ", which lacks firewall=1"));
      draft.after.rules().stream()
          .map(rule -> rule.get(FirewallRule.Field.INTERFACE))
          .filter(
              name -> !name.isEmpty() && cards.stream().noneMatch(card -> card.key().equals(name)))
          .forEach(name ->
              draft.notes.add("it has no " + name + ", so the rules for that card never match"));
    } else if (draft.owner.level() == Level.VNET
        || draft.after.rules().stream()
            .anyMatch(rule -> rule.enabled() && rule.type() == FirewallRule.Type.FORWARD)) {
      List<String> nodes =
          then.nodes().keySet().stream()
              .map(FirewallScope::node)
              .filter(node ->
                  (draft.owner.level() != Level.NODE || node.equals(draft.owner))
                      && !state.unread().containsKey(node)
                      && !after(node).isOn("nftables", false))
              .map(FirewallScope::id)
              .toList();
      if (!nodes.isEmpty()) {
        draft.notes.add(
            "FORWARD rules have no effect on "
                + ConnectionWords.some(nodes)
                + " without the node option nftables");
      }
    }
  }

  /** True if the rules read like a list of what is allowed, but everything else is allowed too. */
  private static boolean acceptsAll(FirewallConfig config) {
    List<FirewallRule> incoming =
        config.rules().stream()
            .filter(rule -> rule.enabled() && rule.type() != FirewallRule.Type.OUT)
            .toList();
    return "ACCEPT".equals(config.options().get("policy_in"))
        && !incoming.isEmpty()
        && incoming.getLast().action().equals("ACCEPT");
  }
}
