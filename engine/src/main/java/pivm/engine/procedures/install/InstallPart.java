package pivm.engine.procedures.install;

import java.io.IOException;
import java.util.Set;

/**
 * An object that set-up creates.
 *
 * <p>It is safe to check for the object, or to create it, any number of times. If the process is
 * killed while creating the object, the next check determines whether the object exists.
 */
public interface InstallPart {

  /** Possible states. */
  enum State {
    MISSING,
    /** It exists and is correct. */
    THERE,
    /** The object exists but isn't set up as intended; creating it again corrects this. */
    OTHER,
    /** The object exists but doesn't belong to PIVM, or it can't be created on this machine. */
    BARRED
  }

  /**
   * The result of a check.
   *
   * @param words the difference or the obstacle; may be empty
   */
  record Inspection(State state, String words) {
    static Inspection of(State state) {
      return new Inspection(state, "");
    }
  }

  /** The type of the object in one word: {@code folder}, {@code role}. */
  String type();

  /** The object's path or ID. */
  String name();

  /** Information needed to remove the object later; may be empty. */
  default String detail() {
    return "";
  }

  /**
   * Returns true if the operator takes ownership of the object once it has been created. An
   * uninstall removes such an object only if a purge was requested.
   */
  default boolean kept() {
    return false;
  }

  /** Returns true if the object must not be created again after an administrator removed it. */
  default boolean respectsRemoval() {
    return false;
  }

  /** Returns true if the object is known to come from a PIVM set-up on another node. */
  default boolean fromOtherSetup() throws IOException {
    return false;
  }

  Inspection inspect() throws IOException;

  /** Creates or corrects the object. */
  void make() throws IOException;

  /**
   * Says why others still need the object; empty if nobody does.
   *
   * @param gone the names of the objects that are removed before it
   */
  default String neededBy(Set<String> gone) {
    return "";
  }

  /**
   * Removes what {@link #make} created; does nothing if the object no longer exists.
   *
   * @return the reason why it was kept, as a sentence; empty if it was removed
   */
  String remove() throws IOException;
}
