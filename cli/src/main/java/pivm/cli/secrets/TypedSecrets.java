package pivm.cli.secrets;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.orders.Manager;
import pivm.engine.orders.SecretKeys;
import pivm.engine.orders.edit.OpenSecret;
import pivm.engine.report.PrintableText;
import pivm.engine.store.secret.SealedSecret;

/** Asks for secrets at the terminal, without echo. */
public final class TypedSecrets {
  private static final String UNAPPROVED = "Nothing was approved";

  private TypedSecrets() {}

  /**
   * Asks for the secrets that a plan leaves open, and encrypts them with the cluster's key.
   *
   * @param manifests the workspace of the plan
   * @param open each with where it goes
   * @throws PivmException unless the person gives all of them
   */
  public static Map<ObjectSecret, SecretReference> ask(
      CommandCall call, Workspace manifests, Manager manager, Map<OpenSecret, String> open)
      throws IOException, InterruptedException {
    var prompt = new Prompt(call);
    List<String> recipients = recipients(call, prompt, manifests, manager);
    Map<ObjectSecret, SecretReference> sealed = new HashMap<>();
    open.forEach((secret, destination) -> {
      String value =
          twice(
              prompt,
              "\nType the "
                  + PrintableText.line(secret.words())
                  + "."
                  + (destination.isEmpty()
                      ? ""
                      : " It is used with " + PrintableText.line(destination) + ".")
                  + "\n",
              UNAPPROVED);
      String problem = secret.problem(value);
      if (problem != null) {
        throw new PivmException(ExitCode.FAILED, UNAPPROVED + ": the secret " + problem + ".");
      }
      sealed.put(secret.use(), new SealedSecret(secret.use(), value).seal(recipients));
    });
    return sealed;
  }

  /**
   * Reads a secret and its repetition.
   *
   * @param undone says what hasn't happened if that fails
   */
  static String twice(Prompt prompt, String introduction, String undone) {
    String typed = prompt.secret(introduction + "Secret: ");
    String again = typed == null ? null : prompt.secret("Repeat it: ");
    if (typed == null || typed.isEmpty()) {
      throw new PivmException(ExitCode.FAILED, undone + ": it is empty.");
    }
    if (!typed.equals(again)) {
      throw new PivmException(ExitCode.FAILED, undone + ": they differ.");
    }
    return typed;
  }

  private static List<String> recipients(
      CommandCall call, Prompt prompt, Workspace manifests, Manager manager)
      throws IOException, InterruptedException {
    List<String> known = manager.ask(SecretKeys.RECIPIENTS);
    if (!known.isEmpty()) {
      return known;
    }
    if (Files.exists(SecretRecipients.file(manifests))) {
      throw new PivmException(
          ExitCode.FAILED,
          UNAPPROVED
              + ": this machine lacks the key that "
              + SecretRecipients.FILE
              + " names. To replace that list with a new key's: pivm secret init");
    }
    if (!prompt.yes(
        "The manifest keeps the secret encrypted, and there is no key yet. Create it?")) {
      throw new PivmException(
          ExitCode.UNCONFIRMED,
          UNAPPROVED + ": the secret needs a key. To create it: pivm secret init");
    }
    return SecretInitCommand.create(call, manifests, manager, false);
  }
}
