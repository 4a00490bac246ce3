package pivm.server.service;

/** Places and releases holds. */
public interface GuestService {

  /**
   * Holds a guest, so that PIVM doesn't change it.
   *
   * @param until {@code 4h}, {@code 7d}, {@code morning}; empty to hold it until it is released
   */
  RequestResult hold(LoggedInUser visitor, int vmid, String until);

  /**
   * Temporarily stops PIVM from applying commits.
   *
   * @param until the end of the pause, as for {@link #hold}; {@code release} ends the pause
   */
  RequestResult holdAll(LoggedInUser visitor, String until);

  /** Ends a hold. */
  RequestResult release(LoggedInUser visitor, int vmid);
}
