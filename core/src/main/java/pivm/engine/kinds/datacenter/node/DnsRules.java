package pivm.engine.kinds.datacenter.node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredNetwork;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.NodeDns;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.Subnet;

/**
 * Refuses the name servers that Proxmox would drop or renumber (pve-common, {@code
 * update_etc_resolv_conf} in INotify.pm).
 */
final class DnsRules implements CollectionRules {
  static final FieldFormat SERVER =
      FieldFormat.of(
              text -> Subnet.address(text) != null && !text.equals("0.0.0.0"),
              "the IP address of one name server")
          .normalized(Subnet::shortened);

  private static final List<String> SERVERS = List.of("dns1", "dns2", "dns3");

  @Override
  public List<String> faults(DesiredObject entry) {
    return gaps(
        Setting.values(entry.settings()),
        name -> entry.settings().get(name) instanceof Setting.Unset);
  }

  private static List<String> gaps(Map<String, String> values, Predicate<String> isUnset) {
    return SERVERS.stream()
        .filter(isUnset)
        .flatMap(gap ->
            SERVERS.stream()
                .filter(name -> name.compareTo(gap) > 0 && values.containsKey(name))
                .map(name ->
                    "%s is set without %s, so Proxmox would renumber it; move its address to %s, and set %s to null"
                        .formatted(name, gap, gap, name)))
        .limit(1)
        .toList();
  }

  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    var problems = new TreeMap<String, String>();
    var first = new HashMap<String, String>();
    for (String name : SERVERS) {
      String same = values.containsKey(name) ? first.putIfAbsent(values.get(name), name) : null;
      if (same != null) {
        problems.put(name, "is the same as " + same + ", so Proxmox would drop it; set it to null");
      }
    }
    return problems;
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.action() != ChangeAction.CHANGE) {
      return;
    }
    Map<String, String> after = change.after();
    gaps(after, name -> !after.containsKey(name)).forEach(review::block);
    problems(change.id(), after).forEach((name, problem) -> review.block(name + " " + problem));
    if (!after.containsKey("search")) {
      review.block(
          "Proxmox only changes name servers together with a search domain; declare search");
    }
    if (change.changes("dns1") && !after.containsKey("dns1")) {
      review.risk("leave {} without a name server", change.id());
    }
    boolean servers = SERVERS.stream().anyMatch(change::changes);
    for (ObservedGuest vm : CloudInitInstance.vmsOn(change.id(), facts.inventory())) {
      GuestConfig config = facts.config(vm.vmid());
      if (config != null
          && CloudInitInstance.followsNode(config, servers, change.changes("search"))) {
        review.risk("repeat the first boot of {} (" + CloudInitInstance.HOW + ")", vm.subject());
      }
    }
  }

  @Override
  public Map<String, Place> inNetwork(Supplier<DesiredNetwork> network) {
    var places = new TreeMap<String, Place>();
    network
        .get()
        .forEach((node, own) -> {
          if (own.dns() != null) {
            places.put(node, own.place());
          }
        });
    return places;
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.lost(
        "any further search domains or name servers that were dropped stay lost",
        "if there were any, add them to /etc/resolv.conf on the node");
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    return List.of(NodeDns.LOSS);
  }
}
