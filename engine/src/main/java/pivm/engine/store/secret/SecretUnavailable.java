package pivm.engine.store.secret;

import pivm.engine.model.manifest.SecretReference;

/**
 * Thrown if a secret can't be read. The message names the secret and explains how to provide it,
 * but contains no part of its value.
 */
public final class SecretUnavailable extends RuntimeException {
  public SecretUnavailable(SecretReference reference, String why, String next) {
    super(
        "the "
            + (reference.source() == SecretReference.Source.AGE
                ? "encrypted secret"
                : "secret " + reference)
            + " can't be used: "
            + why
            + "; "
            + next);
  }
}
