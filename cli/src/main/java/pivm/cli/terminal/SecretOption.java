package pivm.cli.terminal;

import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.store.secret.SecretSource;
import pivm.engine.store.secret.SecretUnavailable;

/** An option that says where a secret is, because other users can see a command's arguments. */
public final class SecretOption {
  private SecretOption() {}

  /**
   * Returns null if the option isn't given.
   *
   * @param noun {@code password}
   */
  public static @Nullable String read(CommandCall call, String option, String noun) {
    String text = call.parsed().text(option);
    if (text == null) {
      return null;
    }
    SecretReference reference = SecretReference.parse(text);
    if (reference == null) {
      throw call.parsed()
          .usage(option + " must be env:NAME or file:PATH, not the " + noun + " itself");
    }
    try {
      return new SecretSource(call.shell().environment(), call.shell().directory()).read(reference);
    } catch (SecretUnavailable unavailable) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, unavailable, String.valueOf(unavailable.getMessage()));
    }
  }
}
