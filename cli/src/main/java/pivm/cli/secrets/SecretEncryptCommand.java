package pivm.cli.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.manifests.ManifestVersions;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.store.secret.SealedSecret;
import pivm.engine.store.secret.SecretSource;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.Variables;
import pivm.proxmox.json.Json;

/**
 * {@code pivm secret encrypt}: adds an encrypted secret to a manifest. PIVM only accepts the
 * encrypted value for the guests or the object, and the field, that it was created for.
 */
public final class SecretEncryptCommand implements Command {
  private static final String FROM = "--from";

  /** A field that can contain a secret, and its Proxmox config key. */
  private record Field(List<String> path, String key) {}

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST [env.NAME] | NOUN ID FIELD",
            1,
            3,
            "declared guests' password or variable, or the field of another object")
        .value(FROM, "REFERENCE", "read the secret from env:NAME or file:PATH instead of asking")
        .dryRun()
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    List<String> words = call.parsed().parameters();
    List<String> recipients = SecretRecipients.read(call);
    call.stopIfDryRun("write an encrypted secret to the entry of " + String.join(" ", words));
    if (words.size() == 2 && words.getLast().matches("(options\\.)?env\\.\\w+")) {
      return ofVariable(
          call,
          guests(call, words.subList(0, 1)),
          words.getLast().replaceFirst(".*\\.", ""),
          recipients);
    }
    if (words.size() > 1) {
      return ofObject(call, words, recipients);
    }
    DesiredState desired = call.declared();
    SortedSet<Integer> vmids = guests(call, words);
    Field field = field(entry(desired, vmids.first()));
    if (!vmids.stream().allMatch(vmid -> field(entry(desired, vmid)).equals(field))) {
      throw call.parsed()
          .usage("containers and VMs use different fields for the password; select only one type");
    }
    Json value = sealed(new SealedSecret(vmids, field.key(), value(call)), recipients).written();
    store(
        call,
        new ManifestChange.EditEntries(
            vmids.stream().map(vmid -> new EntryEdit(vmid, field.path(), value)).toList()),
        recipients);
    if (entry(desired, vmids.first()).type() == GuestType.QEMU) {
      call.printProgress(
          "To set it on an existing VM: pivm guest set "
              + words.getFirst()
              + " --secret-refresh cloud_init.password");
    }
    return ExitCode.DONE;
  }

  /** The new version makes the next plan send the secret. */
  private static ExitCode ofVariable(
      CommandCall call, SortedSet<Integer> vmids, String name, List<String> recipients)
      throws IOException {
    Actors.needPerson(call, "do this");
    DesiredState desired = call.declared();
    int version = 0;
    for (int vmid : vmids) {
      DesiredGuest entry = entry(desired, vmid);
      if (entry.type() != GuestType.LXC) {
        throw call.parsed().usage("only containers have variables, and " + vmid + " is a VM");
      }
      SecretReference old = SecretVariables.in(entry.creation()).get(name);
      version = Math.max(version, old == null ? 0 : old.version());
    }
    Json value =
        sealed(new SealedSecret(vmids, SecretVariables.key(name), value(call)), recipients)
            .withVersion(version + 1)
            .written();
    store(
        call,
        new ManifestChange.EditEntries(
            vmids.stream()
                .map(vmid -> new EntryEdit(vmid, List.of("options", Variables.KEY, name), value))
                .toList()),
        recipients);
    call.printProgress("Next: pivm apply");
    return ExitCode.DONE;
  }

  private static ExitCode ofObject(CommandCall call, List<String> words, List<String> recipients)
      throws IOException {
    Actors.needPerson(call, "do this");
    ClusterCollection row = ClusterCollections.ofEntry(words.getFirst().replace('-', '_'));
    if (row == null || row.secrets().isEmpty()) {
      throw call.parsed()
          .usage(
              "name a guest, or begin with one of "
                  + String.join(
                      ", ",
                      ClusterCollections.ALL.stream()
                          .filter(one -> !one.secrets().isEmpty())
                          .map(one -> ResourceKinds.of(one).command())
                          .toList()));
    }
    if (words.size() < (row.isOnly() ? 2 : 3) || !row.isSecret(words.getLast())) {
      throw call.parsed()
          .usage("name the secret's field last: " + String.join(", ", row.secrets().keySet()));
    }
    ObjectSecret secret =
        row.secretOf(row.isOnly() ? ObjectKind.ONLY : words.get(1), words.getLast());
    if (!row.isOnly()
        && new DeclaredResources(call.workspace()).of(ResourceKinds.of(row)).entry(row, secret.id())
            == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "The "
              + row.subject(secret.id())
              + " is not in "
              + row.manifest()
              + ", so a secret can't be added.",
          "Declare it first: pivm " + words.getFirst() + " add, or pivm import " + row.word());
    }
    String value = value(call);
    String problem = row.secret(secret.field()).form().problem(value);
    if (problem != null) {
      throw new PivmException(ExitCode.FAILED, "Nothing was written: the secret " + problem);
    }
    store(
        call,
        new ManifestChange.SetSecret(
            row.word(),
            secret.id(),
            secret.field(),
            sealed(new SealedSecret(secret, value), recipients),
            true),
        recipients);
    call.printProgress("Next: pivm apply " + row.word());
    return ExitCode.DONE;
  }

  private static void store(CommandCall call, ManifestChange change, List<String> recipients)
      throws IOException {
    List<Path> written =
        new ManifestHome(call.workspace(), ManifestHome.Kind.FOLDER, call.caller())
            .write(List.of(change));
    new ManifestVersions(call.workspace()).forget();
    call.output()
        .line(
            "Stored the secret in "
                + String.join(", ", written.stream().map(call.shell()::relative).toList())
                + ", encrypted for "
                + recipients.size()
                + " keys.");
  }

  private static SortedSet<Integer> guests(CommandCall call, List<String> words) {
    if (GuestChoice.isPlain(words)) {
      return GuestChoice.plain(words);
    }
    try (Manager manager = call.manager()) {
      return manager.guests(words);
    }
  }

  private static DesiredGuest entry(DesiredState desired, int vmid) {
    DesiredGuest entry = desired.guest(vmid);
    if (entry == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "Guest " + vmid + " is not in any manifest, so a secret can't be added.",
          "Declare it first: pivm guest add, or pivm import " + vmid);
    }
    return entry;
  }

  /** Returns the field for a guest's initial password. */
  private static Field field(DesiredGuest guest) {
    return guest.type() == GuestType.QEMU
        ? new Field(List.of("cloud_init", "password"), "cipassword")
        : new Field(List.of("password"), "password");
  }

  private static SecretReference sealed(SealedSecret secret, List<String> recipients) {
    try {
      return secret.seal(recipients);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.BAD_MANIFEST, wrong, SecretRecipients.FILE + ": " + wrong.getMessage() + ".");
    }
  }

  private static String value(CommandCall call) {
    String from = call.parsed().text(FROM);
    if (from != null) {
      return read(call, from);
    }
    var prompt = new Prompt(call);
    if (!prompt.present()) {
      throw new PivmException(
          ExitCode.FAILED,
          "PIVM can't ask for the secret without a terminal; provide it with --from env:NAME");
    }
    return TypedSecrets.twice(prompt, "", "Nothing was written");
  }

  private static String read(CommandCall call, String from) {
    @Nullable SecretReference reference = SecretReference.parse(from);
    if (reference == null) {
      throw call.parsed().usage(FROM + " is " + from + "; it must be env:NAME or file:PATH");
    }
    try {
      return new SecretSource(call.shell().environment(), call.shell().directory()).read(reference);
    } catch (SecretUnavailable none) {
      throw new PivmException(ExitCode.FAILED, none, none.getMessage() + ".");
    }
  }
}
