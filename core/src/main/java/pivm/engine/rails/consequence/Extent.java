package pivm.engine.rails.consequence;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import pivm.engine.model.firewall.NumberSet;

/**
 * What a consequence covers. It identifies the consequence in a part of the plan, where lines are
 * grouped and worded differently.
 *
 * @param kind the promise, or the type of gain or loss
 * @param who holders or senders
 * @param what privileges on paths, or receivers
 */
record Extent(String kind, Set<String> who, Set<String> what, NumberSet services) {
  /** Variant for a consequence that has no parts. */
  static Extent whole(Consequence one) {
    Consequence.Approval approval = one.approval();
    return of(one, Set.of(), approval == null ? Set.of() : Set.of(approval.facts().toString()));
  }

  static Extent of(Consequence one, Set<String> who, Set<String> what) {
    Consequence.Refusal refusal = one.refusal();
    return new Extent(
        refusal != null
            ? refusal.effect()
            : Objects.requireNonNull(one.approval()).facts().getFirst(),
        who.isEmpty() ? Set.of("") : who,
        what.isEmpty() ? Set.of("") : what,
        Objects.requireNonNull(one.detail()).services());
  }

  boolean overlaps(Extent other) {
    return kind.equals(other.kind)
        && !Collections.disjoint(who, other.who)
        && !Collections.disjoint(what, other.what)
        && (services.isEmpty() || !services.minus(other.services).equals(services));
  }

  /** Returns those of {@link #who} for whom the others leave a part out. */
  Set<String> uncovered(List<Extent> others) {
    List<Extent> alike = others.stream().filter(this::overlaps).toList();
    Set<String> found = new HashSet<>();
    who.stream()
        .collect(
            Collectors.groupingBy(name ->
                IntStream.range(0, alike.size())
                    .filter(i -> alike.get(i).who.contains(name))
                    .boxed()
                    .toList()))
        .forEach((numbers, names) -> {
          List<Extent> lines = numbers.stream().map(alike::get).toList();
          if (!what.stream().allMatch(target -> isCoveredOn(target, lines))) {
            found.addAll(names);
          }
        });
    return found;
  }

  private boolean isCoveredOn(String target, List<Extent> lines) {
    List<NumberSet> found =
        lines.stream().filter(one -> one.what.contains(target)).map(Extent::services).toList();
    return !found.isEmpty() && services.minus(NumberSet.union(found)).isEmpty();
  }
}
