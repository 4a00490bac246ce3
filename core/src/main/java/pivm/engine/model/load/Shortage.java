package pivm.engine.model.load;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a guest or node was short of a resource.
 *
 * @param share the latest share of time spent waiting, or of the cores in use; for a shortage that
 *     has ended, the average share
 * @param until null if the shortage is ongoing
 * @param earlier true if the shortage began before the earliest statistics
 */
public record Shortage(
    LoadFigure figure, double share, Instant since, @Nullable Instant until, boolean earlier) {}
