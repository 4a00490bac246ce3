package pivm.proxmox.https;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that may take the place of a pinned one.
 *
 * @param authority certificates of authorities in PEM format, usually the cluster's. What they have
 *     signed counts at any address, since a node's certificate doesn't name a tunnel or a new DNS
 *     name. Null for none
 * @param machine counts if it vouches for the endpoint's host, or for one of the names; null if it
 *     doesn't count
 * @param names further names of the node, in lower case
 * @param remedy tells the user how to accept another certificate; null if they have to pin it
 */
public record Renewals(
    @Nullable String authority,
    @Nullable MachineTrust machine,
    Set<String> names,
    @Nullable String remedy) {
  public Renewals {
    names = Set.copyOf(names);
  }

  boolean isSignedByAuthority(X509Certificate[] chain, String type) {
    if (authority == null) {
      return false;
    }
    try {
      MachineTrust.trusting(authority).checkServerTrusted(chain, type);
      return true;
    } catch (GeneralSecurityException other) {
      return false;
    }
  }
}
