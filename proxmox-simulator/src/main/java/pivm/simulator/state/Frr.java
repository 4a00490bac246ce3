package pivm.simulator.state;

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
    return UnifiedDiff.of("--- /etc/frr/frr.conf\n+++ /run/pve/frr.conf\n", file, HEAD + local);
  }

  /** Overwrites the file. A failure only shows in the log. */
  public void regenerate(Consumer<String> log) {
    file = HEAD + local;
    if (broken) {
      log.accept("restarting frr failed: command 'systemctl restart frr' failed: exit code 1");
    }
  }
}
