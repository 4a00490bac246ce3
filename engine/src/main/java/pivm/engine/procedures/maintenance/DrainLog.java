package pivm.engine.procedures.maintenance;

import java.util.Collection;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import pivm.engine.procedures.maintenance.DrainRecord.GuestList;

/**
 * Reads and updates a node's {@link DrainRecord}. An update keeps the record in the store, and a
 * maintenance keeps it in the cluster. Each change to the node is recorded before it is made.
 */
public record DrainLog(Supplier<DrainRecord> reader, Consumer<UnaryOperator<DrainRecord>> writer) {

  public DrainRecord read() {
    return reader.get();
  }

  public synchronized void change(UnaryOperator<DrainRecord> change) {
    writer.accept(change);
  }

  synchronized void add(GuestList list, Collection<Integer> more) {
    var all = new TreeSet<>(read().guests(list));
    if (all.addAll(more)) {
      change(record -> record.with(list, all));
    }
  }

  synchronized void remove(GuestList list, Collection<Integer> some) {
    var all = new TreeSet<>(read().guests(list));
    if (all.removeAll(some)) {
      change(record -> record.with(list, all));
    }
  }
}
