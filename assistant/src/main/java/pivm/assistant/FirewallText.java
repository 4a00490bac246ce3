package pivm.assistant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import pivm.engine.PivmException;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.plan.CountedNouns;

/** The firewall that a guest has now, without the comments, which anybody may have written. */
record FirewallText(ToolContext context) {
  private static final int MOST_LINES = 80;

  List<String> ofGuest(int vmid) {
    List<String> file;
    try {
      file =
          FirewallFile.lines(
              context.manager().ask(FirewallAdoption.of(FirewallScope.guest(vmid))).config());
    } catch (PivmException unread) {
      return List.of(
          "firewall unknown: " + UntrustedText.sentence(unread.lines().getFirst(), context.seen()));
    }
    List<String> plain =
        file.stream()
            .map(line -> line.replaceFirst("(?s)#.*", "").strip())
            .filter(line -> !line.isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    if (plain.isEmpty()) {
      return List.of("firewall: no rules");
    }
    // Long IP sets must not crowd out the rules.
    Collections.rotate(plain, -Math.max(0, plain.indexOf("[RULES]")));
    List<String> lines =
        new ArrayList<>(List.of("firewall now (its effect: show_infrastructure reach):"));
    plain.stream().limit(MOST_LINES).forEach(line -> lines.add("  " + marked(line)));
    if (plain.size() > MOST_LINES) {
      lines.add(
          CountedNouns.of(plain.size() - MOST_LINES, "more line")
              + "; the user can see all with: pivm firewall list "
              + vmid);
    }
    return List.copyOf(lines);
  }

  private String marked(String line) {
    return UntrustedText.withNames(
        line.replaceFirst("^\\[(.*)]$", "$1:").replaceFirst("^\\|", "(disabled) "), context.seen());
  }
}
