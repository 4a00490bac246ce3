package pivm.engine.model.manifest;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.reach.ConnectionPromise;

/** Finds the promises that a later version of the manifests no longer makes in full. */
public record DroppedPromises(DesiredState before, DesiredState after) {
  public List<String> all() {
    return Stream.concat(
            before.promises().connections().stream()
                .filter(line -> !isMade(ConnectionPromise.parse(line))),
            before.promises().access().stream().filter(line -> !isMade(AccessPromise.parse(line))))
        .toList();
  }

  private boolean isMade(ConnectionPromise old) {
    return NumberSet.union(
            after.promises().connections().stream()
                .map(ConnectionPromise::parse)
                .filter(one ->
                    one.always() == old.always()
                        && isSame(old.from(), one.from())
                        && isSame(old.to(), one.to()))
                .map(ConnectionPromise::services)
                .toList())
        .covers(old.services());
  }

  private boolean isMade(AccessPromise old) {
    Stream<List<AccessHolder>> named =
        after.promises().access().stream()
            .map(AccessPromise::parse)
            .filter(one ->
                one.form() == old.form()
                    && one.question().action().equalsIgnoreCase(old.question().action())
                    && isSame(old.question().target(), one.question().target()))
            .map(AccessPromise::named);
    return old.form() == AccessPromise.Form.ONLY
        ? named.anyMatch(some ->
            some.stream()
                .allMatch(one -> old.named().contains(one) || one.id().equals(AccessState.ROOT)))
        : named.flatMap(List::stream).toList().containsAll(old.named());
  }

  /** A promise may follow its guest to another name. */
  private boolean isSame(String earlier, String later) {
    return earlier.equals(later) || byVmid(earlier, before).equals(byVmid(later, after));
  }

  private static Set<String> byVmid(String word, DesiredState entries) {
    Set<String> vmids =
        entries.guests().stream()
            .filter(guest -> word.equalsIgnoreCase(guest.hostname()))
            .map(guest -> Integer.toString(guest.vmid()))
            .collect(Collectors.toSet());
    return vmids.isEmpty() ? Set.of(word) : vmids;
  }
}
