package pivm.cli.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.secret.SealedSecret;
import pivm.engine.secret.SecretSource;
import pivm.engine.secret.SecretUnavailable;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * {@code pivm secret encrypt}: adds an encrypted secret to a manifest. PIVM only accepts the
 * encrypted value for the guests and the field that it was created for.
 */
public final class SecretEncryptCommand implements Command {
  private static final String FROM = "--from";

  /** A field that can contain a secret, and its Proxmox config key. */
  private record Field(List<String> path, String key) {}

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, 1, "one or more declared guests")
        .value(FROM, "REFERENCE", "read the secret from env:NAME or file:PATH instead of asking")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    List<String> words = call.parsed().parameters();
    List<String> recipients = SecretRecipients.read(call);
    DesiredState desired = call.declared();
    SortedSet<Integer> vmids = guests(call, words);
    Field field = field(entry(desired, vmids.first()));
    if (!vmids.stream().allMatch(vmid -> field(entry(desired, vmid)).equals(field))) {
      throw call.parsed()
          .usage("containers and VMs use different fields for the password; select only one type");
    }
    SecretReference sealed = sealed(call, vmids, field, recipients);
    Json value = Json.object().put("secret", sealed.toString()).build();
    List<String> path = field.path();
    List<Path> written =
        ManifestTexts.write(
                call.workspace(),
                List.of(
                    new ManifestChange.EditEntries(
                        vmids.stream().map(vmid -> new EntryEdit(vmid, path, value)).toList())))
            .files();
    call.output()
        .line(
            "Stored the secret in "
                + String.join(", ", written.stream().map(call.shell()::relative).toList())
                + ", encrypted for "
                + recipients.size()
                + " keys.");
    if (entry(desired, vmids.first()).type() == GuestType.QEMU) {
      call.printProgress(
          "To set it on an existing VM: pivm guest set "
              + words.getFirst()
              + " --secret-refresh cloud_init.password");
    }
    return ExitCode.DONE;
  }

  private static SortedSet<Integer> guests(CommandCall call, List<String> words) {
    if (GuestChoice.isPlain(words)) {
      return GuestChoice.plain(words);
    }
    try (ClusterManager manager = call.manager()) {
      return manager.guests(words);
    }
  }

  private static DesiredGuest entry(DesiredState desired, int vmid) {
    DesiredGuest entry = desired.guest(vmid);
    if (entry == null) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "Guest " + vmid + " is not in any manifest, so a secret can't be added.",
              "Declare it first: pivm guest add, or pivm import " + vmid),
          null);
    }
    return entry;
  }

  /** Returns the field for a guest's initial password. */
  private static Field field(DesiredGuest guest) {
    return guest.type() == GuestType.QEMU
        ? new Field(List.of("cloud_init", "password"), "cipassword")
        : new Field(List.of("password"), "password");
  }

  private static SecretReference sealed(
      CommandCall call, SortedSet<Integer> vmids, Field field, List<String> recipients) {
    try {
      return new SealedSecret(vmids, field.key(), value(call)).seal(recipients);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST,
          List.of(SecretRecipients.FILE + ": " + wrong.getMessage() + "."),
          wrong);
    }
  }

  private static String value(CommandCall call) {
    String from = call.parsed().text(FROM);
    if (from != null) {
      return read(call, from);
    }
    var prompt = new Prompt(call);
    String typed = prompt.secret("Secret: ");
    String again = typed == null ? null : prompt.secret("Repeat it: ");
    if (typed == null || typed.isEmpty() || !typed.equals(again)) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              typed == null
                  ? "PIVM can't ask for the secret without a terminal; provide it with --from env:NAME"
                  : "Nothing was written: " + (typed.isEmpty() ? "it is empty." : "they differ.")),
          null);
    }
    return typed;
  }

  private static String read(CommandCall call, String from) {
    @Nullable SecretReference reference = SecretReference.parse(from);
    if (reference == null) {
      throw call.parsed().usage(FROM + " is " + from + "; it must be env:NAME or file:PATH");
    }
    try {
      return new SecretSource(call.shell().environment(), call.shell().directory()).read(reference);
    } catch (SecretUnavailable none) {
      throw new PivmException(ExitCode.FAILED, List.of(none.getMessage() + "."), none);
    }
  }
}
