package pivm.simulator.state;

import java.util.HashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node's routing daemon. The lines that Proxmox generates for SDN's objects aren't simulated. */
public final class Frr {
  private static final String HEAD = "frr defaults datacenter\nlog syslog informational\n";
  private String file = "log syslog informational\n";
  private String local = "";
  private boolean broken;

  /** Returns /etc/frr/frr.conf. */
  public String file() {
    return file;
  }

  public void file(String text) {
    file = text;
  }

  /** Writes frr.conf.local. */
  public void local(String text) {
    local = text;
  }

  public boolean hasLocal() {
    return !local.isEmpty();
  }

  /** Makes every reload and restart fail. */
  public void broken(boolean fails) {
    broken = fails;
  }

  public @Nullable String diff() {
    return UnifiedDiff.of("--- /etc/frr/frr.conf\n+++ /run/pve/frr.conf\n", file, generated());
  }

  /** Overwrites the file. A failure only shows in the log. */
  public void regenerate(Consumer<String> log) {
    file = generated();
    if (broken) {
      log.accept("restarting frr failed: command 'systemctl restart frr' failed: exit code 1");
    }
  }

  /**
   * Proxmox drops routes and next-hop tracking outside of blocks, and numbers each route map's
   * entries from 1 (pve-network, {@code append_local_config} in SDN/Frr.pm).
   */
  private String generated() {
    var text = new StringBuilder(HEAD);
    var entries = new HashMap<String, Integer>();
    boolean inBlock = false;
    for (String line : local.lines().toList()) {
      inBlock =
          line.matches("(router|vrf|interface|route-map) .+")
              || (inBlock && !line.startsWith("exit"));
      if (line.matches("route-map \\S+ (permit|deny) \\d+")) {
        int number = entries.merge(line.split(" ", -1)[1], 1, Integer::sum);
        text.append(line.replaceFirst("\\d+$", number + "\n"));
      } else if (inBlock || !line.matches("ip(v6)? (route|nht) .+")) {
        text.append(line).append('\n');
      }
    }
    return text.toString();
  }
}
