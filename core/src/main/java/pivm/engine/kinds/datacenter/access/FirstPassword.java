package pivm.engine.kinds.datacenter.access;

import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.manifest.SecretReference;

/** A password that is only sent when its user is created. Afterwards it belongs to the user. */
record FirstPassword() implements SecretForm {
  @Override
  public Shown shows() {
    return Shown.NOTHING;
  }

  @Override
  public boolean isRecorded(SecretReference reference) {
    return false;
  }

  @Override
  public @Nullable String problem(String secret) {
    return secret.length() < 8 || secret.length() > 64 ? "must have 8 to 64 characters" : null;
  }
}
