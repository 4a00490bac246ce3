package pivm.cli.objects;

import java.util.List;
import pivm.cli.terminal.CommandEntry;

/** The commands that list and edit the firewall. */
public final class FirewallCommands {
  private FirewallCommands() {}

  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "firewall list",
            "list the firewall's rules, options, aliases and IP sets",
            "",
            FirewallListCommand::new,
            "pivm firewall list web-1",
            "as Proxmox has them"),
        CommandEntry.of(
            "firewall add",
            "add a firewall rule to the manifest",
            ObjectCommands.EDITS,
            () -> new FirewallEditCommand("add"),
            "pivm firewall add web-1 'IN HTTPS(ACCEPT)'",
            "then: pivm apply web-1",
            "pivm firewall add group:admin 'IN SSH(ACCEPT)' --at 1",
            "as a group's first rule"),
        CommandEntry.of(
            "firewall remove",
            "remove a firewall rule from the manifest",
            ObjectCommands.EDITS,
            () -> new FirewallEditCommand("remove"),
            "pivm firewall remove cluster 2",
            "the manifest's second rule"),
        CommandEntry.of(
            "firewall set",
            "set rules, options, aliases or IP sets in the manifest",
            ObjectCommands.EDITS,
            () -> new FirewallEditCommand(""),
            "pivm firewall set web-1 'rules=IN HTTPS(ACCEPT)'",
            "this rule and no other",
            "pivm firewall set cluster enable=true",
            "then: pivm apply firewall",
            "pivm firewall set cluster ipsets.lan=10.0.9.0/24",
            "declare an IP set"));
  }
}
