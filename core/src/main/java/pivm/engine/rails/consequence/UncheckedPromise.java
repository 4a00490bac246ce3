package pivm.engine.rails.consequence;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A promise of either kind that a plan leaves unchecked. */
record UncheckedPromise(String promise, String reason) {
  /**
   * Compares the reasons why a promise says nothing about the cluster.
   *
   * @return empty unless the plan adds one
   */
  static Optional<UncheckedPromise> emptied(
      String promise, Supplier<List<String>> before, List<String> after) {
    return after.stream()
        .filter(reason -> !before.get().contains(reason))
        .findFirst()
        .map(reason -> new UncheckedPromise(promise, reason + " any more"));
  }

  String finding() {
    return "\"" + promise + "\" can't be checked: " + reason;
  }

  Consequence.Approval approval() {
    return Consequence.Approval.of("leave a promise unchecked").about("unchecked", promise);
  }
}
