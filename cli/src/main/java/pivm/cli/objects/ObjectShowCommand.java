package pivm.cli.objects;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectStates;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.orders.Manager;

/** {@code pivm storage show}, and the same for other kinds. */
record ObjectShowCommand(ResourceKind<?> kind) implements Command {
  @Override
  public void declare(CommandOptions options) {
    if (!ObjectCommands.isOnly(kind)) {
      options.parameters("ID", 1, 1, "its id, as in pivm " + kind.command() + " list");
    }
    options.connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    String id =
        ObjectCommands.isOnly(kind) ? ObjectKind.ONLY : call.parsed().parameters().getFirst();
    try (Manager manager = call.followed().acting()) {
      ObjectListing listing = manager.ask(ObjectListing.of(kind));
      id = manager.ask(listing.listed(kind, id));
      listing.require(kind, id);
      String status = manager.ask(new ObjectStates(kind, listing, call.output().dates())).get(id);
      call.output().fields(fields(call, kind, listing, id, status));
      if (kind.word().equals(StorageRows.STORAGES.word()) && listing.existing().containsKey(id)) {
        call.printProgress("\nTo list its contents: pivm storages " + id);
      }
      return call.printUnread(listing.unread());
    }
  }

  /** Returns an object's values in Proxmox, in the order of the manifest. */
  static SequencedMap<String, String> fields(
      CommandCall call,
      ResourceKind<?> kind,
      ObjectListing listing,
      String id,
      @Nullable String status) {
    SequencedMap<String, String> fields = new LinkedHashMap<>();
    fields.put("id", id);
    Map<String, String> values = listing.existing().getOrDefault(id, new TreeMap<>());
    kind.format().fields().names().stream()
        .filter(values::containsKey)
        .forEach(name -> fields.put(name, ""));
    fields.putAll(values);
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row != null && !call.output().json()) {
      fields.replaceAll((name, value) ->
          row.isSecret(name) && value.equals(SecretForm.SET)
              ? row.secret(name).form().worded(value)
              : value);
    }
    if (status != null) {
      fields.put(ObjectStates.FIELD, status);
    }
    fields.put("manifest", listing.state(id));
    return fields;
  }
}
