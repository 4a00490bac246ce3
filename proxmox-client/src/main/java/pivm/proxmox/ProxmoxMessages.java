package pivm.proxmox;

import java.util.regex.Pattern;

/**
 * Classifies Proxmox's error messages, whether they come from calls or from tasks. The first
 * matching pattern wins.
 */
public enum ProxmoxMessages {
  /** Only {@code root@pam} may do this; no role or token is sufficient. */
  ROOT_ONLY(
      "only root can (?:set|delete)|only allowed for root@pam|user != root@pam|not available"
          + " with API token|Only root may use this option|only root@pam can set"),
  /** The object was changed since it was read. */
  CHANGED("checksum mismatch|detected modified configuration"),
  /** The cluster has no quorum, so its file system is read-only, even for root. */
  NO_QUORUM("no quorum|cluster not ready|/etc/pve/[^\\n]*Permission denied"),
  /** The object is locked, or a lock file could not be acquired in time; nothing was changed. */
  LOCKED(
      "is locked \\(|can't lock file|cfs-lock .*got lock (?:request )?timeout|got lock timeout"
          + "|can't acquire lock|unable to acquire lock"),
  /**
   * The change was saved, but the running guest could not apply all of it: the rest takes effect
   * after a restart (qemu-server, src/PVE/QemuServer.pm {@code vmconfig_hotplug_pending}).
   */
  NOT_LIVE("hotplug problem - |unable to hotplug "),
  /** The boot order names an unknown device. This is an error in the call, not a missing object. */
  OWN_MISTAKE("^invalid bootorder"),
  EXISTS("already exists|already defined|snapshot name '.*' already used"),
  MISSING(
      "does not exist|^no such |: no such |unable to find configuration file|not HA managed"
          + "|no rule at position|^hostname lookup '.*' failed"),
  /** A temporary failure: a retry may succeed. */
  PASSING(
      "(?i)got timeout|timed? ?out|Connection re(?:fused|set)|temporarily unavailable"
          + "|service unavailable"),
  OTHER("");

  private final Pattern pattern;

  ProxmoxMessages(String pattern) {
    this.pattern = Pattern.compile(pattern);
  }

  /** Classifies an error message. */
  public static ProxmoxMessages of(String message) {
    String text = message.strip();
    for (ProxmoxMessages one : values()) {
      if (one.pattern.matcher(text).find()) {
        return one;
      }
    }
    return OTHER;
  }

  /**
   * Returns the part of the message that starts at the first match, or the whole message if nothing
   * matches.
   */
  public String reason(String message) {
    var found = pattern.matcher(message);
    return found.find() ? message.substring(found.start()).strip() : message;
  }
}
