package pivm.server.service;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import pivm.engine.report.RebuildReport;

/**
 * What would come back if the cluster were lost.
 *
 * @param excuse why the report is null
 */
public record RebuildView(@Nullable RebuildReport report, Instant seen, String excuse) {}
