package pivm.server.service;

import java.util.List;

/**
 * The cluster's name and login options.
 *
 * @param realms the available realms, the default one first
 * @param simulatorPassword the password of {@code root@pam} on a simulator; empty for a real
 *     cluster
 */
public record LoginOptions(
    String cluster, String version, List<Realm> realms, String simulatorPassword) {

  /**
   * A Proxmox realm.
   *
   * @param title the realm's description in Proxmox
   * @param openId true if users log in on the page of an OpenID provider
   */
  public record Realm(String name, String title, boolean openId) {}
}
