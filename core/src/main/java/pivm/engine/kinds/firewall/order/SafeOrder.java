package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.firewall.order.Move.Phase;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;

/**
 * Orders the edits of all owners. It makes every move of the shortest edit that the evaluator
 * accepts; when there is none, a detour; and when there is none either, a move with faults.
 */
final class SafeOrder {
  private final Inventory inventory;
  private final FirewallState before;
  private final FirewallState after;
  private final Map<FirewallScope, FirewallConfig> now;
  private final List<FirewallScope> owners;
  private final Dependents dependents;
  private final Map<FirewallScope, Set<Part>> keptNames = new HashMap<>();
  private final List<Move> moves = new ArrayList<>();

  private record Candidate(
      FirewallScope owner,
      List<FirewallEdit> edits,
      Set<FirewallScope> affected,
      VerdictCheck.Outcome outcome) {}

  private SafeOrder(Inventory inventory, SequencedMap<FirewallScope, FirewallConfig> targets) {
    this.inventory = inventory;
    FirewallState read = Objects.requireNonNull(inventory.firewall());
    var starts = new HashMap<FirewallScope, FirewallConfig>();
    targets
        .keySet()
        .forEach(owner -> starts.put(owner, FirewallDraft.rewritten(read.config(owner))));
    before = read.with(starts, Map.of());
    after = read.with(targets, Map.of());
    now = new HashMap<>(before.configs());
    owners =
        targets.keySet().stream()
            .sorted(
                Comparator.comparing((FirewallScope one) -> one.vmid() != 0)
                    .thenComparing(FirewallScope::level))
            .toList();
    dependents = new Dependents(inventory, before, after);
  }

  /**
   * @param targets as {@link FirewallDraft#rewritten} returns them
   * @param fresh the guests that don't run before their rules are written
   */
  static List<Move> of(
      Inventory inventory,
      SequencedMap<FirewallScope, FirewallConfig> targets,
      Set<FirewallScope> fresh) {
    var order = new SafeOrder(inventory, targets);
    fresh.forEach(owner -> order.now.put(owner, order.after.config(owner)));
    if (order.before.isOff()) {
      order.whileOff();
    } else if (order.after.isOff()) {
      order.unchecked(FirewallScope.CLUSTER, Phase.CHANGE, Part.OPTIONS::equals);
      order.whileOff();
    } else {
      order.whileOn();
    }
    order.owners.reversed().forEach(owner -> order.unchecked(owner, Phase.CLEANUP, _ -> true));
    for (FirewallScope owner : fresh) {
      order.moves.add(
          new Move(
              owner,
              Phase.PREPARATION,
              FirewallEdits.between(FirewallConfig.EMPTY, order.after.config(owner)),
              Set.of(owner),
              Set.of(),
              List.of()));
    }
    return order.moves;
  }

  private FirewallConfig now(FirewallScope owner) {
    return now.getOrDefault(owner, FirewallConfig.EMPTY);
  }

  private PartDiff diff(FirewallScope owner, Part part) {
    return new PartDiff(part, now(owner), after.config(owner));
  }

  private void whileOff() {
    for (FirewallScope owner : owners) {
      unchecked(
          owner,
          Phase.PREPARATION,
          part ->
              owner.level() != Level.CLUSTER
                  || (!isObsolete(owner, part) && (after.isOff() || !part.equals(Part.OPTIONS))));
    }
    if (!after.isOff()) {
      unchecked(FirewallScope.CLUSTER, Phase.ACTIVATION, Part.OPTIONS::equals);
    }
  }

  private void whileOn() {
    owners.forEach(this::prepare);
    List<FirewallScope> open = new ArrayList<>(owners);
    open.removeIf(owner -> pending(owner).isEmpty());
    if (open.size() == 1 && isOneWrite(open.getFirst())) {
      unchecked(open.getFirst(), Phase.CHANGE, pending(open.getFirst())::contains);
    } else if (!open.isEmpty()) {
      search(open);
    }
  }

  /** Writes the named objects that nothing refers to yet. */
  private void prepare(FirewallScope owner) {
    FirewallConfig target = after.config(owner);
    List<Part> named =
        Part.differing(now(owner), target).stream()
            .filter(part -> !part.isBuiltIn() && part.in(target) != null)
            .toList();
    Set<Part> used = named.isEmpty() ? Set.of() : mentioned(before, owner);
    Set<Part> ready = new HashSet<>();
    for (Part part : named) {
      if (!used.contains(part)
          && part.references(target).stream()
              .allMatch(
                  name -> (ready.contains(name) && owner.vmid() == 0) || !isMissing(owner, name))) {
        ready.add(part);
      }
    }
    unchecked(owner, Phase.PREPARATION, ready::contains);
  }

  private static Set<Part> mentioned(FirewallState state, FirewallScope owner) {
    return owner.level() == Level.CLUSTER
        ? state.configs().values().stream()
            .flatMap(config -> Part.mentionedIn(config).stream())
            .collect(Collectors.toSet())
        : Part.mentionedIn(state.config(owner));
  }

  /** True if a name is yet to be created. */
  private boolean isMissing(FirewallScope owner, Part name) {
    return Stream.of(owner, FirewallScope.CLUSTER)
        .anyMatch(one -> name.in(now(one)) == null && name.in(after.config(one)) != null);
  }

