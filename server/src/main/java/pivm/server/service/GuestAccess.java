package pivm.server.service;

import java.util.List;

/**
 * The connections of a guest, and who may do what with it.
 *
 * @param pending true if some answers are still being read
 */
public record GuestAccess(List<ReasonTable> answers, boolean pending) {}
