package pivm.server.service;

/** Proposes changes to the manifests in git. */
public interface ProposalService {

  /** Returns the manifest entry of a guest. */
  EditView edit(LoggedInUser visitor, int vmid);

  /**
   * Variant for an object of a collection.
   *
   * @param id empty for a new one
   * @param type that of a new one; may be empty
   */
  EditView editObject(LoggedInUser visitor, String kind, String id, String type);

  /** Returns the form that adds hardware to a guest. */
  EditView newHardware(LoggedInUser visitor, int vmid, Hardware hardware);

  /** Encrypts a new guest's password, and returns the reference for its entry. Stores nothing. */
  String encryptPassword(LoggedInUser visitor, int vmid, boolean container, String password);

  /** The same for a secret of a storage, user or other object. */
  String encryptSecret(LoggedInUser visitor, String kind, String id, String field, String secret);

  /** Previews a proposal without publishing it. */
  DraftView draft(LoggedInUser visitor, EntryEditRequest request);

  /** Opens the proposal. */
  RequestResult propose(LoggedInUser visitor, EntryEditRequest request);

  ProposalsView all(LoggedInUser visitor);

  /** Returns a proposal with its changes and its plan. */
  ProposalView proposal(LoggedInUser visitor, String id);

  EditEnding ending(LoggedInUser visitor);

  /** Closes a proposal, unless it has got another commit than the one that was shown. */
  RequestResult discard(LoggedInUser visitor, String id, String head);
}
