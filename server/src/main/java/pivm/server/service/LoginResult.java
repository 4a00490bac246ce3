package pivm.server.service;

import org.jspecify.annotations.Nullable;

/**
 * The result of a login.
 *
 * @param visitor null if the login failed
 * @param needsCode true if a second factor is required
 * @param wrong true if Proxmox rejected the credentials, which may mean that somebody is guessing
 * @param refusal the reason for the failure; may be empty
 */
public record LoginResult(
    @Nullable LoggedInUser visitor, boolean needsCode, boolean wrong, String refusal) {

  public static LoginResult of(LoggedInUser visitor) {
    return new LoginResult(visitor, false, false, "");
  }

  /** Returns the result of a login that failed for a reason other than wrong credentials. */
  public static LoginResult refused(String why) {
    return new LoginResult(null, false, false, why);
  }
}
