package pivm.cli.manifests;

import java.util.List;
import pivm.cli.guests.ImportCommand;
import pivm.cli.secrets.SecretEncryptCommand;
import pivm.cli.secrets.SecretInitCommand;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.kinds.ResourceKinds;

/** The commands to create and check manifests. */
public final class ManifestCommands {

  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "import",
            "write existing guests into the manifest",
            "An import doesn't change anything in Proxmox. Afterwards, the plan shows no differences for the imported guests.",
            ImportCommand::new,
            "pivm import",
            "all guests that aren't in a manifest",
            "pivm import --all",
            "also import storages, pools and backup jobs",
            "pivm import 105 106",
            "these two",
            "pivm import --print --minimal",
            "only print short entries",
            "pivm import --terraform terraform.tfstate",
            "import Terraform's guests, and show how to remove them from its state"),
        CommandEntry.of(
            "validate",
            "check manifests, without connecting to Proxmox",
            "Lists all errors at once, with file, line and column.",
            ValidateCommand::new,
            "pivm validate",
            "this folder's manifests",
            "pivm validate --manifest guests.json",
            "one file"),
        CommandEntry.of(
            "schema",
            "print the JSON Schema of a manifest, for editors",
            "",
            SchemaCommand::new,
            "pivm schema guest > guest.schema.json",
            "save the schema, so that a manifest can refer to it with $schema",
            "pivm schema images > images.schema.json",
            "for " + ResourceKinds.IMAGES.path(),
            "pivm schema network",
            "for " + ResourceKinds.NETWORK.path()),
        CommandEntry.of(
            "secret encrypt",
            "store a password or key in its entry, encrypted",
            "Only PIVM's key and your offline key can decrypt the password. PIVM only accepts the encrypted value for this guest or object, so it can't be copied to another entry.",
            SecretEncryptCommand::new,
            "pivm secret encrypt db-01",
            "asks for the password",
            "pivm secret encrypt 401-410 --from env:WEB_PASSWORD",
            "the same password for several guests",
            "pivm secret encrypt storage nas password",
            "a field of another object"),
        CommandEntry.of(
            "secret init",
            "create the key for encrypted secrets",
            "Run this command once per cluster, on the machine where PIVM runs.",
            SecretInitCommand::new,
            "pivm secret init",
            "also prints a second key to keep offline"),
        CommandEntry.of(
            "fmt",
            "format manifests, keeping comments",
            "",
            FmtCommand::new,
            "pivm fmt",
            "format this folder's manifests",
            "pivm fmt --check",
            "for CI"));
  }

  private ManifestCommands() {}
}
