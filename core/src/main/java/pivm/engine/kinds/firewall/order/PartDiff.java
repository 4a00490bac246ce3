package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallConfig.Entry;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallEdit.Action;
import pivm.proxmox.config.Subnet;

/**
 * The ways to change one part of a configuration. A move is a series of edits during which each
 * packet has the verdict from before or after the move, so that only its end has to be evaluated.
 */
record PartDiff(Part part, FirewallConfig from, FirewallConfig to) {
  private static final String UNFINISHED_SET = "pivm-unfinished";

  /** With more changed entries than this, evaluating each of them would take too long. */
  private static final int MOST_SINGLE = 16;

  private FirewallEdit edit(Action action, String text) {
    return FirewallEdit.of(action, part.name(), text);
  }

  RuleDiff rules() {
    return new RuleDiff(part.name(), part.rules(from), part.rules(to));
  }

  /** Returns the edits for a part that no packet depends on. */
  List<FirewallEdit> all() {
    return switch (part.kind()) {
      case ALIAS, OPTIONS -> heading();
      case SET -> part.in(to) == null ? heading() : joined(heading(), entries());
      case GROUP, RULES ->
          part.in(to) == null ? joined(rules().all(), heading()) : joined(heading(), rules().all());
    };
  }

  /** Returns the moves of the shortest edit that may come next, the best first. */
  Stream<List<FirewallEdit>> moves() {
    if (part.in(to) == null) {
      return Stream.of(all());
    }
    return switch (part.kind()) {
      case ALIAS -> Stream.of(heading());
      case OPTIONS -> Stream.concat(Stream.of(heading()), singleOptions()).distinct();
      case SET ->
          part.in(from) == null
              ? Stream.of(wholeSet())
              : heading().isEmpty() ? entryMoves() : Stream.of(heading());
      case GROUP, RULES -> heading().isEmpty() ? rules().moves() : Stream.of(heading());
    };
  }

  /** Returns the moves that take more calls. */
  Stream<List<FirewallEdit>> detours() {
    return part.in(from) == null ? Stream.of() : rules().detours();
  }

  /** Returns the edit for everything but the part's rules or entries, if that differs. */
  private List<FirewallEdit> heading() {
    Object old = part.in(from);
    return switch (part.in(to)) {
      case null ->
          List.of(
              edit(
                  part.kind() == Part.Kind.ALIAS
                      ? Action.DELETE_ALIAS
                      : part.kind() == Part.Kind.SET ? Action.DELETE_SET : Action.DELETE_GROUP,
                  ""));
      case FirewallConfig.Alias alias ->
          List.of(
              FirewallEdit.of(
                  old == null ? Action.ADD_ALIAS : Action.SET_ALIAS,
                  alias.name(),
                  new Entry(alias.cidr(), false, alias.comment()).toString()));
      case FirewallConfig.IpSet set ->
          old instanceof FirewallConfig.IpSet was && was.comment().equals(set.comment())
              ? List.of()
              : List.of(edit(old == null ? Action.ADD_SET : Action.COMMENT_SET, set.comment()));
      case FirewallConfig.Group group ->
          old instanceof FirewallConfig.Group was && was.comment().equals(group.comment())
              ? List.of()
              : List.of(
                  edit(old == null ? Action.ADD_GROUP : Action.COMMENT_GROUP, group.comment()));
      default -> part.equals(Part.OPTIONS) ? List.of(FirewallEdit.setting(options())) : List.of();
    };
  }

  private Map<String, String> options() {
    var changed = new TreeMap<>(to.options());
    from.options()
        .forEach((name, value) -> {
          changed.putIfAbsent(name, "");
          changed.remove(name, value);
        });
    return changed;
  }

  /** The switch comes last, because the evaluator doesn't know what every option does. */
  private Stream<List<FirewallEdit>> singleOptions() {
    return options().entrySet().stream()
        .sorted(Comparator.comparing(one -> one.getKey().equals("enable")))
        .map(one -> List.of(FirewallEdit.setting(Map.of(one.getKey(), one.getValue()))));
  }

  /**
   * Even an empty set can have an effect, such as {@code ipfilter-net0}, so it gets its name last.
   */
  private List<FirewallEdit> wholeSet() {
    String free = UNFINISHED_SET;
    for (int i = 2; from.ipsets().containsKey(free); i++) {
      free = UNFINISHED_SET + i;
    }
    String name = free;
    return joined(
        all().stream()
            .map(one -> FirewallEdit.of(one.action(), name, one.text()).asPreparation())
            .toList(),
        List.of(FirewallEdit.of(Action.RENAME_SET, name, part.name())));
  }

  private Stream<List<FirewallEdit>> entryMoves() {
    List<FirewallEdit> all = entries();
    if (all.size() <= MOST_SINGLE) {
      return all.stream().map(List::of);
    }
    Map<Boolean, List<FirewallEdit>> halves =
        all.stream().collect(Collectors.partitioningBy(one -> one.action() == Action.DELETE_ENTRY));
    return halves.values().stream().filter(half -> !half.isEmpty());
  }

  /**
   * The narrowest entry decides about an address, so a set is like a list sorted by size: new
   * entries are added from the narrowest, and then old ones are deleted from the widest.
   */
  private List<FirewallEdit> entries() {
    var old = new LinkedHashMap<String, Entry>();
    part.entries(from).forEach(one -> old.put(one.cidr(), one));
    List<FirewallEdit> edits = new ArrayList<>();
    for (Entry one : narrowestFirst(part.entries(to))) {
      Entry was = old.remove(one.cidr());
      if (!one.equals(was)) {
        edits.add(edit(was == null ? Action.ADD_ENTRY : Action.SET_ENTRY, one.toString()));
      }
    }
    narrowestFirst(old.values())
        .reversed()
        .forEach(one -> edits.add(edit(Action.DELETE_ENTRY, one.cidr())));
    return edits;
  }

  private List<Entry> narrowestFirst(Collection<Entry> entries) {
    return entries.stream()
        .collect(Collectors.groupingBy(this::prefix, TreeMap::new, Collectors.toList()))
        .reversed()
        .values()
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private int prefix(Entry entry) {
    AddressNames.Reference name = AddressNames.Reference.of(entry.cidr());
    FirewallConfig.Alias alias =
        name == null ? null : from.aliases().get(name.name().toLowerCase(Locale.ROOT));
    Subnet network = Subnet.parse(alias == null ? entry.cidr() : alias.cidr());
    return network == null ? Integer.MAX_VALUE : network.prefix();
  }

  private static List<FirewallEdit> joined(List<FirewallEdit> first, List<FirewallEdit> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
