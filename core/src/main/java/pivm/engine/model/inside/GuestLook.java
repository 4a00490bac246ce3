package pivm.engine.model.inside;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * A guest as somebody sees it who asks why it is down.
 *
 * @param inside null if it doesn't run
 * @param checks its declared health check, and the ports that were asked for
 * @param troubles what is wrong outside it
 * @param before the change that came before its troubles; null if none is known
 * @param access what would let PIVM see the rest, as a sentence; empty if nothing
 * @param updateCommand for its entry's {@code update}; empty if none is suggested
 * @param forAssistant true if the reader gets no line of a log, and only names that can't hold an
 *     instruction
 */
public record GuestLook(
    ObservedGuest guest,
    @Nullable GuestInside inside,
    List<Check> checks,
    List<ClusterHealth.Risk> troubles,
    ClusterHealth.@Nullable Preceding before,
    String access,
    String updateCommand,
    boolean forAssistant) {
  private static final int LONGEST_QUOTE = 64;

  /**
   * A check from outside.
   *
   * @param declared true for its health check
   * @param passes null if it couldn't be run
   * @param words what has passed, how it fails or why it wasn't run, without the guest's own text
   * @param port the one that took no connection; 0 if none
   * @param silent true if it fails because nothing answers, which a firewall may cause too
   */
  public record Check(
      boolean declared,
      List<Integer> ports,
      @Nullable Boolean passes,
      String words,
      int port,
      boolean silent) {
    public Check(boolean declared, List<Integer> ports, @Nullable Boolean passes, String words) {
      this(declared, ports, passes, words, 0, false);
    }
  }

  public GuestLook with(
      List<ClusterHealth.Risk> outside, ClusterHealth.@Nullable Preceding change) {
    return new GuestLook(
        guest, inside, checks, outside, change, access, updateCommand, forAssistant);
  }

  /** Only such a name goes into a suggested command. */
  public boolean isPlain(String name) {
    return name.matches("\\w[\\w@.:-]*") && shown(name).equals(name);
  }

  /** Formats a name or path that the guest has chosen. */
  public String shown(String name) {
    if (!forAssistant || name.matches("[\\w@.:+/-]{0,32}")) {
      return name;
    }
    String brief =
        name.replaceAll("(\\p{XDigit}{8})\\p{XDigit}{24,}", "$1…")
            .replace('"', '\'')
            .replace('|', '/');
    return '"'
        + (brief.length() > LONGEST_QUOTE ? brief.substring(0, LONGEST_QUOTE - 1) + "…" : brief)
        + '"';
  }
}
