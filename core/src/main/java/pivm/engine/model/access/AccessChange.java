package pivm.engine.model.access;

import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * What holders gain or lose for one reason.
 *
 * @param administrator true if it changes whether they are or can become administrators
 * @param text {@code can now delete 14 guests}
 * @param privileges the objects on which each list of privileges is gained or lost
 */
public record AccessChange(
    boolean wider,
    boolean administrator,
    String text,
    String reason,
    Map<List<String>, BitSet> privileges) {
  public BitSet objects() {
    var all = new BitSet();
    privileges.values().forEach(all::or);
    return all;
  }
}
