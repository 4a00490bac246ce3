package pivm.engine.answers;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import pivm.engine.model.inside.InsideTrouble;
import pivm.engine.model.inventory.ClusterHealth.Risk;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;

/**
 * Remembers which troubles inside guests have been notified. Each is sent once for as long as it
 * lasts, whatever becomes of its figures, or of the other guests' troubles.
 */
record InsideAlerts(Store store) {
  private static final String DOCUMENT = "troubles/inside-notified";

  /**
   * Returns the risks with a new trouble, and forgets the troubles that have gone.
   *
   * @param unknown true for the guests whose state can't be read now
   */
  List<Risk> takeNew(List<Risk> current, IntPredicate unknown) {
    List<Risk> fresh = new ArrayList<>();
    store.change(
        DOCUMENT,
        form -> {
          Set<String> before = RecordCodec.COMMON.set(String.class, form);
          var now = new TreeSet<>(before);
          now.removeIf(key -> !unknown.test(Integer.parseInt(key.substring(0, key.indexOf(' ')))));
          fresh.clear();
          for (Risk risk : current) {
            List<String> keys =
                risk.inside().stream()
                    .filter(one -> one.kind() != InsideTrouble.Kind.STOPPED)
                    .map(one -> risk.guests().getFirst() + " " + one.key())
                    .toList();
            now.addAll(keys);
            if (!before.containsAll(keys)) {
              fresh.add(risk);
            }
          }
          return now.equals(before) ? form : RecordCodec.COMMON.json(now);
        });
    return fresh;
  }
}
