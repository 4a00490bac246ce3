package pivm.simulator.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Pending OpenID logins (proxmox-openid, src/auth_state.rs), and the simulated provider. */
public final class OpenId {
  private static final long SECONDS = 600;
  private static final int MOST = 100;

  private final Cluster cluster;
  private final List<Pending> pending = new ArrayList<>();
  private final Map<String, String> codes = new HashMap<>();

  /**
   * A login in progress.
   *
   * @param secret known only to the client that started it
   * @param redirect the URL to which the provider redirects the browser
   */
  public record Pending(String secret, String realm, String redirect, long since) {}

  OpenId(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Starts a login; returns null if there are too many unfinished ones. */
  public @Nullable Pending begin(String realm, String redirect) {
    forget();
    if (pending.stream().filter(one -> one.realm.equals(realm)).count() > MOST) {
      return null;
    }
    var one = new Pending(cluster.random().secret(), realm, redirect, cluster.time().seconds());
    pending.add(one);
    return one;
  }

  /** Finishes a login. Each pending login can be finished only once. */
  public @Nullable Pending end(String secret, String realm) {
    forget();
    for (Pending one : pending) {
      if (one.secret.equals(secret) && one.realm.equals(realm)) {
        pending.remove(one);
        return one;
      }
    }
    return null;
  }

  private void forget() {
    pending.removeIf(one -> one.since + SECONDS < cluster.time().seconds());
  }

  /**
   * Simulates a successful login at the provider; returns the code that the provider passes to the
   * browser.
   */
  public String confirm(String name) {
    String code = cluster.random().secret();
    codes.put(code, name);
    return code;
  }

  /** Returns the user to whom a code was issued. Each code can be used only once. */
  public @Nullable String redeem(String code) {
    return codes.remove(code);
  }
}
