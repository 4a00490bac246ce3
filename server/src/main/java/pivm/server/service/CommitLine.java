package pivm.server.service;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A commit of the followed repository.
 *
 * @param id abbreviated
 * @param title empty if the commit can't be read
 * @param by the commit's authors, or the users on whose behalf PIVM proposed it
 * @param mergedBy empty if it wasn't merged, or git doesn't show it
 * @param at null if the commit can't be read
 * @param page the commit's address on the forge; empty if none is known
 */
public record CommitLine(
    String id, String title, String by, String mergedBy, @Nullable Instant at, String page) {}
