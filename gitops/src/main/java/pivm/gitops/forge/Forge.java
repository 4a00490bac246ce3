package pivm.gitops.forge;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryAddress;

/** A repository on a forge, accessed with the rights of a token's owner. */
public interface Forge {

  /**
   * A pull request.
   *
   * @param page the pull request's web page
   * @param title untrusted text
   * @param head the pull request's newest commit
   * @param ref the ref of that commit
   * @param own true if it comes from a branch of this repository, so that its author has write
   *     access
   * @param changed time of the last change or comment, as the forge writes it; empty if unknown
   */
  record PullRequest(
      long number,
      String page,
      String title,
      String head,
      String ref,
      boolean own,
      String changed) {}

  /**
   * A comment on a pull request.
   *
   * @param author the author's login on the forge; other users with write access may have edited
   *     the text
   */
  record Comment(long id, String author, String text) {}

  /** Returns the login of the token's owner. */
  String login() throws GitException, InterruptedException;

  /** The address to which branches are pushed. Pushes use the same token as API calls. */
  RepositoryAddress address();

  /**
   * Explains how this token could change a branch without a person's approval; returns null if it
   * can't.
   *
   * @throws GitException if the check fails, or if the token can't open pull requests at all
   */
  @Nullable String tooMuch(String branch) throws GitException, InterruptedException;

  /** Returns true if the repository and its comments are public. */
  boolean open() throws GitException, InterruptedException;

  /** Returns true if a user has write access to the repository. */
  boolean mayWrite(String login) throws GitException, InterruptedException;

  /** Opens a pull request. */
  PullRequest open(String branch, String into, String title, String text)
      throws GitException, InterruptedException;

  /** Returns the open pull requests for a branch. */
  List<PullRequest> pulls(String into) throws GitException, InterruptedException;

  /** Returns the comments on a pull request, the oldest first. */
  List<Comment> comments(long pull) throws GitException, InterruptedException;

  /**
   * Posts a comment on a pull request.
   *
   * @param instead the id of one of PIVM's own comments to replace; null for a new one
   */
  void postComment(long pull, @Nullable Long instead, String text)
      throws GitException, InterruptedException;

  /**
   * Sets a commit's status, for use by branch rules that require a status check before merging.
   *
   * @param good true if it may be merged
   * @param words a short reason
   */
  void mark(String commit, boolean good, String words) throws GitException, InterruptedException;

  /**
   * True if the token's owner could pass or change the rules of a branch.
   *
   * @throws GitException if it has no write access
   */
  boolean administers() throws GitException, InterruptedException;

  /**
   * Merges a pull request, if the branch's rules allow it and its newest commit is still this one.
   */
  void merge(long pull, String head) throws GitException, InterruptedException;

  /** Closes a pull request without merging it. */
  void close(long pull) throws GitException, InterruptedException;
}
