package pivm.assistant;

import java.util.List;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.plan.stored.Order;

/** Describes the files that a plan writes to the manifest folder. */
final class WrittenFiles {
  private WrittenFiles() {}

  static List<String> lines(Order order, String plan) {
    return order.files().stream()
        .map(file ->
            (file.replaces().isEmpty() ? "writes " : "rewrites ")
                + UntrustedText.value(file.path())
                + ": "
                + CountedNouns.of(file.text().lines().count(), "line")
                + " (read_untrusted file "
                + plan
                + ")")
        .toList();
  }
}
