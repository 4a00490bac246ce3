package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.LookQuery;
import pivm.engine.model.inside.GuestLook;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.orders.Manager;
import pivm.engine.report.OthersText;
import pivm.engine.report.PrintableText;
import pivm.engine.report.TroubleText;
import pivm.engine.report.inside.Finding;
import pivm.engine.report.inside.Finding.Next;
import pivm.engine.report.inside.LookJson;
import pivm.engine.report.inside.LookText;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/** {@code pivm guest look GUEST…}: what is wrong inside guests, and why. */
final class GuestLookCommand implements Command {
  private static final int MOST_STEPS = 3;

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, Integer.MAX_VALUE, "VMIDs, names, tag:NAME or pool:NAME")
        .values("--port", "N", "also try this TCP port from outside")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<Integer> ports =
        call.parsed().texts("--port").stream().map(word -> port(call, word)).toList();
    List<LookText> all;
    try (Manager manager = call.followed().manager()) {
      SortedSet<Integer> vmids = manager.guests(call.parsed().parameters());
      all =
          manager.ask(new LookQuery(manager.ask(InventoryQuery.of(vmids)), vmids, ports)).stream()
              .map(look -> new LookText(look, call.output().dates()))
              .toList();
    }
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put(
                      "guests",
                      Json.array(
                          all, one -> new LookJson(one).of(next -> command(one.look(), next))))
                  .build());
    } else {
      all.stream()
          .sorted((one, other) -> Boolean.compare(other.isWrong(), one.isWrong()))
          .forEach(one -> print(call.output(), one, all.size() == 1));
    }
    return all.stream().anyMatch(LookText::isWrong)
        ? ExitCode.DIFFERENCES
        : all.stream().allMatch(LookText::isWhole) ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static int port(CommandCall call, String word) {
    if (!word.matches("[1-9]\\d{0,4}") || Integer.parseInt(word) > 65_535) {
      throw call.parsed().usage("--port takes a number from 1 to 65535");
    }
    return Integer.parseInt(word);
  }

  private static void print(CommandOutput output, LookText text, boolean alone) {
    GuestLook look = text.look();
    String verdict = text.isWrong() ? output.style().bad(text.verdict()) : text.verdict();
    output.line(PrintableText.line(look.guest().subject()) + ": " + verdict);
    var troubles = new TroubleText(output.dates());
    troubles
        .of(look.guest(), look.troubles(), ClusterHealth.Risk::next)
        .forEach(line -> output.line("  " + PrintableText.line(line)));
    for (Finding one : text.findings()) {
      output.line("  " + (one.isWrong() ? "" : "Note: ") + one.text() + ".");
      one.lastLines().forEach(line -> output.text(OthersText.MARK + line + "\n"));
    }
    if (look.before() != null) {
      output.line("  Changed before: " + troubles.change(look.before(), look.guest().subject()));
    }
    text.unread().forEach(line -> output.line("  " + line));
    List<String> steps = new ArrayList<>();
    text.findings().stream()
        .filter(one -> one.isWrong() || look.inside() == null)
        .flatMap(one -> Stream.ofNullable(one.next()))
        .map(next -> command(look, next))
        .distinct()
        .limit(MOST_STEPS)
        .forEach(steps::add);
    if (alone && !text.facts().isEmpty()) {
      output.line("");
      text.facts().forEach((label, facts) -> output.line("%-10s%s".formatted(label, facts)));
    }
    if (alone && !look.updateCommand().isEmpty()) {
      output.line("\nTo have updates include its applications, which runs code from the internet:");
      output.text(
          "  pivm guest set "
              + look.guest().vmid()
              + " "
              + NodeCommand.quoted("update=" + look.updateCommand())
              + "\n");
    }
    if (alone && !steps.isEmpty()) {
      output.line("");
    }
    steps.forEach(step -> output.line((alone ? "" : "  ") + "Next: " + step));
  }

  private static String command(GuestLook look, Next next) {
    int vmid = look.guest().vmid();
    return switch (next) {
      case Next.ReadLog(String name) -> "pivm guest logs " + vmid + " " + name;
      case Next.Run(String command) -> "pivm guest exec " + vmid + " -- " + command;
      case Next.Grow(String disk, long size) ->
          disk.isEmpty()
              ? "pivm guest show " + vmid
              : "pivm guest resize " + vmid + " " + disk + " " + size + "G";
      case Next.AddMemory(long size) -> "pivm guest set " + vmid + " memory=" + size;
      case Next.CheckFirewall() -> "pivm reach " + vmid;
      case Next.Start() -> "pivm guest start " + vmid;
    };
  }
}
