package pivm.server.socket;

import java.util.List;

/** A service whose errors may say more than the caller is allowed to know. */
public interface ErrorFilter {

  /**
   * Returns the error that the caller gets instead.
   *
   * @param arguments those of the call that failed
   */
  RuntimeException filtered(RuntimeException error, List<?> arguments);
}
