package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.EditOffer;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.orders.Manager;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Subnet;

/** {@code pivm guest clone}: declares a copy of a guest, and creates it. */
final class GuestCloneCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST NAME|VMID FIELD=VALUE",
            2,
            Integer.MAX_VALUE,
            "the guest or template to copy, the new guest, and any fields that differ")
        .fields(GuestAddCommand::isField);
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    // A copy that starts by itself would compete with its source for addresses and work.
    List<String> fields = new ArrayList<>(List.of("state=stopped", "options.onboot=0"));
    try (Manager manager = call.followed().acting()) {
      int source = manager.guest(words.getFirst());
      fields.add("template=" + source);
      if (EditOffer.isAttended(call)) {
        fields.addAll(ownAddresses(call, manager.ask(new InventoryQuery.One(source)).orElse(null)));
      }
    }
    List<String> rest = new ArrayList<>(GuestAddCommand.fields(call));
    String name =
        rest.stream()
            .filter(word -> !word.contains("=") || word.startsWith("hostname="))
            .findFirst()
            .orElseThrow(() -> call.parsed().usage("the new guest's name is missing"));
    rest.remove(name);
    fields.addAll(rest);
    return new NewGuest(call, call.followed().home(), name.replace("hostname=", ""), fields).make();
  }

  /** Returns the fields that replace the source's static addresses, which a copy can't share. */
  private static List<String> ownAddresses(CommandCall call, @Nullable ObservedGuest source) {
    GuestConfig config = source == null || source.template() ? null : source.config();
    List<String> typed = GuestAddCommand.fields(call);
    List<String> fields = new ArrayList<>();
    for (NetworkCard card : config == null ? List.<NetworkCard>of() : NetworkCard.of(config)) {
      String edit = "(\\w+\\.)?(net|ipconfig)" + card.key().substring("net".length()) + "[.=].*";
      if (typed.stream().noneMatch(field -> field.matches(edit))) {
        for (Subnet network : card.networks()) {
          String field = card.key() + (network.isV6() ? ".ip6=auto" : ".ip=dhcp");
          fields.addAll(List.of(field, card.key() + (network.isV6() ? ".gw6=" : ".gw=")));
          call.printProgress(
              "The copy gets " + field + ", because " + network.address() + " is its source's.");
        }
      }
    }
    return fields;
  }
}
