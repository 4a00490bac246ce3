package pivm.server.service;

import pivm.engine.report.LeftoverReport;

/** What takes space, and isn't known to be needed. */
public record LeftoversView(LeftoverReport report) {
  public static final String PATH = "/clean";
}
