package pivm.engine.model.outage;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;

/**
 * The predicted results of each possible outage, considered one at a time.
 *
 * @param nodes the failure of each node that is online, by name
 * @param unread information that could not be read and might change the prediction
 * @param basis the state that was judged
 */
public record OutageForecast(
    List<Outage> nodes, Outage powerCut, List<UnreadPart> unread, Inventory basis) {
  public OutageForecast {
    nodes = List.copyOf(nodes);
    unread = List.copyOf(unread);
  }

  public static OutageForecast of(Inventory inventory, List<UnreadPart> unread) {
    var prediction = new OutagePrediction(inventory);
    boolean partial = !unread.isEmpty();
    return new OutageForecast(
        inventory.nodes().values().stream()
            .filter(Node::online)
            .map(node -> prediction.failure(node.name()).withPartial(partial))
            .toList(),
        prediction.powerCut().withPartial(partial),
        unread,
        inventory);
  }

  /** Returns the prediction for each node's failure, followed by the prediction for a power cut. */
  public List<Outage> all() {
    return Stream.concat(nodes.stream(), Stream.of(powerCut)).toList();
  }

  /** Filters out some guests, such as those that a user isn't allowed to see. */
  public OutageForecast only(Predicate<ObservedGuest> shown) {
    return new OutageForecast(
        nodes.stream().map(outage -> outage.only(shown)).toList(),
        powerCut.only(shown),
        unread,
        basis);
  }

  /**
   * Returns the prediction for the failure of the named node, ignoring case; null if no online node
   * has that name.
   */
  public @Nullable Outage failure(String node) {
    return nodes.stream().filter(one -> node.equalsIgnoreCase(one.node())).findFirst().orElse(null);
  }

  /**
   * Returns the commands, without the program's name, that declare what the guests lack to come
   * back.
   */
  public List<String> remedies(Outage outage) {
    var remedies = new OutageRemedies(basis);
    return outage.guests().stream()
        .filter(one -> outage.node() != null || one.cause() == GuestOutcome.Cause.NO_ONBOOT)
        .flatMap(one -> remedies.of(one).stream())
        .toList();
  }
}
