package pivm.server.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data of a node's page.
 *
 * @param guests those on the node that the user may see
 * @param load null if the node can't be reached, or the user may not see its load
 * @param maintains true if the user may take it out of service
 * @param predicts true if the user may see what its failure would do
 */
public record NodeDetails(
    Overview.NodeView node,
    List<GuestLine> guests,
    @Nullable LoadView load,
    boolean maintains,
    boolean predicts,
    List<ActionForm> forms) {}
