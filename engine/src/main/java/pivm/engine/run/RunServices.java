package pivm.engine.run;

import pivm.engine.model.manifest.SecretReader;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.OperationWorkers;

/**
 * The services that steps need in addition to the API.
 *
 * @param secrets reads a secret just before it is sent
 * @param unlocker removes the lock of an incomplete guest, for which there is no API call
 * @param workers execute operations that consist of several calls
 */
public record RunServices(SecretReader secrets, GuestUnlocker unlocker, OperationWorkers workers) {
  /** Returns services that can't read secrets, unlock guests or execute multi-call operations. */
  public static RunServices none() {
    return new RunServices(
        reference -> {
          throw new IllegalStateException("the secret " + reference + " cannot be read here");
        },
        GuestUnlocker.none(),
        OperationWorkers.none());
  }

  public RunServices withUnlocker(GuestUnlocker other) {
    return new RunServices(secrets, other, workers);
  }

  public RunServices withWorkers(OperationWorkers other) {
    return new RunServices(secrets, unlocker, other);
  }
}
