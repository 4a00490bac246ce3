package pivm.cli.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import pivm.assistant.ToolCatalog;
import pivm.cli.CommandCatalogue;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.action.Action;
import pivm.engine.orders.assistant.Capabilities;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Each command is offered to assistants and on the page, or withheld with a reason. */
class CapabilitiesTest {

  @Test
  void eachCommandHasOneLineInCommandsTxt() {
    List<String> commands =
        new CommandCatalogue()
            .sections().stream()
                .flatMap(section -> section.entries().stream())
                .map(CommandEntry::name)
                .toList();
    assertThat(Capabilities.offers())
        .extracting(Capabilities.Offer::command)
        .containsExactlyInAnyOrderElementsOf(commands);
  }

  @Test
  void theToolsAndTasksThatAreNamedExist() {
    String tools = JsonText.write(Json.array(new ToolCatalog(false).tools()));
    for (Capabilities.Offer offer : Capabilities.offers()) {
      if (offer.hasTool()) {
        List<String> names =
            Pattern.compile("[a-z]+(_[a-z]+)+")
                .matcher(offer.tool())
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(names)
            .as(offer.command())
            .isNotEmpty()
            .allMatch(name ->
                tools.contains('"' + name + '"')
                    || Action.ofTask(name) != null
                    || ClusterCollections.ofEntry(name) != null);
      }
    }
  }
}
