package pivm.server.service;

import java.util.List;
import pivm.engine.report.plan.ConsequenceLine;
import pivm.engine.report.plan.PlanGroup;

/**
 * The preview of a proposal.
 *
 * @param problem the reason why the change can't be proposed; empty if there is no problem
 * @param lines removed and added lines of the manifests: {@code -…}, {@code +…}
 * @param groups the changes that a merge would make now
 */
public record DraftView(
    String problem,
    List<String> lines,
    List<PlanGroup> groups,
    List<ConsequenceLine> consequences) {}
