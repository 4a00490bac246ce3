package pivm.server.service;

import java.time.Instant;
import java.util.List;
import pivm.engine.report.inside.Finding;
import pivm.server.service.Overview.Remedy;

/**
 * One look inside a guest.
 *
 * @param verdict a fragment: {@code 2 things are wrong}
 * @param problems the worst first
 * @param units its services and Docker containers, those that don't work first
 * @param unread sentences on what wasn't looked at
 */
public record InsideView(
    Instant at,
    String verdict,
    List<Problem> problems,
    List<Disk> disks,
    List<Unit> units,
    List<Detail> details,
    List<String> unread) {

  /**
   * @param byItself true if an open page is updating itself, which repeats no slow reading
   */
  public record Asked(int vmid, boolean byItself) {}

  /**
   * @param lastLines of a log
   */
  public record Problem(
      Finding.Level level, String text, List<String> lastLines, List<Remedy> remedies) {}

  /**
   * @param size in bytes
   */
  public record Disk(String path, String key, long size, int percent) {}

  /**
   * @param usual true if it runs, and every system has it
   * @param log the address of its log; empty if that can't be read
   * @param restart the address of its restart's plan; empty if the user can't restart it
   */
  public record Unit(
      String name, String state, boolean works, boolean usual, String log, String restart) {}

  public record Detail(String label, String text) {}
}