  /** True if a part can be deleted at the end, without any effect. */
  private boolean isObsolete(FirewallScope owner, Part part) {
    return part.in(after.config(owner)) == null
        && !part.isBuiltIn()
        && !keptNames.computeIfAbsent(owner, _ -> mentioned(after, owner)).contains(part);
  }

  private List<Part> pending(FirewallScope owner) {
    return Part.differing(now(owner), after.config(owner)).stream()
        .filter(part -> !isObsolete(owner, part))
        .toList();
  }

  /** A single write with an effect leaves no state in between. */
  private boolean isOneWrite(FirewallScope owner) {
    return pending(owner).stream()
            .flatMap(part -> diff(owner, part).all().stream())
            .filter(edit -> !edit.preparing())
            .count()
        == 1;
  }

  private void unchecked(FirewallScope owner, Phase phase, Predicate<Part> wanted) {
    List<FirewallEdit> edits = new ArrayList<>();
    Set<FirewallScope> affected = new HashSet<>();
    for (Part part : Part.differing(now(owner), after.config(owner))) {
      if (wanted.test(part)) {
        List<FirewallEdit> its = diff(owner, part).all();
        edits.addAll(its);
        affected.addAll(dependents.of(owner, part, its));
      }
    }
    if (!edits.isEmpty()) {
      add(new Move(owner, phase, edits, affected, Set.of(), List.of()));
    }
  }

  private void add(Move move) {
    moves.add(move);
    now.put(move.owner(), FirewallDraft.after(now(move.owner()), move.edits()));
  }

  private void search(List<FirewallScope> open) {
    Set<FirewallScope> affected = new HashSet<>();
    open.forEach(owner ->
        pending(owner)
            .forEach(part -> affected.addAll(dependents.of(owner, part, diff(owner, part).all()))));
    // A new guest already has its target, since it doesn't run before.
    FirewallState start = before.with(now, Map.of());
    List<PartDiff> changes =
        open.stream()
            .flatMap(owner -> pending(owner).stream().map(part -> diff(owner, part)))
            .toList();
    var check =
        new VerdictCheck(
            inventory, start, after, affected, new RelevantRules(changes, List.of(start, after)));
    while (!open.isEmpty()) {
      int made = moves.size();
      open.forEach(owner -> advance(owner, check));
      if (made == moves.size()) {
        unblock(open, owner -> safe(candidates(owner, pending(owner), PartDiff::detours, check)));
      }
      if (made == moves.size()) {
        unblock(open, owner -> leastHarmful(owner, check));
      }
      if (made == moves.size()) {
        throw new IllegalStateException("no edit is possible for " + open.getFirst());
      }
      open.removeIf(owner -> pending(owner).isEmpty());
    }
  }

  /** Makes the moves of an owner's shortest edit for as long as one is safe. */
  private void advance(FirewallScope owner, VerdictCheck check) {
    int made;
    do {
      made = moves.size();
      for (Part part : pending(owner)) {
        safe(candidates(owner, List.of(part), PartDiff::moves, check)).ifPresent(this::make);
      }
    } while (made < moves.size());
  }

  /** Makes one move that others may be waiting for; failing that, one for each guest. */
  private void unblock(
      List<FirewallScope> open, Function<FirewallScope, Optional<Candidate>> choice) {
    for (FirewallScope owner : open) {
      Optional<Candidate> chosen = choice.apply(owner);
      chosen.ifPresent(this::make);
      if (chosen.isPresent() && owner.vmid() == 0) {
        return;
      }
    }
  }

  private static Optional<Candidate> safe(Stream<Candidate> candidates) {
    return candidates.filter(one -> one.outcome.faults.isEmpty()).findFirst();
  }

  /** A dropped packet is sent again, but a connection that got through stays open. */
  private Optional<Candidate> leastHarmful(FirewallScope owner, VerdictCheck check) {
    return candidates(
            owner, pending(owner), diff -> Stream.concat(diff.moves(), diff.detours()), check)
        .min(
            Comparator.comparing(
                one -> one.outcome.faults.stream().anyMatch(VerdictCheck.Fault::accepted)));
  }

  private Stream<Candidate> candidates(
      FirewallScope owner,
      List<Part> parts,
      Function<PartDiff, Stream<List<FirewallEdit>>> kind,
      VerdictCheck check) {
    return parts.stream()
        .flatMap(part ->
            kind.apply(diff(owner, part))
                .filter(edits ->
                    edits.stream()
                        .flatMap(edit -> Part.neededBy(edit).stream())
                        .noneMatch(name -> isMissing(owner, name)))
                .map(edits -> evaluated(owner, part, edits, check)));
  }

  private Candidate evaluated(
      FirewallScope owner, Part part, List<FirewallEdit> edits, VerdictCheck check) {
    Set<FirewallScope> affected = dependents.of(owner, part, edits);
    VerdictCheck.Outcome outcome =
        check.of(owner, FirewallDraft.after(now(owner), edits), affected);
    return new Candidate(owner, edits, affected, outcome);
  }

  private void make(Candidate one) {
    one.outcome.keep();
    add(
        new Move(
            one.owner,
            Phase.CHANGE,
            one.edits,
            one.affected,
            one.outcome.reliesOn,
            one.outcome.faults));
  }
}
