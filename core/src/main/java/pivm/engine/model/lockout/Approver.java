package pivm.engine.model.lockout;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Subnet;

/**
 * A person's connection to the machine that PIVM runs on.
 *
 * @param client the person's address
 * @param server the machine's address
 * @param browser false for SSH
 */
public record Approver(String client, String server, int port, boolean browser) {
  /** Returns null unless both are IP addresses. */
  public static @Nullable Approver of(String client, String server, int port, boolean browser) {
    String from = plain(client);
    String to = plain(server);
    return from == null || to == null || port < 1 || port > 65_535
        ? null
        : new Approver(from, to, port, browser);
  }

  /** Returns an address without brackets and zone; null if it is none. */
  public static @Nullable String plain(String address) {
    return Subnet.address(
        address.replaceAll("[\\[\\]]|%.*", "").replaceFirst("^::ffff:(?=\\d+\\.)", ""));
  }
}
