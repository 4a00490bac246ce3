package pivm.engine.run.follow;

import java.util.regex.Pattern;

/**
 * Shortens long commands in Proxmox's error messages ({@code run_command} in pve-common,
 * src/PVE/Tools.pm): the arguments of {@code kvm} fill a screen, and the reason comes after them.
 * The task's log keeps the full text.
 */
public final class LongCommands {
  private static final Pattern LONG =
      Pattern.compile("command '(\\S+) .{100,}' failed", Pattern.DOTALL);

  public static String shortened(String message) {
    return LONG.matcher(message).replaceAll("command '$1 …' failed");
  }

  private LongCommands() {}
}
