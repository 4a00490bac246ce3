package pivm.server.service;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.GuestState;
import pivm.server.service.PageHeader.Unconfirmed;

/**
 * The networks of the nodes.
 *
 * @param declared true if any network is declared
 * @param all total number of nodes
 * @param nodes the nodes that the user may see
 */
public record NetworksView(boolean declared, int all, List<Node> nodes) {

  /**
   * A node.
   *
   * @param interfaces the interfaces that are in use
   * @param state the same states as for guests
   * @param differences {@code vmbr0.30: created}, or the reason why it can't be compared
   * @param unconfirmed a change that waits for confirmation; null if there is none
   * @param reverts true if the user may revert the last change
   */
  public record Node(
      String name,
      List<Card> interfaces,
      GuestState state,
      List<String> differences,
      @Nullable Unconfirmed unconfirmed,
      boolean reverts) {}

  /**
   * An interface.
   *
   * @param address the address with its prefix; may be empty
   */
  public record Card(String name, String type, String address) {}
}
