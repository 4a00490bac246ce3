package pivm.server.service;

/** Provides a guest's details, and places or releases holds. */
public interface GuestService {

  GuestView guest(LoggedInUser visitor, int vmid);

  /** Returns what is left of a guest. It lists no backups if the guest exists or is hidden. */
  DestroyedGuest destroyed(LoggedInUser visitor, int vmid);

  /** Returns what can be done with several guests at once. */
  SelectionView selection(LoggedInUser visitor, GuestSelection selected);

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
