package pivm.cli.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** {@code pivm firewall list}. */
record FirewallListCommand(FollowedCluster followed) implements Command {
  private record Line(String owner, String part, int number, String text, boolean declared) {}

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("OWNER", 0, 1, FirewallAdoption.LISTS + " (default: all)")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<Line> lines = new ArrayList<>();
    List<String> unread = new ArrayList<>();
    List<String> pending = new ArrayList<>();
    try (ClusterManager manager = followed.acting(call)) {
      var edits = new FirewallAdoption(manager);
      if (call.parsed().parameters().isEmpty()) {
        Inventory seen = edits.observe(ObservationRequest.of(new TreeSet<>()));
        VisibilityNote.warn(call, seen, manager);
        edits
            .readAll(seen, seen.guests().keySet(), unread::add)
            .forEach(one -> {
              lines.addAll(lines(one));
              pending.addAll(pending(one, _ -> true));
            });
      } else {
        for (FirewallAdoption.RuleList list : edits.lists(call.parsed().parameters().getFirst())) {
          FirewallImport present = edits.read(list.owner());
          Predicate<String> wanted =
              part -> !FirewallParts.isNamed(list.part()) || part.equals(list.part());
          pending.addAll(pending(present, wanted));
          lines(present).stream().filter(line -> wanted.test(line.part)).forEach(lines::add);
        }
      }
    }
    unread.forEach(one -> call.shell().err().println("left out: " + one));
    if (call.output().json()) {
      call.output().json(Json.array(lines.stream().map(FirewallListCommand::form).toList()));
    } else {
      TextTable.Builder table = TextTable.of("Owner", "Part", "No.", "Line", "Declared");
      lines.forEach(one ->
          table.row(
              one.owner,
              one.part,
              one.number == 0 ? "" : Integer.toString(one.number),
              PrintableText.line(one.text),
              one.declared ? "yes" : "no"));
      call.output()
          .table(
              table.build(),
              unread.isEmpty()
                  ? "Proxmox has no rules or options here."
                  : "Nothing else was found.");
    }
    pending.forEach(
        one -> call.printProgress("declared, but not applied yet: " + PrintableText.line(one)));
    return unread.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  /** Returns the rules that only the manifest has, with their numbers there. */
  private static List<String> pending(FirewallImport present, Predicate<String> wanted) {
    List<String> pending = new ArrayList<>();
    Map<String, List<FirewallRule>> applied = FirewallParts.lists(present.config());
    FirewallParts.lists(present.declared().config())
        .forEach((part, rules) -> {
          Set<List<?>> known =
              applied.getOrDefault(part, List.of()).stream()
                  .map(RuleSpelling::meaning)
                  .collect(Collectors.toSet());
          for (int i = 0; i < rules.size(); i++) {
            if (wanted.test(part) && !known.contains(RuleSpelling.meaning(rules.get(i)))) {
              pending.add(
                  present.owner() + ", " + FirewallParts.place(part, i) + ": " + rules.get(i));
            }
          }
        });
    return pending;
  }

  private static Json form(Line line) {
    Json.Builder form = Json.object().put("owner", line.owner).put("part", line.part);
    return (line.number == 0 ? form : form.put("number", line.number))
        .put("line", line.text)
        .put("declared", line.declared)
        .build();
  }

  private static List<Line> lines(FirewallImport present) {
    List<Line> lines = new ArrayList<>();
    String owner = present.owner().vmid() == 0 ? present.owner().word() : present.owner().id();
    for (String part : FirewallParts.of(present.config())) {
      boolean group = part.startsWith(FirewallParts.GROUPS);
      boolean declared =
          present.declared().parts().contains(part)
              || MaintainedSet.in(present.config(), FirewallParts.name(part)) != null;
      List<String> texts = FirewallParts.lines(present.config(), part);
      for (int i = 0; i < texts.size(); i++) {
        boolean comment =
            i == 0 && (group || part.startsWith(FirewallParts.IPSETS)) && !texts.get(i).isEmpty();
        if (!texts.get(i).isEmpty() || texts.size() == 1) {
          lines.add(
              new Line(
                  owner,
                  part,
                  group ? i : part.equals(FirewallParts.RULES) ? i + 1 : 0,
                  (comment ? "# " : "") + texts.get(i),
                  declared));
        }
      }
    }
    return lines;
  }
}
