package pivm.engine.model.access;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one write changes for the accounts that it can affect. */
public final class AccessTransition {
  /** The privileges that a holder has on a path before and after the write. */
  public record Shift(AccessHolder holder, String path, Set<String> before, Set<String> after) {}

  private final List<Shift> shifts = new ArrayList<>();
  private final Instant now;

  /**
   * @param named the users, tokens and groups that the write is limited to; empty for anybody
   * @param others further states that the shifts will be compared with
   */
  public AccessTransition(
      AccessEvaluator before,
      AccessEvaluator after,
      List<AccessHolder> named,
      AccessObjects objects,
      List<AccessEvaluator> others,
      Instant now) {
    this.now = now;
    var regions =
        new AccessRegions(
            objects, Stream.concat(Stream.of(before, after), others.stream()).toList());
    var holders = new LinkedHashSet<AccessHolder>();
    Stream.of(before.state(), after.state())
        .forEach(state ->
            state.holders().stream()
                .filter(one -> isAffected(one, named, state))
                .forEach(holders::add));
    for (AccessHolder holder : holders) {
      for (BitSet region : regions.of(holder)) {
        String path = objects.first(region);
        var shift = new Shift(holder, path, held(before, holder, path), held(after, holder, path));
        if (!shift.before().equals(shift.after())) {
          shifts.add(shift);
        }
      }
    }
  }

  private static boolean isAffected(
      AccessHolder holder, List<AccessHolder> named, AccessState state) {
    return named.isEmpty()
        || named.stream()
            .anyMatch(one ->
                one.isGroup()
                    ? state.groupsOf(holder).contains(one.id())
                    : one.equals(holder) || one.id().equals(holder.user()));
  }

  private Set<String> held(AccessEvaluator evaluator, AccessHolder holder, String path) {
    return evaluator.state().inactivity(holder, now) == null
        ? evaluator.on(holder, path).privileges()
        : Set.of();
  }

  public List<Shift> shifts() {
    return shifts;
  }

  /**
   * Describes a gain that none of the states allows, in words that follow "would"; null if there is
   * none.
   */
  public @Nullable String gainBeyond(List<AccessEvaluator> allowed) {
    for (Shift shift : shifts) {
      var gained = new TreeSet<>(AccessPaths.usable(shift.after(), shift.path()));
      gained.removeAll(shift.before());
      allowed.forEach(state -> gained.removeAll(held(state, shift.holder(), shift.path())));
      if (!gained.isEmpty()) {
        return "give " + shift.holder().text() + " " + gained.first() + " on " + shift.path();
      }
    }
    return null;
  }

  /** Returns the privileges that any of the accounts loses anywhere. */
  public Set<String> lostBy(Set<String> accounts) {
    return shifts.stream()
        .filter(one -> accounts.contains(one.holder().id()))
        .flatMap(one -> one.before().stream().filter(privilege -> !one.after().contains(privilege)))
        .collect(Collectors.toSet());
  }
}
