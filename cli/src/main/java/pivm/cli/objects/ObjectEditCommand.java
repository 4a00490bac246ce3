package pivm.cli.objects;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import pivm.cli.plan.EditFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.orders.Manager;
import pivm.engine.orders.edit.EditChanges;
import pivm.engine.orders.edit.EditCompletion;
import pivm.engine.orders.edit.EditNotes;
import pivm.engine.orders.edit.SecretEdits;
import pivm.engine.plan.stored.Edit;
import pivm.proxmox.GuestType;

/** {@code pivm storage add}, {@code set} and {@code remove}, and the same for other kinds. */
public record ObjectEditCommand(ResourceKind<?> kind, Edit.Verb verb) implements Command {
  @Override
  public void declare(CommandOptions options) {
    if (verb == Edit.Verb.REMOVE) {
      options.parameters("ID", 1, 1, "its id");
    } else if (ObjectCommands.isOnly(kind)) {
      options
          .parameters(
              "FIELD=VALUE",
              1,
              Integer.MAX_VALUE,
              "fields as in the manifest; FIELD= removes a value")
          .fields(this::isField);
    } else {
      options
          .parameters(
              "ID FIELD=VALUE",
              verb == Edit.Verb.CHANGE ? 2 : 1,
              Integer.MAX_VALUE,
              (kind.equals(ResourceKinds.IMAGES) && verb == Edit.Verb.CREATE
                      ? "its name or URL"
                      : "its id")
                  + ", and fields as in the manifest; FIELD= removes a value"
                  + (kind.equals(ResourceKinds.BACKUP_JOBS) && verb == Edit.Verb.CHANGE
                      ? ", vmid=+108 adds a guest, and vmid=-108 takes it out"
                      : ""))
          .fields(this::isField);
    }
    if (kind.equals(ResourceKinds.IMAGES) && verb == Edit.Verb.CREATE) {
      options.flag("--vm", "without fields: find a cloud image instead of a container template");
    }
    EditFlow.declare(options);
  }

  private boolean isField(String name) {
    return SecretEdits.isSecret(kind.entry(), name) || kind.format().fields().find(name) != null;
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    var asked =
        ObjectCommands.isOnly(kind)
            ? new Edit(verb, kind.entry(), ObjectKind.ONLY, words)
            : new Edit(verb, kind.entry(), words.getFirst(), words.subList(1, words.size()));
    for (String field : asked.set()) {
      if (field.indexOf('=') < 1) {
        throw call.parsed().usage(field + " is not FIELD=VALUE; " + advice(words.getFirst()));
      }
    }
    List<ManifestChange> secrets = SecretEdits.of(asked);
    if (call.followed().proposals() == null) {
      // Fails outside a manifest folder.
      GuestManifests.of(call.workspace()).main();
    }
    var flow = new EditFlow(call);
    List<ManifestChange> changes;
    try (Manager manager = flow.manager()) {
      Edit edit =
          manager.ask(
              EditCompletion.of(
                  SecretEdits.without(asked),
                  call.parsed().has("--vm") ? GuestType.QEMU : GuestType.LXC,
                  List.of()));
      EditNotes.of(edit, manager.declared())
          .forEach(note -> call.workspace().remark("note: " + note));
      flow.naming(edit);
      changes = manager.ask(EditChanges.of(List.of(edit)));
    }
    return flow.save(
        Stream.concat(changes.stream(), secrets.stream()).toList(),
        call.parsed().command() + " " + String.join(" ", words),
        "Next: pivm apply " + ObjectCommands.applied(kind));
  }

  private String advice(String id) {
    if (ObjectCommands.isOnly(kind)) {
      return "this command takes no id";
    }
    return switch (kind.entry()) {
      case "pool", "backup_job" ->
          "leave guests out, and add them afterwards: pivm guest set GUEST "
              + kind.entry()
              + "="
              + id;
      default -> "the id comes first, and a type is written as type=TYPE";
    };
  }
}
