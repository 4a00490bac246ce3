package pivm.cli.objects;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.cli.plan.EditFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.EveryNode;
import pivm.engine.kinds.collection.GuestMembership;
import pivm.engine.kinds.collection.SecretField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.manager.edit.FoundImage;
import pivm.engine.manager.order.Edit;
import pivm.engine.manager.order.EditChanges;
import pivm.engine.manager.query.ObjectListing;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/** {@code pivm storage add}, {@code set} and {@code remove}, and the same for other kinds. */
public record ObjectEditCommand(ResourceKind<?> kind, Edit.Verb verb, FollowedCluster followed)
    implements Command {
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
          .fields(name -> isSecret(name) || kind.format().fields().find(name) != null);
    } else {
      options
          .parameters(
              "ID FIELD=VALUE",
              verb == Edit.Verb.CHANGE ? 2 : 1,
              Integer.MAX_VALUE,
              "its id, and fields as in the manifest; FIELD= removes a value")
          .fields(name -> isSecret(name) || kind.format().fields().find(name) != null);
    }
    if (kind.equals(ResourceKinds.IMAGES) && verb == Edit.Verb.CREATE) {
      options.flag("--vm", "without fields: find a cloud image instead of a container template");
    }
    options.connection().manifest();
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
    List<ManifestChange> secrets = secrets(asked);
    asked =
        asked.with(
            asked.set().stream()
                .filter(field -> !isSecret(field))
                .map(field -> field.replaceFirst("^([^=]+=)null$", "$1"))
                .toList());
    if (followed.proposals(call) == null) {
      // Fails outside a manifest folder.
      GuestManifests.of(call.workspace()).main();
    }
    var flow = new EditFlow(call, followed);
    ManifestChange change;
    List<ManifestChange> leaving;
    try (ClusterManager manager = flow.manager()) {
      change =
          kind.equals(ResourceKinds.IMAGES)
              ? image(call, manager, asked)
              : object(call, manager, asked);
      leaving = leaving(manager.workspace(), asked);
      warnOfOverrides(manager, asked);
    }
    warn(call.workspace(), asked);
    return flow.save(
        Stream.of(leaving, List.of(change), secrets).flatMap(List::stream).toList(),
        call.parsed().command() + " " + String.join(" ", words),
        "Next: pivm apply " + ObjectCommands.applied(kind));
  }

  /** An entry that names a removed HA rule or backup job would make the manifests invalid. */
  private List<ManifestChange> leaving(Workspace workspace, Edit asked) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    GuestMembership membership = row == null ? null : row.rules().membership();
    if (membership == null || (verb != Edit.Verb.REMOVE && !asked.set().contains("state=absent"))) {
      return List.of();
    }
    List<EntryEdit> edits = new ArrayList<>();
    for (DesiredGuest guest : guests(workspace).guests()) {
      List<String> named = new ArrayList<>(membership.named(guest));
      if (named.remove(asked.id())) {
        Optional.ofNullable(membership.naming(guest, named)).ifPresent(edits::add);
      }
    }
    return edits.isEmpty() ? List.of() : List.of(new ManifestChange.EditEntries(edits));
  }

  private static DesiredState guests(Workspace workspace) {
    return GuestManifests.of(workspace).read(NewerKeys.of(workspace)).value();
  }

  private void warnOfOverrides(ClusterManager manager, Edit asked) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row == null || !row.isForEveryNode(asked.id())) {
      return;
    }
    manager
        .declared()
        .of(ResourceKinds.of(row))
        .objects()
        .forEach((id, own) -> {
          if (!id.equals(asked.id())
              && row.forEveryNode(id).equals(asked.id())
              && (verb == Edit.Verb.REMOVE
                  || asked.set().stream().anyMatch(field -> EveryNode.overrides(own, field)))) {
            manager
                .workspace()
                .remark(
                    "note: the entry "
                        + id
                        + " at "
                        + own.place()
                        + " overrides this; delete it there if "
                        + row.owner(id)
                        + " should follow");
          }
        });
  }

  private void warn(Workspace workspace, Edit asked) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row != null && verb == Edit.Verb.CHANGE) {
      for (String field : asked.set()) {
        String[] word = field.split("=", 2);
        row.rules()
            .warnings(asked.id(), word[0], word[1], () -> guests(workspace))
            .forEach(workspace::remark);
      }
    }
  }

  private boolean isSecret(String field) {
    ClusterCollection row = ClusterCollections.find(kind.word());
    return row != null && row.isSecret(field.split("=", 2)[0]);
  }

  private List<ManifestChange> secrets(Edit asked) {
    List<ManifestChange> secrets = new ArrayList<>();
    for (String field : asked.set().stream().filter(this::isSecret).toList()) {
      String[] word = field.split("=", 2);
      if (word[1].isEmpty() || word[1].equals("null")) {
        if (ClusterCollections.get(kind.word()).secret(word[0]).isRemovable()) {
          secrets.add(new ManifestChange.RemoveSecret(kind.word(), asked.id(), word[0]));
          continue;
        }
        String removal = SecretField.manualRemoval(word[0]);
        throw new PivmException(
            ExitCode.FAILED,
            List.of(
                word[0] + " is a secret, which this command can't remove. Nothing was changed.",
                "In " + kind.path() + ", " + removal + "."),
            null);
      }
      if (verb == Edit.Verb.CHANGE && kind.word().equals(AccessRows.USERS.word())) {
        throw new PivmException(
            ExitCode.FAILED,
            List.of(
                "PIVM only sets the first password of a new user. Nothing was changed.",
                "To change it, use Datacenter > Permissions > Users, or on a node: pveum passwd USER"),
            null);
      }
      SecretReference reference = SecretReference.parse(word[1]);
      if (reference == null) {
        throw new PivmException(
            ExitCode.FAILED,
            List.of(
                word[0]
                    + " is a secret; write "
                    + word[0]
                    + "=env:NAME, file:PATH or systemd:NAME. Nothing was changed.",
                field.equals("encryption-key=autogen")
                    ? "To create a key that you can keep: proxmox-backup-client key create FILE --kdf none"
                    : "To store it encrypted: pivm secret encrypt "
                        + new ObjectSecret(kind.entry(), asked.id(), word[0])),
            null);
      }
      secrets.add(
          new ManifestChange.SetSecret(
              kind.word(), asked.id(), word[0], reference, verb == Edit.Verb.CHANGE));
    }
    return secrets;
  }

  private ManifestChange object(CommandCall call, ClusterManager manager, Edit asked) {
    ObjectListing listing = ObjectListing.read(manager, kind);
    return change(
        checked(
            call,
            listing,
            new Edit(verb, kind.entry(), listing.listed(manager, kind, asked.id()), asked.set())));
  }

  private static ManifestChange change(Edit edit) {
    return EditChanges.of(List.of(edit)).getFirst();
  }

  private ManifestChange image(CommandCall call, ClusterManager manager, Edit asked) {
    if (verb != Edit.Verb.CREATE
        || !Collections.disjoint(asked.fields(), List.of("url", "source_page"))) {
      return change(asked);
    }
    FoundImage found =
        manager.image(asked.id(), call.parsed().has("--vm") ? GuestType.QEMU : GuestType.LXC);
    Json.Obj entry = found.declaration();
    if (entry == null) {
      throw new PivmException(
          ExitCode.FAILED,
          asked.id() + " is already available as " + found.volume() + ". Nothing was changed.");
    }
    var image = ManifestChange.AddImage.of(entry);
    return new ManifestChange.AddImage(
        image.os(), Stream.concat(image.fields().stream(), asked.set().stream()).toList());
  }

  /** Makes sure that add never changes an object, and that set never creates one. */
  private Edit checked(CommandCall call, ObjectListing listing, Edit asked) {
    String id = asked.id();
    boolean network = kind.equals(ResourceKinds.NETWORK);
    if (network
        && verb == Edit.Verb.CHANGE
        && asked.fields().stream().allMatch(name -> name.startsWith("dns."))) {
      return asked;
    }
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row != null && row.isForEveryNode(id)) {
      return asked;
    }
    List<String> fields = new ArrayList<>(asked.set());
    if (verb != Edit.Verb.CREATE) {
      ObjectShowCommand.requireKnown(call, kind, listing, id);
    } else if (listing.ids().contains(id)) {
      throw refused(
          id,
          listing.existing().containsKey(id) ? "already exists" : "is already declared",
          "To change it",
          "FIELD=VALUE");
    } else if (listing.isAbsent(id)) {
      fields.addFirst("state=present");
    }
    if (verb == Edit.Verb.CHANGE && listing.isAbsent(id) && !asked.fields().contains("state")) {
      throw refused(id, "is to be removed", "To keep it", "state=present");
    }
    String type = listing.existing().getOrDefault(id, new TreeMap<>()).get("type");
    if (network && type != null && !listing.declared().containsKey(id)) {
      fields.addFirst("type=" + type);
    }
    return asked.with(fields);
  }

  private PivmException refused(String id, String reason, String purpose, String field) {
    return new PivmException(
        ExitCode.FAILED,
        List.of(
            "The " + kind.noun() + " " + id + " " + reason + ". Nothing was changed.",
            purpose + ": pivm " + kind.command() + " set " + NodeCommand.quoted(id) + " " + field),
        null);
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
