package pivm.cli.objects;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import pivm.cli.guests.UndeclaredGuest;
import pivm.cli.plan.EditFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.Manager;
import pivm.engine.plan.stored.Edit;
import pivm.engine.report.PrintableText;

/**
 * {@code pivm firewall add}, {@code remove} and {@code set}.
 *
 * @param verb empty for {@code set}
 */
public record FirewallEditCommand(String verb) implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        verb.isEmpty() ? "OWNER FIELD=VALUE" : "OWNER RULE",
        2,
        Integer.MAX_VALUE,
        FirewallAdoption.LISTS
            + (verb.isEmpty()
                ? ", and rules=, OPTION=, aliases.NAME=, ipsets.NAME= or groups.NAME=; null removes a value"
                : ", and each rule in quotes" + (verb.equals("remove") ? ", or its number" : "")));
    if (verb.equals("add")) {
      options.value("--at", "NUMBER", "the position, from 1; moves a rule that is there already");
    }
    EditFlow.declare(options);
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    List<String> typed = fields(call, words.subList(1, words.size()));
    if (call.followed().proposals() == null) {
      // Fails outside a manifest folder.
      GuestManifests.of(call.workspace()).main();
    }
    var flow = new EditFlow(call);
    var fields = new LinkedHashMap<FirewallScope, List<String>>();
    try (Manager manager = flow.manager()) {
      var lists = manager.ask(FirewallAdoption.lists(words.getFirst()));
      int vmid = lists.size() == 1 ? lists.getFirst().owner().vmid() : 0;
      if (vmid != 0 && manager.declared().guests().guest(vmid) == null) {
        if (!new UndeclaredGuest(call, vmid).importFor(List.of()).isEmpty()) {
          call.stopIfDryRun("import guest " + vmid + ", and edit its firewall");
        }
        manager.declared().forget();
      }
      DesiredFirewall declared = manager.declared().firewall();
      for (FirewallAdoption.RuleList list : lists) {
        if (list.owner().vmid() != 0
            && manager.declared().guests().guest(list.owner().vmid()) == null) {
          throw new PivmException(
              ExitCode.FAILED,
              "No manifest declares "
                  + list.owner()
                  + ". Import it first: pivm import "
                  + list.owner().id());
        }
        List<String> own =
            manager.ask(
                FirewallAdoption.completing(
                    list.owner(), typed.stream().map(list::field).toList()));
        if (verb.equals("add") && !own.contains("enable=")) {
          noteSwitches(call, list.owner(), declared.of(list.owner()));
        }
        fields.put(list.owner(), own);
        flow.naming(Edit.ofFirewall(list.owner(), own));
      }
    }
    boolean ofGuests = fields.keySet().stream().anyMatch(owner -> owner.vmid() != 0);
    return flow.save(
        List.of(new ManifestChange.SetFirewalls(fields)),
        PrintableText.line(call.parsed().command() + " " + String.join(" ", words)),
        "Next: pivm apply " + (ofGuests ? words.getFirst() : ResourceKinds.FIREWALL.word()));
  }

  private List<String> fields(CommandCall call, List<String> words) {
    if (!verb.equals("add")) {
      return words.stream().map(word -> verb.isEmpty() ? word : verb + "=" + word).toList();
    }
    String at = call.parsed().given("--at");
    if (at != null && !at.matches("[1-9]\\d{0,5}")) {
      throw call.parsed().usage("--at is " + at + "; the first position is 1");
    }
    return List.of(
        "add"
            + (at == null ? "" : "." + at)
            + "="
            + String.join(words.getFirst().matches("\\S+") ? " " : "\n", words));
  }

  /** An import, or the undo of a guest's first rules, declares its firewall as off. */
  private static void noteSwitches(
      CommandCall call, FirewallScope owner, DeclaredFirewall declared) {
    if (owner.vmid() != 0
        && declared.parts().contains(FirewallParts.ENABLE)
        && !declared.config().isOn("enable", false)) {
      call.printProgress(
          "note: the firewall of "
              + owner
              + " is declared as off. To turn it on: pivm firewall set "
              + owner.id()
              + " enable=true"
              + (declared.cards() ? "" : " cards=true"));
    }
  }
}
