package pivm.cli.objects;

import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.answers.kind.FirewallListing;
import pivm.engine.orders.Manager;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** {@code pivm firewall list}. */
final class FirewallListCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("OWNER", 0, 1, FirewallAdoption.LISTS + " (default: all)")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    FirewallListing found;
    try (Manager manager = call.followed().acting()) {
      found =
          manager.ask(
              FirewallListing.of(call.parsed().parameters().stream().findFirst().orElse(null)));
      if (found.seen() != null) {
        VisibilityNote.warn(call, found.seen(), manager);
      }
    }
    List<FirewallListing.Line> lines = found.lines();
    List<String> unread = found.unread();
    unread.forEach(one -> call.shell().err().println("left out: " + one));
    if (call.output().json()) {
      call.output().json(Json.array(lines, FirewallListCommand::form));
    } else {
      TextTable.Builder table = TextTable.of("Owner", "Part", "No.", "Line", "Declared");
      lines.forEach(one ->
          table.row(
              one.owner(),
              one.part(),
              one.number() == 0 ? "" : Integer.toString(one.number()),
              PrintableText.line(one.text()),
              one.declared() ? "yes" : "no"));
      call.output()
          .table(
              table.build(),
              unread.isEmpty()
                  ? "Proxmox has no rules or options here."
                  : "Nothing else was found.");
    }
    found
        .pending()
        .forEach(
            one -> call.printProgress("declared, but not applied yet: " + PrintableText.line(one)));
    return unread.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static Json form(FirewallListing.Line line) {
    Json.Builder form = Json.object().put("owner", line.owner()).put("part", line.part());
    return (line.number() == 0 ? form : form.put("number", line.number()))
        .put("line", line.text())
        .put("declared", line.declared())
        .build();
  }
}
