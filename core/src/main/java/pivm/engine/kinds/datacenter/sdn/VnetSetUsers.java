package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * Finds the firewall rules that name one of a vnet's own IP sets. Proxmox removes the vnet all the
 * same, and then skips these rules, even a DROP.
 */
final class VnetSetUsers {
  private static final String GROUPS = "/cluster/firewall/groups";

  private final String vnet;
  private final Pattern set;
  private final ObjectFacts facts;

  private record RuleList(String name, String path) {
    static RuleList of(FirewallScope owner, GuestType type, String node) {
      return new RuleList(owner.toString(), owner.path(type, node) + "/rules");
    }
  }

  VnetSetUsers(String vnet, ObjectFacts facts) {
    this.vnet = vnet;
    this.facts = facts;
    set = Pattern.compile("\\+(sdn/)?" + Pattern.quote(vnet) + "-(all|gateway|no-gateway|dhcp)");
  }

  /** Returns those among the readable rules: {@code guest 101 (rule 2)}. */
  List<String> all() {
    return facts.reader().each(lists(), this::users).stream().flatMap(List::stream).toList();
  }

  private List<RuleList> lists() {
    Inventory inventory = facts.reader().inventory();
    List<RuleList> lists = new ArrayList<>();
    Stream.of(
            Stream.of(FirewallScope.CLUSTER),
            inventory.onlineNodes().stream().map(FirewallScope::node),
            facts.objects().keySet().stream()
                .filter(one -> !one.equals(vnet))
                .map(FirewallScope::vnet))
        .flatMap(some -> some)
        .forEach(owner -> lists.add(RuleList.of(owner, GuestType.LXC, "")));
    for (Json.Obj group : read(GROUPS)) {
      String name = group.text("group", "");
      lists.add(new RuleList("the group " + name, GROUPS + "/" + name));
    }
    inventory.guests().values().stream()
        .filter(guest -> inventory.online(guest.node()))
        .filter(guest -> facts.steps(guest.vmid(), Operation::destroysGuest).isEmpty())
        .forEach(guest ->
            lists.add(RuleList.of(FirewallScope.guest(guest.vmid()), guest.type(), guest.node())));
    return lists;
  }

  private List<String> users(RuleList list) {
    return read(list.path()).stream()
        .filter(rule ->
            Stream.of(rule.text("source", ""), rule.text("dest", ""))
                .anyMatch(set.asMatchPredicate()))
        .map(rule -> list.name() + " (rule " + (rule.integer("pos", 0) + 1) + ")")
        .toList();
  }

  private List<Json.Obj> read(String path) {
    Json answer = facts.find(ApiCall.get(path));
    return answer == null ? List.of() : answer.objects();
  }
}
