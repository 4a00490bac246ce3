package pivm.server.service;

/** Proposes changes to the manifests in git. */
public interface ProposalService {

  /** Returns the manifest entry of a guest. */
  EditView edit(LoggedInUser visitor, int vmid);

  NewGuestView newGuest(LoggedInUser visitor);

  /** Previews a proposal without publishing it. */
  DraftView draft(LoggedInUser visitor, EntryEditRequest request);

  /** Opens the proposal. */
  RequestResult propose(LoggedInUser visitor, EntryEditRequest request);

  ProposalsView all(LoggedInUser visitor);

  /** Returns a proposal with its changes and its plan. */
  ProposalView proposal(LoggedInUser visitor, String id);
}
