package pivm.cli.objects;

import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectStates;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.orders.Manager;
import pivm.engine.report.TextTable;
import pivm.engine.store.RecordCodec;

/** {@code pivm pool list}, and the same for other kinds. */
record ObjectListCommand(ResourceKind<?> kind) implements Command {
  /** The most fields in the table. A kind lists its important fields first. */
  private static final int COLUMNS = 5;

  @Override
  public void declare(CommandOptions options) {
    options.parameters("WORD", 0, 1, "only those whose id contains this").connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    ObjectListing listing;
    Map<String, String> states;
    try (Manager manager = call.followed().acting()) {
      listing = manager.ask(ObjectListing.of(kind));
      states = manager.ask(new ObjectStates(kind, listing, call.output().dates()));
    }
    String word = String.join("", call.parsed().parameters());
    List<SequencedMap<String, String>> objects =
        listing.ids().stream()
            .filter(id -> id.contains(word))
            .map(id -> ObjectShowCommand.fields(call, kind, listing, id, states.get(id)))
            .toList();
    if (call.output().json()) {
      call.output().json(RecordCodec.COMMON.json(objects));
    } else {
      call.output().table(table(objects), "No " + kind.plural() + " were found.");
    }
    return call.printUnread(listing.unread());
  }

  private TextTable table(List<SequencedMap<String, String>> objects) {
    List<String> fields =
        Stream.concat(
                kind.format().fields().names().stream(),
                objects.stream().flatMap(one -> one.keySet().stream()))
            .distinct()
            .filter(name ->
                !name.matches("id|manifest|" + ObjectStates.FIELD)
                    && objects.stream().anyMatch(one -> one.containsKey(name)))
            .limit(COLUMNS)
            .toList();
    List<String> columns =
        Stream.of(
                List.of("id"),
                fields,
                objects.stream().anyMatch(one -> one.containsKey(ObjectStates.FIELD))
                    ? List.of(ObjectStates.FIELD, "manifest")
                    : List.of("manifest"))
            .flatMap(List::stream)
            .toList();
    TextTable.Builder table =
        TextTable.of(columns.toArray(String[]::new))
            .noWrap("manifest")
            .spare(fields.stream().skip(3).toList().reversed().toArray(String[]::new));
    objects.forEach(one ->
        table.row(columns.stream().map(name -> one.getOrDefault(name, "")).toArray(String[]::new)));
    return table.build();
  }
}
